package dev.banyan.dist.platforms;

import static dev.banyan.overlay.Patience.RUN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Runs bash scripts in one directory, with a network that has only loopback. All their processes end with the sandbox. Needs root.
 *
 * <p>Their {@code banyan} is the archive with a bundled Java, so these tests also cover its reduced jars.
 */
final class Sandbox implements AutoCloseable {
    /** The directory that {@code .ci/platform-tools} fills. */
    static final Path TOOLS = Path.of(
            Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache"),
            "banyan/platforms");

    /** The path of an archive without its suffix. */
    static final String ARCHIVE = Repository.ROOT
            .toAbsolutePath()
            .resolve("target/packages/banyan-" + BuildVersion.get())
            .toString();

    final Path directory;
    private final Process holder;
    private final long init;

    /** The exit code of a script, -1 after a timeout, and its stdout and stderr without CR and surrounding white space. */
    record Result(int exitCode, String text) {
        String succeeded() {
            assertThat(exitCode).as(text).isZero();
            return text;
        }
    }

    Sandbox(Path directory) throws IOException {
        assertThat(TOOLS).as("run .ci/platform-tools first").isDirectory();
        this.directory = directory;
        holder = new ProcessBuilder(
                        "unshare",
                        "--net",
                        "--pid",
                        "--fork",
                        "--kill-child",
                        "--mount-proc",
                        "bash",
                        "-ec",
                        "ip link set lo up; echo; cat; exit")
                .start();
        assertThat(holder.getInputStream().read())
                .as("namespaces, which need root")
                .isEqualTo('\n');
        init = holder.children().findFirst().orElseThrow().pid();
        run("mkdir linux; tar -xz --strip-components=1 -C linux -f '" + ARCHIVE
                + "-linux-amd64.tar.gz'; banyan version");
    }

    /** Starts the issuer "first" with these additional settings, in the directory of that name. */
    void startIssuer(String settings) {
        run("banyan init --name first --address 127.0.0.1:7360 --directory first");
        configure("first", "banyan.admin.port = 7370\n" + settings);
        start("first", "banyan node --config first/node.conf");
    }

    /** Returns the arguments with which a node joins the issuer. It gets the directory of its name. */
    String join(String name, int port) {
        return "join %s --name %s --address 127.0.0.1:%d --directory %2$s"
                .formatted(run("banyan token create -q --node first/node.conf 2>/dev/null"), name, port);
    }

    void configure(String node, String settings) {
        run("cat >>" + node + "/node.conf <<'END'\n" + settings + "\nEND");
    }

    /** Starts a node whose output goes to NAME.log, and waits until it is a member. */
    void start(String name, String command) {
        run("{ set +e; %s; touch %s.ended; } >%2$s.log 2>&1 &".formatted(command, name));
        await().atMost(RUN).pollInterval(Duration.ofSeconds(2)).until(() -> {
            assertThat(directory.resolve(name + ".ended"))
                    .as(run("cat " + name + ".log"))
                    .doesNotExist();
            return Files.exists(directory.resolve(name + "/state/admin.address"))
                    && attempt("banyan member list --node first/node.conf | grep -w " + name)
                                    .exitCode()
                            == 0;
        });
    }

    /** Runs a script that must succeed, and returns its output. */
    String run(String script) {
        return attempt(script).succeeded();
    }

    Result attempt(String script) {
        try {
            Path output = Files.createTempFile(directory, "output", "");
            ProcessBuilder builder = new ProcessBuilder(
                            "nsenter",
                            "--target",
                            Long.toString(init),
                            "--net",
                            "--pid",
                            "--mount",
                            "bash",
                            "-ec",
                            "cd \"$0\"; " + script,
                            directory.toString())
                    .redirectInput(new File("/dev/null"))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            builder.environment().clear();
            builder.environment().put("PATH", directory.resolve("linux") + ":/usr/sbin:/usr/bin:/sbin:/bin");
            builder.environment().put("HOME", directory.toString());
            builder.environment().put("LC_ALL", "C.UTF-8");
            int exitCode = builder.start()
                    .onExit()
                    .thenApply(Process::exitValue)
                    .completeOnTimeout(-1, RUN.toSeconds(), TimeUnit.SECONDS)
                    .join();
            return new Result(
                    exitCode,
                    new String(Files.readAllBytes(output), UTF_8)
                            .replace("\r", "")
                            .strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the logs of the nodes into the test's report, and deletes the files, among which Wine has a link to the root directory. */
    @Override
    public void close() throws IOException {
        System.out.println(attempt("tail -n 200 *.log").text());
        holder.getOutputStream().close();
        holder.onExit().join();
        new ProcessBuilder("find", directory.toString(), "-mindepth", "1", "-delete")
                .start()
                .onExit()
                .join();
    }
}
