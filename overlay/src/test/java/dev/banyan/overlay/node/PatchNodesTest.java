package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.FileAssertions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.StoredName;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.files.patch.Builds;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Patches between real nodes, judged by the copies and by the savings that users see. */
@Tag("long")
class PatchNodesTest {
    private static final int BYTES = 3 << 20;

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    @BeforeAll
    static void start() throws IOException {
        nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c", "d"),
                        settings -> settings.with("banyan.bulk.patch", "always")
                                .with(
                                        "banyan.state-directory",
                                        directory
                                                .resolve("state-"
                                                        + settings.config().getString("banyan.name"))
                                                .toString()));
        party = nodes.party("g").receiveEverywhere();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Savings send(String from, String name, byte[] content, String... to) throws Exception {
        Path file = Files.write(Files.createTempDirectory(directory, "build").resolve(name), content);
        Transfer transfer = party.at(from).send(file, SendOptions.defaults().withReceivers(List.of(to)));
        Nodes.assertVerified(transfer, to);
        party.assertReceived(file, to);
        return transfer.savings();
    }

    private static void assertPatched(Savings savings, int members, int bytes) {
        assertThat(savings.patchBytes())
                .as(savings.toString())
                .isBetween(members * (bytes * 95L / 100), members * (bytes + 10L));
    }

    private static long patchesFor(String name) {
        return party.at("a").transfers().stream()
                .filter(status -> status.fileName().equals("patch for " + name))
                .count();
    }

    @Test
    void membersWithTheSameBaseShareOnePatchAndOneThatSkippedABuildGetsItsOwn() throws Exception {
        send("a", "shop-1.1.jar", Builds.jar(1, BYTES), "b", "c", "d");
        assertPatched(send("a", "shop-1.2.jar", Builds.jar(2, BYTES), "b", "c"), 2, BYTES);
        assertPatched(send("a", "shop-1.3.jar", Builds.jar(3, BYTES), "b", "c", "d"), 3, BYTES);

        assertThat(patchesFor("shop-1.2.jar")).isOne();
        assertThat(patchesFor("shop-1.3.jar")).isEqualTo(2);
    }

    @Test
    void aMissingOrModifiedBaseAffectsOnlyItsMember() throws Exception {
        byte[] first = Builds.jar(1, BYTES);
        send("a", "edited.jar", first, "b", "c");
        // Between the samples that identify a base.
        Arrays.fill(first, 50_000, 150_000, (byte) 0);
        Files.write(party.target("c").resolve("edited.jar"), first);

        Savings savings = send("a", "edited.jar", Builds.jar(2, BYTES), "b", "c", "d");

        assertPatched(savings, 2, BYTES);
        assertThat(savings.notPatched())
                .isEqualTo(Map.of("no previous version", 1, "the previous version was modified", 1));
    }

    @Test
    void unrelatedContentIsSentWhole() throws Exception {
        send("a", "other.bin", Builds.jar(1, BYTES), "b");

        assertThat(send("a", "other.bin", Builds.jar(1, BYTES + 7), "b").notPatched())
                .containsOnlyKeys("the versions differ too much");
    }

    @Test
    void aRecipientOfOneBuildCanPatchTheNext() throws Exception {
        send("a", "relayed.jar", Builds.jar(1, BYTES), "b", "c");

        assertPatched(send("b", "relayed.jar", Builds.jar(2, BYTES), "a", "c"), 2, BYTES);
    }

    @Test
    void aCompressedArchiveInADirectoryIsPatched() throws Exception {
        Path archive = Files.createDirectory(directory.resolve("bundle")).resolve("app.tar.gz");
        Savings savings = Savings.NONE;
        for (int build = 1; build <= 2; build++) {
            Transfer transfer = party.at("a")
                    .send(Files.write(archive, Builds.layer(build, BYTES)).getParent());
            Nodes.assertVerified(transfer, "b", "c", "d");
            savings = transfer.savings();
        }

        FileAssertions.assertSameContent(party.target("d").resolve("bundle/app.tar.gz"), archive);
        assertPatched(savings, 3, (int) Files.size(archive));
    }

    @Test
    void aMemberThatJoinsAfterTheOfferGetsAPatch() throws Exception {
        send("a", "late.jar", Builds.jar(1, BYTES), "b");
        Path inbox = Files.createDirectory(directory.resolve("late-inbox"));
        Files.write(inbox.resolve("late.jar"), Builds.jar(1, BYTES));
        Path file = Files.write(directory.resolve("late.jar"), Builds.jar(2, BYTES));
        Transfer transfer =
                nodes.party("late", "a", "b").receiveEverywhere().at("a").send(file);
        Nodes.assertVerified(transfer, "b");

        Group late = Nodes.joined(
                "e",
                nodes.start("e", settings -> settings.with("banyan.bulk.receive-directory", inbox.toString()))
                        .join("late"));

        await().untilAsserted(() -> FileAssertions.assertSameContent(inbox.resolve("late.jar"), file));
        await().untilAsserted(() -> assertPatched(late.savings(transfer.id()).orElseThrow(), 1, BYTES));
    }

