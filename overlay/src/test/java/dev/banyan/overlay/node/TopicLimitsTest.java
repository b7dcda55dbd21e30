package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many topics, many publishers and large messages on real nodes with the default limits. */
@Tag("long")
class TopicLimitsTest {
    private static final PublisherOptions ALL = PublisherOptions.defaults().withAck(Ack.ALL);

    @TempDir
    Path directory;

    private Nodes nodes;
    private Nodes.Party party;
    private final Set<String> received = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void start() {
        nodes = new Nodes(directory);
        nodes.start(
                "a",
                settings -> settings.withStateDirectory(directory.resolve("a"))
                        .with("banyan.topic.durable", List.of("orders")));
        nodes.start("b", settings -> settings);
        party = nodes.party("g");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Topic<String> topic(String node, String name) {
        return party.at(node).topic(name, TopicCodec.text());
    }

    private Subscription subscribe(String node, String name) {
        return topic(node, name).onMessage(message -> received.add(message.value()));
    }

    @Test
    void eachOfThousandsOfRoomsGetsItsMessage() {
        List<String> rooms = IntStream.range(0, 3000).mapToObj(i -> "room." + i).toList();
        rooms.stream().map(room -> subscribe("b", room)).toList().forEach(room -> room.waitUntilReady(SOON));

        rooms.forEach(room -> topic("a", room).publish(room));

        await().atMost(SOON).until(() -> received.size() == rooms.size());
    }

    @Test
    void anInstanceThatNeverClosesItsPublishersDoesNotStopAnother() {
        subscribe("a", "evict").waitUntilReady(SOON);
        subscribe("b", "news").waitUntilReady(SOON);
        List<Publisher<String>> leaked = IntStream.range(0, 1024)
                .mapToObj(_ -> topic("b", "evict").publisher(ALL))
                .toList();
        leaked.stream().map(publisher -> publisher.publish("key")).toList().forEach(sent -> Await.result(sent, SOON));
        assertThatThrownBy(() -> topic("b", "evict").publish("key")).hasMessageContainingAll("1024", "stream-limit");

        topic("a", "news").publish("news");

        await().atMost(SOON).until(() -> received.contains("news"));
        leaked.forEach(Publisher::close);
    }

    @Test
    void shortLivedPublishersAreNeverRefused() {
        subscribe("a", "news").waitUntilReady(SOON);
        for (int i = 0; i < 3000; i++) {
            try (BlockingPublisher<String> publisher =
                    topic("b", "news").blockingPublisher(PublisherOptions.defaults())) {
                publisher.publish("news " + i);
            }
        }

        await().atMost(SOON).until(() -> received.size() == 3000);
    }

    @Test
    void aMessageOf64MiBArrivesWhole() {
        byte[] segment = new byte[64 << 20];
        new Random(1).nextBytes(segment);
        CompletableFuture<Boolean> isEqual = new CompletableFuture<>();
        party.at("a")
                .topic("video", TopicCodec.bytes())
                .onMessage(message -> isEqual.complete(Arrays.equals(message.value(), segment)))
                .waitUntilReady(SOON);

        party.at("b").topic("video", TopicCodec.bytes()).publish(segment);

        assertThat(Await.result(isEqual, SOON)).isTrue();
    }

    @Test
    void aDurableTopicKeepsTheLimitForWhichItsStoresAreSized() {
        assertThatThrownBy(() -> topic("a", "orders").publish("x".repeat(5 << 20)))
                .hasMessageContainingAll("4194304", "durable", "banyan.live.window");
    }
}
