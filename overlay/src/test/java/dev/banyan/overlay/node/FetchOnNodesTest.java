package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server has reaches real nodes of one group, from each other. */
@Tag("long")
class FetchOnNodesTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    @TempDir
    Path directory;

    private Nodes nodes() {
        return new Nodes(directory).startAll(NAMES, this::withStore);
    }

    private OverlaySettings withStore(OverlaySettings settings) {
        String name = settings.config().getString("banyan.name");
        return settings.with(
                "banyan.origin.directory", directory.resolve("content-" + name).toString());
    }

    private static byte[] content(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    private static FetchedContent fetch(Nodes.Party party, String member, URI uri) throws Exception {
        return party.at(member)
                .fetch(uri, FetchOptions.defaults())
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static CompletableFuture<ByteString> read(Nodes nodes, String member, FetchedContent content) {
        return content.content()
                .runFold(
                        ByteString.emptyByteString(),
                        ByteString::concat,
                        nodes.node(member).system())
                .toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void allMembersGetItAndTheServerSendsItOnce() throws Exception {
        byte[] content = content(3_000_007);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            Map<String, CompletableFuture<ByteString>> reading = new LinkedHashMap<>();
            for (String member : NAMES) {
                reading.put(member, read(nodes, member, fetch(party, member, server.uri("/model"))));
            }
            reading.forEach((member, bytes) ->
                    assertThat(bytes.join().toArray()).as(member).isEqualTo(content));
            assertThat(server.sentBytes()).isEqualTo(content.length);

            // A reader finishes before the file is synced and renamed into the cache.
            await().until(() -> isNamed("b"));
            FetchedContent again = fetch(party, "b", server.uri("/model"));
            assertThat(again.from()).isEqualTo(FetchedContent.From.STORE);
            assertThat(read(nodes, "b", again).join().toArray()).isEqualTo(content);
            assertThat(server.sentBytes()).isEqualTo(content.length);
        }
    }

    @Test
    void clientsThatAskWhileContentEntersTheStoreCauseNoSecondFetch() throws Exception {
        byte[] content = content(20);
        try (WebServer server = new WebServer();
                Nodes nodes = new Nodes(directory)) {
            nodes.start("a", this::withStore);
            Nodes.Party party = nodes.party("g");
            for (int file = 0; file < 30; file++) {
                String path = "/" + file;
                server.file(path, content, "\"1\"");
                CompletableFuture.allOf(Stream.generate(() -> askUntilStored(party.at("a"), server.uri(path)))
                                .limit(8)
                                .toArray(CompletableFuture[]::new))
                        .get(SOON.toSeconds(), TimeUnit.SECONDS);
            }
            assertThat(server.requests().stream().filter(request -> request.startsWith("GET ")))
                    .hasSize(30)
                    .doesNotHaveDuplicates();
        }
    }

    /** Asks again as soon as it has an answer, until the content has come from the store three times. */
    private static CompletableFuture<Void> askUntilStored(Group group, URI uri) {
        AtomicInteger stored = new AtomicInteger();
        return askWhile(group, uri, from -> from != FetchedContent.From.STORE || stored.incrementAndGet() < 3);
    }

    private static CompletableFuture<Void> askWhile(Group group, URI uri, Predicate<FetchedContent.From> goesOn) {
        return group.fetch(uri, FetchOptions.defaults())
                .toCompletableFuture()
                .thenComposeAsync(content -> goesOn.test(content.from())
                        ? askWhile(group, uri, goesOn)
                        : CompletableFuture.completedFuture(null));
    }

    @Test
    void whatSomebodyRemovedFromTheStoreIsFetchedAnew() throws Exception {
        byte[] content = content(300_000);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = new Nodes(directory)) {
            nodes.start("a", this::withStore);
            Nodes.Party party = nodes.party("g");
            read(nodes, "a", fetch(party, "a", server.uri("/model"))).join();
            await().until(() -> fetch(party, "a", server.uri("/model")).from() == FetchedContent.From.STORE);
            ContentCache store = new ContentCache(directory.resolve("content-a"), 0);
            assertThat(store.items()).singleElement().matches(store::remove);

            assertThat(read(nodes, "a", fetch(party, "a", server.uri("/model")))
                            .join()
                            .toArray())
                    .isEqualTo(content);
            assertThat(server.sentBytes()).isEqualTo(2L * content.length);
        }
    }

    @Test
    void theGroupReplacesADownloadThatTheDiskDamagesWhileItIsOffered() throws Exception {
        byte[] content = content(300_000);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            read(nodes, "a", fetch(party, "a", server.uri("/model"))).join();
            await().until(() -> isNamed("a"));
            Path cached = new ContentCache(directory.resolve("content-a"), 0)
                    .items()
                    .getFirst()
                    .path();
            FileTime modified = Files.getLastModifiedTime(cached);
            byte[] damaged = content.clone();
            damaged[200_000] ^= 1;
            cached.toFile().setWritable(true);
            Files.setLastModifiedTime(Files.write(cached, damaged, StandardOpenOption.WRITE), modified);

            for (String member : List.of("b", "c")) {
                FetchedContent fetched = fetch(party, member, server.uri("/model"));
                assertThat(read(nodes, member, fetched).join().toArray()).isEqualTo(content);
                assertThat(fetched.bypassReason()).isEmpty();
            }
            assertThat(server.sentBytes()).isLessThanOrEqualTo(2L * content.length);
        }
    }

    @Test
    void aWrongUrlForADigestDoesNotFailTheClientWithTheRightOne() throws Exception {
        // One chunk, so that no client has received a part of the wrong content.
        byte[] content = content(10_000);
        FetchOptions options = FetchOptions.defaults()
                .withDigest(Digests.KEY_PREFIX
                        + HexFormat.of().formatHex(Sha256.create().digest(content)));
        CountDownLatch bothWait = new CountDownLatch(1);
        try (WebServer server = new WebServer()
                        .file("/right", content, "\"1\"")
                        .file("/wrong", new byte[content.length], "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            server.eachPart(() -> WebServer.await(bothWait));
            FetchedContent wrong = party.at("a")
                    .fetch(server.uri("/wrong"), options)
                    .toCompletableFuture()
                    .join();
            await().until(() -> server.requests().contains("GET /wrong"));
            FetchedContent right = party.at("b")
                    .fetch(server.uri("/right"), options)
                    .toCompletableFuture()
                    .join();
            await().until(() -> right.from() == FetchedContent.From.GROUP);
            bothWait.countDown();

            assertThatThrownBy(() -> read(nodes, "a", wrong).join()).hasMessageContaining("not sha256:");
            assertThat(read(nodes, "b", right).join().toArray()).isEqualTo(content);
        }
    }

    @Test
    void anAddressMayBeLongAndItsNameUnusual() throws Exception {
        byte[] content = content(70_000);
        try (WebServer server = new WebServer().file("/a\u0085b", content, "\"1\"");
                Nodes nodes = new Nodes(directory)) {
            nodes.start("a", this::withStore);
            Nodes.Party party = nodes.party("g");
            URI uri = server.uri("/a%C2%85b?token=" + "x".repeat(3000));
            assertThat(read(nodes, "a", fetch(party, "a", uri)).join().toArray())
                    .isEqualTo(content);
        }
    }

    @Test
    @Tag("extended")
    void aFetchThatFailedGoesOnWhereItWas() throws Exception {
        byte[] content = content(8_000_000);
        AtomicInteger parts = new AtomicInteger();
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = new Nodes(directory)) {
            nodes.start("a", this::withStore);
            Nodes.Party party = nodes.party("g");
            server.eachPart(() -> {
                if (parts.incrementAndGet() > 400) {
                    WebServer.orFail(new IOException("broken (expected in this test)"));
                }
            });
            FetchedContent broken = fetch(party, "a", server.uri("/model"));
            assertThatThrownBy(() -> read(nodes, "a", broken).join()).hasMessageContaining("cannot fetch model");

            server.eachPart(() -> {});
            assertThat(read(nodes, "a", fetch(party, "a", server.uri("/model")))
                            .join()
                            .toArray())
                    .isEqualTo(content);
            assertThat(server.sentBytes()).isLessThan(content.length * 5L / 4);
        }
    }

    @Test
    void anotherMemberFetchesTheRestWhereTheServerFailsTheFirstOne() throws Exception {
        byte[] content = content(8_000_000);
        AtomicInteger parts = new AtomicInteger();
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            server.eachPartOf(exchange -> {
                boolean isFirst = exchange.getRequestHeaders().containsKey("X-First");
                if (isFirst && parts.incrementAndGet() > 100) {
                    WebServer.orFail(new IOException("broken (expected in this test)"));
                }
            });
            FetchOptions first = FetchOptions.defaults().withHeaders(Map.of("X-First", "yes"));
            CompletableFuture<ByteString> atFirst = read(
                    nodes,
                    "a",
                    party.at("a")
                            .fetch(server.uri("/model"), first)
                            .toCompletableFuture()
                            .get(SOON.toSeconds(), TimeUnit.SECONDS));
            await().until(() -> parts.get() > 100);
            assertThat(read(nodes, "b", fetch(party, "b", server.uri("/model")))
                            .join()
                            .toArray())
                    .isEqualTo(content);
            assertThat(atFirst.join().toArray()).isEqualTo(content);
        }
    }

    @Test
    void whoeverWaitsHearsThatThePreloadingWasCancelledAndMayBeginAnew() throws Exception {
        byte[] content = content(2_000_003);
        CountDownLatch stuck = new CountDownLatch(1);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            server.eachPart(() -> WebServer.await(stuck));
            Transfer preloading = party.at("a")
                    .preload(server.uri("/model"), FetchOptions.defaults(), SendOptions.defaults())
                    .toCompletableFuture()
                    .get(SOON.toSeconds(), TimeUnit.SECONDS);
            CompletableFuture<ByteString> reading = read(nodes, "a", fetch(party, "a", server.uri("/model")));
            preloading.cancel("not today");
            assertThatThrownBy(reading::join).hasMessageContaining("not today");
            stuck.countDown();
            assertThat(read(nodes, "a", fetch(party, "a", server.uri("/model")))
                            .join()
                            .toArray())
                    .isEqualTo(content);
        }
    }

    @Test
    void whatIsPreloadedIsThereBeforeAnybodyAsks() throws Exception {
        byte[] content = content(3_000_007);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            assertThat(preload(party, "b", server.uri("/model"), SendOptions.defaults())
                            .verified())
                    .isEqualTo(2);
            for (String member : NAMES) {
                FetchedContent here = fetch(party, member, server.uri("/model"));
                assertThat(here.from()).as(member).isEqualTo(FetchedContent.From.STORE);
                assertThat(read(nodes, member, here).join().toArray()).isEqualTo(content);
            }
            assertThat(preload(party, "a", server.uri("/model"), SendOptions.defaults())
                            .bytesSent())
                    .as("sent to members that have it")
                    .isZero();
            assertThat(server.sentBytes()).isEqualTo(content.length);
        }
    }

    @Test
    void aMemberWhoseCacheHasRecoveredGetsTheContentFromTheSameTransfer() throws Exception {
        byte[] content = content(300_000);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            Path cache = directory.resolve("content-b");
            Path detached = Files.move(Files.createDirectories(cache), directory.resolve("detached"));
            Files.createFile(cache);
            TransferResult preloaded = preload(party, "a", server.uri("/model"), SendOptions.defaults());
            assertThat(preloaded.missing()).hasSize(1);
            Files.delete(cache);
            Files.move(detached, cache);

            FetchedContent again = fetch(party, "b", server.uri("/model"));

            assertThat(read(nodes, "b", again).join().toArray()).isEqualTo(content);
            assertThat(party.at("b").transfers()).extracting(TransferStatus::id).containsOnly(preloaded.id());
            assertThat(server.sentBytes()).isEqualTo(content.length);
        }
    }

    @Test
    void whatIsPreloadedToSomeDoesNotReachTheOthers() throws Exception {
        byte[] content = content(500_000);
        try (WebServer server = new WebServer().file("/model", content, "\"1\"");
                Nodes nodes = nodes()) {
            Nodes.Party party = nodes.party("g");
            SendOptions toC = SendOptions.defaults().withReceivers(List.of("c"));
            // This one is there before it is sent.
            read(nodes, "a", fetch(party, "a", server.uri("/model"))).join();
            assertThat(preload(party, "a", server.uri("/model"), toC).verified())
                    .isEqualTo(1);
            assertThat(fetch(party, "c", server.uri("/model")).from()).isEqualTo(FetchedContent.From.STORE);
            assertThat(fetch(party, "b", server.uri("/model")).from()).isNotEqualTo(FetchedContent.From.STORE);
        }
    }

    @Test
    void aPreloadTakesContentWhoseOfferHasEndedFromTheCacheOfAnotherMember() throws Exception {
        try (WebServer server = new WebServer().file("/model", content(500_000), "\"1\"");
                Nodes nodes = new Nodes(directory)
                        .startAll(NAMES, settings -> withStore(settings).with("banyan.bulk.keep", "2s"))) {
            Nodes.Party party = nodes.party("g");
            read(nodes, "a", fetch(party, "a", server.uri("/model"))).join();
            await().atMost(SOON)
                    .until(() -> party.at("a").transfers().stream()
                            .allMatch(transfer -> transfer.state() == TransferStatus.State.ENDED));

            preload(party, "b", server.uri("/model"), SendOptions.defaults());

            assertThat(fetch(party, "c", server.uri("/model")).from()).isEqualTo(FetchedContent.From.STORE);
            assertThat(server.requests()).containsOnlyOnce("GET /model");
        }
    }

    private static TransferResult preload(Nodes.Party party, String member, URI uri, SendOptions to) throws Exception {
        return party.at(member)
                .preload(uri, FetchOptions.defaults(), to)
                .thenCompose(Transfer::completion)
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void whatAMemberKeptFromAnEarlierLifeReachesOthersThoughTheServerIsStuck() throws Exception {
        byte[] content = content(2_000_003);
        CountDownLatch stuck = new CountDownLatch(1);
        try (WebServer server = new WebServer().file("/layer", content, "\"1\"")) {
            try (Nodes before = new Nodes(directory)) {
                before.start("b", this::withStore);
                read(before, "b", fetch(before.party("g"), "b", server.uri("/layer")))
                        .join();
                await().until(() -> isNamed("b"));
            }
            server.eachPart(() -> WebServer.await(stuck));
            try (Nodes nodes = nodes()) {
                Nodes.Party party = nodes.party("g");
                assertThat(read(nodes, "c", fetch(party, "c", server.uri("/layer")))
                                .join()
                                .toArray())
                        .isEqualTo(content);
            } finally {
                stuck.countDown();
            }
        }
    }

    /** Whether that node has nothing in its store that is not whole. */
    private boolean isNamed(String node) {
        return new ContentCache(directory.resolve("content-" + node), 0)
                .items().stream().allMatch(ContentCache.Item::whole);
    }

    @Test
    void whatTheServerDoesNotHaveFailsWithItsAnswer() throws Exception {
        try (WebServer server = new WebServer();
                Nodes nodes = new Nodes(directory)) {
            nodes.start(
                    "a",
                    settings -> settings.with(
                            "banyan.origin.directory",
                            directory.resolve("content").toString()));
            Nodes.Party party = nodes.party("g");
            assertThatThrownBy(() -> fetch(party, "a", server.uri("/missing"))).hasMessageContaining("status 404");
        }
    }
}
