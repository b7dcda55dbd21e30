package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.files.fetch.origin.core.CacheKeys;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.common.Freshness;
import dev.banyan.server.mirror.common.StoredResponse;
import dev.banyan.server.mirror.common.StoredResponses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class HttpMirrorOutageTest extends HttpMirrorFixture {
    private final String path = "/" + UUID.randomUUID();

    private int statusInOutage(String... headers) throws Exception {
        fail(path, 503);
        return send("GET", path, headers).statusCode();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100_000})
    void servesPublicFilesWithTheirAge(int length) throws Exception {
        String content = LARGE.substring(0, length);
        serve(path, content, "Age", "500", "Cache-Control", "max-age=1");
        String tag = send("GET", path).headers().firstValue("ETag").orElseThrow();
        assertThat(send("GET", path, "If-None-Match", tag).statusCode()).isEqualTo(304);
        origin.answer("/repo" + path, exchange -> {
            throw new IOException("closes the connection");
        });

        HttpResponse<String> response = send("GET", path);
        assertThat(response.body()).isEqualTo(content);
        assertThat(response.headers().firstValueAsLong("Age").orElseThrow()).isGreaterThanOrEqualTo(500);
        assertThat(response.headers().firstValue("Cache-Status")).isPresent();
        assertThat(send("HEAD", path).headers().firstValueAsLong("Content-Length"))
                .hasValue(length);
        assertThat(send("GET", path, "Range", "bytes=2-4").body()).isEqualTo("234");
        assertThat(statusInOutage("Range", "bytes=100000-")).isEqualTo(416);
        assertThat(statusInOutage("If-None-Match", tag)).isEqualTo(304);
        assertThat(statusInOutage("If-Match", TAG)).isEqualTo(503);
        assertThat(statusInOutage("Cache-Control", "no-cache")).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Authorization", "X-Unknown-Key"})
    void neverServesWhatNeededCredentials(String field) throws Exception {
        fail(path, 401);
        send("GET", path);
        serve(path, LARGE, "Cache-Control", "public, max-age=1000");
        assertThat(send("GET", path, field, "secret").body()).isEqualTo(LARGE);
        assertThat(send("GET", path + "?key=secret").body()).isEqualTo(LARGE);

        assertThat(statusInOutage()).isEqualTo(503);
        assertThat(statusInOutage(field, "secret")).isEqualTo(503);
        assertThat(send("GET", path + "?key=secret").statusCode()).isEqualTo(503);
    }

    @ParameterizedTest
    @CsvSource({"401, 503", "403, 503", "404, 404", "429, 200"})
    void theLastVerdictOfTheOriginHolds(int verdict, int expected) throws Exception {
        serve(path, LARGE);
        send("GET", path);
        fail(path, verdict);

        assertThat(send("GET", path).statusCode()).isEqualTo(verdict);
        assertThat(statusInOutage()).isEqualTo(expected);
    }

    @Test
    void doesNotServeAVersionThatIsKnownToBeReplaced() throws Exception {
        serve(path, "old");
        send("GET", path);
        serve(path, "new");
        send("HEAD", path);

        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void aClientCertificateOfTheNodeIsACredential() throws Exception {
        Path certificate = Files.createFile(
                Files.createDirectories(certificates.resolve(files.uri("").getAuthority()))
                        .resolve("a.cert"));
        files.file(path, bytes("secret"), TAG);
        origin.answer("/repo" + path, exchange -> {
            exchange.getResponseHeaders().set("Location", files.uri(path).toString());
            exchange.sendResponseHeaders(301, -1);
        });

        assertThat(send("GET", path).body()).isEqualTo("secret");
        Files.delete(certificate);
        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void anOlderResponseOfAnotherMemberDoesNotUndoADenial() throws Exception {
        HttpUrl url = HttpUrl.of(origin.uri("/repo" + path));
        String key = StoredResponses.keyOf(new OriginRequest(url, Map.of(), Optional.empty()));
        byte[] older = StoredResponse.of(
                        new ResponseHead(url, 200, Map.of(), Map.of()), 1, new Freshness(1, 1, Long.MAX_VALUE), "")
                .toCacheEntry(bytes("old"));
        cache.put(key, older);
        assertThat(statusInOutage()).isEqualTo(200);
        fail(path, 403);
        send("GET", path);

        cache.put(key, older);

        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void obeysALaterProhibition() throws Exception {
        serve(path, LARGE);
        send("GET", path);
        serve(path, LARGE, "Cache-Control", "no-cache");
        send("GET", path);

        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void doesNotStoreATruncatedBody() throws Exception {
        serve(path, "old");
        send("GET", path);
        origin.answer("/repo" + path, exchange -> {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().write(new byte[10]);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        });

        assertThatThrownBy(() -> send("GET", path)).isInstanceOf(IOException.class);
        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void readsFormat1() throws IOException {
        byte[] entry = bytes("""
                {"format":1,"receivedMillis":2000,"freshness":{"generatedMillis":1000,"staleMillis":3000,"expiryMillis":4000},\
                "url":"https://origin.test/f","status":200,"fields":{"ETag":["1"]},"contentKey":""}
                body
                """);

        assertThat(StoredResponse.parse(entry))
                .isEqualTo(new StoredResponse(
                        1,
                        2000,
                        new Freshness(1000, 3000, 4000),
                        "https://origin.test/f",
                        200,
                        Map.of("ETag", List.of("1")),
                        ""));
        assertThat(entry.length - StoredResponse.bodyOffset(entry)).isEqualTo(5);
        assertThatThrownBy(() -> StoredResponse.parse(bytes("{\"format\":2}\n")))
                .hasMessageContaining("format 1");
    }

    @Test
    void doesNotServeTheEmptyEntryOfAFailedDownload() throws Exception {
        HttpUrl url = HttpUrl.of(origin.uri("/repo" + path));
        String key = CacheKeys.UNSIZED_PREFIX + url + " -1 etag " + TAG;
        cache.put(
                StoredResponses.keyOf(new OriginRequest(url, Map.of(), Optional.empty())),
                StoredResponse.of(
                                new ResponseHead(url, 200, Map.of(), Map.of()),
                                1,
                                new Freshness(1, 1, Long.MAX_VALUE),
                                key)
                        .toCacheEntry(new byte[0]));
        cache.put(key, bytes(LARGE));
        assertThat(statusInOutage()).isEqualTo(200);

        cache.put(key, new byte[0]);

        assertThat(statusInOutage()).isEqualTo(503);
    }

    @Test
    void doesNotStoreAnUnlabelledRangeAsTheFile() throws Exception {
        origin.answer("/repo" + path, exchange -> {
            String range = exchange.getRequestHeaders().getFirst("Range");
            int length = range == null ? 10 : Integer.parseInt(range.replace("bytes=0-", "")) + 1;
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.sendResponseHeaders(200, length);
            exchange.getResponseBody().write(bytes(LARGE), 0, length);
        });
        send("GET", path);
        send("GET", path, "Range", "bytes=0-2");

        fail(path, 503);

        assertThat(send("GET", path).body()).isEqualTo("0123456789");
    }

    @Test
    void requestsToASilentOriginDoNotAccumulate() {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + filesPort + path))
                .build();
        Supplier<CompletableFuture<String>> get = () ->
                CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(HttpResponse::body);
        files.answer(path, exchange -> {
            exchange.getResponseHeaders().set("Cache-Control", "max-age=1000");
            files.send(exchange, bytes("fresh"), TAG);
        });
        get.get().join();
        files.answer(path, exchange -> WebServer.await(new CountDownLatch(1)));
        Stream.generate(get).limit(16).toList().forEach(CompletableFuture::join);
        int requestCount = files.requests().size();

        assertThat(get.get().join()).isEqualTo("fresh");

        assertThat(files.requests()).hasSize(requestCount);
    }
}
