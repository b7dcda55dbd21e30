package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The archive that brings its own Java has all parts of it that nodes need. */
@Tag("packages")
@Tag("long")
@EnabledIf(value = "isMade", disabledReason = "this JDK or system makes none")
class RuntimeArchiveTest {
    static final Path ARCHIVE = PackageContent.DIRECTORY.resolve(
            "banyan-" + BuildVersion.get() + "-linux-" + System.getProperty("os.arch") + ".tar.gz");

    /** An authority and two nodes, as the manual makes them. */
    private static final String CERTIFICATES = """
            new="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            openssl req -x509 $new -days 2 -subj "/CN=my cluster" -keyout ca.key -out ca.pem
            for node in node-1 node-2; do
                openssl req $new -subj "/CN=$node" -keyout $node.key -out $node.csr
                openssl x509 -req -days 2 -in $node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -out $node.pem
            done
            """;

    @TempDir
    static Path directory;

    private final List<Process> nodes = new ArrayList<>();
    private static String launcher;

    static boolean isMade() {
        return Files.exists(ARCHIVE);
    }

    /** Once, because the first use of a package takes seconds to archive its classes. */
    @BeforeAll
    static void unpack() throws Exception {
        run("tar", "xzf", ARCHIVE.toAbsolutePath().toString());
        launcher = directory.resolve("banyan-" + BuildVersion.get() + "/banyan").toString();
    }

    @AfterEach
    void end() throws InterruptedException {
        nodes.forEach(Process::destroy);
        for (Process node : nodes) {
            node.waitFor(RUN.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    @Tag("extended")
    void nodesFindEachOtherByNameAndProveWhoTheyAre() throws Exception {
        run("sh", "-ec", CERTIFICATES);
        Path first = start("node-1", "[]");
        Path told = directory.resolve("node-1/admin.address");
        await().until(() -> Files.exists(told));
        String status = run(launcher, "status", "--node", first.toString());
        String seed = status.replaceFirst("(?s).*control (localhost:\\d+),.*", "$1");
        start("node-2", "[\"" + seed + "\"]");
        await().until(() ->
                run(launcher, "member", "list", "--node", first.toString()).contains("node-2"));

        Path file = Files.writeString(directory.resolve("file"), "content");
        run(launcher, "send", file.toString(), "--wait", "1", "--node", first.toString());

        assertThat(directory.resolve("received-node-2/file")).hasContent("content");
    }

    @Test
    @Tag("extended")
    void anEdgeNodeWithTlsTakesAlmostAllClassesFromTheArchiveUpToItsFirstTransfer() throws Exception {
        run(launcher, "init", "--directory", "core", "--name", "core", "--address", "127.0.80.1");
        nodes.add(process("core.log", launcher, "node", "--config", "core/node.conf"));
        await().until(() -> Files.exists(directory.resolve("core/state/admin.address")));
        String token =
                run(launcher, "token", "create", "--node", "core/node.conf").replaceFirst("(?s).*echo (\\S+) .*", "$1");
        run(launcher, "join", token, "--directory", "edge", "--name", "edge", "--address", "127.0.80.2");
        nodes.add(process(
                "edge.log",
                "env",
                "BANYAN_JAVA_OPTS=-Xlog:class+load:file=classes.log",
                launcher,
                "node",
                "--config",
                "edge/node.conf"));
        await().until(() -> Files.readString(directory.resolve("core.log")).contains("child edge attached"));
        Path file = Files.write(directory.resolve("large"), new byte[4 << 20]);

        run(launcher, "send", file.toString(), "--wait", "1", "--node", "core/node.conf");

        assertThat(directory.resolve("edge/received/large")).hasSameBinaryContentAs(file);
        assertThat(Files.readAllLines(directory.resolve("classes.log")))
                .noneMatch(line -> line.contains(" org.bouncycastle.") || line.contains(".HttpExt "))
                .filteredOn(line -> !line.contains("shared objects file"))
                // The JVM generates these for method handles, and no class list can name them.
                .filteredOn(line -> !line.contains(" java.lang.invoke.LambdaForm$"))
                .hasSizeBetween(1, 400);
    }

    @Test
    void hasNoNativeLibrariesOfOtherSystems() throws Exception {
        List<String> libraries = new ArrayList<>();
        try (Stream<Path> jars = Files.list(Path.of(launcher).resolveSibling("lib"))) {
            for (Path jar : jars.toList()) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .filter(name -> name.matches(".*\\.(so|dll|dylib|jnilib)"))
                            .forEach(libraries::add);
                }
            }
        }

        assertThat(libraries).allMatch(name -> name.matches("(?i).*(linux|epoll).*\\.so"));
        assertThat(String.join(" ", libraries)).contains("sqlite", "zstd", "epoll", "tcnative", "jline");
    }

    /** The demo exits with 0 only if every surviving node has verified the file. */
    @Test
    void runsTheDemo() throws Exception {
        run(launcher, "demo", "--nodes", "4");
    }

    private Path start(String name, String seeds) throws IOException {
        Path config = Files.writeString(directory.resolve(name + ".conf"), """
                banyan {
                  name = %1$s
                  seed-nodes = %2$s
                  state-directory = "%3$s/%1$s"
                  bulk.receive-directory = "%3$s/received-%1$s"
                  control.host = localhost
                  link.host = localhost
                  security { certificate = "%3$s/%1$s.pem", key = "%3$s/%1$s.key", trusted = "%3$s/ca.pem" }
                }
                """.formatted(name, seeds, directory));
        nodes.add(process(name + ".log", launcher, "node", "--config", config.toString()));
        return config;
    }

    private static String run(String... words) throws IOException, InterruptedException {
        Process process = process("output", words);
        assertThat(process.waitFor(RUN.toSeconds(), TimeUnit.SECONDS)).isTrue();
        String said = Files.readString(directory.resolve("output"));
        assertThat(process.exitValue()).as(said).isZero();
        return said;
    }

    /** Where no Java but its own is known. */
    private static Process process(String output, String... words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(output).toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", "/usr/bin:/bin", "JAVA_HOME", "/nonexistent"));
        return builder.start();
    }
}
