package dev.banyan.dist.launcher;

import static dev.banyan.overlay.Patience.SOON;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * A checkout with the real launcher, a few sources, and stand-ins for the JDK and Maven. What the launcher sees of the
 * machine is a directory with the tools it may use.
 */
final class Checkout implements AutoCloseable {
    private static final List<String> TOOLS = List.of(
            "basename",
            "cat",
            "cksum",
            "cut",
            "dirname",
            "find",
            "grep",
            "ln",
            "ls",
            "mkdir",
            "mv",
            "readlink",
            "rm",
            "sed",
            "sleep",
            "sort",
            "stat",
            "stty",
            "sync",
            "tail",
            "tr");

    /** macOS lacks these, and the launcher has fallbacks. */
    private static final List<String> OPTIONAL_TOOLS = List.of("flock", "sha256sum");

    /** Stays alive when asked to, as a node does; else prints what it was started with. */
    private static final String JAVA = """
            #!/bin/sh
            echo "LC_ALL=${LC_ALL:-}"
            [ -z "${MALLOC_ARENA_MAX:-}" ] || echo "MALLOC_ARENA_MAX=$MALLOC_ARENA_MAX"
            for argument; do
                case $argument in -XX:DumpLoadedClassList=*) echo java/lang/Object >"${argument#*=}" ;; esac
                case $argument in -Xshare:dump) dumps=yes ;; -XX:SharedArchiveFile=*) [ -n "$dumps" ] && [ -e "$CHECKOUT/java-archives" ] && echo classes >"${argument#*=}" ;; esac
                printf '%s\\n' "$argument"
                last=$argument
            done
            pwd
            if [ "$last" = node ]; then
                : >"$CHECKOUT/node-runs"
                while [ ! -e "$CHECKOUT/node-may-stop" ]; do sleep 0.05; done
            fi
            if [ "$last" = fail ]; then exit 7; fi
            """;

    /** Builds one jar; holds while the file maven-holds exists, fails while maven-fails exists. */
    private static final String MAVEN = """
            #!/bin/sh
            if [ "$1" = -v ]; then
                echo "Apache Maven ${MAVEN_SAYS:-3.10.3} (0000)"
                exit 0
            fi
            for argument; do
                case $argument in
                    -Dbanyan.quick=*) out=${argument#*=} ;;
                    -P*) echo "$argument" >>"$CHECKOUT/maven-profiles" ;;
                esac
            done
            echo "built with $JAVA_HOME" >>"$CHECKOUT/maven-calls"
            while [ -e "$CHECKOUT/maven-holds" ]; do sleep 0.05; done
            if [ -e "$CHECKOUT/maven-fails" ]; then
                echo "[INFO] one"
                echo "[ERROR] A.java: nonsense"
                echo "[ERROR] -> [Help 1]"
                echo "[ERROR] how to use Maven"
                exit 1
            fi
            mkdir -p "$out/lib"
            cat "$CHECKOUT/bench/src/main/java/A.java" >"$out/lib/a.jar"
            """;

    final Path root;
    final Path jdk;
    private final Path system;
    private final Path tools;
    private final Map<String, String> environment = new TreeMap<>();
    private final List<Process> started = new ArrayList<>();

    /** What a finished launcher left. */
    record Result(int exitCode, String out, String err) {}

