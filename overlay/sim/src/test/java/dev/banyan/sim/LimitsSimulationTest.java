package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.sim.SimPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Many publishers, many topics and large messages, while the tree changes. Node 0 is the first root. */
@Tag("long")
class LimitsSimulationTest {
    private static final int MEMBERS = 5;
    private static final List<String> TOPICS = List.of("video", "news", "chat");

    private WorkloadGroup group;
    private SplittableRandom random;
    private int publishing;
    private int subscribing;
    private int crashing;
    private int numbers;

    static LongStream seeds() {
        return SimGroups.seeds(40);
    }

    static LongStream stormSeeds() {
        return SimGroups.seeds(200);
    }

    private void start(long seed, String settings) {
        start(seed, 1, settings);
    }

    private void start(long seed, int fanOut, String settings) {
        random = new SplittableRandom(seed);
        group = SimGroups.grown(
                SimGroups.withLive(seed, fanOut, settings), MEMBERS, Duration.ofSeconds(1), 1, Duration.ofSeconds(8));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        crashing = random.nextInt(MEMBERS);
        int distance = 1 + random.nextInt(2);
        publishing = (crashing + distance) % MEMBERS;
        subscribing = (crashing + MEMBERS - distance) % MEMBERS;
    }

    private void run(long millis) {
        group.simulation().runFor(Duration.ofMillis(millis));
    }

    private long subscribe(String topic) {
        group.subscribe(subscribing, ++numbers, topic, StartAt.LATEST, SlowPolicy.BLOCK);
        return numbers;
    }

    private SimSubscriber subscriber(long number) {
        return Workloads.of(group.node(subscribing).orElseThrow())
                .live()
                .subscriber(number)
                .orElseThrow();
    }

    private StreamId once(String topic, int messages, int bytes) {
        StreamId stream = group.openPublisher(publishing, topic, ++numbers);
        group.publish(stream, messages, bytes, true);
        group.closePublisher(stream);
        return stream;
    }

