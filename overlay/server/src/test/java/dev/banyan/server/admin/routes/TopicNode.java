package dev.banyan.server.admin.routes;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.admin.AdminFiles;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A real node with a fixed admin port, whose topic tokens are in {@code topic-tokens.conf} of its directory. */
final class TopicNode implements AutoCloseable {
    final int port = FreePorts.next();
    final String url = "http://127.0.0.1:" + port;
    final Path config;
    private final Path tokenFile;
    private final HttpClient http = HttpClient.newHttpClient();
    private StandaloneNode node;

    TopicNode(Path directory, String name, String settings) throws IOException {
        config = Files.writeString(directory.resolve(name + ".conf"), """
        banyan {
          name = %s
          light = on
          state-directory = "%s"
          admin { port = %d, topic-tokens-file = "%s" }
          %s
        }
        """.formatted(
                        name, directory.resolve(name), port, directory.resolve("topic-tokens.conf"), settings));
        tokenFile = directory.resolve(name).resolve(AdminFiles.TOKEN);
        start();
    }

    void start() {
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
        await().until(() -> client().status().place().attached());
    }

    AdminClient client() {
        return AdminClient.of(NodeAddress.find(config, List.of()));
    }

    /** Begins a request with the admin token. */
    HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(url + path)).header("Authorization", bearer());
    }

    private String bearer() throws IOException {
        return "Bearer " + Files.readString(tokenFile).strip();
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.timeout(SOON).build(), BodyHandlers.ofString());
    }

    /** Returns the lines of a successful response as they arrive. */
    Stream<String> open(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(request.timeout(SOON).build(), BodyHandlers.ofLines());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    WebSocket socket(String path, WebSocket.Listener listener) throws IOException {
        return http.newWebSocketBuilder()
                .header("Authorization", bearer())
                .buildAsync(URI.create("ws://127.0.0.1:" + port + path), listener)
                .join();
    }

    /** Runs a command, whose words are separated by spaces, and checks its exit code. */
    TestConsole run(int exitCode, String command) {
        TestConsole console = new TestConsole();
        int actual =
                console.run(Stream.concat(Stream.of(command.split(" ", -1)), Stream.of("--node", config.toString()))
                        .toArray(String[]::new));
        assertThat(actual).as(console.err()).isEqualTo(exitCode);
        return console;
    }

    @Override
    public void close() {
        node.close();
    }
}
