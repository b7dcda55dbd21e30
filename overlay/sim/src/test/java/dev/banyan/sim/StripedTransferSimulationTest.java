package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferStats;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files dealt to interior-disjoint trees over uplinks that are the bottleneck. */
@Tag("long")
class StripedTransferSimulationTest {
    private static final int CHUNK = 64 * 1024;
    private static final int FILE = 640 * CHUNK + 17;
    private static final int MEMBERS = 17;
    private static final int STRIPES = 4;
    private static final long UPLINK = 100_000_000;
    private static final long NARROW_UPLINK = UPLINK / 16;

    /** A chunk, and half of a round trip. */
    private static final double HOP_SECONDS = CHUNK * 8.0 / UPLINK + 0.05;

    static LongStream seeds() {
        return SimGroups.seeds(8);
    }

    private static WorkloadGroup grown(long seed) {
        return SimGroups.grownOnUplinks(SimGroups.withNice(seed, 4), MEMBERS, UPLINK);
    }

    private static boolean allHaveIt(WorkloadGroup group, TransferId id) {
        return group.alive().stream()
                .allMatch(node -> node.transfers()
                        .transfer(id)
                        .filter(t -> t.core().memberState() instanceof MemberState.Verified)
                        .isPresent());
    }

    /** @return how long it took, in seconds */
    private static double untilAllHaveIt(WorkloadGroup group, TransferId id, Duration within) {
        Simulation simulation = group.simulation();
        long begin = simulation.nowNanos();
        while (!allHaveIt(group, id) && simulation.nowNanos() - begin < within.toNanos()) {
            simulation.runFor(Duration.ofMillis(10));
        }
        assertThat(allHaveIt(group, id))
                .as("all have it: %s", SimGroups.rerun(simulation))
                .isTrue();
        return (simulation.nowNanos() - begin) / 1e9;
    }

    private static SimTransfer transfer(SimNode node, TransferId id) {
        return node.transfers().transfer(id).orElseThrow();
    }

    private static TransferStats stats(SimNode node, TransferId id) {
        return transfer(node, id).core().stats();
    }

    private static double sourceCopies(WorkloadGroup group, TransferId id) {
        return (double) stats(group.node(0).orElseThrow(), id).sentBytes() / FILE;
    }

