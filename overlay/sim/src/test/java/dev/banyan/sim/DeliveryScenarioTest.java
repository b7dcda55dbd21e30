package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.sim.SimPartition;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Situations in which messaging systems lose or repeat messages. Node 0 is the first root of three nodes. */
class DeliveryScenarioTest {
    private static final String TOPIC = "news";

    private WorkloadGroup group;
    private int numbers;

    private void start(String settings) {
        group = SimGroups.grown(SimGroups.withLive(1, 2, settings), 3, Duration.ofSeconds(1), 1, Duration.ofSeconds(5));
    }

    private void run(int seconds) {
        group.simulation().runFor(Duration.ofSeconds(seconds));
    }

    private SimLive live(int node) {
        return Workloads.of(group.node(node).orElseThrow()).live();
    }

    private SimSubscriber subscribe(int node, String topic, StartAt start, SlowPolicy policy) {
        group.subscribe(node, ++numbers, topic, start, policy);
        run(3);
        return live(node).subscriber(numbers).orElseThrow();
    }

    private SimSubscriber subscribe(int node) {
        return subscribe(node, TOPIC, StartAt.LATEST, SlowPolicy.BLOCK);
    }

    private StreamId open(int node, int messages, int bytes) {
        StreamId stream = group.openPublisher(node, TOPIC, ++numbers);
        group.publish(stream, messages, bytes, false);
        return stream;
    }

    private StreamId once(int node, String topic) {
        StreamId stream = group.openPublisher(node, topic, ++numbers);
        group.publish(stream, 1, 8192, true);
        group.closePublisher(stream);
        group.simulation().runFor(Duration.ofMillis(50));
        return stream;
    }

    private SimPartition isolate(int node) {
        SimPartition partition = group.simulation().partition(List.of(node), List.of((node + 1) % 3, (node + 2) % 3));
        run(8);
        return partition;
    }

