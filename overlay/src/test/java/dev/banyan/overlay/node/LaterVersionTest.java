package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.node.LaterVersion.Wide;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of a later version, with more kinds of messages and more fields, above and below nodes of this one. */
class LaterVersionTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void nodesOfTwoVersionsAreOneGroup() throws Exception {
        try (LaterVersion versions = new LaterVersion();
                Nodes nodes = new Nodes(directory)) {
            for (String name : NAMES) {
                int port = FreePorts.next();
                int entrance = versions.inFrontOf(name, port);
                nodes.start(
                        name,
                        settings -> settings.with("banyan.tree.fan-out", 1)
                                .with("banyan.link.port", port)
                                .with("banyan.link.advertised-port", entrance));
            }
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            versions.upgrade(chain.get(0));
            versions.upgrade(chain.get(2));

            Path file = nodes.file("from-above.bin", 3_000_000);
            Transfer transfer = party.at(chain.get(0)).send(file);
            Nodes.assertVerified(transfer, chain.get(1), chain.get(2), chain.get(3));
            Path other = nodes.file("from-below.bin", 3_000_000);
            transfer = party.at(chain.get(3)).send(other);
            Nodes.assertVerified(transfer, chain.get(0), chain.get(1), chain.get(2));

            for (String name : NAMES) {
                party.at(name)
                        .topic("news", TopicCodec.text())
                        .subscribe()
                        .to(Sink.ignore())
                        .run(nodes.node(name).system());
            }
            Publisher<String> news = party.at(chain.get(3))
                    .topic("news", TopicCodec.text())
                    .publisher(PublisherOptions.defaults().withAck(Ack.ALL));
            join(news.awaitSubscribers(NAMES.size(), SOON));
            assertThat(join(news.publish("hello")).members()).isEqualTo(NAMES.size());

            // A node between the two of a later version knows neither message, and passes on both.
            awaitSeen(versions, new Wide(chain.get(1), chain.get(2), "to all from " + chain.get(0)));
            awaitSeen(versions, new Wide(chain.get(2), chain.get(3), "to all from " + chain.get(0)));
            awaitSeen(versions, new Wide(chain.get(1), chain.get(0), "to all from " + chain.get(2)));
            awaitSeen(versions, new Wide(chain.get(1), chain.get(0), "to the root from " + chain.get(2)));
            party.awaitTreeOf(NAMES.size());
        }
    }

    private static void awaitSeen(LaterVersion versions, Wide expected) {
        await(expected.toString()).until(() -> versions.seen().contains(expected));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