    private static double wasted(WorkloadGroup group, TransferId id) {
        long wasted = 0;
        long received = 0;
        for (SimNode node : group.alive()) {
            wasted += stats(node, id).duplicateBytes() + stats(node, id).strayBytes();
            received += stats(node, id).receivedBytes();
        }
        return (double) wasted / received;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void reachesAllInLittleMoreThanTheTimeOfOneCopyAndLeavesTheSourceOnce(long seed) {
        WorkloadGroup group = grown(seed);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        double seconds = untilAllHaveIt(group, id, Duration.ofSeconds(60));
        double bound = FILE * 8.0 / UPLINK;
        assertThat(sourceCopies(group, id))
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(1.1);
        // Plan, dials and hops take their round trips; uplinks are only the rest.
        assertThat(seconds).as(SimGroups.rerun(group.simulation())).isLessThan(1.1 * bound + 1.5);
        assertThat(wasted(group, id)).as(SimGroups.rerun(group.simulation())).isLessThanOrEqualTo(0.02);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whoComesDuringATransferOrAfterItsEndTakesNothingMoreFromTheSource(long seed) {
        WorkloadGroup group = grown(seed);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        while (arrived(group, id) < 0.5) {
            group.simulation().runFor(Duration.ofMillis(20));
        }
        group.join(MEMBERS, 0);
        group.simulation().runFor(Duration.ofSeconds(3));
        untilAllHaveIt(group, id, Duration.ofSeconds(60));
        group.join(MEMBERS + 1, 0);
        group.simulation().runFor(Duration.ofSeconds(3));
        untilAllHaveIt(group, id, Duration.ofSeconds(60));
        assertThat(sourceCopies(group, id))
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(1.1);
    }

    /** A large file on quick lines, so that leaves are far behind the source. Where all is planned anew it sends 1.25 copies. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theSourceHardlySendsMoreWhenTwoMembersDieOnTheWay(long seed) {
        int members = 16;
        int chunk = 8 * CHUNK;
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 4), members, 4 * UPLINK);
        SplittableRandom random = new SplittableRandom(seed);
        TransferId id = group.send(0, 256L * chunk, chunk, 3);
        for (double share : new double[] {0.35, 0.65}) {
            while (arrived(group, id) < share) {
                group.simulation().runFor(Duration.ofMillis(20));
            }
            int victim = 1 + random.nextInt(members - 1);
            while (group.node(victim).isEmpty()) {
                victim = 1 + random.nextInt(members - 1);
            }
            group.crash(victim);
        }
        untilAllHaveIt(group, id, Duration.ofSeconds(60));
        double copies = (double) stats(group.node(0).orElseThrow(), id).sentBytes() / (256L * chunk);
        assertThat(copies).as(SimGroups.rerun(group.simulation())).isLessThanOrEqualTo(1.2);
    }

    /** The part of the file that the receivers have on average. */
    private static double arrived(WorkloadGroup group, TransferId id) {
        return group.alive().stream()
                .skip(1)
                .mapToDouble(node -> node.transfers()
                        .transfer(id)
                        .map(t -> (double) t.verifiedChunks().cardinality()
                                / t.core().header().chunkCount())
                        .orElse(0.0))
                .average()
                .orElse(1);
    }

    /** The second file: with the first the group has found out that all are alike. */
    @ParameterizedTest
    @MethodSource("seeds")
    void knownRatesDoNotSlowTheNextFileDown(long seed) {
        WorkloadGroup group = withKnownRates(seed);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        double seconds = untilAllHaveIt(group, id, Duration.ofSeconds(60));
        double bound = FILE * 8.0 / UPLINK;
        assertThat(sourceCopies(group, id))
                .as(SimGroups.rerun(group.simulation()))
                .isEqualTo(1);
        assertThat(seconds).as(SimGroups.rerun(group.simulation())).isLessThan(bound + MEMBERS * HOP_SECONDS + 0.6);
        assertThat(wasted(group, id)).as(SimGroups.rerun(group.simulation())).isLessThanOrEqualTo(0.02);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allWhoLiveGetItWhenOthersCrashFreezeOrComeOnNarrowUplinks(long seed) {
        faults(
                SimGroups.grownOnUplinks(SimGroups.withNice(seed, 4), MEMBERS, NARROW_UPLINK),
                seed,
                Duration.ofSeconds(3));
    }

    /** All of 8 receivers pass a stripe on, so many of them give each other one.  */
    @ParameterizedTest
    @MethodSource("seeds")
    void whoTurnedToTheSourceGoesBackToAParentThatTakesAnotherStripeFromIt(long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 4), 9, UPLINK / 8);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed * 13);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        for (int i = 0; i < 3; i++) {
            simulation.runFor(Duration.ofMillis(random.nextInt(1000)));
            SimGroups.freeze(simulation, 1 + random.nextInt(8), random.nextLong(1_000_000_000L, 3_000_000_000L));
        }
        untilAllHaveIt(group, id, Duration.ofMinutes(2));
        // A member that stays with the source has it send a quarter more.
        assertThat(sourceCopies(group, id)).as(SimGroups.rerun(simulation)).isLessThan(1.25);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRelayThatPausesForTwoSecondsCostsTheSourceNoExtraStripe(long seed) {
        pauseARelay(SimGroups.withOneSourceCopy(seed, 4), seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anEdgeNodeThatPausesForTwoSecondsCostsTheSourceNoExtraStripe(long seed) {
        WorkloadGroup group = SimGroups.withOneSourceCopy(seed, 4);
        group.useEdgeNodes(List.of(0));
        pauseARelay(group, seed);
    }

    private static void pauseARelay(WorkloadGroup empty, long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(empty, 5, UPLINK);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        group.simulation().runFor(Duration.ofSeconds(1));

        SimGroups.freeze(
                group.simulation(), 1 + (int) (seed % 4), Duration.ofSeconds(2).toNanos());
        untilAllHaveIt(group, id, Duration.ofSeconds(60));

        assertThat(sourceCopies(group, id))
                .as(SimGroups.rerun(group.simulation()))
                .isLessThanOrEqualTo(1.1);
    }

    /** A file takes 54 s here. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aLongFirstFileTakesLittleMoreThanOneCopy(long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 4), 9, NARROW_UPLINK);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        double seconds = untilAllHaveIt(group, id, Duration.ofMinutes(2));
        assertThat(seconds).as("seed %d", seed).isLessThan(1.1 * FILE * 8.0 / NARROW_UPLINK);
        assertThat(sourceCopies(group, id)).as("seed %d", seed).isLessThanOrEqualTo(1.1);
    }

    private static WorkloadGroup withKnownRates(long seed) {
        WorkloadGroup group = grown(seed);
        untilAllHaveIt(group, group.send(0, FILE, CHUNK, STRIPES), Duration.ofSeconds(60));
        group.simulation().runFor(Duration.ofSeconds(1));
        return group;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void thoseOfFullRateDoNotWaitForAQuarterThatIsSlow(long seed) {
        int members = 9;
        int slow = 2;
        WorkloadGroup group = SimGroups.withNice(seed, 4);
        for (int i = 0; i < members; i++) {
            group.simulation().limitUplink(i, i >= members - slow ? UPLINK / 4 : UPLINK);
        }
        SimGroups.grown(group, members, Duration.ofSeconds(4), 1, Duration.ofSeconds(10));

        long begin = group.simulation().nowNanos();
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        untilAllHaveIt(group, id, Duration.ofSeconds(60));
        double bound = FILE * 8.0 / UPLINK;
        double last = IntStream.range(1, members - slow)
                        .mapToLong(
                                i -> transfer(group.node(i).orElseThrow(), id).finishedNanos() - begin)
                        .max()
                        .orElseThrow()
                / 1e9;
        // Six send to eight, after the round trips and the detection of the lag. The plan alone takes four bounds.
        assertThat(last).as(SimGroups.rerun(group.simulation())).isLessThan(8.0 / 6 * bound + 1.6);
        assertThat(wasted(group, id)).as(SimGroups.rerun(group.simulation())).isLessThanOrEqualTo(0.02);
    }

    /** One of a hundredth of the rate, after it has passed on most: without an end game some wait for it for nine seconds. */
    @ParameterizedTest
    @MethodSource("seeds")
    void whoGetsSlowAtTheEndHardlyDelaysTheOthers(long seed) {
        WorkloadGroup group = grown(seed);
        Simulation simulation = group.simulation();
        int slow = 1 + new SplittableRandom(seed * 77).nextInt(MEMBERS - 1);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        while (lackingCount(group.node(slow).orElseThrow(), id) > 40) {
            simulation.runFor(Duration.ofMillis(5));
        }
        simulation.limitUplink(slow, UPLINK / 100);
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(group.alive())
                .as(SimGroups.rerun(simulation))
                .allMatch(node -> node.index() == slow || lackingCount(node, id) == 0);
        untilAllHaveIt(group, id, Duration.ofSeconds(10));
        assertThat(wasted(group, id)).as(SimGroups.rerun(simulation)).isLessThanOrEqualTo(0.1);
    }

    private static int lackingCount(SimNode node, TransferId id) {
        return node.transfers()
                .transfer(id)
                .map(t -> t.core().header().chunkCount() - t.verifiedChunks().cardinality())
                .orElse(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allWhoLiveGetItWhenOthersCrashFreezeOrCome(long seed) {
        faults(grown(seed), seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersWhoPassOnNothingButWrongChunksAreLeftOut(long seed) {
        corrupted(grown(seed), seed);
    }

    /** One, a tenth or a fifth of those that pass on. */
    private static void corrupted(WorkloadGroup group, long seed) {
        SplittableRandom random = new SplittableRandom(seed * 31);
        IntStream.generate(() -> 1 + random.nextInt(MEMBERS - 1))
                .distinct()
                .limit(1 + seed % 3)
                .forEach(i -> group.node(i).orElseThrow().transfers().disk().setCorruptChance(1));
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        untilAllHaveIt(group, id, Duration.ofSeconds(90));
        long rejected = group.alive().stream()
                .mapToLong(node -> stats(node, id).rejectedChunks())
                .sum();
        double wasted = wasted(group, id) + (double) rejected * CHUNK / ((MEMBERS - 1.0) * FILE);
        assertThat(wasted).as(SimGroups.rerun(group.simulation())).isLessThanOrEqualTo(0.1);
    }

    private static void faults(WorkloadGroup group, long seed) {
        faults(group, seed, Duration.ofMillis(900));
    }

    /** @param apart the longest time between two faults */
    private static void faults(WorkloadGroup group, long seed, Duration apart) {
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed * 31);
        TransferId id = group.send(0, FILE, CHUNK, STRIPES);
        for (int fault = 0; fault < 6; fault++) {
            simulation.runFor(Duration.ofMillis(random.nextInt((int) apart.toMillis())));
            int victim = 1 + random.nextInt(MEMBERS - 1);
            switch (random.nextInt(4)) {
                case 0 -> group.crash(victim);
                case 1 -> SimGroups.freeze(simulation, victim, random.nextLong(6_000_000_000L));
                case 2 -> simulation.cutLink(victim, random.nextInt(MEMBERS));
                default -> group.join(MEMBERS + fault, 0);
            }
        }
        untilAllHaveIt(group, id, apart.multipliedBy(100));
        assertThat(wasted(group, id)).as(SimGroups.rerun(simulation)).isLessThanOrEqualTo(0.1);
    }
}
