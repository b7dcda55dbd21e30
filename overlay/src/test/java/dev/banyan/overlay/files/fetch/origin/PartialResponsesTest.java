package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartialResponsesTest {
    private static final int OFFSET = 1_000_003;

    private final byte[] content = new byte[(1 << 20) + 7];
    private final WebServer server = new WebServer();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final OriginClient origin =
            TestSettings.origin("parallel-threshold = 1MiB", Map.of(), Routes.Resolver.SYSTEM);

    PartialResponsesTest() throws IOException {
        new Random(1).nextBytes(content);
    }

    @AfterEach
    void close() {
        origin.close();
        server.close();
        threads.shutdownNow();
    }

    private OriginContent offer(WebServer.Answer answer) throws OriginException {
        server.answer("/file", answer);
        OriginRequest request = OriginClient.request(server.uri("/file"), FetchOptions.defaults());
        try (OriginResponse probe = origin.send(request, "GET", Map.of("Range", "bytes=0-0"))) {
            return origin.contentOfferedBy(request, probe);
        }
    }

    private void assertReads(InputStream body, int from, int to) throws IOException {
        try (body) {
            assertThat(Arrays.mismatch(body.readAllBytes(), Arrays.copyOfRange(content, from, to)))
                    .as("first wrong byte")
                    .isEqualTo(-1);
        }
    }

    private void assertServesAllParts(OriginContent offered) throws IOException {
        OriginContent segment = origin.checkSegments(offered)
                .withSegment(new OriginContent.Segment(OFFSET, 20_000, Optional.empty(), Duration.ZERO));

        assertThat(segment.cacheKey()).isPresent();
        assertReads(origin.open(segment, 5), OFFSET + 5, OFFSET + 20_000);
        assertReads(origin.open(offered, OFFSET), OFFSET, content.length);
        assertReads(origin.openParallel(segment, 0, threads).orElseThrow(), OFFSET, OFFSET + 20_000);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void everyLegalFormServesSegmentsResumptionAndParallelRanges(PartialForm form) throws IOException {
        assertServesAllParts(offer(exchange -> form.send(exchange, content)));
    }

    @Test
    void aRedirectorToServersWithDifferentValidatorsIsNoChange() throws IOException {
        AtomicInteger turn = new AtomicInteger();
        server.otherwise(exchange -> server.send(exchange, content, "\"" + exchange.getRequestURI() + "\""));

        OriginContent offered = offer(exchange -> {
            exchange.getResponseHeaders().set("Location", "/replica-" + turn.incrementAndGet());
            exchange.sendResponseHeaders(302, -1);
        });

        assertReads(origin.open(offered, 0), 0, content.length);
        assertServesAllParts(offered);
    }

    @Test
    void aPartThatNeverNamesItsVersionIsRejected() throws IOException {
        OriginContent offered = offer(exchange -> PartialForm.WITHOUT_DATE.send(exchange, content));
        server.answer("/file", exchange -> {
            labelAsRest(exchange);
            exchange.sendResponseHeaders(206, content.length - OFFSET);
            exchange.getResponseBody().write(new byte[content.length - OFFSET]);
        });

        assertThatThrownBy(() -> origin.open(offered, OFFSET)).hasMessageContaining("changed");
    }

    @Test
    void aChunkedWholeFileThatIsLabelledAsTheRangeIsRejected() throws IOException {
        OriginContent offered = offer(exchange -> server.send(exchange, content, "\"1\""));
        server.answer("/file", exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            labelAsRest(exchange);
            exchange.sendResponseHeaders(206, 0);
            exchange.getResponseBody().write(content);
        });

        assertThatThrownBy(() -> origin.open(offered, OFFSET)).hasMessageContaining("changed");
    }

    private void labelAsRest(HttpExchange exchange) {
        String start = exchange.getRequestHeaders().getFirst("Range").replace('=', ' ');
        exchange.getResponseHeaders().set("Content-Range", start + (content.length - 1) + "/" + content.length);
    }

    @Test
    void partsWithoutATotalDoNotTruncateALongerFile() throws IOException {
        OriginContent offered = offer(exchange -> PartialForm.WITHOUT_TOTAL.send(exchange, new byte[OFFSET]));
        server.answer("/file", exchange -> PartialForm.WITHOUT_TOTAL.send(exchange, content));

        assertThatThrownBy(() -> origin.checkSegments(offered)).hasMessageContaining("does not serve ranges");
    }

    @Test
    void anOffsetBeyondTheEndIsAChangeAlsoIfTheOriginIgnoresRanges() throws IOException {
        OriginContent offered = offer(exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write(content, 0, 10);
        });

        assertThatThrownBy(() -> origin.open(offered, 11)).hasMessageContaining("changed");
    }
}