    private void assertDelivered(StreamId stream, long subscription, int messages) {
        String rerun = stream + ", " + SimGroups.rerun(group.simulation());
        assertThat(SimGroups.publisher(group, stream).failure()).as(rerun).isEmpty();
        assertThat(subscriber(subscription).progressByStream()).as(rerun).hasEntrySatisfying(stream, progress -> {
            assertThat(progress.gaps()).as(rerun).isEmpty();
            assertThat(progress.lastNumber()).as(rerun).isEqualTo(messages);
        });
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shortLivedPublishersAreNotRefusedWhileTheTreeIsRepaired(long seed) {
        start(seed, "stream-limit = 8");
        long subscription = subscribe("news");
        run(3000);
        group.crash(crashing);
        List<StreamId> streams = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            StreamId stream = once("news", 1, 100);
            streams.add(stream);
            do {
                run(1 + random.nextInt(10));
            } while (SimGroups.publisher(group, stream).isWaiting());
        }
        run(30_000);

        streams.forEach(stream -> assertDelivered(stream, subscription, 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void roomsThatRelaysDoNotKnowInAdvanceGetTheirMessages(long seed) {
        start(seed, "");
        List<Long> rooms = IntStream.range(0, 1300)
                .mapToObj(room -> subscribe("room." + room))
                .toList();
        run(3000);
        List<Runnable> checks = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            int room = random.nextInt(1000, rooms.size());
            StreamId stream = once("room." + room, 2, 100);
            checks.add(() -> assertDelivered(stream, rooms.get(room), 2));
            if (i == 10) {
                group.crash(crashing);
            }
            run(random.nextInt(100));
        }
        run(30_000);

        checks.forEach(Runnable::run);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMessageLargerThanTheMemoryOfARelayContinuesAfterACrash(long seed) {
        start(seed, "window = 256 KiB, frozen-window = 256 KiB, stream-limit = 4, memory = 1 MiB");
        long subscription = subscribe("video");
        run(3000);
        StreamId stream = once("video", 2, 4 << 20);
        long bytes = random.nextLong(2 << 20, 7 << 20);
        for (int step = 0;
                step < 60_000
                        && Workloads.of(group.node(subscribing).orElseThrow())
                                        .live()
                                        .receivedBytes()
                                < bytes;
                step++) {
            run(1);
        }
        group.crash(crashing);
        run(60_000);

        assertDelivered(stream, subscription, 2);
    }

    /**
     * The publisher and the subscriber keep running, while relays crash, leave, join and lose their links. With odd seeds,
     * every message must arrive. Even seeds add outages beyond the time for which the root waits, which may cause gaps.
     */
    @ParameterizedTest
    @MethodSource("stormSeeds")
    void noMixOfLargeMessagesAndShortLivedPublishersLosesAMessageWithoutNotice(long seed) {
        boolean hasOutages = seed % 2 == 0;
        start(
                seed,
                1 + (int) (seed / 2 % 3),
                "window = 256 KiB, frozen-window = 512 KiB, stream-limit = 8, memory = 1 MiB");
        List<Long> subscriptions = TOPICS.stream().map(this::subscribe).toList();
        group.subscribe(crashing, ++numbers, TOPICS.getFirst(), StartAt.LATEST, SlowPolicy.DEMOTE);
        run(3000);
        StreamId feed = group.openPublisher(publishing, TOPICS.getFirst(), ++numbers);
        Map<StreamId, Long> publishedNanos =
                new LinkedHashMap<>(Map.of(feed, group.simulation().nowNanos()));
        run(1);
        for (int step = 0; step < 30; step++) {
            int bytes = random.nextInt(5) == 0 ? random.nextInt(1 << 20, 3 << 20) : random.nextInt(1, 20_000);
            if (random.nextInt(4) == 0) {
                group.publish(feed, 1, bytes, true);
            } else if (publishedNanos.keySet().stream()
                            .filter(stream -> SimGroups.publisher(group, stream).isWaiting())
                            .count()
                    < 6) {
                publishedNanos.put(
                        once(TOPICS.get(random.nextInt(TOPICS.size())), 1 + random.nextInt(2), bytes),
                        group.simulation().nowNanos());
            }
            run(1 + random.nextInt(1000));
            if (random.nextInt(4) == 0) {
                changeTheTree(hasOutages);
            }
        }
        group.closePublisher(feed);
        for (int second = 0; second < 600 && !publishedNanos.keySet().stream().allMatch(this::isSettled); second++) {
            run(1000);
        }
        // A gap is postponed for up to two minutes, while a member that may have the messages is cut off.
        run(hasOutages ? 150_000 : 20_000);

        publishedNanos.forEach((stream, nanos) -> {
            long subscription = subscriptions.get(TOPICS.indexOf(stream.topic()));
            int messages = (int) group.publishedCount(stream);
            SimSubscriber.StreamProgress progress =
                    subscriber(subscription).progressByStream().get(stream);
            String description = stream + ", " + SimGroups.rerun(group.simulation());
            assertThat(isSettled(stream)).as(description).isTrue();
            if (!hasOutages && messages > 0) {
                assertDelivered(stream, subscription, messages);
            } else if (subscriber(subscription).interruptedNanos() < nanos
                    && SimGroups.publisher(group, stream).failure().isEmpty()
                    && messages > 0) {
                assertThat(progress)
                        .as(description)
                        .isNotNull()
                        .extracting(SimSubscriber.StreamProgress::firstNumber, SimSubscriber.StreamProgress::lastNumber)
                        .containsExactly(1L, (long) messages);
            }
        });
    }

    private boolean isSettled(StreamId stream) {
        SimPublisher publisher = SimGroups.publisher(group, stream);
        return publisher.failure().isPresent() || publisher.receipts().size() == publisher.receiptsRequested();
    }

    private void changeTheTree(boolean hasOutages) {
        int node = random.nextInt(MEMBERS);
        boolean isRelay = node != publishing && node != subscribing;
        if (group.node(node).isEmpty()) {
            group.join(node, 0);
            return;
        }
        switch (random.nextInt(hasOutages ? 5 : 3)) {
            case 0 ->
                group.node(node)
                        .flatMap(child -> child.attachment().parent())
                        .ifPresent(parent -> group.simulation().cutLink(node, SimNames.index(parent)));
            case 1 -> {
                if (isRelay) {
                    group.crash(node);
                }
            }
            case 2 -> {
                if (isRelay && !group.simulation().isFrozen(node)) {
                    group.leave(node);
                }
            }
            case 3 -> {
                if (isRelay) {
                    SimGroups.freeze(
                            group.simulation(),
                            node,
                            random.nextLong(Duration.ofSeconds(15).toNanos()));
                }
            }
            default -> {
                SimPartition partition = group.simulation()
                        .partition(
                                List.of(node),
                                IntStream.range(0, MEMBERS)
                                        .filter(other -> other != node)
                                        .boxed()
                                        .toList());
                group.simulation()
                        .at(
                                group.simulation().nowNanos()
                                        + random.nextLong(Duration.ofSeconds(30).toNanos()),
                                "heal",
                                () -> group.simulation().heal(partition));
            }
        }
    }
}