    @Test
    void aClientGetsBytesWhileTheSourceIsStillDownloading() throws Exception {
        byte[] rebuilt = Builds.jar(2, BYTES);
        CountDownLatch resumed = new CountDownLatch(1);
        try (WebServer origin =
                new WebServer().file("/tool-1.1", Builds.jar(1, BYTES), "\"1\"").file("/tool-1.2", rebuilt, "\"2\"")) {
            for (String member : List.of("a", "b")) {
                try (InputStream in = open(member, origin.uri("/tool-1.1"))) {
                    in.readAllBytes();
                }
                await().until(() -> transferOf(member, "tool-1.1").state() == TransferStatus.State.COMPLETE);
            }
            origin.eachPart(() -> {
                if (origin.sentBytes() > BYTES * 3 / 2) {
                    WebServer.await(resumed);
                }
            });
            try (InputStream first = open("a", origin.uri("/tool-1.2"))) {
                assertThat(first.read()).isEqualTo(2);
                try (InputStream second = open("b", origin.uri("/tool-1.2"))) {
                    assertThat(second.read()).isEqualTo(2);
                    assertThat(patchesFor("tool-1.2")).isZero();
                    resumed.countDown();
                    assertThat(Sha256.prefixedHex(second.readAllBytes()))
                            .isEqualTo(Sha256.prefixedHex(Arrays.copyOfRange(rebuilt, 1, rebuilt.length)));
                }
            }
            await().untilAsserted(() -> assertPatched(
                    party.at("b").savings(transferOf("b", "tool-1.2").id()).orElseThrow(), 1, BYTES));
        }
    }

    @Test
    void twoNodesThatSwapVersionsDoNotWaitForEachOther() throws Exception {
        byte[] older = Builds.jar(1, BYTES + 200);
        byte[] newer = Builds.jar(2, BYTES + 200);
        try (WebServer registry = new WebServer()) {
            pull("b", registry, older);
            fetch("c", registry, "manifests", manifest(older));
            pull("c", registry, newer);

            pull("b", registry, newer);

            assertPatched(
                    party.at("b")
                            .savings(transferOf("b", Sha256.prefixedHex(newer)).id())
                            .orElseThrow(),
                    1,
                    newer.length);
        }
    }

    @Test
    void aDownloaderWithoutAnIntactBaseObtainsItFromTheGroup() throws Exception {
        int bytes = BYTES + 100;
        try (WebServer registry = new WebServer()) {
            pull("b", registry, Builds.jar(1, bytes));
            for (int build = 2; build <= 3; build++) {
                byte[] layer = Builds.jar(build, bytes);
                pull("d", registry, layer);
                pull("b", registry, layer);

                assertPatched(
                        party.at("b")
                                .savings(transferOf("b", Sha256.prefixedHex(layer))
                                        .id())
                                .orElseThrow(),
                        1,
                        bytes);
                Files.write(
                        directory.resolve("state-d/content").resolve(StoredName.of(Sha256.prefixedHex(layer))),
                        new byte[layer.length]);
            }
        }
    }

    private static InputStream open(String member, URI uri) throws IOException {
        return Await.result(party.at(member).fetch(uri, FetchOptions.defaults()), SOON).stream(0);
    }

    private static byte[] manifest(byte[] layer) {
        String manifest =
                "{\"layers\": [{\"digest\": \"" + Sha256.prefixedHex(layer) + "\", \"size\": " + layer.length + "}]}";
        return manifest.getBytes(StandardCharsets.UTF_8);
    }

    private static void pull(String member, WebServer registry, byte[] layer) throws IOException {
        fetch(member, registry, "manifests", manifest(layer));
        fetch(member, registry, "blobs", layer);
    }

    private static void fetch(String member, WebServer registry, String kind, byte[] content) throws IOException {
        String digest = Sha256.prefixedHex(content);
        String path = "/v2/shop/" + kind + "/" + digest;
        registry.file(path, content, "\"1\"");
        FetchedContent fetched = Await.result(
                party.at(member)
                        .fetch(registry.uri(path), FetchOptions.defaults().withDigest(digest)),
                SOON);
        try (InputStream in = fetched.stream(0)) {
            assertThat(Sha256.prefixedHex(in.readAllBytes())).isEqualTo(digest);
        }
        await().until(() -> transferOf(member, digest).state() == TransferStatus.State.COMPLETE);
    }

    private static TransferStatus transferOf(String member, String name) {
        return party.at(member).transfers().stream()
                .filter(status -> status.fileName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aRebuiltLayerIsPulledAsAPatchButOnlyWithTheRegistrysConsent() throws Exception {
        byte[] rebuilt = Builds.layer(2, BYTES);
        String digest = Sha256.prefixedHex(rebuilt);
        try (WebServer registry = new WebServer()) {
            for (String member : List.of("a", "b", "c")) {
                pull(member, registry, Builds.layer(1, BYTES));
            }
            pull("a", registry, rebuilt);
            pull("b", registry, rebuilt);
            String path = "/v2/shop/blobs/" + digest;
            assertThat(registry.requests()).containsOnlyOnce("GET " + path);
            registry.answer(path, exchange -> exchange.sendResponseHeaders(403, -1));

            assertPatched(party.at("b").savings(transferOf("b", digest).id()).orElseThrow(), 1, rebuilt.length);
            assertThatThrownBy(() -> Await.result(
                            party.at("c")
                                    .fetch(
                                            registry.uri(path),
                                            FetchOptions.defaults().withDigest(digest)),
                            SOON))
                    .hasMessageContaining("403");
        }
    }
}