    /** A launcher at work. */
    record Running(Process process, Path out, Path err) {
        Result result() {
            try {
                if (!process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)) {
                    throw new AssertionError("the launcher hangs; it said: " + Files.readString(err));
                }
                return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    Checkout(Path directory) throws IOException {
        root = Files.createDirectories(directory.resolve("a checkout"));
        Path launcher = Repository.ROOT.resolve("banyan");
        system = directory.resolve("system");
        executable(
                root.resolve("banyan"),
                Files.readString(launcher)
                        .replaceAll("/usr/lib(64)?/jvm", Matcher.quoteReplacement("'" + system + "'") + "$0"));
        write("pom.xml", "<project/>");
        write(".mvn/checkout-build.sh", Files.readString(Repository.ROOT.resolve(".mvn/checkout-build.sh")));
        write("overlay/server/pom.xml", "<project/>");
        write("overlay/server/src/main/java/Main.java", "class Main {}");
        write("bench/pom.xml", "<project/>");
        write("bench/src/main/java/A.java", "class A {}");
        tools = Files.createDirectories(directory.resolve("tools"));
        for (String tool : TOOLS) {
            forward(tool, onPath(tool).orElseThrow(() -> new AssertionError("this test needs " + tool)));
        }
        for (String tool : OPTIONAL_TOOLS) {
            Optional<Path> program = onPath(tool);
            if (program.isPresent()) {
                forward(tool, program.get());
            }
        }
        jdk = directory.resolve("the jdk");
        installJdk("25.0.1");
        executable(jdk.resolve("bin/javac"), "#!/bin/sh\n");
        executable(tools.resolve("mvn"), MAVEN);
        environment.put("PATH", tools.toString());
        environment.put("CHECKOUT", root.toString());
        environment.put("JAVA_HOME", jdk.toString());
    }

    private void forward(String tool, Path program) throws IOException {
        replaceTool(tool, "exec " + program + " \"$@\"");
    }

    static boolean hasFlock() {
        return onPath("flock").isPresent();
    }

    private static Optional<Path> onPath(String tool) {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, tool))
                .filter(Files::isExecutable)
                .findFirst();
    }

    void installJdk(String version) throws IOException {
        executable(jdk.resolve("bin/java"), JAVA);
        Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"none\"\nJAVA_VERSION=\"" + version + "\"\n");
    }

    /** Adds a JRE to the launcher's {@code /usr/lib/jvm}. It prints its name. */
    void installSystemJava(String name, String version) throws IOException {
        Path home = system.resolve("usr/lib/jvm").resolve(name);
        executable(home.resolve("bin/java"), "#!/bin/sh\necho " + name + "\n");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    }

    void removeCompiler() throws IOException {
        Files.delete(jdk.resolve("bin/javac"));
    }

    void removeMaven() throws IOException {
        removeTool("mvn");
    }

    /** @param script what the tool does from now on */
    void replaceTool(String tool, String script) throws IOException {
        executable(tools.resolve(tool), "#!/bin/sh\n" + script + "\n");
    }

    void removeTool(String tool) throws IOException {
        Files.deleteIfExists(tools.resolve(tool));
    }

    void putJavaOnPath() throws IOException {
        environment.remove("JAVA_HOME");
        Files.createSymbolicLink(tools.resolve("java"), jdk.resolve("bin/java"));
    }

    void set(String variable, String value) {
        environment.put(variable, value);
    }

    void unset(String variable) {
        environment.remove(variable);
    }

    void write(String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    void remove(String file) throws IOException {
        Files.deleteIfExists(root.resolve(file));
    }

    String read(String file) throws IOException {
        return Files.readString(root.resolve(file));
    }

    boolean has(String file) {
        return Files.exists(root.resolve(file));
    }

    /** How often Maven was asked to build. */
    long builds() throws IOException {
        Path calls = root.resolve("maven-calls");
        return Files.exists(calls) ? Files.readAllLines(calls).size() : 0;
    }

    /** The builds that can be run from. */
    List<Path> runs() throws IOException {
        Path runs = root.resolve("target/banyan/run");
        if (!Files.exists(runs)) {
            return List.of();
        }
        try (Stream<Path> list = Files.list(runs)) {
            return list.sorted().toList();
        }
    }

    Result run(String... arguments) throws IOException {
        return start(arguments).result();
    }

    Running start(String... arguments) throws IOException {
        return start(root.resolve("banyan"), root, arguments);
    }

    Running start(Path launcher, Path workingDirectory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        Path out = Files.createTempFile(tools, "out", "");
        Path err = Files.createTempFile(tools, "err", "");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        started.add(process);
        return new Running(process, out, err);
    }

    void awaitFile(String file) {
        await().until(() -> has(file));
    }

    static void executable(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Lets everything end that a test started, also what the launcher itself left behind. */
    @Override
    public void close() throws Exception {
        remove("maven-holds");
        write("node-may-stop", "");
        for (Process process : started) {
            process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS);
            process.destroyForcibly();
        }
    }
}
