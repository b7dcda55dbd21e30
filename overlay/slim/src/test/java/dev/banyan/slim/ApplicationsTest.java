package dev.banyan.slim;

import static dev.banyan.slim.Applications.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The packaged library works in an application's environment, or names the remedy. */
@Tag("long")
class ApplicationsTest {
    private static final long SLIM_BYTES_MAX = 35_100_000;
    private static final String REFUSED = "start refused: dev.banyan.overlay.OverlayException: ";
    private static final String STORE = "-Dbanyan.topic.durable.0=orders";

    private static Applications applications;
    private static HttpServer origin;

    @TempDir
    Path directory;

    /** The command that precedes Java. */
    private List<String> wrapper = List.of();

    private Map<String, String> environment = Map.of();

    @BeforeAll
    static void prepare(@TempDir Path build) throws Exception {
        applications = new Applications(build);
        origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        origin.start();
    }

    @AfterAll
    static void stop() {
        origin.stop(0);
    }

    @Test
    void theSlimArtifactStaysWithinItsSize() throws IOException {
        long bytes = applications.jars("slim").stream()
                .mapToLong(jar -> new File(jar).length())
                .sum();

        System.out.println("slim: " + bytes + " bytes");
        assertThat(bytes).as("bytes of all jars; see SlimClasses").isLessThanOrEqualTo(SLIM_BYTES_MAX);
    }

