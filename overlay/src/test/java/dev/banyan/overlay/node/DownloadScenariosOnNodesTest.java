package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.OriginScenario;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.tree.Cases;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link OriginScenario}s with a real web server, and one real node for each client. {@code -Dbanyan.seeds} sets their number. */
@Tag("long")
class DownloadScenariosOnNodesTest {
    private static final List<String> NAMES = List.of("a", "b");
    private static final int CONCURRENT = 20;

    @TempDir
    Path directory;

    private final Map<String, OriginScenario> running = new ConcurrentHashMap<>();

    @Test
    void everyDownloadIsABodyThatTheOriginWouldHaveServedAndShareableContentIsDownloadedOnce() throws Exception {
        int[] seeds = Cases.seeds(40);
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT);
        try (WebServer server = new WebServer().otherwise(this::answer);
                Nodes nodes = new Nodes(directory)
                        .withDefaultTimeouts()
                        .startAll(
                                NAMES,
                                settings -> settings.with(
                                        "banyan.origin.directory",
                                        cache(settings.config().getString("banyan.name"))
                                                .toString()))) {
            OriginScenario.Downloader downloader = new OnNodes(nodes.party("g"));
            List<Callable<Integer>> sequences = IntStream.of(seeds)
                    .<Callable<Integer>>mapToObj(seed -> () -> {
                        OriginScenario scenario = new OriginScenario(seed, 2);
                        running.put(scenario.name(), scenario);
                        return scenario.run(server.uri(""), downloader);
                    })
                    .toList();
            int successes = 0;
            for (Future<Integer> sequence : threads.invokeAll(sequences)) {
                successes += sequence.get();
            }
            assertThat(successes).isGreaterThanOrEqualTo(seeds.length);
        } finally {
            threads.shutdownNow();
        }
    }

    private Path cache(String node) {
        return directory.resolve("content-" + node);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        OriginScenario.Response response = running.get(path.substring(path.lastIndexOf('/') + 1))
                .answer(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().toString(),
                        exchange.getRequestHeaders()::getFirst);
        response.headers().forEach(exchange.getResponseHeaders()::set);
        byte[] body = response.body();
        exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody()
                    .write(body, 0, response.breaksAfter() < 0 ? body.length : response.breaksAfter());
            exchange.getResponseBody().flush();
        }
        if (response.breaksAfter() >= 0) {
            throw new IOException("the scenario breaks the connection");
        }
    }

    private final class OnNodes implements OriginScenario.Downloader {
        private final Nodes.Party party;

        OnNodes(Nodes.Party party) {
            this.party = party;
        }

        @Override
        public byte[] download(int client, URI uri, FetchOptions options) throws IOException {
            try (InputStream content =
                    party.at(NAMES.get(client)).fetch(uri, options).toCompletableFuture().join().stream(0)) {
                return content.readAllBytes();
            } catch (CompletionException e) {
                throw new IOException(e);
            }
        }

        @Override
        public List<Path> cached(String name) {
            return NAMES.stream()
                    .flatMap(node -> new ContentCache(cache(node), 0).items().stream())
                    .filter(item -> item.whole() && item.name().equals(name))
                    .map(ContentCache.Item::path)
                    .toList();
        }
    }
}
