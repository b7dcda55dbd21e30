package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class HttpMirrorSemanticsTest extends HttpMirrorFixture {
    @Test
    void servesClosedRangesOfTheCurrentVersionFromTheCache() throws Exception {
        serve("/ranges", LARGE);
        send("GET", "/ranges");

        HttpResponse<String> part = send("GET", "/ranges", "Range", "bytes=3-70003");
        assertThat(part.statusCode()).isEqualTo(206);
        assertThat(part.body()).isEqualTo(LARGE.substring(3, 70_004));
        assertThat(part.headers().firstValue("Content-Range")).contains("bytes 3-70003/100000");
        assertThat(send("GET", "/ranges", "Range", "bytes=-3").body()).isEqualTo("789");
        assertThat(send("GET", "/ranges", "Range", "bytes=99998-200000").body()).isEqualTo("89");
        assertThat(send("GET", "/ranges", "Range", "bytes=1-2", "If-Range", TAG).body())
                .isEqualTo(LARGE);
        assertThat(asked("/ranges")).containsOnlyOnce("GET");

        serve("/ranges", LARGE.replace('1', 'x'));
        HttpResponse<String> changed = send("GET", "/ranges", "Range", "bytes=1-2");
        assertThat(changed.body()).isEqualTo("x2");
        assertThat(changed.headers().firstValue(MirroredHeaders.SOURCE)).isEmpty();
    }

    @Test
    void aDigestUrlAndItsRangesNeedAnAuthorizedGet() throws Exception {
        String path = "/" + Sha256.prefixedHex(bytes(LARGE));
        origin.answer("/repo" + path, exchange -> {
            if (exchange.getRequestMethod().equals("HEAD")
                    || exchange.getRequestHeaders().containsKey("X-JFrog-Art-Api")) {
                origin.send(exchange, bytes(LARGE), TAG);
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        });

        assertThat(send("GET", path, "X-JFrog-Art-Api", "key").headers().firstValue(MirroredHeaders.SOURCE))
                .isPresent();
        assertThat(send("GET", path).statusCode()).isEqualTo(403);
        assertThat(send("GET", path, "Range", "bytes=1-90000").statusCode()).isEqualTo(403);
    }

    @Test
    void sendsUnknownFieldsToTheConfiguredServerOnly() throws Exception {
        List<Set<String>> received = new CopyOnWriteArrayList<>();
        origin.answer("/repo/fields", exchange -> {
            received.add(exchange.getRequestHeaders().keySet());
            exchange.getResponseHeaders().set("Location", files.uri("/fields").toString());
            exchange.sendResponseHeaders(302, -1);
        });
        files.answer("/fields", exchange -> {
            received.add(exchange.getRequestHeaders().keySet());
            exchange.sendResponseHeaders(404, -1);
        });

        raw(
                "/fields",
                "localhost\r\nX-Key: k\r\nCookie: c\r\nX-HTTP-Method-Override: PUT\r\nConnection: hop\r\nHop: 1");

        assertThat(received.get(0)).contains("X-key", "Via").doesNotContain("Cookie", "X-http-method-override", "Hop");
        assertThat(received.get(1)).doesNotContain("X-key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Age", "Expires", "X-HF-Warning", "X-Request-Id"})
    void forwardsResponseFields(String name) throws Exception {
        serve("/described", LARGE, name, "590");

        assertThat(send("GET", "/described").headers().map())
                .containsEntry(name, List.of("590"))
                .containsEntry("Via", List.of("1.1 banyan"));
    }

    @Test
    void requestsAGeneratedPageOnce() throws Exception {
        origin.answer("/repo/generated", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(bytes("page"));
        });

        assertThat(send("GET", "/generated").body()).isEqualTo("page");
        assertThat(asked("/generated")).hasSize(1);
    }

    @Test
    void doesNotTakeAnUnlabelledFirstByteForTheFile() throws Exception {
        origin.answer("/repo/unlabelled", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(bytes(exchange.getRequestHeaders().containsKey("Range") ? "p" : "page"));
        });

        assertThat(send("GET", "/unlabelled").body()).isEqualTo("page");
    }

    @ParameterizedTest
    @CsvSource({"'br, gzip', gzip", "gzip;q=0.5, gzip", "gzip;q=0.0, identity", "identity, identity"})
    void negotiatesCompressionForUnsharedResponses(String accepted, String requested) throws Exception {
        origin.answer(
                "/repo/negotiated",
                exchange -> origin.send(
                        exchange,
                        bytes(String.valueOf(exchange.getRequestHeaders().getFirst("Accept-Encoding"))),
                        "W/" + TAG));

        assertThat(send("GET", "/negotiated", "Accept-Encoding", accepted).body())
                .isEqualTo(requested);
    }

    @Test
    void acceptsTheCharactersThatClientsDoNotEscape() throws IOException {
        origin.answer(
                "/repo/ä[1]",
                exchange -> origin.send(exchange, bytes(exchange.getRequestURI().getRawQuery()), TAG));

        assertThat(raw("/ä[1]?q[]=a|b", "localhost")).endsWith("q[]=a%7Cb");
        assertThat(raw("/..\\x", "localhost")).startsWith("HTTP/1.1 400");
    }

    @Test
    void sharesAFileWhosePartsHaveNoTotal() throws Exception {
        origin.answer("/repo/star", exchange -> {
            if ("bytes=0-0".equals(exchange.getRequestHeaders().getFirst("Range"))) {
                exchange.getResponseHeaders().set("ETag", TAG);
                exchange.getResponseHeaders().set("Content-Range", "bytes 0-0/*");
                exchange.sendResponseHeaders(206, 1);
                exchange.getResponseBody().write('0');
            } else {
                origin.send(exchange, bytes(LARGE), TAG);
            }
        });

        HttpResponse<String> response = send("GET", "/star");
        assertThat(response.body()).isEqualTo(LARGE);
        assertThat(response.headers().firstValue(MirroredHeaders.SOURCE)).isPresent();
    }

    @Test
    void downloadsFromTheServerThatARedirectorChose() throws Exception {
        AtomicInteger turn = new AtomicInteger();
        files.otherwise(exchange -> files.send(exchange, bytes(LARGE), TAG));
        origin.answer("/repo/redirector", exchange -> {
            exchange.getResponseHeaders()
                    .set("Location", files.uri("/" + turn.incrementAndGet()).toString());
            exchange.sendResponseHeaders(302, -1);
        });

        assertThat(send("GET", "/redirector").body()).isEqualTo(LARGE);
        assertThat(files.requests()).containsOnlyOnce("GET /1");
    }

    @Test
    void sharesAFileOfUnknownLength() throws Exception {
        origin.answer("/repo/unsized", exchange -> {
            exchange.getResponseHeaders().set("ETag", TAG);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(bytes(LARGE));
        });
        assertThat(send("GET", "/unsized").body()).isEqualTo(LARGE);

        HttpResponse<String> response = send("GET", "/unsized");
        assertThat(response.body()).isEqualTo(LARGE);
        assertThat(response.headers().firstValue(MirroredHeaders.SOURCE)).isPresent();
        assertThat(asked("/unsized")).containsOnlyOnce("GET");
    }

    private static HttpResponse<String> post(String path, String body) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void relaysThePathsInfoOfARenamedRepositoryWithoutXetHashes() throws Exception {
        origin.answer("/repo/api/models/a/old/paths-info/refs/pr/1", exchange -> {
            exchange.getResponseHeaders().set("Location", "/repo/echo");
            exchange.sendResponseHeaders(307, -1);
        });
        origin.answer("/repo/echo", exchange -> {
            exchange.getResponseHeaders()
                    .put("Content-Type", exchange.getRequestHeaders().get("Content-Type"));
            origin.send(exchange, exchange.getRequestBody().readAllBytes(), TAG);
        });

        assertThat(post("/api/models/a/old/paths-info/refs%2Fpr%2F1", "[{\"xetHash\":1}]")
                        .body())
                .isEqualTo("[{}]");
        assertThat(asked("/echo")).containsExactly("POST");
        assertThat(post("/api/models/a/b/commit/main", "").statusCode()).isEqualTo(405);
        assertThat(post("/api/models/a/b/commit/paths-info/main", "").statusCode())
                .isEqualTo(405);
    }

    @Test
    void relaysAuditsUpToTheSizeLimitAndNeverFromTheCache() throws Exception {
        String path = "/-/npm/v1/security/advisories/bulk";
        origin.answer(
                "/repo" + path,
                exchange -> origin.send(
                        exchange,
                        bytes(Sha256.prefixedHex(exchange.getRequestBody().readAllBytes())),
                        TAG));
        String body = "x".repeat(HttpExchange.BODY_BYTES_MAX);

        assertThat(post(path, body + "x").statusCode()).isEqualTo(413);
        // Together they exceed the server's buffers.
        for (int i = 0; i < 5; i++) {
            assertThat(post(path, body).body()).isEqualTo(Sha256.prefixedHex(bytes(body)));
        }
        fail(path, 503);
        assertThat(post(path, "").statusCode()).isEqualTo(503);
    }

    @Test
    void theHeadOfAHubClientDoesNotWaitForTheCdn() throws Exception {
        origin.answer("/repo/linked", exchange -> {
            Map.of("Location", "/repo/cdn", "X-Repo-Commit", "c", "X-Linked-Etag", TAG, "X-Linked-Size", "7")
                    .forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(302, -1);
        });

        HttpResponse<String> response = send("HEAD", "/linked", "User-Agent", "unknown/None; hf_hub/1.0");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().map())
                .containsEntry("Content-Length", List.of("7"))
                .containsKey("X-Linked-Etag");
        assertThat(asked("/cdn")).isEmpty();
    }

    @Test
    void onlyRangesThatCoverTheStartOfAFileDownloadIt() throws Exception {
        serve("/archive", LARGE.repeat(20));
        for (String range : List.of("bytes=0-69999", "bytes=1900000-1999999")) {
            assertThat(send("GET", "/archive", "Range", range).headers().firstValue(MirroredHeaders.SOURCE))
                    .isEmpty();
        }
        assertThat(asked("/archive")).containsExactly("PROBE", "GET", "PROBE", "GET");

        HttpResponse<String> next = send("GET", "/archive", "Range", "bytes=70000-669999");
        assertThat(next.body()).isEqualTo(LARGE.repeat(6));
        assertThat(next.headers().firstValue(MirroredHeaders.SOURCE)).isPresent();
    }

    @Test
    void aFailedPreconditionIsNotAnsweredFromTheCache() throws Exception {
        origin.answer("/repo/conditional", exchange -> {
            if (exchange.getRequestHeaders().containsKey("If-Unmodified-Since")) {
                exchange.sendResponseHeaders(412, -1);
            } else {
                origin.send(exchange, bytes(LARGE), TAG);
            }
        });
        assertThat(send("GET", "/conditional").body()).isEqualTo(LARGE);
        assertThat(send("GET", "/conditional", "If-Unmodified-Since", "Mon, 01 Jan 2024 10:00:00 GMT")
                        .statusCode())
                .isEqualTo(412);
    }

    @Test
    void aPrivateObjectIsCachedForValidSignaturesOnly() throws Exception {
        origin.answer("/repo/object", exchange -> {
            if (exchange.getRequestURI().toString().contains("Signature=valid")) {
                exchange.getResponseHeaders().set("Cache-Control", "private, max-age=0");
                exchange.getResponseHeaders().set("X-Goog-Generation", "1");
                origin.send(exchange, bytes(LARGE), TAG);
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        });
        String signed = "/object?X-Goog-Algorithm=GOOG4-RSA-SHA256&X-Goog-Credential=c&X-Goog-Signature=";
        assertThat(send("GET", signed + "valid1").body()).isEqualTo(LARGE);
        assertThat(send("GET", signed + "valid2").body()).isEqualTo(LARGE);
        assertThat(asked("/object")).containsOnlyOnce("GET");
        assertThat(send("GET", signed + "wrong").statusCode()).isEqualTo(403);
    }

    @Test
    void announcesTheSizeOfAFileAboveTheLimitOfTheHubsClient() throws Exception {
        origin.answer("/repo/huge", exchange -> {
            Map.of("Location", "/repo/cdn", "X-Repo-Commit", "c", "X-Linked-Etag", TAG, "X-Linked-Size", "60000000000")
                    .forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(302, -1);
        });
        assertThat(send("HEAD", "/huge", "User-Agent", "hf_hub/1.0").headers().firstValue("Content-Length"))
                .contains("60000000000");
    }

    @Test
    void usesAnEntryWhoseKeyNamesTheServerThatARedirectorChose() throws Exception {
        files.answer("/replica", exchange -> {
            exchange.getResponseHeaders().set("Last-Modified", "Mon, 01 Jan 2024 10:00:00 GMT");
            files.send(exchange, bytes(LARGE), TAG);
        });
        origin.answer("/repo/former", exchange -> {
            exchange.getResponseHeaders().set("Location", files.uri("/replica").toString());
            exchange.sendResponseHeaders(302, -1);
        });
        String url = origin.uri("/repo/former").toString();
        String key = url + " 100000 etag \"1\" variant " + Sha256.hex(url + "\n:target: " + files.uri("/replica"));
        cache.put(key, bytes(LARGE));

        assertThat(send("GET", "/former").body()).isEqualTo(LARGE);

        assertThat(files.requests()).doesNotContain("GET /replica");
        assertThat(cache.has(key)).isFalse();
    }

    @Test
    void replacesAnUnverifiableEntryOfFormat1WithoutAFailure() throws Exception {
        origin.file("/repo/unverified", bytes(LARGE), TAG);
        Path entry = cache.path(origin.uri("/repo/unverified") + " 100000 etag " + TAG);
        Files.createDirectories(cache.directory());
        Files.write(entry, new byte[LARGE.length()]);

        assertThat(send("GET", "/unverified").body()).isEqualTo(LARGE);

        await().untilAsserted(() -> assertThat(entry).hasContent(LARGE));
    }
}