    private void heal(SimPartition partition) {
        group.simulation().heal(partition);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(60));
        run(10);
    }

    private static long missed(SimSubscriber subscriber) {
        return subscriber.progressByStream().values().stream()
                .flatMap(reading -> reading.gaps().stream())
                .mapToLong(gap -> gap.to() - gap.from() + 1)
                .sum();
    }

    private static long received(SimSubscriber subscriber) {
        return subscriber.progressByStream().values().stream()
                        .mapToLong(reading -> reading.lastNumber() - reading.firstNumber() + 1)
                        .sum()
                - missed(subscriber);
    }

    private static void assertUnbroken(SimSubscriber subscriber, long messages) {
        assertThat(received(subscriber)).as("received").isEqualTo(messages);
        assertThat(missed(subscriber)).as("missed").isZero();
        assertThat(subscriber.interruptedNanos()).as("interruption").isNegative();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aPartitionOfAMinuteLosesNothingOnEitherSide(int isolated) {
        start("");
        List<SimSubscriber> subscribers = List.of(subscribe(0), subscribe(1), subscribe(2));
        SimPartition partition = isolate(isolated);
        for (int node = 0; node < 3; node++) {
            once(node, TOPIC);
            open(node, 100, 100_000);
        }
        run(52);
        heal(partition);
        run(200);

        subscribers.forEach(subscriber -> assertUnbroken(subscriber, 303));
    }

    @Test
    void aPausedSubscriberGetsTheMessageOfANodeThatHasLeft() {
        start("");
        SimSubscriber subscriber = subscribe(2);
        group.simulation().freeze(2);
        run(8);
        once(1, TOPIC);
        group.leave(1);
        run(52);
        group.simulation().thaw(2);
        run(20);

        assertUnbroken(subscriber, 1);
    }

    @Test
    void aNodeThatPublishedAloneHandsItsMessageOverBeforeItLeaves() {
        start("");
        SimSubscriber subscriber = subscribe(2);
        SimPartition partition = isolate(1);
        once(1, TOPIC);
        run(30);
        group.simulation().heal(partition);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(60));
        group.leave(1);
        run(10);

        assertUnbroken(subscriber, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartsOfOtherMembersInterruptNobody(boolean graceful) {
        start("");
        group.join(3, 0);
        SimSubscriber subscriber = subscribe(3);
        for (int node = 0; node < 3; node++) {
            once(node, TOPIC);
            run(3);
            if (graceful) {
                group.leave(node);
            } else {
                group.crash(node);
            }
            run(15);
            group.join(node, node == 0 ? 1 : 0);
            run(15);
        }
        run(150);

        assertUnbroken(subscriber, 3);
    }

    @Test
    void whatExceedsTheMemoryDuringAnOutageIsAGap() {
        start("stream-limit = 8, memory = 256 KiB");
        SimSubscriber subscriber = subscribe(2);
        SimPartition partition = isolate(2);
        IntStream.range(0, 50).forEach(i -> once(1, TOPIC));
        heal(partition);

        assertThat(missed(subscriber)).isPositive().isEqualTo(50 - received(subscriber));
    }

    @Test
    void anOutageBeyondTheRetentionInterruptsOnlyTheMemberThatWasAway() {
        start("retain = 5s");
        SimSubscriber away = subscribe(2);
        SimSubscriber present = subscribe(1);
        SimPartition partition = isolate(2);
        once(1, TOPIC);
        run(20);
        heal(partition);

        assertThat(away.interruptedNanos()).isPositive();
        assertUnbroken(present, 1);
    }

    @ParameterizedTest
    @EnumSource(SlowPolicy.class)
    void aHungSubscriptionAffectsNoOtherAndGetsWhatReceiptsCountedItFor(SlowPolicy policy) {
        start("stream-limit = 32, memory = 1 MiB");
        SimSubscriber hung = subscribe(2, TOPIC, StartAt.LATEST, policy);
        SimSubscriber other = subscribe(2, "alerts", StartAt.LATEST, SlowPolicy.BLOCK);
        group.setConsumeRate(2, hung.number, 0);
        List<StreamId> streams =
                IntStream.range(0, 200).mapToObj(i -> once(1, TOPIC)).toList();
        once(1, "alerts");
        once(2, "alerts");
        run(1);
        assertUnbroken(other, 2);

        group.setConsumeRate(2, hung.number, Long.MAX_VALUE);
        run(30);

        assertThat(hung.wasTerminated()).isEqualTo(policy == SlowPolicy.DISCONNECT);
        if (policy == SlowPolicy.BLOCK) {
            assertUnbroken(
                    hung,
                    streams.stream()
                            .filter(stream ->
                                    SimGroups.publisher(group, stream).failure().isEmpty())
                            .count());
        } else if (policy == SlowPolicy.DEMOTE) {
            assertThat(missed(hung)).isPositive().isEqualTo(200 - received(hung));
            assertThat(streams)
                    .filteredOn(stream ->
                            !hung.progressByStream().get(stream).gaps().isEmpty())
                    .allMatch(stream ->
                            SimGroups.publisher(group, stream).receipts().get(0).members() == 0);
        }
    }

    @Test
    void aSubscriptionBeyondTheTopicLimitOfItsParentIsToldAndServedWhenThereIsRoom() {
        start("topic-limit = 2");
        SimSubscriber first = subscribe(0, "first", StartAt.LATEST, SlowPolicy.BLOCK);
        group.openPublisher(0, "second", ++numbers);
        SimSubscriber subscriber = subscribe(2);
        assertThat(subscriber.interruptedNanos()).isPositive();

        group.unsubscribe(0, first.number);
        open(1, 30, 10);
        run(3);

        assertThat(received(subscriber)).isEqualTo(30);
    }

    @Test
    void aStartNumberThatAPublisherHasNotReachedSkipsNoneOfItsMessages() {
        start("");
        StreamId stream = open(1, 10, 10);
        run(1);
        SimSubscriber subscriber = subscribe(2, TOPIC, new StartAt(51), SlowPolicy.BLOCK);
        group.publish(stream, 20, 10, false);
        run(1);

        assertUnbroken(subscriber, 30);
    }

    @Test
    void aClosedStreamIsReplayedOnRequestUntilItExpires() {
        start("");
        once(1, TOPIC);
        run(5);

        assertUnbroken(subscribe(2), 0);
        assertUnbroken(subscribe(2, TOPIC, StartAt.EARLIEST, SlowPolicy.BLOCK), 1);
        assertUnbroken(subscribe(0, TOPIC, new StartAt(1), SlowPolicy.BLOCK), 1);
        run(180);
        assertUnbroken(subscribe(1, TOPIC, StartAt.EARLIEST, SlowPolicy.BLOCK), 0);
    }

    @Test
    void aRootThatRestartsAloneGetsExactlyWhatWasPublishedSinceItWasReady() {
        start("");
        StreamId stream = open(1, 100, 10);
        once(1, TOPIC);
        group.leave(0);
        run(15);
        SimPartition partition = isolate(0);
        group.join(0, 1);
        run(30);
        SimSubscriber subscriber = subscribe(0);
        assertThat(subscriber.readySinceNanos()).isPositive();
        group.publish(stream, 5, 10, false);
        heal(partition);

        assertUnbroken(subscriber, 5);
    }

    @Test
    void aNewSubscriptionGetsNothingFromBeforeIt() {
        start("");
        subscribe(0);
        StreamId stream = open(1, 0, 10);
        for (int round = 0; round < 5; round++) {
            SimSubscriber subscriber = subscribe(2);
            group.publish(stream, 1, 10, false);
            once(1, TOPIC);
            run(1);
            assertUnbroken(subscriber, 2);
            group.unsubscribe(2, subscriber.number);
            group.publish(stream, 1, 10, false);
            run(1);
        }
    }

    @Test
    void nothingIsLostOrRepeatedWhenTheRootAndAnotherMemberCrashTogether() {
        start("");
        group.join(3, 0);
        SimSubscriber subscriber = subscribe(3);
        StreamId stream = open(2, 10, 10);
        group.crash(0);
        group.crash(1);
        for (int second = 0; second < 30; second++) {
            group.publish(stream, 10, 10, false);
            run(1);
            if (second == 15) {
                group.join(0, 1);
                group.join(1, 0);
            }
        }
        run(10);

        assertThat(received(subscriber)).isEqualTo(310);
    }

    @Test
    void messagesAndGapsOfAStoppedSubscriberAddUpWhileAnotherGetsAll() {
        start("");
        SimSubscriber stopped = subscribe(2, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE);
        SimSubscriber other = subscribe(0);
        group.setConsumeRate(2, stopped.number, 0);
        open(1, 600, 100_000);
        run(30);
        assertUnbroken(other, 600);
        group.setConsumeRate(2, stopped.number, Long.MAX_VALUE);
        run(5);

        assertThat(missed(stopped)).isPositive().isEqualTo(600 - received(stopped));
    }

    @Test
    void blockingSubscribersGetMoreLargeMessagesAtOnceThanTheMemoryHolds() {
        start("stream-limit = 64, memory = 16 MiB");
        List<SimSubscriber> subscribers = List.of(subscribe(1), subscribe(2));
        IntStream.range(0, 24).forEach(i -> open(1 + i % 2, 1, 2_000_000));
        run(60);

        subscribers.forEach(subscriber -> assertUnbroken(subscriber, 24));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void aRelayStillReplaysAStreamWhosePublisherWasPaused(int seconds) {
        start("");
        SimSubscriber early = subscribe(0);
        StreamId stream = open(1, 100, 10);
        run(1);
        SimGroups.freeze(group.simulation(), 1, Duration.ofSeconds(seconds).toNanos());
        run(20);
        group.publish(stream, 100, 10, false);

        assertUnbroken(subscribe(2, TOPIC, new StartAt(83), SlowPolicy.BLOCK), 118);
        assertUnbroken(early, 200);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aPauseInterruptsNobodyWhileOlderStreamsExpire(int paused) {
        start("");
        IntStream.range(3, 7).forEach(node -> group.join(node, 0));
        List<SimSubscriber> subscribers = List.of(subscribe(0), subscribe(1), subscribe(2));
        for (int i = 0; i < 60; i++) {
            once(i % 7, "other");
            run(3);
        }
        group.simulation().freeze(paused);
        run(8);
        once((paused + 1) % 3, TOPIC);
        run(52);
        group.simulation().thaw(paused);
        run(200);

        subscribers.forEach(subscriber -> assertUnbroken(subscriber, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartInThePastIsToldOfTombstonesThatOtherNodesDropped(boolean rootLeaves) {
        start("tombstone-limit = 4");
        group.join(3, 0);
        run(5);
        IntStream.range(0, 6).forEach(i -> once(2, TOPIC));
        run(5);
        if (rootLeaves) {
            group.leave(0);
            run(15);
        }

        assertThat(subscribe(3, TOPIC, new StartAt(1), SlowPolicy.BLOCK).interruptedNanos())
                .isPositive();
        assertThat(subscribe(1, new TopicFilter("*").key(), new StartAt(1), SlowPolicy.BLOCK)
                        .interruptedNanos())
                .isPositive();
        assertUnbroken(subscribe(3), 0);
        assertUnbroken(subscribe(3, TOPIC, StartAt.EARLIEST, SlowPolicy.BLOCK), 4);
        assertUnbroken(subscribe(3, "other", new StartAt(1), SlowPolicy.BLOCK), 0);
        run(180);
        assertUnbroken(subscribe(3, TOPIC, new StartAt(1), SlowPolicy.BLOCK), 0);
    }

    @Test
    void aStartInThePastOnALoneNodeIsToldOfDroppedTombstonesWhenItMerges() {
        start("tombstone-limit = 4");
        group.leave(2);
        IntStream.range(0, 6).forEach(i -> once(1, TOPIC));
        run(15);
        SimPartition partition = isolate(2);
        group.join(2, 0);
        run(30);
        SimSubscriber subscriber = subscribe(2, TOPIC, new StartAt(1), SlowPolicy.BLOCK);
        assertThat(subscriber.readySinceNanos()).isPositive();
        heal(partition);

        assertThat(subscriber.interruptedNanos()).isPositive();
    }

    @Test
    void offersOfDroppedStreamsEvictNothingAndInterruptNobody() {
        start("tombstone-limit = 4");
        IntStream.range(0, 6).forEach(i -> once(2, TOPIC));
        SimSubscriber subscriber = subscribe(2, TOPIC, StartAt.EARLIEST, SlowPolicy.BLOCK);

        assertUnbroken(subscriber, 6);
        assertUnbroken(subscribe(1, TOPIC, StartAt.EARLIEST, SlowPolicy.BLOCK), 4);
    }
}
