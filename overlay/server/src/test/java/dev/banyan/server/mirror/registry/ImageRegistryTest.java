package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.server.mirror.oci.ImageName;
import dev.banyan.server.mirror.oci.Platform;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A registry that gives an image for two platforms to those who have a token, and a token to anybody. */
class ImageRegistryTest {
    private static final String CONFIG = "sha256:" + "c0".repeat(32);
    private static final String LAYER = "sha256:" + "1a".repeat(32);

    @TempDir
    Path docker;

    private final OriginClient origin = OriginClient.of(OriginSettings.defaults());
    private volatile String validToken = "t1";
    private WebServer server;
    private String index;
    private String amd;

    @BeforeEach
    void start() throws Exception {
        server = new WebServer();
        amd = manifest("""
                {"config":{"digest":"%s"},"layers":[{"digest":"%s"},{"digest":"%s"},{"digest":"sha256:x","urls":["http://h/"]}]}""".formatted(CONFIG, LAYER, LAYER));
        index = manifest("""
                {"manifests":[{"digest":"sha256:other","platform":{"os":"linux","architecture":"arm64"}},
                 {"digest":"%s","platform":{"os":"linux","architecture":"amd64"}}]}""".formatted(amd));
        server.answer("/token", exchange -> {
            boolean isAsked = "service=here&scope=repository%3Aapp%3Apull"
                    .equals(exchange.getRequestURI().getRawQuery());
            answer(exchange, isAsked ? 200 : 400, "{\"token\":\"t1\"}");
        });
        server.answer("/v2/app/blobs/" + LAYER, exchange -> answerKnown(exchange, ""));
    }

    @AfterEach
    void stop() {
        origin.close();
        server.close();
    }

    /** @return its digest */
    private String manifest(String json) throws Exception {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        String digest = "sha256:"
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        server.answer("/v2/app/manifests/" + digest, exchange -> answerKnown(exchange, json));
        server.answer("/v2/app/manifests/v1", exchange -> answerKnown(exchange, json));
        return digest;
    }

