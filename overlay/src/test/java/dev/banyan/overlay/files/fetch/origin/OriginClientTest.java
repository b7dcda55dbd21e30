package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.FetchWiring;
import dev.banyan.overlay.files.fetch.OriginDownload;
import dev.banyan.overlay.files.fetch.ServedBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginClientTest {
    private static final FetchOptions PLAIN = FetchOptions.defaults();
    private static final byte[] CONTENT = "some content of a server".getBytes(java.nio.charset.StandardCharsets.UTF_8);

    private final WebServer server;
    private final OriginClient origin = TestSettings.origin("", Map.of(), Routes.Resolver.SYSTEM);

    OriginClientTest() throws IOException {
        server = new WebServer().file("/file", CONTENT, "\"one\"");
    }

    @AfterEach
    void stop() {
        origin.close();
        server.close();
    }

    private OriginContent check(URI uri, FetchOptions options) throws OriginException {
        OriginClient.ContentAndBody checked = origin.check(OriginClient.request(uri, options));
        checked.body().ifPresent(OriginClient::close);
        return checked.content();
    }

    private byte[] read(OriginContent content, long position) throws IOException {
        try (InputStream body = origin.open(content, position)) {
            return body.readAllBytes();
        }
    }

    @Test
    void aServerIsAskedForLengthAndVersionBeforeItSendsAnything() throws Exception {
        OriginContent found = check(server.uri("/file"), PLAIN);
        assertThat(found.bytes()).isEqualTo(CONTENT.length);
        assertThat(found.representation().cacheKey()).get().asString().endsWith("etag \"one\"");
        assertThat(server.sentBytes()).isZero();
        assertThat(read(found, 0)).isEqualTo(CONTENT);
        assertThat(read(found, 5)).isEqualTo("content of a server".getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    @Test
    void aServerThatRefusesHeadIsAskedForTheFirstByte() throws Exception {
        server.answer("/signed", exchange -> {
            boolean gets = exchange.getRequestMethod().equals("GET");
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.getResponseHeaders().set("Content-Range", "bytes 0-0/5000");
            exchange.sendResponseHeaders(gets ? 206 : 403, gets ? 1 : -1);
            if (gets) {
                exchange.getResponseBody().write('x');
            }
        });
        assertThat(check(server.uri("/signed"), PLAIN).bytes()).isEqualTo(5000);
    }

    @Test
    void aServerThatSaysNothingOfTheLengthToHeadIsAskedForTheFirstByte() throws Exception {
        server.answer("/made", exchange -> {
            boolean gets = exchange.getRequestMethod().equals("GET");
            exchange.getResponseHeaders().set("Content-Length", gets ? "25" : "0");
            exchange.sendResponseHeaders(200, gets ? CONTENT.length : -1);
            if (gets) {
                exchange.getResponseBody().write(CONTENT);
            }
        });
        assertThat(check(server.uri("/made"), PLAIN).bytes()).isEqualTo(CONTENT.length);
    }

    @Test
    void anEmptyFileIsFound() throws Exception {
        server.answer("/empty", exchange -> {
            boolean gets = exchange.getRequestMethod().equals("GET");
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            boolean hasRange = exchange.getRequestHeaders().containsKey("Range");
            exchange.sendResponseHeaders(!gets ? 403 : hasRange ? 416 : 200, -1);
        });
        OriginContent found = check(server.uri("/empty"), PLAIN);
        assertThat(found.bytes()).isZero();
        assertThat(read(found, 0)).isEmpty();
    }

    @Test
    void aServerThatIgnoresRangesIsReadFromTheBegin() throws Exception {
        server.answer("/whole", exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, CONTENT.length);
            exchange.getResponseBody().write(CONTENT);
        });
        OriginContent whole = check(server.uri("/whole"), PLAIN);
        assertThat(new String(read(whole, 13), java.nio.charset.StandardCharsets.UTF_8))
                .isEqualTo("of a server");
    }

    @Test
    void contentThatChangedMeanwhileIsNotMixed() throws Exception {
        OriginContent found = check(server.uri("/file"), PLAIN);
        server.file("/file", CONTENT, "\"two\"");
        assertThatThrownBy(() -> read(found, 5)).hasMessageContaining("changed at the origin");
    }

    @Test
    void credentialsDoNotFollowARedirectToAnotherServer() throws Exception {
        AtomicReference<List<String>> shown = new AtomicReference<>();
        try (WebServer other = new WebServer()) {
            other.answer("/blob", exchange -> {
                shown.set(exchange.getRequestHeaders().get("Authorization"));
                other.send(exchange, new byte[7], "\"1\"");
            });
            server.answer("/moved", exchange -> {
                assertThat(exchange.getRequestHeaders().getFirst("Authorization"))
                        .isEqualTo("Bearer secret");
                exchange.getResponseHeaders().set("Location", other.uri("/blob").toString());
                exchange.sendResponseHeaders(307, -1);
            });
            FetchOptions options = PLAIN.withHeaders(Map.of("Authorization", "Bearer secret"));
            assertThat(check(server.uri("/moved"), options).bytes()).isEqualTo(7);
            assertThat(shown.get()).isNull();
        }
    }

    @Test
    void theWantedKindOfAnswerFollowsARedirectToAnotherServer() throws Exception {
        try (WebServer other = new WebServer()) {
            other.answer("/manifest", exchange -> {
                boolean isRight = "a/b".equals(exchange.getRequestHeaders().getFirst("Accept"));
                exchange.sendResponseHeaders(isRight ? 200 : 404, -1);
            });
            server.answer("/manifest", exchange -> {
                exchange.getResponseHeaders()
                        .set("Location", other.uri("/manifest").toString());
                exchange.sendResponseHeaders(307, -1);
            });
            FetchOptions options = PLAIN.withHeaders(Map.of("accept", "a/b"));
            try (OriginResponse answer = origin.sendToUri(server.uri("/manifest"), options, "GET")) {
                assertThat(answer.status()).isEqualTo(200);
            }
        }
    }

    @Test
    void redirectsInACircleEnd() {
        server.answer("/circle", exchange -> {
            exchange.getResponseHeaders().set("Location", "/circle");
            exchange.sendResponseHeaders(302, -1);
        });
        assertThatThrownBy(() -> check(server.uri("/circle"), PLAIN))
                .hasMessageContaining("redirected more than 10 times");
    }

    @Test
    void whatAServerRefusesHasAReasonWithoutSecrets() {
        URI missing = URI.create(server.uri("/missing").toString().replace("//", "//user:secret@") + "?token=secret");
        assertThatThrownBy(() -> check(missing, PLAIN))
                .hasMessageContaining("/missing responded with status 404")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aClientThatGetDeniesIsDeniedThoughHeadSucceeds() {
        server.answer("/guarded", exchange -> {
            if (exchange.getRequestMethod().equals("HEAD")) {
                server.send(exchange, CONTENT, "\"1\"");
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        });
        assertThatThrownBy(() -> check(server.uri("/guarded"), PLAIN)).hasMessageContaining("status 403");
    }

    @Test
    void anOriginDoesNotGetThePasswordOfTheApplicationsAuthenticator() {
        server.answer("/login", exchange -> {
            if (exchange.getRequestHeaders().containsKey("Authorization")) {
                server.send(exchange, CONTENT, "\"1\"");
            } else {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"any\"");
                exchange.sendResponseHeaders(401, -1);
            }
        });
        Authenticator former = Authenticator.getDefault();
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                return new PasswordAuthentication("application", "secret".toCharArray());
            }
        });
        try {
            assertThatThrownBy(() -> check(server.uri("/login"), PLAIN)).hasMessageContaining("status 401");
        } finally {
            Authenticator.setDefault(former);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 401, 405, 500})
    void aFailedHeadIsFollowedByGet(int status) throws Exception {
        server.answer("/odd", exchange -> {
            if (exchange.getRequestMethod().equals("GET")) {
                server.send(exchange, CONTENT, "\"1\"");
            } else if (status > 0) {
                exchange.sendResponseHeaders(status, -1);
            }
        });
        assertThat(read(check(server.uri("/odd"), PLAIN), 0)).isEqualTo(CONTENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"blobs", "manifests"})
    void headAloneDoesNotAuthorizeAUrlThatEndsWithItsDigest(String kind) {
        String digest = Sha256.prefixedHex(CONTENT);
        server.otherwise(exchange -> {
            if (exchange.getRequestMethod().equals("HEAD")) {
                server.send(exchange, CONTENT, "\"1\"");
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        });

        assertThatThrownBy(() -> check(server.uri("/v2/app/" + kind + "/" + digest), PLAIN.withDigest(digest)))
                .hasMessageContaining("status 403");
    }

    @Test
    void checkingAManifestDoesNotUseThePullQuotaOfDockerHub() throws Exception {
        String path = "/v2/app/manifests/" + Sha256.prefixedHex(CONTENT);
        server.answer(path, exchange -> {
            exchange.getResponseHeaders().set("Docker-RateLimit-Source", "account");
            server.send(exchange, CONTENT, "\"1\"");
        });

        check(server.uri(path), PLAIN.withDigest(Sha256.prefixedHex(CONTENT)));

        assertThat(server.requests()).containsExactly("HEAD " + path);
    }

    @Test
    void contentWithoutAValidatorIsRequestedOnceAndNeverResumed() throws Exception {
        server.file("/once", CONTENT, "W/\"1\"");
        OriginClient.ContentAndBody opened = origin.check(OriginClient.request(server.uri("/once"), PLAIN));
        try (InputStream body = opened.body().orElseThrow()) {
            assertThat(body).hasBinaryContent(CONTENT);
        }
        assertThatThrownBy(() -> read(opened.content(), 5)).hasMessageContaining("changed at the origin");
        assertThat(server.requests()).containsExactly("HEAD /once", "GET /once");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRangeThatIsServedWithStatus200IsNotTakenForTheWholeFile(boolean saysSo) throws Exception {
        server.answer("/slices", exchange -> {
            String range = exchange.getRequestHeaders()
                    .getOrDefault("Range", List.of("bytes=0-"))
                    .get(0);
            int first = Integer.parseInt(range.replaceAll("bytes=|-.*", ""));
            int end = range.endsWith("-0") ? 1 : CONTENT.length;
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            if (saysSo) {
                exchange.getResponseHeaders()
                        .set("Content-Range", "bytes " + first + "-" + (end - 1) + "/" + CONTENT.length);
            }
            exchange.sendResponseHeaders(200, end - first);
            exchange.getResponseBody().write(CONTENT, first, end - first);
        });
        OriginContent found = check(server.uri("/slices"), PLAIN);
        assertThat(found.bytes()).isEqualTo(CONTENT.length);
        if (saysSo) {
            assertThat(read(found, 13)).asString().isEqualTo("of a server");
        } else {
            assertThatThrownBy(() -> read(found, 13)).hasMessageContaining("changed at the origin");
        }
    }

    @Test
    void aDownloadFollowsTheRangesThatTheOriginChoosesToSend() throws Exception {
        server.answer("/blocks", exchange -> {
            String range = exchange.getRequestHeaders()
                    .getOrDefault("Range", List.of("bytes=0-"))
                    .get(0);
            int first = Integer.parseInt(range.replaceAll("bytes=|-.*", "")) / 4 * 4;
            int end = Math.min(CONTENT.length, first + 7);
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.getResponseHeaders()
                    .set("Content-Range", "bytes " + first + "-" + (end - 1) + "/" + CONTENT.length);
            exchange.sendResponseHeaders(206, end - first);
            exchange.getResponseBody().write(CONTENT, first, end - first);
        });
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        FetchWiring wiring = new FetchWiring(() -> origin, Runnable::run, new ServedBytes(), System::nanoTime, time -> {
            throw new AssertionError("a short range is no reason to wait");
        });
        new OriginDownload(wiring, check(server.uri("/blocks"), PLAIN), Retries.forNode())
                .run(0, (bytes, length) -> copy.write(bytes, 0, length));
        assertThat(copy.toByteArray()).isEqualTo(CONTENT);
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404, 503})
    void aServerThatRejectsRangesIsAskedForTheWholeFile(int status) throws Exception {
        server.answer("/plain", exchange -> {
            if (exchange.getRequestHeaders().containsKey("Range")) {
                exchange.sendResponseHeaders(status, -1);
            } else {
                server.send(exchange, CONTENT, "\"1\"");
            }
        });
        assertThat(read(check(server.uri("/plain"), PLAIN), 0)).isEqualTo(CONTENT);
    }

    @Test
    @Tag("long")
    void aServerThatNeverAnswersHeadIsAskedWithGet() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        server.answer("/hangs", exchange -> {
            if (exchange.getRequestMethod().equals("HEAD")) {
                WebServer.await(never);
            }
            server.send(exchange, CONTENT, "\"1\"");
        });
        assertThat(check(server.uri("/hangs"), PLAIN).bytes()).isEqualTo(CONTENT.length);
    }

    @Test
    void aRangeOfTheClientIsDownloadedAsItIs() throws Exception {
        OriginClient.ContentAndBody opened = origin.check(
                OriginClient.request(server.uri("/file"), PLAIN.withHeaders(Map.of("Range", "bytes=5-11"))));
        assertThat(opened.body().orElseThrow()).hasContent("content");
        assertThat(opened.content().representation().cacheKey()).isEmpty();
    }

    @Test
    void cookiesLastForOneRedirectChain() throws Exception {
        server.answer("/gate", exchange -> {
            if ("own=1; pass=yes".equals(exchange.getRequestHeaders().getFirst("Cookie"))) {
                server.send(exchange, CONTENT, "\"1\"");
                return;
            }
            exchange.getResponseHeaders().add("Set-Cookie", "pass=yes; Path=/; HttpOnly");
            exchange.getResponseHeaders().add("Set-Cookie", "foreign=1; Domain=other.test");
            exchange.getResponseHeaders().set("Location", "?again");
            exchange.sendResponseHeaders(302, -1);
        });
        for (int i = 0; i < 2; i++) {
            try (OriginResponse answer =
                    origin.sendToUri(server.uri("/gate"), PLAIN.withHeaders(Map.of("Cookie", "own=1")), "GET")) {
                assertThat(answer.body()).hasBinaryContent(CONTENT);
            }
        }
        assertThat(server.requests()).hasSize(4);
    }

    @Test
    void aRequestToWaitIsReportedWithoutAnotherRequest() {
        server.answer("/busy", exchange -> {
            exchange.getResponseHeaders().set("Retry-After", "8");
            exchange.sendResponseHeaders(503, -1);
        });
        assertThatThrownBy(() -> check(server.uri("/busy"), PLAIN))
                .isInstanceOfSatisfying(OriginException.class, busy -> {
                    assertThat(busy.isOutage()).isTrue();
                    assertThat(busy.retryAfter()).contains(Duration.ofSeconds(8));
                });
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void aProxyWithAPasswordIsAskedForAHostThatOnlyItKnows() throws Exception {
        server.answer("/proxied", exchange -> {
            String login = exchange.getRequestHeaders().getFirst("Proxy-Authorization");
            if (OriginClient.basicAuthorization("me:p@s#/s").equals(login)) {
                exchange.getResponseHeaders()
                        .set("Asked", exchange.getRequestURI().toString());
                exchange.sendResponseHeaders(200, -1);
            } else {
                exchange.sendResponseHeaders(407, -1);
            }
        });
        URI uri = OriginClient.requireUri("http://my_files.test/proxied");
        Routes.Resolver none = host -> {
            throw new UnknownHostException(host);
        };
        String proxy = server.uri("").getAuthority();
        try (OriginClient right = TestSettings.origin("", Map.of("http_proxy", "me:p@s#/s@" + proxy), none);
                OriginClient wrong = TestSettings.origin("", Map.of("http_proxy", "me:secret@" + proxy), none);
                OriginResponse answer = right.sendToUri(uri, PLAIN, "GET")) {
            assertThat(answer.header("Asked")).contains(uri.toString());
            assertThatThrownBy(() -> wrong.sendToUri(uri, PLAIN, "GET"))
                    .hasMessageContaining("the proxy " + proxy + " responded with status 407")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void theFirstByteTimeoutIsASetting() {
        CountDownLatch never = new CountDownLatch(1);
        server.answer("/slow", exchange -> WebServer.await(never));
        try (OriginClient impatient =
                TestSettings.origin("first-byte-timeout = 50ms", Map.of(), Routes.Resolver.SYSTEM)) {
            assertThatThrownBy(() -> impatient.sendToUri(server.uri("/slow"), PLAIN, "GET"))
                    .hasMessageContaining("banyan.origin.first-byte-timeout");
        }
    }

    private static OriginClient through(String proxy) {
        return TestSettings.origin("proxy = \"" + proxy + "\"", Map.of(), host -> {
            throw new UnknownHostException(host);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"files.test", "127.0.0.1"})
    void aSocksProxyResolvesTheHostAndItsConnectionIsReused(String host) throws Exception {
        int port = server.uri("").getPort();
        try (SocksProxy proxy = new SocksProxy(port, "me:p@s:/s");
                OriginClient client = through("socks5h://me:p@s:/s@" + proxy.authority())) {
            OriginContent found = client.check(
                            OriginClient.request(URI.create("http://" + host + ":" + port + "/file"), PLAIN))
                    .content();

            assertThat(client.open(found, 0)).hasBinaryContent(CONTENT);
            assertThat(proxy.hosts)
                    .containsOnly(host)
                    .hasSizeLessThan(server.requests().size());
        }
    }

    @Test
    void aRefusalOfASocksProxyIsReportedWithoutThePassword() throws Exception {
        try (SocksProxy proxy = new SocksProxy(server.uri("").getPort(), "me:right");
                OriginClient wrong = through("socks5://me:secret@" + proxy.authority());
                OriginClient right = through("socks5://me:right@" + proxy.authority())) {
            assertThatThrownBy(() -> wrong.sendToUri(server.uri("/file"), PLAIN, "GET"))
                    .hasMessageContaining("the SOCKS proxy " + proxy.authority() + " denied access")
                    .hasMessageNotContaining("secret");
            assertThatThrownBy(() -> right.sendToUri(URI.create("http://files.test/file"), PLAIN, "GET"))
                    .hasMessageContaining("forbids the connection");
        }
    }
}
