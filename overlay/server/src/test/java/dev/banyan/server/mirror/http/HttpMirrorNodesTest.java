package dev.banyan.server.mirror.http;

import static dev.banyan.server.mirror.http.HttpMirrorFixture.LARGE;
import static dev.banyan.server.mirror.http.HttpMirrorFixture.TAG;
import static dev.banyan.server.mirror.http.HttpMirrorFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.mirror.common.ByteRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class HttpMirrorNodesTest {
    private static WebServer origin;
    private static MirrorPair nodes;

    @BeforeAll
    static void start(@TempDir Path root) throws IOException {
        origin = new WebServer();
        nodes = new MirrorPair(
                root,
                List.of(origin.uri("")),
                "banyan.origin.limit=8MiB",
                "banyan.origin.segment-size=1MiB",
                "banyan.origin.first-byte-timeout=7s");
    }

    @AfterAll
    static void stop() {
        nodes.close();
        origin.close();
    }

    @Test
    void servesAnOutageAfterARestartAndFromANeighbour() {
        Map<String, String> contents = Map.of("/small", "small", "/large", LARGE);
        contents.forEach((path, content) -> {
            origin.file(path, bytes(content), TAG);
            assertThat(nodes.get(1, path).join().body()).isEqualTo(content);
            origin.answer(path, exchange -> exchange.sendResponseHeaders(502, -1));
        });

        nodes.restartSecond();

        contents.forEach((path, content) -> {
            assertThat(nodes.get(1, path).join().body()).isEqualTo(content);
            assertThat(nodes.get(0, path).join().body()).isEqualTo(content);
        });
    }

    @Test
    void servesAStaleCopyOnlyOnceASilentOriginHasTimedOut() {
        origin.file("/stale", bytes("stale"), TAG).answer("/fresh", exchange -> {
            exchange.getResponseHeaders().set("Cache-Control", "max-age=1000");
            origin.send(exchange, bytes("fresh"), TAG);
        });
        for (String path : List.of("/stale", "/fresh")) {
            nodes.get(0, path).join();
            origin.answer(path, exchange -> WebServer.await(new CountDownLatch(1)));
        }

        long startNanos = System.nanoTime();
        var stale = nodes.get(0, "/stale");
        var fresh = nodes.get(0, "/fresh");

        assertThat(stale.join().body()).isEqualTo("stale");
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(7));
        assertThat(fresh)
                .isCompletedWithValueMatching(response -> response.body().equals("fresh"));
        assertThat(nodes.get(0, "/stale").join().body()).isEqualTo("stale");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 90})
    void sharesAGatedFileOfARenamedRepositoryAlsoAboveTheCacheLimit(int size) throws IOException {
        String content = LARGE.repeat(size);
        try (WebServer cdn = new WebServer().file("/blob", bytes(content), TAG)) {
            origin.answer("/old/ä+#1", exchange -> {
                exchange.getResponseHeaders().set("Location", "/new");
                exchange.sendResponseHeaders(307, -1);
            });
            origin.answer("/new", exchange -> {
                boolean isAllowed = exchange.getRequestHeaders().containsKey("Authorization");
                exchange.getResponseHeaders()
                        .set(
                                "Location",
                                cdn.uri("/blob?sig=" + UUID.randomUUID()).toString());
                exchange.getResponseHeaders().set("X-Error-Code", isAllowed ? "" : "GatedRepo");
                exchange.sendResponseHeaders(isAllowed ? 302 : 401, -1);
            });
            String path = "/old/%C3%A4%2B%231";

            var first = nodes.get(0, path, "Authorization", "Bearer one");
            var second = nodes.get(1, path, "Authorization", "Bearer two");

            assertThat(Sha256.hex(first.join().body()))
                    .isEqualTo(Sha256.hex(second.join().body()))
                    .isEqualTo(Sha256.hex(content));
            assertThat(cdn.sentBytes()).isLessThan(content.length() * 11L / 10);
            assertThat(nodes.get(1, path).join().headers().firstValue("X-Error-Code"))
                    .contains("GatedRepo");
        }
    }

    @Test
    void sharesAFileOfTheServersOfARedirector() throws IOException {
        try (WebServer one = new WebServer();
                WebServer other = new WebServer()) {
            List<WebServer> servers = List.of(one, other);
            for (int node = 0; node < 2; node++) {
                WebServer server = servers.get(node);
                server.answer("/package", exchange -> {
                    exchange.getResponseHeaders().set("Last-Modified", "Mon, 01 Jan 2024 10:00:00 GMT");
                    server.send(exchange, bytes(LARGE), TAG);
                });
                origin.answer("/package", exchange -> {
                    exchange.getResponseHeaders()
                            .set("Location", server.uri("/package").toString());
                    exchange.sendResponseHeaders(302, -1);
                });
                assertThat(nodes.get(node, "/package").join().body()).isEqualTo(LARGE);
            }
            assertThat(other.requests()).containsExactly("PROBE /package");
        }
    }

    @Test
    void rangesAheadOfTheDownloadCostOneCopyForBothNodes() {
        String content = LARGE.repeat(24);
        int partBytes = content.length() / 4;
        AtomicInteger downloads = new AtomicInteger();
        CountDownLatch waitingRanges = new CountDownLatch(4);
        origin.answer("/ranges", exchange -> {
            String range =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Range"), "bytes=0-");
            if (range.startsWith("bytes=0-") && !range.equals("bytes=0-0")) {
                downloads.incrementAndGet();
                exchange.getResponseHeaders().set("ETag", TAG);
                exchange.sendResponseHeaders(200, content.length());
                exchange.getResponseBody().write(bytes(content), 0, 2 * partBytes - 1);
                WebServer.await(waitingRanges);
                exchange.getResponseBody().write(bytes(content.substring(2 * partBytes - 1)));
            } else {
                origin.send(exchange, bytes(content), TAG);
                if (!range.equals("bytes=0-0")) {
                    waitingRanges.countDown();
                }
            }
        });
        long sentBefore = origin.sentBytes();
        for (int node = 0; node < 2; node++) {
            assertThat(nodes.get(node, "/ranges", "Range", "bytes=0-199999")
                            .join()
                            .body())
                    .isEqualTo(LARGE.repeat(2));
        }

        var parts = IntStream.range(0, 4)
                .mapToObj(index -> {
                    long from = (2L + index / 2) * partBytes;
                    return nodes.get(
                            index % 2, "/ranges", "Range", new ByteRange(from, from + partBytes).rangeHeader());
                })
                .toList();

        parts.forEach(part -> assertThat(Sha256.hex(part.join().body())).isEqualTo(Sha256.hex(LARGE.repeat(6))));
        assertThat(downloads).hasValue(1);
        assertThat(origin.sentBytes() - sentBefore).isLessThan(content.length() / 100);
    }
}
