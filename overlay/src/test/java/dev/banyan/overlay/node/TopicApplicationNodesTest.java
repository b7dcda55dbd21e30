package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application controls about its listeners and acknowledgements, on real nodes. */
@Tag("long")
class TopicApplicationNodesTest {
    private static final PublisherOptions ALL = PublisherOptions.defaults().withAck(Ack.ALL);

    /** More than a subscription's buffer holds. */
    private static final int BACKLOG = 300;

    private static final String LARGE = "x".repeat(10_000);

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    private final List<String> handled = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory)
                .startAll(List.of("a", "b", "closing"), settings -> settings.with("banyan.membership.settle", "1s"));
        party = nodes.party("live");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Topic<String> topic(String node, String name) {
        return party.at(node).topic(name, TopicCodec.text());
    }

    private static void publish(String name, List<String> values) {
        try (BlockingPublisher<String> publisher = topic("a", name).blockingPublisher(ALL)) {
            values.forEach(publisher::publish);
        }
    }

    private Subscription withBacklog(String node, String name, CompletionStage<?> gate) {
        Subscription subscription = topic(node, name)
                .onMessage(ListenOptions.latest().withSlowPolicy(SlowPolicy.BLOCK), message -> {
                    Await.result(gate, SOON);
                    handled.add(message.value());
                });
        subscription.waitUntilReady(SOON);
        publish(name, Collections.nCopies(BACKLOG, LARGE));
        return subscription;
    }

    @Test
    void aListenerWithAnErrorHandlerSurvivesAnException() {
        ListenOptions options = ListenOptions.latest()
                .onError((delivery, error) -> handled.add(error.getClass().getSimpleName()));
        topic("b", "numbers")
                .onMessage(options, message -> handled.add("" + Integer.parseInt(message.value())))
                .waitUntilReady(SOON);

        publish("numbers", List.of("1", "two", "3"));

        await().untilAsserted(() -> assertThat(handled).containsExactly("1", "NumberFormatException", "3"));
    }

    @Test
    void drainDeliversTheNodesBacklogAndNothingLater() {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        CompletionStage<?> drained = withBacklog("b", "drained", gate).drain();
        assertThatThrownBy(() -> publish("drained", List.of("late"))).hasMessageContaining("no subscriber");

        gate.complete(true);

        assertThat(drained).succeedsWithin(SOON);
        assertThat(handled.size()).isEqualTo(BACKLOG);
    }

    @Test
    void closeWaitsUntilTheListenersHaveHandledWhatWasAcknowledged() {
        withBacklog(
                "closing",
                "jobs",
                ((GroupMember) party.at("closing")).lifecycle().stopped());

        nodes.node("closing").close();

        assertThat(handled.size()).isEqualTo(BACKLOG);
    }

    @Test
    void aSubscriptionResumesEachPublisherAtItsOwnPosition() {
        try (BlockingPublisher<String> old = topic("a", "orders").blockingPublisher();
                BlockingPublisher<String> next = topic("a", "orders").blockingPublisher()) {
            List.of("old 1", "old 2", "old 3").forEach(old::publishAndWait);
            next.publishAndWait("next 1");
            Instant between = Instant.now().truncatedTo(ChronoUnit.MICROS);
            next.publishAndWait("next 2");

            topic("b", "orders")
                    .onMessage(ListenOptions.after(Map.of(old.id(), 2L)), message -> handled.add(message.value()));
            topic("b", "orders")
                    .onMessage(ListenOptions.since(between), message -> handled.add("since: " + message.value()));

            await().untilAsserted(() ->
                    assertThat(handled).containsExactlyInAnyOrder("old 3", "next 1", "next 2", "since: next 2"));
        }
    }

    @Test
    void aStartTimeBeforeTheRetentionIsAnInterruption() {
        topic("b", "history")
                .listen(
                        ListenOptions.since(Instant.EPOCH),
                        delivery -> handled.add("interrupted: " + delivery.marksInterruption()));

        await().untilAsserted(() -> assertThat(handled).containsExactly("interrupted: true"));
    }

    @Test
    void anAcknowledgementFailsBelowTheMinimumOfMembers() {
        Publisher<String> publisher =
                topic("a", "counted").publisher(PublisherOptions.defaults(), AckRequirement.members(1));
        assertThatThrownBy(() -> Await.result(publisher.publish("unheard"), SOON))
                .hasMessageContaining("only 0 of the 1 required");

        topic("b", "counted").onMessage(message -> {}).waitUntilReady(SOON);

        assertThat(Await.result(publisher.publish("heard"), SOON).members()).isOne();
    }

    @Test
    void callbacksThatBlockDelayNoOtherPublisher() {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        int count = Runtime.getRuntime().availableProcessors() + 2;
        for (int index = 0; index < count; index++) {
            topic("a", "blocked").publisher().awaitSubscribers(1, SOON).thenRun(() -> {
                handled.add("entered");
                Await.result(gate, SOON);
            });
        }
        topic("b", "blocked").onMessage(message -> {});
        await().until(() -> handled.size() == count);

        assertThat(topic("b", "unrelated").publisher().publish("x")).succeedsWithin(SOON);
        gate.complete(true);
    }

    @Test
    void aNodeWithSeedsAcknowledgesNothingBeforeItHasMetAnotherMember() {
        Group lost = Await.result(nodes.node("b").join("lost"), SOON);
        Group found = Await.result(nodes.node("b").join("found"), SOON);
        lost.topic("news", TopicCodec.text())
                .onMessage(ListenOptions.latest().withoutOwnMessages(), _ -> {})
                .waitUntilReady(SOON);
        CompletionStage<Receipt> unheard =
                lost.topic("news", TopicCodec.text()).publisher().publish("x");
        CompletionStage<Receipt> heard =
                found.topic("news", TopicCodec.text()).publisher().publish("x");

        lost.leave();
        assertThatThrownBy(() -> Await.result(unheard, SOON))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("has not met another member");
        assertThat(heard).isNotDone();

        nodes.node("a").join("found");
        assertThat(heard).succeedsWithin(SOON);
    }

    @Test
    void aNodeThatReachesNoSeedFailsToPublishAlthoughItSubscribesItself() {
        OverlaySettings settings = Nodes.settings("stray")
                .with("banyan.membership.settle", "1s")
                .withSeeds(List.of("127.0.0.1:" + FreePorts.next()));
        CompletionStage<?> closed;
        try (Overlay stray = Overlay.start(settings)) {
            Topic<String> chat = stray.join("g", SOON).topic("chat", TopicCodec.text());
            chat.onMessage(message -> handled.add(message.value())).waitUntilReady(SOON);
            Publisher<String> publisher = chat.publisher();
            publisher.awaitSubscribers(1, SOON).toCompletableFuture().join();
            publisher.tryPublish("hello");
            await().until(() -> handled.contains("hello"));
            closed = publisher.closeAsync();
        }

        assertThatThrownBy(() -> Await.result(closed, SOON)).hasMessageContaining("has not met another member");
    }

    @Test
    void theOnlyMemberOfAGroupPublishesToItsOwnSubscriber() {
        Topic<String> notes = nodes.node("b").join("private", SOON).topic("notes", TopicCodec.text());
        notes.onMessage(_ -> {}).waitUntilReady(SOON);

        assertThat(notes.publisher().publish("x")).succeedsWithin(SOON);
    }

    @Test
    void aSoleInstancePublishesIfItsRegistryListsNoOther() {
        try (Overlay sole = Overlay.start(Nodes.settings("sole").withDiscovery(List::of))) {
            Topic<String> news = sole.join("g", SOON).topic("news", TopicCodec.text());

            assertThatCode(() -> news.publish("x")).doesNotThrowAnyException();
        }
    }

    @Test
    void theFirstInstanceOfACachePublishesWhileTheOthersAreDown() {
        int port = FreePorts.next();
        OverlaySettings settings = Nodes.settings("first")
                .withControlPort(port)
                .withSeeds(List.of("127.0.0.1:" + port, "127.0.0.1:" + FreePorts.next()));
        try (Overlay first = Overlay.start(settings)) {
            Topic<String> evictions = first.join("g", SOON).topic("evictions", TopicCodec.text());
            evictions
                    .onMessage(ListenOptions.latest().withoutOwnMessages(), _ -> {})
                    .waitUntilReady(SOON);

            assertThatCode(() -> evictions.publish("x")).doesNotThrowAnyException();
        }
    }
}
