package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.Cases;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node makes of its own pauses and of its neighbours' recovery messages. */
class RecoveryTest extends OneNode {
    private List<LiveEffect> says(int link, RecoveryMessage message) {
        return says(link, new LiveFrame.Recovery(message));
    }

    private static RecoveryMessage coverage(NodeId root) {
        return new RecoveryMessage.Coverage(root, false, false, 0, RecoveryMessage.AGE_NANOS_MAX, 180 * SECOND);
    }

    private static RecoveryMessage retained(long ageNanos) {
        RecoveryMessage.History history =
                new RecoveryMessage.History(STREAM, true, List.of(new RecoveryMessage.Mark(LAST.number(), ageNanos)));
        return new RecoveryMessage.Retained(history, LAST, EndCause.CLOSED, ageNanos);
    }

    private static <M> List<M> sent(Class<M> type, List<LiveEffect> effects) {
        return only(LiveFrame.Recovery.class, effects).stream()
                .map(LiveFrame.Recovery::message)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private void subscribed() {
        core.linkOpened(++now, LINK, PEER, LinkRole.PARENT);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.LATEST, SlowPolicy.BLOCK, _ -> false);
        core.creditGranted(++now, SUBSCRIPTION, 1 << 20);
        says(LINK, coverage(PEER));
        says(new LiveFrame.TopicSynced(TOPIC));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 60})
    void whatWasPublishedDuringAPauseIsFetchedWithoutANotice(int seconds) {
        subscribed();
        core.setPausedNanos(now, seconds * SECOND);

        List<LiveEffect> effects = says(LINK, retained(seconds * SECOND / 2));

        assertThat(sent(RecoveryMessage.Fetch.class, effects)).containsExactly(new RecoveryMessage.Fetch(STREAM, 1));
        assertThat(only(LiveEffect.SubscriptionInterrupted.class, effects)).isEmpty();
    }

    @Test
    void aRelayOffersAStreamForAsLongAsTheRootDoes() {
        core = withSettings("banyan.live.retain = 5s");
        subscribed();
        says(LINK, retained(0));

        now += 60 * SECOND;
        core.tick(now);

        assertThat(core.state.archive.offered()).hasSize(1);
    }

    @Test
    void aPauseBeyondHalfOfTheRetentionInterrupts() {
        subscribed();
        core.setPausedNanos(now, 100 * SECOND);

        assertThat(only(LiveEffect.SubscriptionInterrupted.class, core.tick(++now)))
                .hasSize(1);
    }

    @Test
    void aNewRootIsToldOfAPauseAlthoughBufferedFramesFollowedIt() {
        subscribed();
        core.setPausedNanos(now, 30 * SECOND);
        says(LINK, coverage(PEER));
        core.linkClosed(++now, LINK, true);
        core.linkOpened(++now, OTHER_LINK, OTHER, LinkRole.PARENT);

        assertThat(sent(RecoveryMessage.Absent.class, says(OTHER_LINK, coverage(OTHER))))
                .anyMatch(absent -> absent.member().equals(ME) && absent.ageNanos() >= 30 * SECOND);
    }

    @Test
    void aChildThatFallsBackToItsFormerLinkIsToldTheCoverageAgain() {
        core.rootChanged(++now, true);
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1));

        assertThat(sent(RecoveryMessage.Coverage.class, reports(LINK, under(ME, PEER, 3))))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEvictedMemberCountsAsAPartitionUnlessItsProcessHasExited(boolean exited) {
        core.rootChanged(++now, true);
        opensAChild(LINK, FAR);
        reports(LINK, under(ME, FAR, 1));
        assertThat(core.state.treeIncomplete).isFalse();

        core.linkClosed(++now, LINK, exited);
        now += 30 * SECOND;
        core.tick(now);

        assertThat(core.state.treeIncomplete).isEqualTo(!exited);
    }

    /** As root, this node gives up on a member that was cut off, and then joins another tree. */
    private RecoveryMessage.Absent stepsDownAfterALoss(boolean restarts) {
        core.rootChanged(++now, true);
        opensAChild(LINK, FAR);
        reports(LINK, under(ME, FAR, 1));
        core.linkClosed(++now, LINK, false);
        now += 30 * SECOND;
        core.tick(now);
        if (restarts) {
            NodeId restarted = new NodeId(FAR.name(), 2, FAR.address());
            opensAChild(OTHER_LINK, restarted);
            reports(OTHER_LINK, under(ME, restarted, 1));
        } else {
            now += 121 * SECOND;
            core.tick(now);
        }
        now += 5 * SECOND;
        core.rootChanged(++now, false);
        List<RecoveryMessage.Absent> told =
                sent(RecoveryMessage.Absent.class, core.linkOpened(++now, PARENT_LINK, OTHER, LinkRole.PARENT));
        assertThat(told).extracting(RecoveryMessage.Absent::member).containsExactly(ME);
        return told.get(0);
    }

    @ParameterizedTest
    @CsvSource({"true, 60, 1", "false, 60, 1", "true, 1, 0", "false, 1, 0"})
    void aFormerRootsLossInterruptsATreeThatWasSeparateAtTheTime(boolean restarts, int rootSeconds, int interruptions) {
        RecoveryMessage.Absent told = stepsDownAfterALoss(restarts);

        core = withSettings("");
        core.rootChanged(++now, true);
        core.subscribed(++now, SUBSCRIPTION, TOPIC, StartAt.LATEST, SlowPolicy.BLOCK, _ -> false);
        core.creditGranted(++now, SUBSCRIPTION, 1 << 20);
        now += rootSeconds * SECOND;
        opensAChild(LINK, PEER);
        reports(LINK, under(ME, PEER, 1));
        List<LiveEffect> effects =
                says(LINK, new RecoveryMessage.Absent(PEER, told.ageNanos(), told.withdrawnAgeNanos()));

        assertThat(only(LiveEffect.SubscriptionInterrupted.class, effects)).hasSize(interruptions);
    }

    @Test
    void contradictoryMessagesNeverThrow() {
        Cases.forEach(Cases.seeds(2000), seed -> {
            Random random = new Random(seed);
            core = withSettings("banyan.live.tombstone-limit = 2");
            subscribed();
            opensAChild(OTHER_LINK, OTHER);
            int[] aliases = new int[OTHER_LINK + 1];
            for (int step = 0; step < 100; step++) {
                int link = random.nextBoolean() ? LINK : OTHER_LINK;
                now += random.nextLong(SECOND);
                says(link, anyFrame(random, aliases, link));
            }
            assertThat(core.state.memory.pinnedBytes).isBetween(0L, core.state.memory.sharedBytes());
        });
    }

    private static long anyNumber(Random random) {
        return List.of(0L, 1L, 3L, 3000L, 1L << 60).get(random.nextInt(5));
    }

    private static LiveFrame anyFrame(Random random, int[] aliases, int link) {
        NodeId node = List.of(ME, PEER, OTHER).get(random.nextInt(3));
        StreamId stream = new StreamId(TOPIC, node, 1);
        StreamPosition position = new StreamPosition(anyNumber(random), anyNumber(random));
        long number = anyNumber(random);
        RecoveryMessage.History history = new RecoveryMessage.History(
                stream, random.nextBoolean(), List.of(new RecoveryMessage.Mark(anyNumber(random), anyNumber(random))));
        if (aliases[link] > 0 && random.nextInt(8) == 0) {
            return new LiveFrame.Positions(List.of(new HeldRange(aliases[link], position, number - 1)));
        }
        return new LiveFrame.Recovery(
                switch (random.nextInt(8)) {
                    case 0 -> history;
                    case 1 ->
                        new RecoveryMessage.Retained(
                                history, position, random.nextBoolean() ? EndCause.LOST : EndCause.CLOSED, number);
                    case 2 -> new RecoveryMessage.Fetch(stream, number);
                    case 3 -> new RecoveryMessage.Unavailable(stream);
                    case 4 ->
                        new RecoveryMessage.Coverage(
                                node,
                                random.nextBoolean(),
                                random.nextBoolean(),
                                number,
                                anyNumber(random),
                                anyNumber(random));
                    case 5 -> new RecoveryMessage.Absent(node, number, anyNumber(random));
                    default -> new RecoveryMessage.Supply(stream, ++aliases[link], position, number);
                });
    }

    @Test
    void dropsBeyondTheTopicLimitApplyToEveryTopic() {
        core = withSettings("banyan.live.topic-limit = 2");
        opensAChild(LINK, PEER);
        for (int i = 0; i < 10; i++) {
            says(LINK, new RecoveryMessage.Dropped(Optional.of("t" + i), 0));
        }

        assertThat(sent(RecoveryMessage.Dropped.class, core.linkOpened(++now, PARENT_LINK, OTHER, LinkRole.PARENT)))
                .extracting(RecoveryMessage.Dropped::topic)
                .containsExactlyInAnyOrder(Optional.empty(), Optional.of("t8"), Optional.of("t9"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewParentsDropsInterruptOnlyIfTheyAreFromTheOutage(boolean fromOutage) {
        subscribed();
        now += 30 * SECOND;
        says(LINK, coverage(PEER));
        now += 10 * SECOND;
        core.linkClosed(++now, LINK, false);
        core.linkOpened(++now, OTHER_LINK, OTHER, LinkRole.PARENT);
        says(OTHER_LINK, coverage(PEER));

        List<LiveEffect> effects =
                says(OTHER_LINK, new RecoveryMessage.Dropped(Optional.of(TOPIC), (fromOutage ? 5 : 20) * SECOND));

        assertThat(only(LiveEffect.SubscriptionInterrupted.class, effects)).hasSize(fromOutage ? 1 : 0);
    }
}
