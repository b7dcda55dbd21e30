package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.files.fetch.FetchWiring;
import dev.banyan.overlay.files.fetch.OriginDownload;
import dev.banyan.overlay.files.fetch.ServedBytes;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.RangeRules;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ParallelDownloadTest {
    private static final String TAG = "\"1\"";
    private static final int RANGE_BYTES = 16_384;
    private static final int RANGE_COUNT = 65;
    private static final int FAULTY_OFFSET = 5 * RANGE_BYTES;

    private final byte[] content = new byte[64 * RANGE_BYTES + 7];
    private final WebServer server = new WebServer();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> ranges = new CopyOnWriteArrayList<>();
    private final List<Duration> pauses = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream copy = new ByteArrayOutputStream();
    private OriginClient origin = origin("");

    ParallelDownloadTest() throws IOException {
        new Random(1).nextBytes(content);
        serve(this::send);
    }

    private static OriginClient origin(String settings) {
        return TestSettings.origin(
                "connections = 4, parallel-threshold = 1MiB\n" + settings, Map.of(), Routes.Resolver.SYSTEM);
    }

    private void configure(String settings) {
        origin.close();
        origin = origin(settings);
    }

    @AfterEach
    void close() {
        origin.close();
        server.close();
        threads.shutdownNow();
    }

    private static String range(HttpExchange exchange) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst("Range"))
                .orElse("all");
    }

    private static String rangeAt(int offset) {
        return "bytes=" + offset + "-" + (offset + RANGE_BYTES - 1);
    }

    private void send(HttpExchange exchange) throws IOException {
        server.send(exchange, content, TAG);
    }

    /** Answers the validation normally, and records all other requests. */
    private void serve(WebServer.Answer answer) {
        server.answer("/file", exchange -> {
            if (exchange.getRequestMethod().equals("HEAD") || range(exchange).equals("bytes=0-0")) {
                send(exchange);
            } else {
                ranges.add(range(exchange));
                answer.to(exchange);
            }
        });
    }

    private void serveOneRangeWith(WebServer.Answer fault) {
        serve(exchange -> {
            if (range(exchange).equals(rangeAt(FAULTY_OFFSET))) {
                fault.to(exchange);
            } else {
                send(exchange);
            }
        });
    }

    private void beginRange(HttpExchange exchange, int offset, int contentLength) throws IOException {
        exchange.getResponseHeaders().set("ETag", TAG);
        exchange.getResponseHeaders().set("Content-Range", rangeAt(offset).replace('=', ' ') + "/" + content.length);
        exchange.sendResponseHeaders(206, contentLength);
    }

    private OriginDownload prepare(String path, Map<String, String> headers) throws IOException {
        OriginRequest request = new OriginRequest(HttpUrl.of(server.uri(path)), headers, Optional.empty());
        FetchWiring wiring = new FetchWiring(() -> origin, threads, new ServedBytes(), System::nanoTime, pauses::add);
        return new OriginDownload(wiring, origin.check(request).content(), Retries.forNode());
    }

    private void assertDownloads(String path, Map<String, String> headers) throws IOException {
        copy.reset();
        prepare(path, headers).run(0, (bytes, length) -> copy.write(bytes, 0, length));
        assertThat(Arrays.mismatch(copy.toByteArray(), content))
                .as("first wrong byte")
                .isEqualTo(-1);
    }

    private void assertDownloads() throws IOException {
        assertDownloads("/file", Map.of());
    }

    @Test
    void requestsEachByteOnceOverConcurrentConnections() throws IOException {
        CountDownLatch concurrent = new CountDownLatch(4);
        serve(exchange -> {
            if (!range(exchange).equals(rangeAt(0))) {
                concurrent.countDown();
                WebServer.await(concurrent);
            }
            send(exchange);
        });

        assertDownloads();

        assertThat(ranges).hasSize(RANGE_COUNT).doesNotHaveDuplicates();
    }

    @Test
    void resumesAtAnUnalignedOffset() throws IOException {
        prepare("/file", Map.of()).run(3, (bytes, length) -> copy.write(bytes, 0, length));

        assertThat(copy.toByteArray()).isEqualTo(Arrays.copyOfRange(content, 3, content.length));
        assertThat(ranges).startsWith(rangeAt(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"connections = 1", "parallel-threshold = 2MiB"})
    void usesOneRequestIfTheSettingsExcludeRanges(String setting) throws IOException {
        configure(setting);

        assertDownloads();

        assertThat(ranges).containsExactly("all");
    }

    @Test
    void usesOneRequestForCredentialsThatMayExpire() throws IOException {
        assertDownloads("/file?X-Amz-Signature=1", Map.of());
        assertDownloads("/file", Map.of("Private-Token", "secret"));

        assertThat(ranges).containsExactly("all", "all");
    }

    @Test
    void fallsBackAfterOneRequestIfTheOriginIgnoresRanges() throws IOException {
        serve(exchange -> {
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
        });

        assertDownloads();

        assertThat(ranges).containsExactly(rangeAt(0), "all");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 403, 416, 429, 503})
    void continuesOnOneConnectionAfterARejectedRange(int status) throws IOException {
        serveOneRangeWith(exchange -> exchange.sendResponseHeaders(status, -1));

        assertDownloads();

        assertThat(ranges).contains("bytes=" + FAULTY_OFFSET + "-").hasSizeLessThanOrEqualTo(5 + 4 + 1);
    }

    @Test
    void continuesOnOneConnectionIfTheOriginAllowsOnlyTwo() throws IOException {
        CountDownLatch rejected = new CountDownLatch(1);
        AtomicInteger concurrent = new AtomicInteger();
        serve(exchange -> {
            if (range(exchange).equals(rangeAt(0)) || range(exchange).endsWith("-")) {
                send(exchange);
            } else if (concurrent.incrementAndGet() > 2) {
                rejected.countDown();
                exchange.sendResponseHeaders(429, -1);
            } else {
                WebServer.await(rejected);
                send(exchange);
            }
        });

        assertDownloads();

        assertThat(ranges).filteredOn(range -> range.endsWith("-")).hasSize(1);
    }

    @Test
    void obeysRetryAfter() throws IOException {
        serveOneRangeWith(exchange -> {
            exchange.getResponseHeaders().set("Retry-After", "7");
            exchange.sendResponseHeaders(429, -1);
        });

        assertDownloads();

        assertThat(pauses).containsExactly(Duration.ofSeconds(7));
    }

    @Test
    void discardsARangeFromAnotherOffset() throws IOException {
        serveOneRangeWith(exchange -> {
            beginRange(exchange, 0, RANGE_BYTES);
            exchange.getResponseBody().write(content, 0, RANGE_BYTES);
        });

        assertDownloads();
    }

    @Test
    void discardsAWholeFileThatIsLabelledAsTheRange() throws IOException {
        serveOneRangeWith(exchange -> {
            beginRange(exchange, FAULTY_OFFSET, content.length);
            exchange.getResponseBody().write(content);
        });

        assertDownloads();
    }

    @Test
    void doesNotResumeFromAWholeFileThatIsLabelledAsTheRest() {
        serve(exchange -> {
            beginRange(exchange, FAULTY_OFFSET, content.length);
            exchange.getResponseBody().write(content);
        });

        assertThatThrownBy(() ->
                        prepare("/file", Map.of()).run(FAULTY_OFFSET, (bytes, length) -> copy.write(bytes, 0, length)))
                .isInstanceOf(OriginException.class);
        assertThat(copy.size()).isZero();
    }

    @Test
    void resumesWithinATruncatedRange() throws IOException {
        serveOneRangeWith(exchange -> {
            beginRange(exchange, FAULTY_OFFSET, RANGE_BYTES);
            exchange.getResponseBody().write(content, FAULTY_OFFSET, 1000);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        });

        assertDownloads();
    }

    @Test
    void neverCombinesTwoVersions() {
        assertThatThrownBy(() -> prepare("/file", Map.of()).run(0, (bytes, length) -> {
                    copy.write(bytes, 0, length);
                    serve(exchange -> server.send(exchange, new byte[content.length], "\"2\""));
                }))
                .isInstanceOfSatisfying(
                        OriginException.class,
                        e -> assertThat(e.isContentChanged()).isTrue());
        assertThat(copy.toByteArray()).isEqualTo(Arrays.copyOf(content, copy.size()));
    }

    @Test
    void reusesARedirectWithoutCredentialsUntilItExpires() throws IOException {
        configure("parallel-with-credentials = on");
        AtomicInteger signature = new AtomicInteger(1);
        List<String> leaked = new CopyOnWriteArrayList<>();
        try (WebServer cdn = new WebServer()) {
            cdn.answer("/blob", exchange -> {
                leaked.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
                if (range(exchange).equals(rangeAt(FAULTY_OFFSET))) {
                    signature.set(2);
                }
                if (exchange.getRequestURI().getQuery().endsWith("=" + signature.get())) {
                    send(exchange);
                } else {
                    exchange.sendResponseHeaders(403, -1);
                }
            });
            server.answer("/file", exchange -> {
                exchange.getResponseHeaders()
                        .set(
                                "Location",
                                cdn.uri("/blob?X-Amz-Signature=" + signature.get())
                                        .toString());
                exchange.sendResponseHeaders(302, -1);
            });

            assertDownloads("/file", Map.of("Authorization", "Bearer secret"));

            assertThat(cdn.requests()).hasSizeGreaterThan(RANGE_COUNT);
        }
        assertThat(server.requests()).filteredOn("GET /file"::equals).hasSizeBetween(2, 1 + 4);
        assertThat(leaked).isEmpty();
    }

    @Test
    void fallsBackIfNoThreadIsAvailableAndReleasesItsBuffers() throws IOException {
        threads.shutdown();
        for (int i = 0; i < RangeRules.CONNECTIONS_MAX; i++) {
            assertDownloads();
        }

        OriginRequest request = new OriginRequest(HttpUrl.of(server.uri("/file")), Map.of(), Optional.empty());
        assertThat(origin.openParallel(origin.check(request).content(), 0, threads))
                .isPresent();
    }
}
