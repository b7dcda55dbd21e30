package dev.banyan.overlay.files.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.origin.HttpSettings;
import dev.banyan.overlay.files.fetch.origin.HttpTransport;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.Routes;
import dev.banyan.overlay.files.fetch.origin.TestSettings;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.tree.Cases;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link OriginScenario}s against the client, the sharing rules, the cache and the readers, without sockets and without waiting. One
 * cache stands for the group; {@code DownloadScenariosOnNodesTest} runs the same scenarios on real nodes. {@code -Dbanyan.downloads} sets their number.
 */
class DownloadPropertyTest {
    private static final int SEQUENCES = 10_000;
    private static final HttpSettings SETTINGS = TestSettings.http("proxy = none", Map.of());

    @Test
    @Tag("long")
    void everyDownloadIsABodyThatTheOriginWouldHaveServedAndShareableContentIsDownloadedOnce(@TempDir Path directory)
            throws IOException {
        ContentCache store = new ContentCache(directory, Long.MAX_VALUE);
        int[] seeds = Cases.seeds("banyan.downloads", SEQUENCES);
        int successes = 0;
        for (long seed : seeds) {
            OriginScenario scenario = new OriginScenario(seed, 50);
            successes += scenario.run(URI.create("http://127.0.0.1"), new OneCache(scenario, store));
            store.items().forEach(store::remove);
        }
        assertThat(successes).isGreaterThanOrEqualTo(seeds.length);
    }

    private static final class OneCache implements OriginScenario.Downloader {
        private final ContentCache store;
        private final OriginClient origin;
        private final FetchWiring wiring;

        OneCache(OriginScenario scenario, ContentCache store) {
            this.store = store;
            this.origin = new OriginClient(
                    new InMemory(scenario),
                    new Routes(Routes.Resolver.SYSTEM, SETTINGS),
                    SETTINGS,
                    host -> Optional.empty());
            AtomicLong nanos = new AtomicLong();
            this.wiring = new FetchWiring(
                    () -> origin,
                    Runnable::run,
                    new ServedBytes(),
                    nanos::get,
                    time -> nanos.addAndGet(time.toNanos()));
        }

        @Override
        public byte[] download(int client, URI uri, FetchOptions options) throws IOException {
            OriginClient.ContentAndBody checked = origin.check(OriginClient.request(uri, options));
            try (InputStream content = FetchResult.of(wiring, checked, true, () -> join(checked.content())).stream(0)) {
                return content.readAllBytes();
            }
        }

        private SharedCopy join(OriginContent content) throws SharedCopy.Failure {
            String key = content.representation().cacheKey().orElseThrow();
            if (CachedCopy.find(store, key, () -> {}).isEmpty()) {
                ByteArrayOutputStream copy = new ByteArrayOutputStream();
                try {
                    new OriginDownload(wiring, content, Retries.forNode())
                            .run(0, (bytes, length) -> copy.write(bytes, 0, length));
                    store.put(key, copy.toByteArray());
                } catch (IOException e) {
                    throw new SharedCopy.Failure(String.valueOf(e.getMessage()), Fallback.BYPASS, e);
                }
            }
            return CachedCopy.find(store, key, () -> {}).orElseThrow();
        }

        @Override
        public List<Path> cached(String name) {
            return store.items().stream().map(ContentCache.Item::path).sorted().toList();
        }
    }

    private record InMemory(OriginScenario scenario) implements HttpTransport {
        @Override
        public Response send(
                String method,
                HttpUrl url,
                Map<String, String> headers,
                Optional<byte[]> body,
                Routes.Route route,
                Duration timeout) {
            OriginScenario.Response response = scenario.answer(method, url.target(), headers::get);
            Map<String, List<String>> lines = new TreeMap<>();
            response.headers().forEach((name, value) -> lines.put(name, List.of(value)));
            boolean breaks = response.breaksAfter() >= 0;
            InputStream bytes = new ByteArrayInputStream(
                    response.body(), 0, breaks ? response.breaksAfter() : response.body().length);
            return new Response(response.status(), lines, new Body() {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    int count = bytes.read(into, offset, length);
                    if (count < 0 && breaks) {
                        throw OriginException.disconnected(url, new IOException("Connection reset"));
                    }
                    return count;
                }

                @Override
                public void close() {}
            });
        }

        @Override
        public void close() {}
    }
}
