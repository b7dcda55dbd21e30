package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.NotSharedException;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two real nodes download content that is larger than their caches, or of unknown length. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("long")
class LargeDownloadTest {
    private static final int SEGMENT = 1 << 20;
    private static final int LIMIT = 8 * SEGMENT;
    private static final String TAG = "\"1\"";
    private static final FetchOptions PLAIN = FetchOptions.defaults();

    private final byte[] large = new byte[12 * SEGMENT + 7];
    private final byte[] small = new byte[100_000];
    private final WebServer server = new WebServer();
    private Path directory;
    private Nodes nodes;
    private Nodes.Party party;

    LargeDownloadTest() throws IOException {
        new Random(1).nextBytes(large);
        new Random(2).nextBytes(small);
    }

    @BeforeAll
    void start(@TempDir Path temporary) {
        directory = temporary;
        nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b"),
                        settings -> settings.with(
                                        "banyan.origin.directory",
                                        cache(settings.config().getString("banyan.name"))
                                                .toString())
                                .with("banyan.origin.limit", LIMIT)
                                .with("banyan.origin.segment-size", SEGMENT));
        party = nodes.party("g");
    }

    @AfterAll
    void stop() {
        nodes.close();
        server.close();
    }

    private Path cache(String member) {
        return directory.resolve("cache-" + member);
    }

    private Path output(String member, String path) {
        return directory.resolve(member + path.replace('/', '-'));
    }

    private CompletableFuture<FetchedContent> fetch(String member, String path, FetchOptions options) {
        return ((GroupMember) party.at(member))
                .fetchRequests()
                .fetch(server.uri(path), options, Optional.of(output(member, path)))
                .toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private FetchedContent assertGets(String member, String path, FetchOptions options, byte[] expected)
            throws IOException {
        FetchedContent content = fetch(member, path, options).join();
        try (OutputStream out = Files.newOutputStream(output(member, path));
                InputStream in = content.stream(0)) {
            in.transferTo(out);
        }
        assertThat(Arrays.mismatch(Files.readAllBytes(output(member, path)), expected))
                .as("first wrong byte")
                .isEqualTo(-1);
        return content;
    }

    private static FetchOptions withDigestOf(byte[] content) {
        return PLAIN.withDigest(Sha256.formatDigest(Sha256.create().digest(content)));
    }

    private static boolean isValidation(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("HEAD") || hasRange(exchange, "0-0");
    }

    private static boolean hasRange(HttpExchange exchange, String prefix) {
        return String.valueOf(exchange.getRequestHeaders().getFirst("Range")).startsWith("bytes=" + prefix);
    }

    @Test
    void aMemberThatIsBehindTheCacheIsServedFromTheOutputFile() throws IOException {
        server.file("/behind", large, TAG);
        assertThat(assertGets("a", "/behind", withDigestOf(large), large).bypassReason())
                .isEmpty();
        assertThat(new ContentCache(cache("a"), LIMIT)
                        .items().stream().mapToLong(ContentCache.Item::bytes).sum())
                .isLessThanOrEqualTo(LIMIT);
        Files.move(output("a", "/behind"), directory.resolve("renamed"));
        server.answer("/behind", exchange -> {
            WebServer.await(new CountDownLatch(isValidation(exchange) ? 0 : 1));
            server.send(exchange, large, TAG);
        });

        assertThat(assertGets("b", "/behind", withDigestOf(large), large).bypassReason())
                .isEmpty();
    }

    @Test
    void aModifiedOutputFileReachesNobody() throws IOException {
        server.file("/modified", large, TAG);
        assertGets("a", "/modified", PLAIN, large);
        Files.write(output("a", "/modified"), new byte[large.length]);
        assertGets("b", "/modified", PLAIN, large);
    }

    @Test
    void aReadFromAnOffsetCrossesSegments() throws IOException {
        server.file("/offset", large, TAG);
        int offset = 12 * SEGMENT - 5;
        try (InputStream in = fetch("a", "/offset", PLAIN).join().stream(offset)) {
            assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(large, offset, large.length));
        }
    }

    @Test
    void anOriginThatIgnoresRangesIsReadInOneResponse() throws IOException {
        server.answer("/whole", exchange -> {
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.sendResponseHeaders(200, exchange.getRequestMethod().equals("HEAD") ? -1 : large.length);
            exchange.getResponseBody().write(large);
        });
        assertThat(assertGets("a", "/whole", PLAIN, large).bypassReason().orElseThrow())
                .contains("does not serve ranges");
    }

    @Test
    void aTokenThatIsAboutToExpireIsUsedForOneResponse() throws IOException {
        server.file("/token", large, TAG);

        FetchedContent content = assertGets(
                "a", "/token?Expires=" + Instant.now().plusSeconds(30).getEpochSecond(), PLAIN, large);

        assertThat(content.bypassReason().orElseThrow()).contains("about to expire");
        assertThat(server.requests()).containsOnlyOnce("GET /token");
    }

    @Test
    void aGatedFileIsDownloadedOnceForAuthorizedClients() throws IOException {
        server.answer("/gated", exchange -> {
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                server.send(exchange, large, TAG);
            } else {
                exchange.sendResponseHeaders(401, -1);
            }
        });

        try (InputStream one = fetch("a", "/gated", withToken("one")).join().stream(0);
                InputStream two = fetch("b", "/gated", withToken("two")).join().stream(0)) {
            for (int at = 0; at < large.length; at += SEGMENT) {
                byte[] expected = Arrays.copyOfRange(large, at, Math.min(large.length, at + SEGMENT));
                assertThat(Arrays.mismatch(one.readNBytes(SEGMENT), expected)).isEqualTo(-1);
                assertThat(Arrays.mismatch(two.readNBytes(SEGMENT), expected)).isEqualTo(-1);
            }
        }

        assertThat(server.requests()).filteredOn("GET /gated"::equals).hasSize(large.length / SEGMENT + 1);
        assertThatThrownBy(fetch("b", "/gated", PLAIN)::join).hasMessageContaining("status 401");
    }

    private static FetchOptions withToken(String token) {
        return PLAIN.withHeaders(Map.of("Authorization", "Bearer " + token));
    }

    @Test
    void aPreloadThroughARedirectorServesAllMembersWithOneCopy() throws IOException {
        List<WebServer> replicas = new ArrayList<>();
        try {
            for (int i = 0; i < 5; i++) {
                replicas.add(new WebServer().otherwise(exchange -> {
                    exchange.getResponseHeaders().set("Last-Modified", "Mon, 01 Jan 2024 10:00:00 GMT");
                    server.send(exchange, small, TAG);
                }));
            }
            AtomicInteger turn = new AtomicInteger();
            server.answer("/any", exchange -> {
                WebServer next = replicas.get(turn.getAndIncrement() % replicas.size());
                exchange.getResponseHeaders().set("Location", next.uri("/any").toString());
                exchange.sendResponseHeaders(302, -1);
            });

            assertThat(party.at("a")
                            .preload(server.uri("/any"), PLAIN, SendOptions.defaults())
                            .thenCompose(begun -> begun.completion()))
                    .succeedsWithin(SOON);

            assertThat(assertGets("b", "/any", PLAIN, small).from()).isEqualTo(FetchedContent.From.STORE);
            assertThat(replicas).flatMap(WebServer::requests).containsOnlyOnce("GET /any");
        } finally {
            replicas.forEach(WebServer::close);
        }
    }

    @Test
    void aRejectedSegmentContinuesFromTheOrigin() throws IOException {
        server.answer("/rejected", exchange -> {
            if (hasRange(exchange, 2 * SEGMENT + "-" + (3 * SEGMENT - 1))) {
                exchange.sendResponseHeaders(412, -1);
            } else {
                server.send(exchange, large, TAG);
            }
        });
        assertThat(assertGets("a", "/rejected", PLAIN, large).bypassReason()).isPresent();
    }

    @Test
    void anOutageBetweenSegmentsIsWaitedOut() throws IOException {
        AtomicBoolean failed = new AtomicBoolean();
        server.answer("/outage", exchange -> {
            if (hasRange(exchange, 2 * SEGMENT + "-") && !failed.getAndSet(true)) {
                exchange.getResponseHeaders().set("Retry-After", "3");
                exchange.sendResponseHeaders(503, -1);
            } else {
                server.send(exchange, large, TAG);
            }
        });
        assertThat(assertGets("a", "/outage", PLAIN, large).bypassReason()).isEmpty();
    }

    @Test
    void segmentsOfTwoVersionsAreNotCombined() {
        server.answer(
                "/changed",
                exchange -> server.send(
                        exchange, large, isValidation(exchange) || hasRange(exchange, "0-") ? TAG : "\"2\""));
        assertThatThrownBy(() -> assertGets("a", "/changed", PLAIN, large))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("changed");
    }

    @Test
    void aWrongDigestWithholdsTheEnd() {
        server.file("/wrong", large, TAG);
        assertThatThrownBy(() -> assertGets("a", "/wrong", withDigestOf(new byte[1]), large))
                .hasMessageContaining("has the digest");
        assertThat(output("a", "/wrong").toFile()).size().isLessThan(large.length);
    }

    @Test
    void aRetryAfterAWrongSegmentUsesTheOrigin() throws IOException {
        byte[] damaged = large.clone();
        damaged[large.length - 1]++;
        server.file("/repaired", damaged, TAG);
        assertThatThrownBy(() -> assertGets("a", "/repaired", withDigestOf(large), large))
                .hasMessageContaining("has the digest");

        server.file("/repaired", large, TAG);

        assertThat(assertGets("a", "/repaired", withDigestOf(large), large)
                        .bypassReason()
                        .orElseThrow())
                .contains("failed the digest check");
    }

    /** @param beforeEnd runs in downloads, but not in probes */
    private void serveChunked(String path, byte[] content, String caching, WebServer.Answer beforeEnd) {
        server.answer(path, exchange -> {
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.getResponseHeaders().set("Cache-Control", caching);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(200, isHead ? -1 : 0);
            if (!isHead) {
                exchange.getResponseBody().write(content);
            }
            if (!isValidation(exchange)) {
                beforeEnd.to(exchange);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void contentOfUnknownLengthIsDownloadedOnce(boolean hasDigest) throws IOException {
        String path = "/chunked-" + hasDigest;
        FetchOptions options = hasDigest ? withDigestOf(small) : PLAIN;
        serveChunked(path, small, "public", exchange -> {});
        CompletableFuture<FetchedContent> other = fetch("b", path, options);

        assertThat(List.of(
                        assertGets("a", path, options, small).from(),
                        other.join().from()))
                .containsExactlyInAnyOrder(FetchedContent.From.ORIGIN, FetchedContent.From.GROUP);
        assertGets("b", path, options, small);
        assertThat(server.requests()).containsOnlyOnce("GET " + path);
    }

    @Test
    void oneMemberFindsThatContentOfUnknownLengthDoesNotFit() {
        serveChunked("/endless", large, "public", exchange -> {});
        assertThat(List.of(fetch("a", "/endless", PLAIN), fetch("b", "/endless", PLAIN)))
                .allSatisfy(
                        result -> assertThatThrownBy(result::join).hasRootCauseInstanceOf(NotSharedException.class));
        assertThat(server.requests()).containsOnlyOnce("GET /endless");
    }

    @Test
    void privateContentOfUnknownLengthIsNotShared() {
        serveChunked("/private", small, "private", exchange -> {});
        assertThatThrownBy(fetch("a", "/private", PLAIN)::join).hasMessageContaining("Cache-Control: private");
    }

    @Test
    void aTruncatedBodyOfUnknownLengthIsNotShared() {
        serveChunked(
                "/truncated",
                small,
                "public",
                exchange -> exchange.setStreams(null, new ByteArrayOutputStream() {
                    @Override
                    public void close() throws IOException {
                        throw new IOException("closes the connection without the last chunk");
                    }
                }));
        assertThatThrownBy(fetch("a", "/truncated", PLAIN)::join).hasRootCauseInstanceOf(NotSharedException.class);
    }
}