    private void answerKnown(HttpExchange exchange, String body) throws IOException {
        boolean isKnown =
                ("Bearer " + validToken).equals(exchange.getRequestHeaders().getFirst("Authorization"));
        exchange.getResponseHeaders()
                .set(
                        "WWW-Authenticate",
                        "Bearer realm=\"" + server.uri("/token") + "\",service=\"here\",scope=\"repository:app:pull\"");
        exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"also\"");
        answer(exchange, isKnown ? 200 : 401, body);
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        boolean hasBody = bytes.length > 0 && !exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, hasBody ? bytes.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(bytes);
        }
    }

    private ImageRegistry registry(String reference) {
        return registry(reference, Map.of());
    }

    private ImageRegistry registry(String reference, Map<String, String> headers) {
        Registry registry = Registry.parse(server.uri("").toString());
        MirrorSettings settings = new MirrorSettings(
                0,
                new TreeMap<>(),
                new TreeMap<>(Map.of(5000, registry)),
                false,
                new TreeMap<>(),
                List.of(),
                Optional.empty(),
                Duration.ZERO,
                false,
                List.of("*"),
                Optional.empty());
        return ImageRegistry.of(
                origin,
                ImageName.parse(registry.name() + "/app" + reference),
                settings,
                headers,
                new StoredCredentials(Map.of("DOCKER_CONFIG", docker.toString()), Assertions::fail));
    }

    @Test
    void anImageIsItsManifestsItsConfigurationAndItsLayers() throws Exception {
        ImageRegistry registry = registry(":v1");
        List<ImageRegistry.Part> parts =
                registry.contents(List.of(Platform.parse("linux/amd64"))).parts();
        assertThat(parts)
                .extracting(part -> part.uri().getPath())
                .containsExactly(
                        "/v2/app/manifests/" + index,
                        "/v2/app/manifests/" + amd,
                        "/v2/app/blobs/" + CONFIG,
                        "/v2/app/blobs/" + LAYER);
        assertThat(parts)
                .extracting(part -> part.options().digest().orElseThrow())
                .containsExactly(index, amd, CONFIG, LAYER);
        assertThat(registry.withFreshToken(parts.get(3)).options().headers())
                .containsEntry("Authorization", "Bearer t1");
    }

    @Test
    void withoutTlsAPasswordDoesNotGoToAnotherTokenServer() throws Exception {
        List<String> shown = new CopyOnWriteArrayList<>();
        try (WebServer other = new WebServer()) {
            other.answer("/token", exchange -> {
                shown.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                answer(exchange, 401, "");
            });
            server.answer("/v2/app/manifests/private", exchange -> {
                exchange.getResponseHeaders()
                        .set("WWW-Authenticate", "Bearer realm=\"" + other.uri("/token") + "\",service=\"here\"");
                answer(exchange, 401, "");
            });
            ImageRegistry registry = registry(":private", Map.of("Authorization", "Basic c2VjcmV0"));
            assertThatThrownBy(() ->
                            registry.contents(List.of(Platform.ofThisMachine())).parts())
                    .hasMessageContaining("give a token");
            assertThat(shown).containsExactly("null");
        }
    }

    private void logIn(String auth) throws IOException {
        Files.writeString(
                docker.resolve("config.json"),
                "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}"
                        .formatted(server.uri("").getAuthority(), auth));
    }

    @Test
    void aStoredLoginGetsANewTokenWhenTheOldOneExpires() throws Exception {
        logIn("YTpi");
        server.answer("/token", exchange -> {
            boolean isUser = "Basic YTpi".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            answer(exchange, 200, "{\"access_token\":\"" + (isUser ? validToken : "anonymous") + "\"}");
        });
        ImageRegistry registry = registry(":v1");
        ImageRegistry.Part layer = registry.contents(List.of(Platform.parse("linux/amd64")))
                .parts()
                .get(3);
        validToken = "t2";
        assertThat(registry.withFreshToken(layer).options().headers()).containsEntry("Authorization", "Bearer t2");
    }

    @Test
    void anOutdatedLoginDoesNotBlockAPublicImage() throws Exception {
        logIn("b2xkOm9sZA==");
        server.answer(
                "/token",
                exchange -> answer(
                        exchange,
                        exchange.getRequestHeaders().containsKey("Authorization") ? 401 : 200,
                        "{\"token\":\"t1\"}"));
        assertThat(registry(":v1")
                        .contents(List.of(Platform.parse("linux/amd64")))
                        .parts())
                .hasSize(4);
    }

    @Test
    void saysThatAGivenTokenHasExpired() throws Exception {
        validToken = "typed";
        ImageRegistry registry = registry(":v1", Map.of("Authorization", "Bearer typed"));
        ImageRegistry.Part layer = registry.contents(List.of(Platform.parse("linux/amd64")))
                .parts()
                .get(3);
        validToken = "t2";
        assertThatThrownBy(() -> registry.withFreshToken(layer)).hasMessageContainingAll("expired", "docker login");
    }

    @Test
    void theTargetOfARedirectCannotAskForThePassword() throws Exception {
        logIn("YTpi");
        try (WebServer other = new WebServer()) {
            other.answer("/there", exchange -> answerKnown(exchange, "{}"));
            server.answer("/v2/app/manifests/moved", exchange -> {
                exchange.getResponseHeaders()
                        .set("Location", other.uri("/there").toString());
                answer(exchange, 307, "");
            });
            assertThatThrownBy(() -> registry(":moved")
                            .contents(List.of(Platform.ofThisMachine()))
                            .parts())
                    .hasMessageContaining("redirects to " + other.uri("").getAuthority());
            assertThat(server.requests()).doesNotContain("GET /token");
        }
    }

    @Test
    void aManifestWithAnotherDigestThanRequestedIsRefused() {
        server.answer("/v2/app/manifests/" + amd, exchange -> answer(exchange, 200, "{}"));
        assertThatThrownBy(() -> registry("@" + amd)
                        .contents(List.of(Platform.ofThisMachine()))
                        .parts())
                .hasMessageContaining("instead of " + amd);
    }

    @Test
    void waitsAsTheRegistryAsksButNotForHours() throws Exception {
        AtomicInteger count = new AtomicInteger();
        server.answer("/v2/app/blobs/" + LAYER, exchange -> {
            int number = count.incrementAndGet();
            exchange.getResponseHeaders().set("Retry-After", number == 1 ? "0" : "21600");
            answer(exchange, number == 2 ? 200 : 429, "");
        });
        ImageRegistry registry = registry(":v1");
        ImageRegistry.Part layer = registry.contents(List.of(Platform.parse("linux/amd64")))
                .parts()
                .get(3);
        registry.withFreshToken(layer);
        assertThat(count).hasValue(2);
        assertThatThrownBy(() -> registry.withFreshToken(layer)).hasMessageContainingAll("429", "21600 s");
    }

    @Test
    void nestedIndexesAreSearchedAndOnlyAllIncludesAttestations() throws Exception {
        String attestation = manifest("{\"config\":{\"digest\":\"" + CONFIG + "\"}}");
        String nested = manifest("""
                {"manifests":[{"digest":"%s","platform":{"os":"linux","architecture":"amd64"}},
                 {"digest":"%s","platform":{"os":"unknown","architecture":"unknown"}}]}""".formatted(amd, attestation));
        String root = manifest("""
                {"manifests":[{"digest":"%s","mediaType":"application/vnd.oci.image.index.v1+json"}]}""".formatted(nested));

        ImageRegistry.Contents one = registry(":v1").contents(List.of(Platform.parse("linux/amd64/v3")));
        assertThat(one.parts())
                .extracting(part -> part.options().digest().orElseThrow())
                .containsExactly(root, nested, amd, CONFIG, LAYER);
        assertThat(one.omitted()).isEmpty();
        assertThat(registry(":v1").contents(List.of()).parts())
                .extracting(part -> part.options().digest().orElseThrow())
                .containsExactly(root, nested, amd, CONFIG, LAYER, attestation);
    }

    @Test
    void aManifestWithoutAPlatformFitsAny() throws Exception {
        manifest("{\"manifests\":[{\"digest\":\"" + amd + "\"}]}");

        assertThat(registry(":v1")
                        .contents(List.of(Platform.parse("linux/s390x")))
                        .parts())
                .hasSize(4);
    }

    @Test
    void anImageByItsDigestIsThatOneAlone() throws Exception {
        assertThat(registry("@" + amd)
                        .contents(List.of(Platform.parse("linux/arm64")))
                        .parts())
                .hasSize(3);
    }

    @Test
    void saysForWhichMachinesAnImageIs() {
        assertThatThrownBy(() -> registry(":v1")
                        .contents(List.of(Platform.parse("linux/s390x")))
                        .parts())
                .hasMessageContaining("is not available for linux/s390x, only for linux/arm64, linux/amd64");
    }

    @Test
    void saysThatThereIsNoSuchImage() {
        assertThatThrownBy(() -> registry(":v2")
                        .contents(List.of(Platform.ofThisMachine()))
                        .parts())
                .hasMessageContaining("status 404");
    }
}
