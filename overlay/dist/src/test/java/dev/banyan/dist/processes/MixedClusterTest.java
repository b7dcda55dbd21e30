package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FileAssertions;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.files.patch.Builds;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.server.admin.image.TestArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The features that {@link RollingUpgradeTest} omits, in both directions between this build and an edge node of the latest release. */
@Tag("long")
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class MixedClusterTest {
    private static final String SETTINGS = """
            link.threads = 1, security.insecure = on, deploy.from = [n1, n2], bulk.patch = always
            topic.durable = ["orders.>"]
            """;
    private static final int BYTES = 4 << 20;

    @TempDir
    static Path directory;

    private static ProcessFleet fleet;

    @BeforeAll
    static void startNodes() throws IOException {
        fleet = ProcessFleet.withEdges(directory, 2, SETTINGS);
        fleet.node("n2").install(Release.classPath());
        List<Integer> ports = ProcessFleet.freePorts(2);
        fleet.node("n1").configure("mirror.port = " + ports.get(0));
        fleet.node("n2").configure("mirror.port = " + ports.get(1));
        fleet.startAll();
        for (NodeProcess node : fleet.all()) {
            await().untilAsserted(() -> assertThat(node.get("/v1/members").findValuesAsText("version"))
                    .containsExactly(BuildVersion.get(), Release.VERSION));
        }
    }

    @AfterAll
    static void stopNodes() {
        fleet.close();
    }

    static Stream<Arguments> directions() {
        return Stream.of(
                Arguments.of(fleet.node("n1"), fleet.node("n2")), Arguments.of(fleet.node("n2"), fleet.node("n1")));
    }

    @ParameterizedTest
    @MethodSource("directions")
    void aRebuiltFileArrivesAsAPatch(NodeProcess source, NodeProcess recipient) throws IOException {
        Path file = directory.resolve(source.name + ".tar.gz");
        source.run("send", Files.write(file, Builds.layer(1, BYTES)));
        source.run("send", Files.write(file, Builds.layer(2, BYTES)));

        ProcessFleet.awaitFile(recipient, file);
        recipient.awaitTransfer(
                "a patch", file, transfer -> transfer.at("/savings/patchBytes").asLong() > 0);
    }

    @ParameterizedTest
    @MethodSource("directions")
    void aPushedImageIsReadyOnBothNodes(NodeProcess source, NodeProcess recipient) throws IOException {
        String tag = source.name + ":1";
        source.run(
                "image push",
                Files.write(
                        directory.resolve("image.tar"),
                        TestArchive.oci(List.of(tag), TestArchive.json(tag)).tar()));

        await().untilAsserted(
                        () -> assertThat(recipient.run("image status", tag)).contains("2 ready"));
    }

    @ParameterizedTest
    @MethodSource("directions")
    void aMessageIsStoredOnBothNodes(NodeProcess source, NodeProcess recipient) {
        String topic = "orders." + source.name;
        source.run("publish --ack stored --copies 2", topic, "hello");

        assertThat(recipient.run("subscribe --from earliest --count 1", topic)).isEqualTo("hello");
    }

    @ParameterizedTest
    @MethodSource("directions")
    void aFileIsDownloadedFromItsOriginOnce(NodeProcess source, NodeProcess recipient) throws IOException {
        Path original = fleet.randomFile("original", BYTES);
        Path copy = directory.resolve("copy");
        try (WebServer origin = new WebServer().file("/file", Files.readAllBytes(original), "1")) {
            for (NodeProcess node : List.of(source, recipient)) {
                node.run("get -o", copy, origin.uri("/file"));
                FileAssertions.assertSameContent(copy, original);
            }
            assertThat(origin.sentBytes()).isLessThan(BYTES * 11L / 10);
        }
    }
}
