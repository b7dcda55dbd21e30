package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.NodeAddress;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A real node with a fixed admin port, whose topic tokens are in {@code topic-tokens.conf} of its directory. */
final class TopicNode implements AutoCloseable {
    final int port = FreePorts.next();
    final String url = "http://127.0.0.1:" + port;
    final Path config;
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
        start();
    }

    void start() {
        node = StandaloneNode.start(NodeConfig.load(config, List.of()));
        await().until(() -> client().status().place().attached());
    }

    AdminClient client() {
        return new AdminClient(NodeAddress.find(config, List.of()));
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
