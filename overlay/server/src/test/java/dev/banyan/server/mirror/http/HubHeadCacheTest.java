package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.overlay.files.fetch.origin.core.OriginRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HubHeadCacheTest {
    private static final String COMMIT = "c".repeat(40);

    @ParameterizedTest
    @CsvSource({
        "60, OTHER, OTHER, 60",
        "0, HUB_CLIENT_HEAD, HUB_CLIENT_GET, 10",
        "0, HUB_CLIENT_HEAD, HUB_CLIENT_HEAD, 1",
        "0, HUB_CLIENT_GET, HUB_CLIENT_GET, 1",
        "0, OTHER, OTHER, 1"
    })
    void aCheckExpiresHoweverOftenItIsUsed(
            int lifetime, HubHeadCache.RequestKind first, HubHeadCache.RequestKind later, int expiry)
            throws IOException {
        try (WebServer hub = new WebServer();
                OriginClient origin = OriginClient.of(OriginSettings.defaults())) {
            hub.otherwise(exchange -> {
                Map.of("Location", "/cdn", "X-Repo-Commit", COMMIT, "X-Linked-Etag", "e", "X-Linked-Size", "7")
                        .forEach(exchange.getResponseHeaders()::set);
                exchange.sendResponseHeaders(302, -1);
            });
            OriginRequest request =
                    OriginClient.request(hub.uri("/a/b/resolve/" + COMMIT + "/c"), FetchOptions.defaults());
            AtomicLong nowNanos = new AtomicLong();
            HubHeadCache checks = new HubHeadCache(Duration.ofSeconds(lifetime), nowNanos::get);

            for (int second = 0; second <= expiry; second++) {
                nowNanos.set(Duration.ofSeconds(second).toNanos());
                checks.head(
                        request,
                        second == 0 ? first : later,
                        () -> origin.headUntil(request, Map.of(), HubRedirect::hasFileMetadata));
                assertThat(hub.requests()).hasSize(second < expiry ? 1 : 2);
            }
        }
    }
}
