package dev.banyan.server.mirror.registry;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.files.fetch.Bundles;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.http.HttpHandler;
import dev.banyan.server.http.HttpLimits;
import dev.banyan.server.http.HttpServer;
import dev.banyan.server.mirror.MirrorServer;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.StoredResponses;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.pushed.FakeMemberImages;
import dev.banyan.server.mirror.pushed.PendingImages;
import dev.banyan.server.mirror.pushed.PushedRegistry;
import dev.banyan.tree.config.Section;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mirror between a scripted group and a scripted registry: whatever one of them omits or breaks, the client is no worse off. */
@Tag("long")
class MirrorFailureTest {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final byte[] LAYER = new byte[1_000_000];

    static {
        new Random(1).nextBytes(LAYER);
    }

    private static final String BLOB = "/v2/app/blobs/" + Sha256.prefixedHex(LAYER);

    private final HttpServer servers = new HttpServer("registry", new HttpLimits(64, 8, 8192, SOON, SOON, SOON));
    private FetchResources origins = new FetchResources(OriginSettings.defaults(), "test", DiskBudget.withoutLimits());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final int port = FreePorts.next();

    private volatile HttpHandler registry = MirrorFailureTest::serveLayer;
    private volatile Optional<FetchedContent> group = Optional.empty();
    /** With a registry that fails, a real group has only what it has cached. */
    private volatile boolean isCachedOnly;

    private String registryAddress;
    private MirrorServer mirror;

    /** Content of which the group has a prefix, and then fails. */
    private static final class Prefix implements FetchedContent {
        private final byte[] prefix;
        private final long bytes;

        Prefix(byte[] prefix, long bytes) {
            this.bytes = bytes;
            this.prefix = prefix;
        }

        static Optional<FetchedContent> of(int bytes) {
            return Optional.of(new Prefix(Arrays.copyOf(LAYER, bytes), LAYER.length));
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public long available() {
            return prefix.length;
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public From from() {
            return From.GROUP;
        }

        @Override
        public Source<ByteString, NotUsed> content(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public InputStream stream(long position) {
            InputStream failure = new InputStream() {
                @Override
                public int read() throws IOException {
                    return read(new byte[1], 0, 1);
                }

                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    if (prefix.length == bytes) {
                        return -1;
                    }
                    throw new IOException("the member that downloads it has left");
                }
            };
            return new SequenceInputStream(new ByteArrayInputStream(prefix, (int) position, prefix.length), failure);
        }
    }

    @BeforeEach
    void listen() throws IOException {
        registryAddress = listen(exchange -> {
            requests.add(exchange.method() + " " + exchange.uri()
                    + exchange.header("Range").map(range -> " " + range).orElse(""));
            registry.handle(exchange);
        });
        start("http://" + registryAddress, false);
    }

    private String listen(HttpHandler handler) throws IOException {
        return "127.0.0.1:" + servers.listen(ANY_PORT, handler).getPort();
    }

    private void start(String url, boolean withoutOrigin) {
        if (mirror != null) {
            mirror.close();
        }
        MirrorSettings settings = new MirrorSettings(
                0,
                new TreeMap<>(),
                new TreeMap<>(Map.of(port, Registry.parse(url))),
                withoutOrigin,
                new TreeMap<>(),
                List.of(),
                Optional.empty(),
                Duration.ZERO,
                false,
                List.of("*"),
                Optional.empty());
        CheckedDownloads downloads = new CheckedDownloads(() -> null, origins, null) {
            @Override
            public Optional<Bundles> bundles() {
                return Optional.empty();
            }

            @Override
            public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options) {
                return fromGroup(options);
            }

            @Override
            public CompletionStage<FetchedContent> fetchOfLength(URI uri, FetchOptions options, long bytes) {
                return fromGroup(options);
            }

            @Override
            public CompletionStage<FetchedContent> fetchAuthorized(OriginContent content) {
                return fromGroup(FetchOptions.defaults());
            }
        };
        PublicImages none = new PublicImages(
                Registry.parse(url),
                Duration.ZERO,
                false,
                origins,
                new StoredResponses(() -> null),
                key -> notShared());
        mirror = MirrorServer.start(
                settings.registryPorts(),
                new RegistryMirror(
                        settings,
                        named -> new RegistryClient(named, origins, downloads, none, Duration.ZERO),
                        new Tags(settings.withoutOrigin(), key -> notShared(), origins),
                        new PushedRegistry(
                                settings, new PendingImages(new FakeMemberImages(), () -> null, Runnable::run))));
    }