    @Test
    void aSlimNodeWorksBesideAFullOneAndNamesWhatItLacks() throws Exception {
        try (Overlay full = startPeer()) {
            Group group = full.join("main", TIMEOUT);
            Process slim = start(
                    List.of(seed(full)),
                    applications.onClassPath("slim"),
                    "file",
                    "durable",
                    "download",
                    "topic",
                    "stay");
            try {
                await().atMost(TIMEOUT)
                        .until(() ->
                                !slim.isAlive() || Files.readString(output()).contains("topic"));
                // The full node would compress the first version, and send the second one as a patch.
                for (String version : List.of("1", "2")) {
                    Path file = Files.writeString(directory.resolve("prices.txt"), "price\n".repeat(400_000) + version);
                    assertThat(group.send(file).waitFor(TIMEOUT).verified()).isOne();
                    assertThat(directory.resolve("received/prices.txt")).hasSameBinaryContentAs(file);
                    Path site = Files.createDirectories(directory.resolve("site"));
                    Files.writeString(site.resolve("index.html"), version);
                    assertThat(group.send(site).waitFor(TIMEOUT).verified()).isOne();
                    assertThat(directory.resolve("received/site/index.html")).hasContent(version);
                }
                Await.result(group.fetch(originUri(), FetchOptions.defaults()), TIMEOUT);
                slim.getOutputStream().close();

                assertThat(Applications.awaitSuccess(slim, output()))
                        .contains("file: 1", "durable: 17", "topic: true")
                        .containsPattern("download refused: .*dev.banyan:banyan-overlay instead")
                        .doesNotContain("Error");
            } finally {
                slim.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        STORE + ", org.xerial:sqlite-jdbc",
        "-Dbanyan.link.transport=epoll, io.netty:netty-transport-native-epoll"
    })
    void aSlimNodeNamesTheDependencyOfASetting(String setting, String dependency) throws Exception {
        assertThat(run(List.of(setting), applications.onClassPath("slim"))).contains(REFUSED, dependency);
    }

    @ParameterizedTest
    @CsvSource({
        "banyan-overlay, banyan.overlay",
        "banyan-overlay-slim, banyan.overlay",
        "banyan-tree-builder, banyan.tree.builder"
    })
    void aJarKeepsItsModuleNameUnderAnyFileName(String artifact, String module) throws IOException {
        Path renamed = Files.copy(Path.of(System.getProperty("tested." + artifact)), directory.resolve("other.jar"));

        assertThat(ModuleFinder.of(renamed).find(module)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOptionThatTheStartNamesMakesTheModulePathWork(boolean allJars) throws Exception {
        List<String> application = allJars ? applications.onModulePath("full") : applications.onBothPaths("full");
        String option = "--add-modules ALL-MODULE-PATH,ALL-DEFAULT";
        assertThat(run(List.of(), application)).contains(REFUSED, option);

        assertThat(run(List.of(option.replace(' ', '='), STORE), application, "topic", "durable", "download"))
                .contains("topic: true", "durable: 17", "download: true");
    }

    @Test
    void aDownloadNamesItsMissingModule() throws Exception {
        assertThat(run(
                        List.of("--add-modules=ALL-MODULE-PATH"),
                        applications.onModulePath("full"),
                        "topic",
                        "download"))
                .contains("topic: true")
                .containsPattern("download refused: .*--add-modules jdk.net");
    }

    @Test
    void aBrokenMixtureOfNettyIsRefusedWithItsVersions() throws Exception {
        assertThat(run(List.of(), applications.onClassPath("older-transport")))
                .contains(REFUSED, "netty-transport " + Applications.OLDER_NETTY, "netty-handler 4.2", "netty-bom");
    }

    @Test
    void aWorkingMixtureOfNettyIsAccepted() throws Exception {
        try (Overlay peer = startPeer()) {
            peer.join("main", TIMEOUT);

            assertThat(run(List.of(seed(peer)), applications.onClassPath("older-handler"), "file"))
                    .contains("file: 1");
        }
    }

    @ParameterizedTest
    @CsvSource({"old-jackson, jackson-core", "old-annotations, jackson-annotations"})
    void anOldJacksonIsRefusedWithItsVersion(String variant, String artifact) throws Exception {
        assertThat(run(List.of(), applications.onClassPath(variant)))
                .contains(REFUSED, artifact + " " + Applications.OLD_JACKSON, "jackson-bom");
    }

    @Test
    void aStoreWorksWithoutATemporaryDirectory() throws Exception {
        Path file = Files.createFile(directory.resolve("no-directory"));

        assertThat(run(List.of("-Djava.io.tmpdir=" + file, STORE), applications.onClassPath("full"), "durable"))
                .contains("durable: 17");
    }

    @Test
    void aStoreWorksWithANoexecTemporaryDirectory() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("temporary"));
        String mount = "mount -t tmpfs -o noexec tmpfs \"$0\" && exec \"$@\"";
        wrapper = List.of("sh", "-c", "exec unshare --mount sh -c '" + mount + "' \"$0\" \"$@\"", temporary.toString());
        List<String> trial = new ArrayList<>(wrapper);
        trial.add("true");
        assumeTrue(new ProcessBuilder(trial).start().waitFor() == 0, "mounting needs root on Linux");

        assertThat(run(List.of("-Djava.io.tmpdir=" + temporary, STORE), applications.onClassPath("full"), "durable"))
                .contains("durable: 17");
    }

    @Test
    void inTheCLocaleANameIsSentOrTheErrorNamesTheLocale() throws Exception {
        environment = Map.of("LC_ALL", "C");
        try (Overlay peer = startPeer()) {
            peer.join("main", TIMEOUT);

            assertThat(run(List.of(seed(peer)), applications.onClassPath("full"), "umlaut"))
                    .containsPattern("umlaut: 1|umlaut refused: .*(locale|LC_ALL)");
        }
    }

    private Overlay startPeer() {
        return Overlay.start(OverlaySettings.load()
                .withName("peer")
                .withStateDirectory(directory.resolve("peer"))
                .withReceiveDirectory(directory.resolve("peer-received"))
                .with("banyan.topic.durable", List.of("orders"))
                .with("banyan.bulk.patch", "always")
                .with("banyan.link.liveness.suspect-after", TIMEOUT)
                .with("banyan.link.liveness.dead-after", TIMEOUT.multipliedBy(2))
                .with("banyan.origin.proxy", "none"));
    }

    private static String seed(Overlay peer) {
        return "-Dbanyan.seed-nodes.0=" + peer.controlAddress();
    }

    private static URI originUri() {
        return URI.create("http://127.0.0.1:" + origin.getAddress().getPort() + "/file");
    }

    private Path output() {
        return directory.resolve("output");
    }

    private String run(List<String> options, List<String> application, String... steps) throws Exception {
        return Applications.awaitSuccess(start(options, application, steps), output());
    }

    private Process start(List<String> options, List<String> application, String... steps) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dorigin=" + originUri(),
                "-Dbanyan.name=shop",
                "-Dbanyan.origin.proxy=none",
                "-Dbanyan.link.liveness.suspect-after=" + TIMEOUT.toSeconds() + "s",
                "-Dbanyan.link.liveness.dead-after=" + 2 * TIMEOUT.toSeconds() + "s",
                "-Dbanyan.bulk.patch=always",
                "-Dbanyan.bulk.receive-directory=" + directory.resolve("received"),
                "-Dbanyan.state-directory=" + directory.resolve("state")));
        command.addAll(options);
        command.addAll(application);
        command.addAll(List.of(steps));
        ProcessBuilder java = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output().toFile());
        java.environment().putAll(environment);
        return java.start();
    }
}
