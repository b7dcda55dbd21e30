package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Wildcard subscriptions in simulated groups. */
@Tag("long")
class PatternSimulationTest {
    private static final int MEMBERS = 12;
    private static final List<String> TOPICS = List.of("prices.eur", "prices.usd", "prices.eur.spot", "news");

    static LongStream seeds() {
        return SimGroups.seeds(200);
    }

    static LongStream someSeeds() {
        return SimGroups.seeds(20);
    }

    private static String key(String pattern) {
        return new TopicFilter(pattern).key();
    }

    private static WorkloadGroup grown(long seed) {
        return SimGroups.grownOnUplinks(SimGroups.atFirstPlaces(seed, 2), MEMBERS, 40_000_000);
    }

    private static SimNode node(WorkloadGroup group, int index) {
        return group.node(index).orElseThrow();
    }

    private static SimSubscriber subscribed(
            WorkloadGroup group, int index, long number, String key, SlowPolicy policy) {
        group.subscribe(index, number, key, StartAt.LATEST, policy);
        Simulation simulation = group.simulation();
        simulation.runUntil(
                () -> Workloads.of(node(group, index))
                        .live()
                        .subscriber(number)
                        .filter(s -> s.readySinceNanos() >= 0)
                        .isPresent(),
                simulation.nowNanos() + Duration.ofSeconds(5).toNanos());
        SimSubscriber subscriber =
                Workloads.of(node(group, index)).live().subscriber(number).orElseThrow();
        assertThat(subscriber.readySinceNanos()).isNotNegative();
        return subscriber;
    }

    private static void assertComplete(SimSubscriber subscriber, StreamId stream, long messages) {
        assertThat(subscriber.progressByStream()).hasEntrySatisfying(stream, reading -> {
            assertThat(reading.firstNumber()).isEqualTo(1);
            assertThat(reading.lastNumber()).isEqualTo(messages);
            assertThat(reading.gaps()).isEmpty();
        });
    }

    /** The node and its ancestors. */
    private static Set<NodeId> pathToRoot(WorkloadGroup group, int index) {
        Set<NodeId> path = new TreeSet<>();
        Optional<SimNode> at = group.node(index);
        while (at.isPresent() && path.add(at.get().id())) {
            at = at.get().attachment().parent().flatMap(group::node);
        }
        return path;
    }

