package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimPartition;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The delivery guarantee, judged only by what applications published and received. Odd seeds have default limits and outages of up to
 * a minute, and must lose nothing. Even seeds add restarts, and every second of them tiny limits; they must lose nothing silently.
 * With default limits, every message of a running publisher must be acknowledged.
 */
class DeliveryGuaranteeSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<String> TOPICS = List.of("a", "b", "c");
    private static final String TINY = "window = 64 KiB, frozen-window = 64 KiB, minimum-window = 4 KiB, replay = 0,"
            + " memory = 128 KiB, stream-limit = 4, topic-limit = 2, tombstone-limit = 8, retain = 10s";

    private record Message(StreamId stream, long number, long nanos, SimPublisher publisher) {}

    private final List<Message> messages = new ArrayList<>();
    private final List<StreamId> open = new ArrayList<>();
    private final List<SimPartition> partitions = new ArrayList<>();
    private final Map<Long, Long> latestSince = new TreeMap<>();

    /** Nobody can miss a node that was never part of the group, so only these crash. */
    private final Set<NodeId> introduced = new TreeSet<>();

    private WorkloadGroup group;
    private Simulation simulation;
    private SplittableRandom random;
    private boolean lossless;
    private boolean tiny;
    private int members;
    private int numbers;

    static LongStream seeds() {
        return SimGroups.seeds(1000);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void aReadySubscriptionGetsEveryLaterMessageOrAGapOrAnInterruption(long seed) {
        start(seed);
        for (int step = 0; step < 24; step++) {
            int node = random.nextInt(members);
            if (!simulation.isFrozen(node)) {
                act(node);
            }
            simulation.runFor(Duration.ofMillis(random.nextInt(random.nextInt(4) == 0 ? 3000 : 100)));
        }
        if (seed % 25 == 0) {
            simulation.runUntil(Math.max(simulation.nowNanos(), 65 * SECOND));
        }
        partitions.forEach(simulation::heal);
        long deadline = simulation.nowNanos() + 200 * SECOND;
        do {
            for (SimNode node : group.alive()) {
                Workloads.of(node)
                        .live()
                        .subscribers()
                        .forEach(reader -> group.setConsumeRate(node.index(), reader.number, Long.MAX_VALUE));
            }
            simulation.runFor(Duration.ofSeconds(2));
        } while (!faults().isEmpty() && simulation.nowNanos() < deadline);
        assertThat(faults()).as(SimGroups.rerun(simulation)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {2744, 5348, 5944, 7644, 8304, 8824, 5204, 5300, 5629, 6535, 7939, 7967, 3039, 3193, 9789})
    void rareInterleavingsKeepTheGuarantee(long seed) {
        aReadySubscriptionGetsEveryLaterMessageOrAGapOrAnInterruption(seed);
    }

    private void start(long seed) {
        random = new SplittableRandom(seed);
        lossless = seed % 2 == 1;
        tiny = seed % 4 == 0;
        members = 3 + random.nextInt(3);
        group = SimGroups.withLive(seed, 1 + random.nextInt(3), tiny ? TINY : "");
        simulation = group.simulation();
        SimGroups.grown(group, members, Duration.ofMillis(500), 1, Duration.ofSeconds(2));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        for (SimNode node : group.alive()) {
            subscribe(node.index());
            introduced.add(node.id());
        }
        simulation.runFor(Duration.ofSeconds(1));
    }

    private void act(int node) {
        switch (random.nextInt(16)) {
            case 0 -> SimGroups.freeze(simulation, node, random.nextLong(9 * SECOND));
            case 1 -> partition();
            case 2 -> partitions.forEach(simulation::heal);
            case 3 -> subscribe(node);
            case 4 -> hang(node);
            case 5 -> restart(node);
            case 6 -> open.add(group.openPublisher(node, topic(), ++numbers));
            case 7, 8 -> open.forEach(this::publish);
            default -> {
                StreamId stream = group.openPublisher(node, topic(), ++numbers);
                publish(stream);
                group.closePublisher(stream);
            }
        }
    }

    private String topic() {
        return TOPICS.get(random.nextInt(1 + random.nextInt(TOPICS.size())));
    }

    private void subscribe(int node) {
        StartAt start = List.of(StartAt.LATEST, StartAt.LATEST, StartAt.EARLIEST, new StartAt(3))
                .get(random.nextInt(4));
        long number = ++numbers;
        if (start.isLatest()) {
            latestSince.put(number, simulation.nowNanos());
        }
        String key = random.nextInt(5) == 0 ? new TopicFilter("*").key() : topic();
        group.subscribe(node, number, key, start, random.nextBoolean() ? SlowPolicy.BLOCK : SlowPolicy.DEMOTE);
    }

    private void hang(int node) {
        Workloads.of(group.node(node).orElseThrow()).live().subscribers().stream()
                .findFirst()
                .ifPresent(reader -> group.setConsumeRate(node, reader.number, 0));
    }

    private void restart(int node) {
        if (!lossless && introduced.remove(group.node(node).orElseThrow().id())) {
            group.crash(node);
            group.join(node, 0);
            subscribe(node);
            simulation.runFor(Duration.ofMillis(1));
        }
    }

    private void partition() {
        List<Integer> left = new ArrayList<>();
        List<Integer> right = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            (random.nextBoolean() ? left : right).add(i);
        }
        partitions.forEach(simulation::heal);
        partitions.add(simulation.partition(left, right));
    }

    private void publish(StreamId stream) {
        if (group.node(stream.publisher()).isEmpty() || simulation.isFrozen(SimNames.index(stream.publisher()))) {
            return;
        }
        long nanos = simulation.nowNanos();
        long number = group.publishedCount(stream) + 1;
        group.publish(stream, 1, random.nextBoolean() ? 60_000 : 100, true);
        simulation.runFor(Duration.ofMillis(1));
        if (group.publishedCount(stream) == number) {
            messages.add(new Message(stream, number, nanos, SimGroups.publisher(group, stream)));
        }
    }

    private List<String> faults() {
        List<String> faults = new ArrayList<>();
        for (SimNode node : group.alive()) {
            for (SimSubscriber reader : Workloads.of(node).live().subscribers()) {
                String who = node.id() + " subscription " + reader.number + ": ";
                if (lossless && (reader.interruptedNanos() >= 0 || reader.wasTerminated())) {
                    faults.add(who + "needless interruption");
                }
                if (reader.readySinceNanos() < 0 && !reader.wasTerminated()) {
                    faults.add(who + "never ready");
                }
                for (Message message : messages) {
                    if (!reader.wasTerminated()
                            && reader.covers(message.stream().topic())) {
                        fault(reader, message)
                                .ifPresent(fault ->
                                        faults.add(who + fault + " " + message.stream() + ":" + message.number()));
                    }
                }
            }
        }
        for (Message message : messages) {
            if (!tiny
                    && group.node(message.stream().publisher()).isPresent()
                    && message.publisher().receipts().size() < message.number()) {
                faults.add("unacknowledged " + message.stream() + ":" + message.number() + " "
                        + message.publisher().failure());
            }
        }
        return faults;
    }

    private Optional<String> fault(SimSubscriber reader, Message message) {
        long number = message.number();
        SimSubscriber.StreamProgress reading = reader.progressByStream().get(message.stream());
        boolean covered = reading != null && reading.firstNumber() <= number && number <= reading.lastNumber();
        if (message.nanos() <= reader.readySinceNanos()) {
            // A paused node prolongs the time for which a message is in transit.
            boolean old = message.nanos() < latestSince.getOrDefault(reader.number, 0L) - 10 * SECOND;
            return lossless && covered && old ? Optional.of("replay of") : Optional.empty();
        }
        if (reading != null && covered) {
            boolean missed = reading.gaps().stream().anyMatch(gap -> gap.from() <= number && number <= gap.to());
            return lossless && missed ? Optional.of("needless gap for") : Optional.empty();
        }
        SimPublisher publisher = message.publisher();
        boolean succeeded = publisher.receipts().size() >= number
                || (lossless && publisher.failure().isEmpty());
        return succeeded && reader.interruptedNanos() < message.nanos()
                ? Optional.of("silent loss of")
                : Optional.empty();
    }
}
