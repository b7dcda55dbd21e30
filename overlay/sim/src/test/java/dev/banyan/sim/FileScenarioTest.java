package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files in particular states at their receivers: there already, in part there, of no size, on bad disks. */
@Tag("long")
class FileScenarioTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNK = 64 * 1024;
    private static final int CHUNKS = 200;
    private static final long FILE = CHUNKS * CHUNK - 17L;
    private static final int MEMBERS = 14;
    private static final long UPLINK = 80_000_000;
    private static final long COMPARE_PATIENCE = 5 * SECOND;

    static LongStream seeds() {
        return SimGroups.seeds(12);
    }

    /** Every other seed deals the file to stripes. */
    private static int stripes(long seed) {
        return seed % 2 == 1 ? 1 : 2 + (int) (seed / 2 % 3);
    }

    private static WorkloadGroup grown(long seed) {
        return SimGroups.grownOnUplinks(SimGroups.withNice(seed, 3), MEMBERS, UPLINK);
    }

    private static List<SimNode> receivers(WorkloadGroup group) {
        return group.alive().stream()
                .filter(node -> SimNames.index(node.id()) != 0)
                .toList();
    }

    private static MemberState state(SimNode node, TransferId id) {
        return node.transfers()
                .transfer(id)
                .map(transfer -> transfer.core().memberState())
                .orElse(new MemberState.Waiting());
    }

    /** All but those have the file, those have failed, and the source knows exactly that. */
    private static void endsWell(WorkloadGroup group, TransferId id, SortedSet<Integer> failing) {
        Simulation simulation = group.simulation();
        long limit = simulation.nowNanos() + 120 * SECOND;
        while (!isKnown(group, id) && simulation.nowNanos() < limit) {
            simulation.runFor(Duration.ofMillis(50));
        }
        String rerun = SimGroups.rerun(simulation);
        assertThat(isKnown(group, id)).as(rerun).isTrue();
        TransferOutcome outcome = outcome(group, id);
        for (SimNode node : receivers(group)) {
            boolean verified = state(node, id) instanceof MemberState.Verified;
            assertThat(verified)
                    .as("%s at %s: %s", rerun, node.id(), state(node, id))
                    .isEqualTo(!failing.contains(SimNames.index(node.id())));
            assertThat(outcome.verified().contains(node.id()))
                    .as("%s: %s of %s", rerun, outcome, node.id())
                    .isEqualTo(verified);
        }
    }

    private static boolean isKnown(WorkloadGroup group, TransferId id) {
        return outcome(group, id).complete()
                && receivers(group).stream().allMatch(node -> state(node, id).isFinal());
    }

    private static TransferOutcome outcome(WorkloadGroup group, TransferId id) {
        return group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
    }

    private static long receivedBytes(SimNode node, TransferId id) {
        return node.transfers().transfer(id).orElseThrow().core().stats().receivedBytes();
    }

    private static void faults(WorkloadGroup group, SplittableRandom random, int count) {
        Simulation simulation = group.simulation();
        for (int i = 0; i < count; i++) {
            int victim = 1 + random.nextInt(MEMBERS - 1);
            int kind = random.nextInt(3);
            long frozen = random.nextLong(2 * SECOND);
            simulation.at(simulation.nowNanos() + random.nextLong(2 * SECOND), "fault at " + victim, () -> {
                switch (kind) {
                    case 0 -> group.crash(victim);
                    case 1 -> SimGroups.freeze(simulation, victim, frozen);
                    default -> simulation.cutLink(victim, random.nextInt(MEMBERS));
                }
            });
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void filesOfNoByteAndOfOneReachAllAndNobodyKeepsALinkForThem(long seed) {
        WorkloadGroup group = grown(seed);
        for (int bytes = 0; bytes <= 1; bytes++) {
            TransferId id = group.send(0, bytes, CHUNK, 1);
            group.simulation().runFor(Duration.ofMillis(1));
            endsWell(group, id, new TreeSet<>());
            group.simulation().runFor(Duration.ofSeconds(5));
            assertThat(receivers(group))
                    .allMatch(node -> node.transfers()
                            .transfer(id)
                            .orElseThrow()
                            .linkedPeers()
                            .isEmpty());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoThatHaveTheWholeFileKeepNoLinkForIt(long seed) {
        WorkloadGroup group = grown(seed);
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
        group.simulation().runFor(Duration.ofSeconds(5));
        List<NodeId> linked = new ArrayList<>();
        receivers(group)
                .forEach(node -> linked.addAll(
                        node.transfers().transfer(id).orElseThrow().linkedPeers()));
        assertThat(linked).as(SimGroups.rerun(group.simulation())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void smallFilesReachThoseWhoComeLateBelowMembersThatKeepNothing(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        int bytes = new int[] {0, 1, CHUNK}[random.nextInt(3)];
        TreeSet<Integer> failing = new TreeSet<>();
        for (SimNode node : receivers(group)) {
            if (random.nextInt(3) == 0) {
                node.transfers().disk().keepNothing();
                failing.add(SimNames.index(node.id()));
            }
        }
        TransferId id = group.send(0, bytes, CHUNK, 1);
        for (int late = 0; late < 5; late++) {
            int index = MEMBERS + late;
            group.simulation()
                    .at(
                            group.simulation().nowNanos() + random.nextLong(9 * SECOND),
                            "join " + index,
                            () -> group.join(index, 0));
        }
        group.simulation().runFor(Duration.ofSeconds(10));
        endsWell(group, id, failing);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void mostOfWhatAnEarlierTransferLeftIsNotSentAgain(long seed) {
        WorkloadGroup group = grown(seed);
        assertThat(savedShare(group, seed))
                .as(SimGroups.rerun(group.simulation()))
                .isGreaterThan(0.7);
    }

    /** As on busy machines: all of the file could come before the first page is compared. */
    @ParameterizedTest
    @MethodSource("seeds")
    void mostOfWhatAnEarlierTransferLeftIsNotSentAgainWhereItIsReadMoreSlowlyThanTheFileIsSent(long seed) {
        WorkloadGroup group = grown(seed);
        receivers(group).forEach(node -> node.transfers().disk().setCompareRate(UPLINK / 8 / 4));
        assertThat(savedShare(group, seed))
                .as(SimGroups.rerun(group.simulation()))
                .isGreaterThan(0.7);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDiskThatNeverGivesBackWhatIsLeftDelaysOthersNoLongerThanItsNodeWaitsForIt(long seed) {
        WorkloadGroup plain = grown(seed);
        long plainNanos = nanosToAll(plain, seed);
        WorkloadGroup group = grown(seed);
        leaveCopies(group, seed);
        receivers(group).get(0).transfers().disk().setCompareRate(1);
        assertThat(nanosToAll(group, seed))
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(2 * plainNanos + COMPARE_PATIENCE);
    }

    private static long nanosToAll(WorkloadGroup group, long seed) {
        long began = group.simulation().nowNanos();
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
        return group.simulation().nowNanos() - began;
    }

    /** How much less came than was left. */
    private static double savedShare(WorkloadGroup group, long seed) {
        long left = leaveCopies(group, seed);
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
        long saved = 0;
        for (SimNode node : receivers(group)) {
            saved += FILE - receivedBytes(node, id);
        }
        return (double) saved / left;
    }

    /** @return the bytes that are left at all receivers together */
    private static long leaveCopies(WorkloadGroup group, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long left = 0;
        for (SimNode node : receivers(group)) {
            BitSet chunks = mostOfTheFile(random);
            left += (long) chunks.cardinality() * CHUNK;
            node.transfers().disk().setLeftover(new SimDisk.Leftover(chunks, false));
        }
        return left;
    }

    /** More than half of it, but for some holes. */
    private static BitSet mostOfTheFile(SplittableRandom random) {
        BitSet chunks = new BitSet();
        chunks.set(0, CHUNKS / 2 + random.nextInt(CHUNKS / 4));
        for (int hole = 0; hole < 10; hole++) {
            chunks.clear(random.nextInt(CHUNKS));
        }
        return chunks;
    }

    private static BitSet allOfTheFile() {
        BitSet chunks = new BitSet();
        chunks.set(0, CHUNKS);
        return chunks;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aMemberThatHasTheWholeFileIsSentNothingOfIt(long seed) {
        WorkloadGroup group = grown(seed);
        receivers(group)
                .forEach(node -> node.transfers().disk().setLeftover(new SimDisk.Leftover(allOfTheFile(), true)));
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
        assertThat(receivers(group))
                .as(SimGroups.rerun(group.simulation()))
                .allMatch(node -> receivedBytes(node, id) == 0);
    }

    /** What all lack leaves the source about once, whether its receivers have the rest from an earlier version or not. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("smoke")
    void ofANewVersionOnlyTheDifferenceIsSent(long seed) {
        WorkloadGroup group = grown(seed);
        BitSet unchanged = allOfTheFile();
        SplittableRandom random = new SplittableRandom(seed);
        for (int change = 0; change < 10; change++) {
            unchanged.clear(random.nextInt(CHUNKS));
        }
        receivers(group).forEach(node -> node.transfers().disk().setEarlierVersion(unchanged));
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
        long changed = (long) CHUNKS - unchanged.cardinality();
        assertThat(receivers(group))
                .as(SimGroups.rerun(group.simulation()))
                .map(node -> node.transfers().transfer(id).orElseThrow().core().stats())
                .allMatch(stats -> stats.receivedBytes() - stats.duplicateBytes() <= changed * CHUNK)
                // A late chunk that is requested from a second neighbour may arrive twice.
                .allMatch(stats -> stats.duplicateBytes() <= Math.max(1L, stats.requestedChunks()) * CHUNK);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void copiesFromBeforeAreTakenUpWhileNodesCrashAndFreezeAndADiskIsFull(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        for (SimNode node : receivers(group)) {
            BitSet all = allOfTheFile();
            switch (random.nextInt(5)) {
                case 0 -> node.transfers().disk().setLeftover(new SimDisk.Leftover(all, true));
                case 1 -> {
                    all.clear(random.nextInt(CHUNKS)); // another file of that name and size
                    node.transfers().disk().setLeftover(new SimDisk.Leftover(all, true));
                }
                case 2 -> node.transfers().disk().setLeftover(new SimDisk.Leftover(mostOfTheFile(random), false));
                case 3 -> node.transfers().disk().setEarlierVersion(mostOfTheFile(random));
                default -> {}
            }
        }
        int full = 1 + random.nextInt(MEMBERS - 1);
        SimNode unlucky = group.node(full).orElseThrow();
        unlucky.transfers().disk().setLeftover(new SimDisk.Leftover(new BitSet(), false));
        unlucky.transfers().disk().setFreeBytes(20L * CHUNK);
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        faults(group, random, 6);
        group.simulation().runFor(Duration.ofSeconds(3));
        TreeSet<Integer> failing = new TreeSet<>(List.of(full));
        endsWell(group, id, failing);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatSendWrongChunksNowAndThenSpoilNoFile(long seed) {
        WorkloadGroup group = grown(seed);
        SplittableRandom random = new SplittableRandom(seed);
        double share = new double[] {0.01, 0.1, 0.2}[random.nextInt(3)];
        receivers(group).stream()
                .filter(node -> random.nextInt(3) == 0)
                .forEach(node -> node.transfers().disk().setCorruptChance(share));
        TransferId id = group.send(0, FILE, CHUNK, stripes(seed));
        group.simulation().runFor(Duration.ofMillis(1));
        endsWell(group, id, new TreeSet<>());
    }
}