    @ParameterizedTest
    @MethodSource("someSeeds")
    void onlyThePathToAMatchingSubscriberCarriesData(long seed) {
        WorkloadGroup group = grown(seed);
        int matching = 1 + (int) (seed % (MEMBERS - 1));
        for (int i = 0; i < MEMBERS; i++) {
            subscribed(group, i, 1, key(i % 2 == 0 ? "news.>" : "prices.*.*"), SlowPolicy.DEMOTE);
        }
        SimSubscriber subscriber = subscribed(group, matching, 2, key("prices.*"), SlowPolicy.DEMOTE);
        subscribed(group, matching, 3, key("*.eur"), SlowPolicy.DEMOTE);

        StreamId stream = group.openPublisher(0, "prices.eur", 1);
        group.publish(stream, 100, 1000, false);
        group.simulation().runFor(Duration.ofSeconds(3));

        assertComplete(subscriber, stream, 100);
        Set<NodeId> path = pathToRoot(group, matching);
        for (int i = 1; i < MEMBERS; i++) {
            assertThat(Workloads.of(node(group, i)).live().receivedBytes())
                    .as("node %d", i)
                    .isEqualTo(path.contains(node(group, i).id()) ? 100L * (1000 + MessageBoundaries.HEADER_BYTES) : 0);
        }

        group.unsubscribe(matching, 2);
        group.unsubscribe(matching, 3);
        group.simulation().runFor(Duration.ofSeconds(1));
        long before = group.alive().stream()
                .mapToLong(node -> Workloads.of(node).live().receivedBytes())
                .sum();
        group.publish(stream, 100, 1000, false);
        group.simulation().runFor(Duration.ofSeconds(2));
        assertThat(group.alive().stream()
                        .mapToLong(node -> Workloads.of(node).live().receivedBytes())
                        .sum())
                .isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("someSeeds")
    void aTopicThatLivesForOneMessageIsDeliveredCountedExactlyAndForgotten(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        List<SimSubscriber> subscribers = new ArrayList<>();
        for (int index : List.of((int) (seed % 5), 7, 11)) {
            subscribers.add(subscribed(group, index, 1, key("jobs.*"), SlowPolicy.DEMOTE));
            subscribers.add(subscribed(group, index, 2, key(">"), SlowPolicy.DEMOTE));
        }
        List<StreamId> streams = new ArrayList<>();
        for (int number = 1; number <= 30; number++) {
            StreamId stream = group.openPublisher(random.nextInt(MEMBERS), "jobs." + random.nextInt(6), number);
            streams.add(stream);
            group.publish(stream, 1, 100, true);
            group.closePublisher(stream);
            group.simulation().runFor(Duration.ofMillis(random.nextInt(200)));
        }
        group.simulation().runFor(Duration.ofSeconds(5));

        for (StreamId stream : streams) {
            subscribers.forEach(subscriber -> assertComplete(subscriber, stream, 1));
            assertThat(SimGroups.publisher(group, stream).receipts())
                    .extracting(LiveEffect.ReceiptReady::members)
                    .containsExactly(3);
        }
        assertThat(group.alive())
                .allSatisfy(node -> assertThat(
                                Workloads.of(node).live().inspection().core().topics())
                        .isEmpty());
    }

    @Test
    void aBlockingSubscriberStallsThePublisherAndMissesNothing() {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withLittleMemory(1, 2, false), MEMBERS, 40_000_000);
        SimSubscriber subscriber = subscribed(group, 11, 1, key("prices.>"), SlowPolicy.BLOCK);
        group.setConsumeRate(11, 1, 0);
        StreamId stream = group.openPublisher(5, "prices.eur", 1);
        group.publish(stream, 2000, 1000, false);
        group.simulation().runFor(Duration.ofSeconds(15));
        assertThat(SimGroups.publisher(group, stream).waitingBytes()).isPositive();

        group.setConsumeRate(11, 1, Long.MAX_VALUE);
        group.simulation().runFor(Duration.ofSeconds(20));
        assertComplete(subscriber, stream, 2000);
    }

    @ParameterizedTest
    @MethodSource("someSeeds")
    void theDeathOfARelayLosesNothingOfOldOrNewTopics(long seed) {
        WorkloadGroup group = grown(seed);
        int leaf = IntStream.range(0, MEMBERS)
                .filter(index -> pathToRoot(group, index).size() > 2)
                .max()
                .orElseThrow();
        SimSubscriber subscriber = subscribed(group, leaf, 1, key("prices.*"), SlowPolicy.DEMOTE);
        StreamId before = group.openPublisher(0, "prices.eur", 1);
        group.publish(before, 500, 1000, false);
        group.simulation().runFor(Duration.ofMillis(10 * seed));

        group.crash(SimNames.index(node(group, leaf).attachment().parent().orElseThrow()));
        StreamId during = group.openPublisher(0, "prices.usd", 2);
        group.publish(during, 500, 1000, false);
        group.closePublisher(during);
        group.simulation().runFor(Duration.ofSeconds(15));

        assertComplete(subscriber, before, 500);
        assertComplete(subscriber, during, 500);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySubscriberGetsAllOrAGapAndEveryPublisherTrueReceiptsWhateverHappens(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        WorkloadGroup group = SimGroups.withLittleMemory(seed, 1 + random.nextInt(4), seed % 5 == 0);
        List<String> subscribable =
                List.of(key("prices.*"), key("prices.>"), key("*.eur"), key(">"), "prices.eur", "news");
        new StreamStorm(seed, group, TOPICS, subscribable)
                .begin(4 + random.nextInt(6))
                .rage(10)
                .everybodyGetsAll(Duration.ofSeconds(60));
    }
}
