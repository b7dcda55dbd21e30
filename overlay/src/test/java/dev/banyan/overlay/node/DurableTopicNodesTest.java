package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.group.status.DurableReport;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Durable topics through the public API. Nodes b and c store {@code orders.>}; a does not. */
@Tag("long")
class DurableTopicNodesTest {
    private static final String REPLAYED = "replayed";

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory);
        nodes.start(
                "a",
                settings -> settings.with(
                        "banyan.state-directory", directory.resolve("a").toString()));
        party = nodes.party("g");
        startEdge("b", "b", "orders.>");
        startEdge("c", "c", "orders.>");
    }

    private static void startEdge(String name, String state, String... durable) {
        nodes.start(
                name,
                settings -> settings.withSeeds(List.of())
                        .with("banyan.role", "edge")
                        .with("banyan.edge-seeds", List.of(nodes.node("a").dataAddress()))
                        .with("banyan.state-directory", directory.resolve(state).toString())
                        .with("banyan.topic.durable-retention", List.of("orders.pair max-messages=2"))
                        .with("banyan.topic.durable", List.of(durable)));
        party.add(name);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Topic<String> topic(String node, String name) {
        return party.at(node).topic(name, TopicCodec.text());
    }

    private static void store(String topic, String... values) {
        try (BlockingPublisher<String> publisher =
                topic("a", topic).blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(2))) {
            for (String value : values) {
                assertThat(publisher.publishAndWait(value).members()).isEqualTo(2);
            }
        }
    }

    private static DurableReport report() {
        GroupMember member = (GroupMember) party.at("a");
        return Await.result(member.durableTopics().report(member.memberNames()), SOON);
    }

    private static long lag(String name) {
        return report().subscribers().stream()
                .filter(subscriber -> subscriber.name().equals(name))
                .findFirst()
                .orElseThrow()
                .lag();
    }

    /** Returns all that a subscription delivers before the end of its replay. */
    private static List<String> replay(String node, String pattern, ListenOptions options) {
        List<String> heard = new CopyOnWriteArrayList<>();
        Subscription subscription =
                party.at(node).topics(pattern, TopicCodec.text()).listen(options, next -> note(next.delivery(), heard));
        await("the end of the replay")
                .until(() -> heard.contains(REPLAYED)
                        || subscription.ended().toCompletableFuture().isDone());
        Await.result(subscription.drain(), SOON);
        assertThat(heard).endsWith(REPLAYED);
        return heard.subList(0, heard.size() - 1);
    }

    private static void note(Delivery<String> delivery, List<String> heard) {
        if (delivery instanceof Delivery.Message<String> message) {
            heard.add(message.value());
        } else if (delivery instanceof Delivery.Gap<String>) {
            heard.add(delivery.toString());
        } else if (delivery.marksEndOfReplay()) {
            heard.add(REPLAYED);
        }
    }

    @Test
    void aPurgeReachesAnOfflineStoreAndTheMemoryOfNodes() throws IOException {
        ListenOptions named = ListenOptions.latest().withDurableName("purged");
        assertThat(replay("a", "orders.purge", named)).isEmpty();
        store("orders.purge", "secret 1", "secret 2");
        nodes.node("c").close();
        try (BlockingPublisher<String> open =
                topic("a", "orders.purge").blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))) {
            open.publishAndWait("secret 3");
            PurgeResult result = Await.result(topic("a", "orders.purge").purge(), SOON);
            assertThat(result.purged()).containsExactly("b");
            assertThat(result.pending()).containsExactly(Map.entry("c", "it is offline"));
            open.publishAndWait("later");
            assertThat(holdsSecret("c")).isTrue();

            startEdge("c", "c", "orders.>");
            GroupMember member = (GroupMember) party.at("a");
            await("the purge on c")
                    .until(() -> Await.result(member.durableTopics().purges(), SOON)
                            .get(0)
                            .pending()
                            .isEmpty());
            assertThat(holdsSecret("c")).isFalse();
            assertThat(replay("c", "orders.purge", ListenOptions.of(SubscribeOptions.earliest())))
                    .containsExactly("later");
            assertThat(replay("a", "orders.purge", named))
                    .hasSize(3)
                    .endsWith("later")
                    .noneMatch(heard -> heard.contains("secret"));
        }
    }

    @Test
    void aPurgedTopicHasNoLagAndNoLastMessage() {
        assertThat(replay("a", "orders.emptied", ListenOptions.latest().withDurableName("emptied")))
                .isEmpty();
        store("orders.emptied", "1", "2");
        assertThat(lag("emptied")).isEqualTo(2);
        Await.result(topic("a", "orders.emptied").purge(), SOON);

        assertThat(lag("emptied")).isZero();
        assertThat(replay("a", "orders.emptied", ListenOptions.last())).isEmpty();
    }

    private static boolean holdsSecret(String state) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : List.of("messages.db", "messages.db-wal")) {
            Path file = directory.resolve(state).resolve("topics/g").resolve(name);
            if (Files.exists(file)) {
                text.append(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
            }
        }
        return text.indexOf("secret") >= 0;
    }

    @Test
    void aReplayHasOnlyTheLastMessagesAlthoughNodesRememberMore() {
        store("orders.pair", "1", "2", "3");
        store("orders.pair", "4");

        assertThat(replay("a", "orders.pair", ListenOptions.of(SubscribeOptions.earliest())))
                .containsExactly("3", "4");
    }

    @Test
    void aNameContinuesAfterARestartOfItsNode() {
        ListenOptions billing = ListenOptions.latest().withDurableName("billing");
        store("orders.restart.eu", "before");
        startEdge("d", "d");
        assertThat(replay("d", "orders.restart.*", billing)).isEmpty();
        nodes.node("d").close();
        store("orders.restart.us", "1", "2");
        store("orders.restart.eu", "3");
        startEdge("d", "d");

        assertThat(lag("billing")).isEqualTo(3);
        assertThat(replay("d", "orders.restart.*", billing)).containsExactly("1", "2", "3");
        assertThat(replay("d", "orders.restart.*", billing)).isEmpty();
        assertThat(lag("billing")).isZero();
    }

    @Test
    void anErasedRootLearnsOfAnOfflineStoreFromItsChild(@TempDir Path other) throws IOException {
        Path known = Files.createDirectories(other.resolve("child/topics/g")).resolve("stores.json");
        await("the saved stores")
                .until(() -> Files.readString(directory.resolve("a/topics/g/stores.json"))
                        .contains("\"c\""));
        Files.copy(directory.resolve("a/topics/g/stores.json"), known);
        try (Nodes restarted = new Nodes(other)) {
            restarted.startAll(
                    List.of("root", "child"),
                    settings -> settings.with(
                            "banyan.state-directory",
                            other.resolve(settings.config().getString("banyan.name"))
                                    .toString()));

            GroupMember root = (GroupMember) restarted.party("g").at("root");

            await().untilAsserted(() -> assertThat(
                            Await.result(root.durableTopics().report(root.memberNames()), SOON)
                                    .stores())
                    .anyMatch(store -> store.node().equals("c") && !store.online()));
        }
    }

    @Test
    void everyStartPositionReadsTheStores() {
        store("orders.start.x", "x1", "x2");
        Instant between = Instant.now();
        store("orders.start.y", "y1", "y2");
        store("orders.start.x", "x3");

        assertThat(replay("a", "orders.start.*", ListenOptions.last())).containsExactly("y2", "x3");
        assertThat(replay("b", "orders.start.*", ListenOptions.since(between))).containsExactly("y1", "y2", "x3");
        assertThat(replay("c", "orders.start.*", ListenOptions.of(SubscribeOptions.earliest())))
                .containsExactly("x1", "x2", "y1", "y2", "x3");
    }

    @Test
    void anErasedStoreRefillsAndServesTheLargestMessages() {
        String large = "x".repeat((4 << 20) - 12);
        ListenOptions all = ListenOptions.latest().withDurableName("large");
        assertThat(replay("a", "orders.large", all)).isEmpty();
        store("orders.large", "first", large, large, "last");
        nodes.node("b").crash();
        startEdge("b", "b-erased", "orders.>");

        await("two copies")
                .until(() -> report().topics().stream()
                                .filter(copy -> copy.topic().equals("orders.large") && copy.messages() == 4)
                                .count()
                        == 2);
        assertThat(replay("a", "orders.large", all))
                .map(String::length)
                .containsExactly(5, large.length(), large.length(), 4);
    }

    @Test
    void aNodeWithATruncatedStoreStartsAndIsRefilledAndBackedUp() throws IOException {
        store("orders.damage", "1", "2", "3");
        nodes.node("c").close();
        Path file = directory.resolve("c/topics/g/messages.db");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() / 2);
        }
        startEdge("c", "c", "orders.>");

        await("the refill")
                .until(() -> report().topics().stream()
                                .filter(copy -> copy.topic().equals("orders.damage") && copy.messages() == 3)
                                .count()
                        == 2);
        store("orders.damage", "4");
        assertThat(replay("a", "orders.damage", ListenOptions.of(SubscribeOptions.earliest())))
                .containsExactly("1", "2", "3", "4");
        assertThat(Await.result(nodes.node("c").metrics(), SOON))
                .filteredOn(metric -> metric.name().equals("banyan_durable_store_damaged"))
                .singleElement()
                .matches(metric -> metric.values().get(0).value() == 1);
        assertThat(Await.result(
                                ((GroupMember) party.at("c")).durableTopics().backUp(directory.resolve("backup.db")),
                                SOON)
                        .messages())
                .isGreaterThanOrEqualTo(4);
    }

    @Test
    void aNodeHasClosedItsStoreWhenItHasStopped(@TempDir Path other) {
        Path log = other.resolve("state/topics/g/messages.db-wal");
        try (Nodes alone = new Nodes(other)) {
            alone.start(
                    "s",
                    settings -> settings.with(
                                    "banyan.state-directory",
                                    other.resolve("state").toString())
                            .with("banyan.topic.durable", List.of("orders.>")));
            try (BlockingPublisher<String> publisher = alone.party("g")
                    .at("s")
                    .topic("orders.a", TopicCodec.text())
                    .blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))) {
                publisher.publish("x".repeat(3 << 20));
            }
            assertThat(log).exists();

            alone.node("s").close();

            assertThat(log).doesNotExist();
        }
    }

    @Test
    void aHungDurableListenerStallsNoPublisherAndMissesNothing() {
        int count = 40_000;
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        AtomicLong inOrder = new AtomicLong();
        try (Subscription subscription = topic("a", "orders.slow")
                .onMessage(ListenOptions.latest().withDurableName("slow"), message -> {
                    released.join();
                    inOrder.updateAndGet(last -> message.number() == last + 1 ? last + 1 : -1);
                })) {
            subscription.waitUntilReady(SOON);
            try (BlockingPublisher<String> publisher = topic("a", "orders.slow")
                    .blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(2))) {
                Collections.nCopies(count, "x".repeat(1024)).forEach(publisher::publish);
            }
            released.complete(true);
            await("all messages").until(() -> inOrder.get() == count);
        }
    }

    @Test
    void aReplayRespectsRecipients() {
        try (BlockingPublisher<String> publisher = topic("a", "orders.to")
                .blockingPublisher(PublisherOptions.defaults().withReceivers(List.of("a")), AckRequirement.stored(2))) {
            publisher.publish("for a");
        }
        ListenOptions all = ListenOptions.since(Instant.EPOCH);

        assertThat(replay("a", "orders.to", all)).containsExactly("for a");
        assertThat(replay("c", "orders.to", all.withDurableName("other"))).isEmpty();
        assertThat(lag("other")).isZero();
    }

    @Test
    void aMessageWhoseListenerFailsIsDeliveredAgain() {
        store("orders.fail", "good", "bad");
        ListenOptions options = ListenOptions.since(Instant.EPOCH).withDurableName("failing");
        Subscription first = topic("a", "orders.fail").onMessage(options, message -> {
            if (message.value().equals("bad")) {
                throw new IllegalStateException("rejected");
            }
        });

        assertThatThrownBy(() -> Await.result(first.ended(), SOON)).hasStackTraceContaining("rejected");
        assertThat(replay("a", "orders.fail", options)).containsExactly("bad");
    }

    @Test
    void aNameHasOneUserAndOneTopicUntilItIsDeleted() {
        ListenOptions options = ListenOptions.latest().withDurableName("single");
        Subscription first = topic("a", "orders.one").listen(options, delivery -> {});
        first.waitUntilReady(SOON);

        assertThatThrownBy(() ->
                        topic("a", "orders.one").listen(options, delivery -> {}).waitUntilReady(SOON))
                .hasMessageContaining("single is in use");
        assertThatThrownBy(() -> Await.result(party.at("a").deleteDurableName("single"), SOON))
                .hasMessageContaining("single is in use");
        Await.result(first.drain(), SOON);
        assertThatThrownBy(() -> replay("a", "orders.two", options))
                .hasMessageContaining("belongs to the topic orders.one");
        assertThat(Await.result(party.at("a").deleteDurableName("single"), SOON))
                .isTrue();
        assertThat(replay("a", "orders.two", options)).isEmpty();
    }

    @Test
    void whatNeedsAMissingStoreFailsWithTheSetting() {
        Subscription last = topic("a", "plain").listen(ListenOptions.last(), delivery -> {});
        Publisher<String> publisher =
                topic("a", "orders.few").publisher(PublisherOptions.defaults(), AckRequirement.stored(3));
        CompletionStage<Receipt> receipt = publisher.publish("x");

        assertThatThrownBy(() -> last.waitUntilReady(SOON))
                .hasMessageContainingAll("no node stores it", "banyan.topic.durable");
        assertThatThrownBy(() -> Await.result(receipt, SOON))
                .hasMessageContainingAll("of the 3 required nodes", "only by b, c");
    }

    @Test
    void aDurableNameHoldsNoStream() {
        startEdge("idle", "idle");
        Subscription subscription =
                topic("idle", "orders.idle").listen(ListenOptions.latest().withDurableName("idle"), next -> {});
        subscription.waitUntilReady(SOON);

        assertThat(Await.result(party.at("idle").topicStats(), SOON).streams()).isZero();
        Await.result(subscription.drain(), SOON);
    }

    @Test
    void noWildcardMatchesTheTrafficOfStores() {
        Set<String> topics = ConcurrentHashMap.newKeySet();
        Subscription all = party.at("a")
                .topics(">", TopicCodec.bytes())
                .listen(ListenOptions.latest(), next -> topics.add(next.topic()));
        all.waitUntilReady(SOON);
        store("orders.wild", "x");
        Await.result(all.drain(), SOON);

        assertThat(topics).contains("orders.wild").noneMatch(TopicFilter::isInternal);
    }

    @Test
    void aThousandSubscriptionsResumeAtOnceWithoutAThreadEach() {
        store("orders.crowd", "1", "2");
        int threads = Thread.activeCount();
        List<CompletionStage<List<Delivery<String>>>> replays = IntStream.range(0, 1000)
                .mapToObj(i -> topic("a", "orders.crowd")
                        .subscribe(ListenOptions.after(Map.of(), Instant.EPOCH))
                        .takeWhile(delivery -> !delivery.marksEndOfReplay())
                        .filter(Delivery.Message.class::isInstance)
                        .runWith(Sink.<Delivery<String>>seq(), nodes.node("a").system()))
                .toList();

        replays.forEach(replay -> assertThat(Await.result(replay, SOON)).hasSize(2));
        assertThat(Thread.activeCount() - threads).isLessThan(500);
    }
}