    private CompletionStage<FetchedContent> fromGroup(FetchOptions options) {
        return group.filter(content -> !isCachedOnly || options.onlyFromGroup())
                .<CompletionStage<FetchedContent>>map(CompletableFuture::completedFuture)
                .orElseGet(MirrorFailureTest::notShared);
    }

    private static CompletionStage<FetchedContent> notShared() {
        return CompletableFuture.failedFuture(new OverlayException("the disk is full"));
    }

    @AfterEach
    void stop() {
        mirror.close();
        servers.close();
        origins.close();
    }

    private static void serveLayer(HttpExchange exchange) throws IOException {
        Optional<ByteRange> range = exchange.header("Range").flatMap(text -> ByteRange.parse(text, LAYER.length));
        if (range.isEmpty()) {
            exchange.respond(200, LAYER);
            return;
        }
        exchange.responseHeaders().set("Content-Range", range.get().contentRangeHeader(LAYER.length));
        exchange.respond(206, Arrays.copyOfRange(LAYER, (int) range.get().from(), (int)
                range.get().to()));
    }

    private static HttpHandler status(int status, String... headers) {
        return exchange -> {
            for (int i = 0; i < headers.length; i += 2) {
                exchange.responseHeaders().add(headers[i], headers[i + 1]);
            }
            exchange.respond(status, new byte[] {'n', 'o'});
        };
    }

    private HttpResponse<byte[]> ask(String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(SOON);
        return CLIENT.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    @Test
    void aBlobThatTheGroupCannotDeliverIsRelayed() throws Exception {
        assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
        group = Prefix.of(0);
        assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
    }

    @Test
    void aResponseContinuesFromTheRegistryWhenTheGroupFailsMidway() throws Exception {
        group = Prefix.of(300_000);
        assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
        assertThat(requests).containsExactly("GET " + BLOB + " bytes=300000-999999");
    }

    @Test
    void itContinuesAlsoFromARegistryThatIgnoresRanges() throws Exception {
        group = Prefix.of(300_000);
        registry = exchange -> exchange.respond(200, LAYER);
        assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
    }

    @Test
    void aResponseThatCannotBeContinuedIsAborted() {
        group = Prefix.of(300_000);
        registry = status(401);
        assertThatThrownBy(() -> ask("GET", BLOB)).isInstanceOf(IOException.class);
    }

    @Test
    void partsThatDoNotAddUpToTheDigestAreNeverCompleted() {
        group = Optional.of(new Prefix(new byte[300_000], LAYER.length));
        assertThatThrownBy(() -> ask("GET", BLOB)).isInstanceOf(IOException.class);
    }

    @Test
    void aRangeFarAheadOfTheDownloadComesFromTheRegistry() throws Exception {
        group = Prefix.of(1000);
        HttpResponse<byte[]> end = ask("GET", BLOB, "Range", "bytes=-100");
        assertThat(end.statusCode()).isEqualTo(206);
        assertThat(end.body()).isEqualTo(Arrays.copyOfRange(LAYER, 999_900, 1_000_000));
        assertThat(end.headers().firstValue("Banyan-From")).contains("ORIGIN");
        group = Prefix.of(LAYER.length);
        assertThat(ask("GET", BLOB, "Range", "bytes=900-999").body()).hasSize(100);
        assertThat(requests).containsExactly("GET " + BLOB + " bytes=999900-999999");
    }

    @Test
    void noRangeIsCompletedWithUnverifiedBytesOfTheGroup() throws Exception {
        group = Optional.of(new Prefix(new byte[300_000], LAYER.length));
        assertThat(ask("GET", BLOB, "Range", "bytes=0-99").body()).isEqualTo(Arrays.copyOf(LAYER, 100));
        assertThatThrownBy(() -> ask("GET", BLOB, "Range", "bytes=10-")).isInstanceOf(IOException.class);
        registry = exchange -> exchange.respond(200, LAYER);
        assertThat(ask("GET", BLOB, "Range", "bytes=0-99").body()).isEqualTo(LAYER);
    }

    @Test
    void anUnverifiedLengthDoesNotRefuseARange() throws Exception {
        group = Prefix.of(0);
        registry = exchange -> exchange.respond(206, new byte[] {1});
        assertThat(ask("GET", BLOB, "Range", "bytes=1000000-").statusCode()).isEqualTo(206);
    }

    @Test
    void aRegistryThatTimesOutIsWaitedForOnceAndUsedAgainWhenItResponds() throws Exception {
        CompletableFuture<Void> recovered = new CompletableFuture<>();
        registry = exchange -> {
            recovered.join();
            serveLayer(exchange);
        };
        Config config = ConfigFactory.parseString("banyan.origin.first-byte-timeout = 2100ms")
                .withFallback(ConfigFactory.defaultReference());
        origins.close();
        origins = new FetchResources(
                OriginSettings.from(Section.at(config, "banyan.origin"), Optional.empty()),
                "test",
                DiskBudget.withoutLimits());
        start("http://" + registryAddress, false);
        for (int i = 0; i < 3; i++) {
            assertThat(ask("GET", "/v2/app/manifests/v1").statusCode()).isEqualTo(503);
        }
        assertThat(requests)
                .filteredOn(request -> request.contains("/manifests/"))
                .hasSize(1);
        recovered.complete(null);
        assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
        await().until(() -> ask("GET", "/v2/app/manifests/v1").statusCode() == 200);
    }

    @Test
    void aBlobWithoutALengthHasNoneAndItsBreakIsVisible() throws Exception {
        registry = exchange -> {
            exchange.respond(200, HttpExchange.UNKNOWN_LENGTH);
            exchange.write(LAYER, 1000);
            if (!exchange.isHead()) {
                throw new IOException("broken");
            }
        };
        HttpResponse<byte[]> head = ask("HEAD", BLOB);
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.headers().firstValue("Content-Length")).isEmpty();
        assertThatThrownBy(() -> ask("GET", BLOB)).isInstanceOf(IOException.class);
    }

