package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.sim.SimPartition;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files that leave while their source still gets them, and whose length is told at their end. */
@Tag("long")
class StreamedFileSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNK = 64 * 1024;
    private static final long FILE = 60L * CHUNK + 17;
    private static final long MOST = 1000L * CHUNK;
    private static final int MEMBERS = 20;
    private static final long UPLINK = 40_000_000;
    /** The file comes within 4 s. */
    private static final long RATE = 1_000_000;

    static LongStream seeds() {
        return SimGroups.seeds(12);
    }

    private static WorkloadGroup grown(long seed) {
        return SimGroups.grownOnUplinks(SimGroups.withNice(seed, 2 + (int) (seed % 3)), MEMBERS, UPLINK);
    }

    /** By the seed down the group's tree, or dealt to those of a plan. */
    private static TransferId send(WorkloadGroup group, int source, SimProducer producer) {
        return group.send(source, producer, CHUNK, group.simulation().seed() % 2 == 0 ? 1 : 4);
    }

    private static SimProducer producer(long fileBytes) {
        return new SimProducer(fileBytes, MOST, RATE, Optional.empty(), false);
    }

    private static boolean hasFile(SimNode node, TransferId id, long fileBytes) {
        return node.transfers()
                .transfer(id)
                .filter(t -> t.core().memberState() instanceof MemberState.Verified)
                .filter(t -> t.core().header().fileBytes() == fileBytes)
                .filter(t -> t.storedChunks() == t.core().header().chunkCount())
                .isPresent();
    }

    private static List<String> without(WorkloadGroup group, TransferId id, Predicate<SimNode> has) {
        return group.alive().stream()
                .filter(has.negate())
                .map(node -> node.id() + " "
                        + node.transfers().transfer(id).map(t -> t.core().memberState() + " " + t.verifiedChunks()))
                .toList();
    }

    private static void everybodyGetsIt(WorkloadGroup group, TransferId id, long fileBytes, Duration within) {
        Simulation simulation = group.simulation();
        simulation.runUntil(
                () -> group.alive().stream().allMatch(node -> hasFile(node, id, fileBytes)),
                simulation.nowNanos() + within.toNanos());
        assertThat(without(group, id, node -> hasFile(node, id, fileBytes)))
                .as(
                        "%s at %d ms; tree: %s",
                        SimGroups.rerun(simulation), simulation.nowNanos() / 1_000_000, group.treeDefect())
                .isEmpty();
    }

    private static TransferOutcome outcome(WorkloadGroup group, int source, TransferId id) {
        return group.node(source).orElseThrow().transfers().outcome(id).orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMemberGetsAStreamOfAnyLengthAndTheSourceKnows(long seed) {
        WorkloadGroup group = grown(seed);
        int chunks = 1 + (int) (seed % 7) * (int) (seed % 7);
        for (long fileBytes : List.of(0L, 1L, (long) chunks * CHUNK, (long) chunks * CHUNK + 1)) {
            TransferId id = send(group, (int) (seed % MEMBERS), producer(fileBytes));
            everybodyGetsIt(group, id, fileBytes, Duration.ofSeconds(20));
            group.simulation().runFor(Duration.ofSeconds(3));
            TransferOutcome outcome = outcome(group, (int) (seed % MEMBERS), id);
            assertThat(outcome.complete())
                    .as(SimGroups.rerun(group.simulation()) + " " + outcome)
                    .isTrue();
            assertThat(outcome.verifiedCount()).isEqualTo(MEMBERS - 1);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allHaveWhatHasComeBeforeTheRestDoes(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        SimProducer.Stall stall = new SimProducer.Stall(30L * CHUNK, 60 * SECOND);
        TransferId id = send(group, 0, new SimProducer(FILE, MOST, RATE, Optional.of(stall), false));
        simulation.runFor(Duration.ofSeconds(8));
        Predicate<SimNode> hasHalf = node -> SimNames.index(node.id()) == 0
                || node.transfers()
                        .transfer(id)
                        .filter(t -> t.storedChunks() == 30)
                        .isPresent();
        assertThat(without(group, id, hasHalf)).as(SimGroups.rerun(simulation)).isEmpty();
        assertThat(outcome(group, 0, id).complete()).isFalse();
        everybodyGetsIt(group, id, FILE, Duration.ofSeconds(70));
        long wasted = 0;
        long received = 0;
        for (SimNode node : group.alive()) {
            var stats = node.transfers().transfer(id).orElseThrow().core().stats();
            wasted += stats.duplicateBytes() + stats.strayBytes();
            received += stats.receivedBytes();
        }
        assertThat((double) wasted / received).as(SimGroups.rerun(simulation)).isLessThanOrEqualTo(0.04);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyLiveMemberGetsAllUnderCrashesFreezesFlapsAndJoins(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed * 17);
        SimProducer.Stall stall = new SimProducer.Stall(random.nextLong(FILE), random.nextLong(5 * SECOND));
        int source = random.nextInt(MEMBERS);
        TransferId id = send(group, source, new SimProducer(FILE, MOST, RATE, Optional.of(stall), false));
        for (int fault = 0; fault < 8; fault++) {
            simulation.runFor(Duration.ofMillis(random.nextInt(1200)));
            // The root is among them.
            int victim = (source + 1 + random.nextInt(MEMBERS - 1)) % MEMBERS;
            switch (random.nextInt(4)) {
                case 0 -> group.crash(victim);
                case 1 -> SimGroups.freeze(simulation, victim, random.nextLong(6 * SECOND));
                case 2 -> simulation.cutLink(victim, random.nextInt(MEMBERS));
                default -> group.join(MEMBERS + fault, source);
            }
        }
        everybodyGetsIt(group, id, FILE, Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bothSidesOfAPartitionHaveItOnceThatHeals(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        TransferId id = send(group, 0, producer(FILE));
        simulation.runFor(Duration.ofMillis(500 + random.nextInt(3500)));
        List<Integer> left = new ArrayList<>();
        List<Integer> right = new ArrayList<>();
        IntStream.range(0, MEMBERS).forEach(i -> (random.nextBoolean() ? left : right).add(i));
        SimPartition partition = simulation.partition(left, right);
        simulation.runFor(Duration.ofSeconds(30));
        simulation.heal(partition);
        everybodyGetsIt(group, id, FILE, Duration.ofSeconds(40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whatBreaksOffEndsAtAllAndIsAFileNowhere(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int source = random.nextInt(MEMBERS);
        TransferId id = send(
                group, source, new SimProducer(random.nextInt(5) * 7L * CHUNK, MOST, RATE, Optional.empty(), true));
        simulation.runFor(Duration.ofSeconds(10));
        Predicate<SimNode> isOver = node -> node.transfers()
                .transfer(id)
                .filter(t -> t.core().isOver() && !(t.core().memberState() instanceof MemberState.Verified))
                .isPresent();
        assertThat(without(group, id, isOver)).as(SimGroups.rerun(simulation)).isEmpty();
        assertThat(outcome(group, source, id).sourceFailure()).hasValue(SimProducer.ABORT_REASON);
    }

    /** Whoever knows the end tells the others, as long as all chunks are somewhere. */
    @ParameterizedTest
    @MethodSource("seeds")
    void allOrNobodyHasItWhereItsSourceDies(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        TransferId id = send(group, 0, producer(FILE));
        simulation.runFor(Duration.ofMillis(3000 + seed * 37 % 2000));
        group.crash(0);
        simulation.runFor(Duration.ofSeconds(30));
        boolean somebodyHasIt = group.alive().stream().anyMatch(node -> hasFile(node, id, FILE));
        if (somebodyHasIt) {
            everybodyGetsIt(group, id, FILE, Duration.ofSeconds(10));
        }
        simulation.runFor(Duration.ofSeconds(70));
        assertThat(group.alive())
                .as(SimGroups.rerun(simulation))
                .allMatch(node ->
                        node.transfers().transfer(id).orElseThrow().core().isOver());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aFullDiskAndACorruptingRelayHarmNobodyElse(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        int full = 1 + random.nextInt(MEMBERS - 1);
        int corrupting = 1 + (full + random.nextInt(MEMBERS - 2)) % (MEMBERS - 1);
        group.node(full).orElseThrow().transfers().disk().setFreeBytes(10 * CHUNK);
        group.node(corrupting).orElseThrow().transfers().disk().setCorruptChance(0.05);
        TransferId id = send(group, 0, producer(FILE));
        Predicate<SimNode> hasIt = node -> SimNames.index(node.id()) == full || hasFile(node, id, FILE);
        simulation.runUntil(() -> group.alive().stream().allMatch(hasIt), simulation.nowNanos() + 60 * SECOND);
        assertThat(without(group, id, hasIt)).as(SimGroups.rerun(simulation)).isEmpty();
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(outcome(group, 0, id).unverified())
                .as(SimGroups.rerun(simulation))
                .singleElement()
                .satisfies(e -> assertThat(e.state()).isEqualTo(new MemberState.Failed("No space left on device")));
    }
}
