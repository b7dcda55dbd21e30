package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Two real nodes, 0 and 1, that mirror the same origins. */
final class MirrorPair implements AutoCloseable {
    private static final List<String> NAMES = List.of("issuer", "second");

    private final TokenCluster nodes;
    private final Path root;
    private final List<URI> origins;
    private final List<Integer> ports;
    private final List<String> settings;

    MirrorPair(Path root, List<URI> origins, String... settings) throws IOException {
        this.root = root;
        this.origins = origins;
        this.settings = List.of(settings);
        this.ports = Stream.generate(FreePorts::next).limit(2L * origins.size()).toList();
        this.nodes = new TokenCluster(root).init();
        nodes.join(nodes.token("--name", NAMES.get(1)), NAMES.get(1)).succeeds();
        nodes.stop(NAMES.get(0));
        start(0);
        start(1);
        awaitTree();
    }

    private int port(int node, int origin) {
        return ports.get(2 * origin + node);
    }

    private String entry(int node, int origin) {
        return "banyan.mirror.http." + port(node, origin) + "=\"" + origins.get(origin) + "\"";
    }

    private void start(int node) {
        Stream<String> entries = IntStream.range(0, origins.size()).mapToObj(origin -> entry(node, origin));
        nodes.start(NAMES.get(node), Stream.concat(entries, settings.stream()).toArray(String[]::new));
    }

    private void awaitTree() {
        for (String name : NAMES) {
            await().untilAsserted(() -> assertThat(new ObjectMapper()
                            .readTree(
                                    nodes.at(name, "tree", "--json").succeeds().out())
                            .path("nodes"))
                    .hasSize(2));
        }
    }

    void restartSecond() {
        nodes.stop(NAMES.get(1));
        start(1);
        awaitTree();
    }

    /** Returns what {@code mirror setup} prints for the first origin. */
    String setup(int node, String client) throws IOException {
        Path config = Files.writeString(root.resolve("setup.conf"), "banyan.name = a\n" + entry(node, 0));
        return TokenCluster.run("mirror", "setup", client, "--node", config.toString())
                .succeeds()
                .out();
    }

    /** Requests a path of the first origin. */
    CompletableFuture<HttpResponse<String>> get(int node, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(node, 0) + path));
        return HttpMirrorFixture.CLIENT.sendAsync(
                (headers.length > 0 ? request.headers(headers) : request).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        nodes.close();
    }
}