    @Test
    void theLengthOfABlobIsFoundWithoutHead() throws Exception {
        registry = exchange ->
                (exchange.isHead() ? status(403) : (HttpHandler) MirrorFailureTest::serveLayer).handle(exchange);
        assertThat(ask("HEAD", BLOB).headers().firstValue("Content-Length")).contains("1000000");
    }

    @Test
    void aManifestIsRelayedWhateverHeadSays() throws Exception {
        String type = "application/vnd.oci.image.index.v1+json";
        String digest = Sha256.prefixedHex(LAYER);
        HttpHandler broken = exchange -> {
            throw new IOException("no HEAD");
        };
        for (HttpHandler head : List.of(
                status(405),
                status(404),
                status(401),
                status(500),
                broken,
                status(200, "Content-Type", type),
                status(200, Relay.DIGEST_HEADER, digest),
                status(200, Relay.DIGEST_HEADER, digest, "Content-Type", type))) {
            registry = exchange -> (exchange.isHead() ? head : status(200, "Content-Type", type)).handle(exchange);
            HttpResponse<byte[]> manifest = ask("GET", "/v2/app/manifests/v1");
            assertThat(manifest.statusCode()).isEqualTo(200);
            assertThat(manifest.headers().firstValue("Content-Type")).contains(type);
        }
    }

    @Test
    void refusalsReachTheClientWithAllTheirHeaders() throws Exception {
        for (String path : List.of("/v2/", "/v2/app/manifests/v1", BLOB)) {
            registry = status(429, "Retry-After", "7");
            HttpResponse<byte[]> limited = ask("GET", path);
            assertThat(limited.statusCode()).isEqualTo(429);
            assertThat(limited.headers().allValues("Retry-After")).containsExactly("7");
            registry = status(401, "WWW-Authenticate", "Bearer realm=\"x\"", "WWW-Authenticate", "Basic");
            assertThat(ask("GET", path).headers().allValues("WWW-Authenticate"))
                    .containsExactly("Bearer realm=\"x\"", "Basic");
        }
    }

