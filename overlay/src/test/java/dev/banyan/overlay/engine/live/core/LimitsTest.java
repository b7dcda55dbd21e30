package dev.banyan.overlay.engine.live.core;

import static dev.banyan.overlay.engine.live.core.OneNode.only;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LimitsTest extends LinkedCores {

    private int numbers = 100;

    private void subscribe(Node node, int count, IntFunction<String> topic) {
        for (int i = 0; i < count; i++) {
            node.apply(node.core.subscribed(
                    ++now, ++numbers, topic.apply(i), StartAt.EARLIEST, SlowPolicy.DEMOTE, _ -> false));
        }
    }

    private StreamId open(Node node, String topic) {
        StreamId id = new StreamId(topic, node.id, ++numbers);
        node.apply(node.core.publisherOpened(++now, id));
        return id;
    }

    private void openAndClose(Node node, String topic) {
        StreamId id = open(node, topic);
        node.apply(node.core.publisherClosed(++now, id));
    }

    private static List<String> failures(Node node) {
        List<String> reasons = new ArrayList<>();
        only(LiveEffect.SubscriptionFailed.class, node.effects).forEach(failed -> reasons.add(failed.reason()));
        only(LiveEffect.PublisherFailed.class, node.effects).forEach(failed -> reasons.add(failed.reason()));
        return reasons;
    }

    private static boolean hasCredit(Node node, StreamId id) {
        return only(LiveEffect.RaisePublishLimit.class, node.effects).stream()
                .anyMatch(limit -> limit.stream().equals(id));
    }

    @Test
    void aMemberAtItsPublisherLimitLeavesRoomForTheOthers() {
        Node root = node("root").leads();
        Node careless = node("careless").joins(root);
        IntStream.rangeClosed(0, 1024).forEach(_ -> open(careless, "evict"));
        run(1);

        assertThat(hasCredit(root, open(root, "orders"))).isTrue();
        assertThat(failures(careless))
                .singleElement()
                .asString()
                .contains("1024 open publishers", "banyan.live.stream-limit");
    }

    @Test
    void aSubscriberIsInterruptedWhileItsNodeHasNoRoomForAPublisher() {
        Node root = new Node("root", "banyan.live.stream-limit = 1").leads();
        Node child = node("child").joins(root);
        root.subscribes("evict");
        IntStream.range(0, 5).forEach(_ -> open(child, "evict"));
        run(5);
        assertThat(only(LiveEffect.SubscriptionInterrupted.class, root.effects)).isEmpty();

        run(7);

        assertThat(only(LiveEffect.SubscriptionInterrupted.class, root.effects)).isNotEmpty();
    }

    @Test
    void aPublisherWaitsForTheSlotOfAClosedOne() {
        Node node = new Node("a", "banyan.live.stream-limit = 2");
        openAndClose(node, "news");
        openAndClose(node, "news");
        StreamId third = open(node, "news");
        assertThat(hasCredit(node, third)).isFalse();
        assertThat(hasCredit(node, open(node, "other"))).isTrue();

        node.leads();

        assertThat(hasCredit(node, third)).isTrue();
        assertThat(failures(node)).isEmpty();
    }

    @Test
    void aPublisherThatWaitsTooLongFailsWithTheCause() {
        Node node = new Node("a", "banyan.live.stream-limit = 1");
        openAndClose(node, "news");
        open(node, "news");
        run(19);
        assertThat(failures(node)).isEmpty();
        run(2);

        assertThat(failures(node)).singleElement().asString().contains("20 s", "closed publishers", "stream-limit");
    }

    @Test
    void aSubscriptionBeyondTheMemoryFailsAtOnceUntilAnotherHasEnded() {
        Node node = new Node("a", "banyan.live.topic-memory = 1 MiB").leads();
        subscribe(node, 340, i -> "room." + i);
        assertThat(failures(node))
                .hasSizeBetween(1, 50)
                .first()
                .asString()
                .contains("1 MiB", "banyan.live.topic-memory", "-Xmx");

        node.effects.clear();
        node.apply(node.core.unsubscribed(++now, 101));
        node.apply(node.core.unsubscribed(++now, 102));
        subscribe(node, 1, _ -> "late");

        assertThat(failures(node)).isEmpty();
    }

    @Test
    void aConfiguredCountReplacesTheBoundOnMemory() {
        Node node = new Node("a", "banyan.live { topic-memory = 1 MiB, topic-limit = 500, subscription-limit = 600 }");
        subscribe(node, 501, i -> "room." + i);
        subscribe(node, 101, _ -> "room.0");

        assertThat(failures(node))
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("500 topics", "banyan.live.topic-limit"),
                        reason -> assertThat(reason).contains("600 subscriptions", "banyan.live.subscription-limit"));
    }

    @Test
    void patternsKeepALimitOfTheirOwn() {
        Node node = node("a");
        subscribe(node, 1025, i -> new TopicFilter("room." + i + ".>").key());

        assertThat(failures(node)).singleElement().asString().contains("1024 patterns");
    }

    @Test
    void theNamesOfAllTopicsFitOneReport() {
        Node node = node("a");
        subscribe(node, 27_000, i -> "\u20ac".repeat(194) + i);

        assertThat(failures(node)).first().asString().contains("15 MiB", "shorter names");
    }

    @Test
    void theLimitOfAnOlderMemberAppliesUntilItIsGone() {
        Node node = node("a");
        node.apply(node.core.olderMemberChanged(++now, Optional.of("old")));
        subscribe(node, 1025, i -> "room." + i);
        assertThat(failures(node)).singleElement().asString().contains("1024 topics", "old runs Banyan 0.3.0");

        node.apply(node.core.olderMemberChanged(++now, Optional.empty()));
        subscribe(node, 1, _ -> "late");

        assertThat(failures(node)).hasSize(1);
    }

    @Test
    @Tag("long")
    void aHundredThousandRoomsMoveToANewRootInSlicesAndBurdenNoOtherMember() {
        Node root = node("root").leads();
        Node chat = node("chat").joins(root);
        subscribe(chat, 100_000, i -> "room." + i);
        run(21);
        assertThat(only(LiveEffect.SubscriptionReady.class, chat.effects)).hasSize(100_000);

        root.disappears(true);
        Node next = node("next").leads();
        Node idle = node("idle").joins(next);
        chat.joins(next);
        assertThat(only(LiveFrame.TopicSynced.class, next.effects)).hasSizeBetween(1, 11 * 1024);
        run(21);

        assertThat(only(LiveFrame.TopicSynced.class, next.effects)).hasSize(100_000);
        assertThat(idle.core.resourceUsage().topics()).isEqualTo(1024);
    }

    @Test
    @Tag("long")
    void aRelayThatCannotRememberAllRefusalsKeepsInterruptingTheSubscriptions() {
        Node root = new Node("root", "banyan.live.topic-limit = 1").leads();
        Node chat = node("chat").joins(root);
        subscribe(chat, 100_010, i -> "room." + i);
        long last = numbers;
        chat.apply(chat.core.creditGranted(++now, last, 1 << 20));
        run(21);
        chat.effects.clear();
        run(10);

        assertThat(chat.effects).contains(new LiveEffect.SubscriptionInterrupted(last));
    }
}
