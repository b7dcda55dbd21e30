package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.sim.SimPartition;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Member counts while members move and restart under continuous publishing. Odd seeds keep silent links open for long, as an overloaded
 * node does, so a former parent goes on counting the members that left it. {@link ReceiptLedger} checks every acknowledgement.
 */
@Tag("long")
class AcknowledgementCountSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String TOPIC = "news";

    private final List<SimPartition> partitions = new ArrayList<>();
    private WorkloadGroup group;
    private Simulation simulation;
    private SplittableRandom random;
    private int members;
    private int numbers;

    static LongStream seeds() {
        return SimGroups.seeds(200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nobodyIsCountedTwiceAndTheCountBecomesExact(long seed) {
        random = new SplittableRandom(seed);
        members = 4 + random.nextInt(5);
        group = SimGroups.withSettings(
                seed, 1 + random.nextInt(3), seed % 2 == 1 ? "banyan.liveness.dead-after = 20s" : "");
        simulation = group.simulation();
        SimGroups.grown(group, members, Duration.ofMillis(500), 1, Duration.ofSeconds(2));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        IntStream.range(0, members).forEach(this::subscribe);
        List<StreamId> streams = List.of(group.openPublisher(0, TOPIC, 1), group.openPublisher(members - 1, TOPIC, 2));
        for (int step = 0; step < 120; step++) {
            streams.forEach(this::publish);
            simulation.runFor(Duration.ofMillis(1 + random.nextInt(400)));
            disturb(random.nextInt(members));
        }
        partitions.forEach(simulation::heal);
        simulation.runFor(Duration.ofSeconds(40));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(60));

        StreamId last = group.openPublisher(0, TOPIC, 3);
        publish(last);
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(SimGroups.publisher(group, last).receipts())
                .as(SimGroups.rerun(simulation))
                .extracting(LiveEffect.ReceiptReady::members)
                .containsExactly(members);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFirstAcknowledgementReportsAChangeOfRootOnlyIfThereWasOne(boolean rootFails) {
        group = SimGroups.withSettings(1, 2, "");
        simulation = group.simulation();
        SimGroups.grown(group, 5, Duration.ofMillis(500), 1, Duration.ofSeconds(2));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        subscribe(3);
        simulation.runFor(Duration.ofSeconds(5));
        if (rootFails) {
            simulation.crash(0);
        }

        StreamId stream = group.openPublisher(4, TOPIC, 1);
        publish(stream);
        simulation.runFor(Duration.ofSeconds(30));

        assertThat(SimGroups.publisher(group, stream).receipts())
                .extracting(LiveEffect.ReceiptReady::sameRoot)
                .containsExactly(!rootFails);
    }

    @ParameterizedTest
    @CsvSource({"0, news, false", "3, news, false", "3, news, true", "4, news, true", "3, *, false", "3, *, true"})
    void aSubscriberThatLeavesWithTheMessageCountsForThatMessageOnly(int node, String name, boolean closes) {
        StreamId first = leaveBeforeTheAcknowledgement(node, name, closes);
        simulation.runFor(Duration.ofSeconds(2));
        StreamId next = group.openPublisher(4, TOPIC, 2);
        publish(next);
        simulation.runFor(Duration.ofSeconds(2));

        assertThat(counts(first)).containsExactly(2);
        assertThat(counts(next)).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"0, news, true", "3, news, true", "3, news, false", "4, news, false", "3, *, true", "3, *, false"})
    void aSubscriberThatHasLeftDoesNotCountForALaterMessageOfTheSameWatermark(
            int node, String name, boolean samePublisher) {
        StreamId first = leaveBeforeTheAcknowledgement(node, name, false);
        simulation.runFor(Duration.ofMillis(50));
        StreamId next = samePublisher ? first : group.openPublisher(4, TOPIC, 2);
        publish(next);
        simulation.runFor(Duration.ofSeconds(2));

        assertThat(counts(next)).hasSize(samePublisher ? 2 : 1).endsWith(1);
    }

    /** Publishes a message, whose acknowledgement a frozen subscriber delays until the one on {@code node} has left. */
    private StreamId leaveBeforeTheAcknowledgement(int node, String name, boolean closes) {
        group = SimGroups.withSettings(1, 4, "");
        simulation = group.simulation();
        SimGroups.grown(group, 5, Duration.ofMillis(500), 1, Duration.ofSeconds(2));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        subscribe(2);
        String key = name.equals(TOPIC) ? name : new TopicFilter(name).key();
        group.subscribe(node, ++numbers, key, StartAt.LATEST, SlowPolicy.DEMOTE);
        StreamId stream = group.openPublisher(4, TOPIC, 1);
        simulation.runFor(Duration.ofSeconds(5));

        SimGroups.freeze(simulation, 2, SECOND * 7 / 10);
        publish(stream);
        if (closes) {
            group.closePublisher(stream);
        }
        simulation.runFor(Duration.ofMillis(400));
        SimNode leaver = group.node(node).orElseThrow();
        assertThat(Workloads.of(leaver).live().subscriber(numbers).orElseThrow().deliveredBytes())
                .isPositive();
        assertThat(counts(stream)).isEmpty();
        group.unsubscribe(node, numbers);
        return stream;
    }

    private List<Integer> counts(StreamId stream) {
        return SimGroups.publisher(group, stream).receipts().stream()
                .map(LiveEffect.ReceiptReady::members)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {73, 135})
    void rareInterleavingsCountNobodyTwice(long seed) {
        nobodyIsCountedTwiceAndTheCountBecomesExact(seed);
    }

    private void subscribe(int node) {
        group.subscribe(node, ++numbers, TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE);
    }

    private void publish(StreamId stream) {
        if (group.node(stream.publisher()).isPresent() && !simulation.isFrozen(SimNames.index(stream.publisher()))) {
            group.publish(stream, 1, 100, true);
        }
    }

    /** The watermark can pass messages during a parent's pause only if that parent acknowledged them ahead of a lagging member. */
    private void pauseParentOfOtherWhileLagging(int lagging, int other) {
        SimGroups.freeze(simulation, lagging, 11 * SECOND);
        group.node(other)
                .flatMap(child -> child.attachment().parent())
                .map(SimNames::index)
                .ifPresent(parent -> simulation.at(
                        simulation.nowNanos() + SECOND,
                        "pause " + parent,
                        () -> SimGroups.freeze(simulation, parent, 15 * SECOND)));
    }

    private void disturb(int node) {
        if (simulation.isFrozen(node)) {
            return;
        }
        switch (random.nextInt(40)) {
            case 0 -> SimGroups.freeze(simulation, node, random.nextLong(14 * SECOND));
            case 1, 2 -> pauseParentOfOtherWhileLagging(node, random.nextInt(members));
            case 3 -> partitions.add(simulation.partition(List.of(node), List.of((node + 1) % members)));
            case 4 -> partitions.forEach(simulation::heal);
            case 5 -> {
                group.crash(node);
                group.join(node, 0);
                subscribe(node);
            }
            default -> {}
        }
    }
}