    @Test
    void aRedirectThatTheNodeCannotFollowIsLeftToTheClient() throws Exception {
        String needsLogin = listen(status(401, "WWW-Authenticate", "Bearer realm=\"elsewhere\""));
        for (String storage : List.of("127.0.0.1:" + FreePorts.next(), needsLogin)) {
            registry = status(307, "Location", "http://" + storage + "/layer?signature=1");
            HttpResponse<byte[]> blob = ask("GET", BLOB);
            assertThat(blob.statusCode()).isEqualTo(307);
            assertThat(blob.headers().firstValue("Location")).contains("http://" + storage + "/layer?signature=1");
            HttpResponse<byte[]> manifest = ask("GET", "/v2/app/manifests/v1");
            assertThat(manifest.statusCode()).isBetween(502, 503);
            assertThat(manifest.headers().firstValue("WWW-Authenticate")).isEmpty();
        }
    }

    @Test
    void cachedContentIsServedInAnOutageOnlyIfAllowedAndNeverAfterARefusal() throws Exception {
        group = Prefix.of(LAYER.length);
        isCachedOnly = true;
        registry = status(503);
        assertThat(ask("GET", BLOB).statusCode()).isEqualTo(503);
        start("http://" + registryAddress, true);
        for (int outage : List.of(429, 500, 502, 503, 504)) {
            registry = status(outage, "Retry-After", "7");
            assertThat(ask("GET", "/v2/").statusCode()).isEqualTo(200);
            assertThat(ask("GET", BLOB).body()).isEqualTo(LAYER);
            HttpResponse<byte[]> unknown = ask("GET", "/v2/app/manifests/v1");
            assertThat(unknown.statusCode()).isEqualTo(outage);
            assertThat(unknown.headers().firstValue("Retry-After")).contains("7");
        }
        for (int refusal : List.of(401, 403, 404)) {
            registry = status(refusal);
            assertThat(ask("GET", BLOB).statusCode()).isEqualTo(refusal);
        }
    }

    @Test
    void inAnOutageAPreloadedManifestHasItsTypeAndLengthAlsoForHead() throws Exception {
        byte[] index = "{\"manifests\":[]}".getBytes(StandardCharsets.UTF_8);
        group = Optional.of(new Prefix(index, index.length));
        registry = status(503);
        start("http://" + registryAddress, true);
        assertThat(ask("HEAD", "/v2/app/manifests/" + Sha256.prefixedHex(index))
                        .headers()
                        .map())
                .containsEntry("content-type", List.of("application/vnd.oci.image.index.v1+json"))
                .containsEntry("content-length", List.of("16"))
                .containsEntry("docker-content-digest", List.of(Sha256.prefixedHex(index)));
    }

    @Test
    void aRegistryWithoutTlsGetsThatAdviceAndIsNoOutage() throws Exception {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            origins.clientPool().execute(() -> {
                try (Socket client = plain.accept()) {
                    client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                    client.getInputStream().readAllBytes();
                } catch (IOException e) {
                    // The client has reset the connection after it read the response.
                }
            });
            start("127.0.0.1:" + plain.getLocalPort(), true);
            assertThat(ask("GET", "/v2/").body()).asString().contains("write http:// before its name");
        }
    }

    @Test
    void theSignatureExtensionIsAnnouncedAndRelayed() throws Exception {
        start("http://" + registryAddress + "/base/v2/project", false);
        registry = status(200, "X-Registry-Supports-Signatures", "1");
        String signatures = "/app/signatures/" + Sha256.prefixedHex(LAYER);
        assertThat(ask("GET", "/v2/").headers().firstValue("X-Registry-Supports-Signatures"))
                .contains("1");
        assertThat(ask("GET", "/extensions/v2" + signatures).statusCode()).isEqualTo(200);
        assertThat(ask("GET", "/extensions/v2/.." + signatures).statusCode()).isEqualTo(404);
        assertThat(requests).containsExactly("GET /base/v2/", "GET /base/extensions/v2/project" + signatures);
    }

    @Test
    void aRegistryBelowAPathIsAskedThereAndItsLinksPointAtTheMirror() throws Exception {
        start("http://" + registryAddress + "/repository/hub/", false);
        registry = status(200, "Link", "<https://r.test/repository/hub/v2/app/tags/list?last=b>; rel=\"next\"");
        ask("GET", "/v2/");
        assertThat(ask("GET", "/v2/app/tags/list?n=2").headers().firstValue("Link"))
                .contains("</v2/app/tags/list?last=b>; rel=\"next\"");
        assertThat(requests).containsExactly("GET /repository/hub/v2/", "GET /repository/hub/v2/app/tags/list?n=2");
    }
}
