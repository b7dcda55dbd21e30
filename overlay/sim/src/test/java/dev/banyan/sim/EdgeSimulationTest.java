package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Groups of edge nodes, which know each other only through seeds and the member table. */
class EdgeSimulationTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    static LongStream seeds() {
        return SimGroups.seeds(8);
    }

    static LongStream manySeeds() {
        return SimGroups.seeds(500);
    }

    private static EdgeFleet running(int size) {
        EdgeFleet fleet = new EdgeFleet(1, size);
        fleet.startAll();
        fleet.settle(MINUTE);
        return fleet;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void twoHundredMembersRecoverFromAStartTheLossOfTheOldestAndAPartition(long seed) {
        recover(new EdgeFleet(seed, 200), MINUTE, step -> {});
    }

    /** Time and memory grow with the square of the number of members. */
    @Test
    @Tag("extended")
    void aLargeGroupRecoversInTheSameWay() {
        EdgeFleet fleet = new EdgeFleet(Long.getLong("banyan.seed", 1), Integer.getInteger("banyan.members", 500));
        recover(fleet, Duration.ofMinutes(5), System.out::println);
    }

    private static void recover(EdgeFleet fleet, Duration limit, Consumer<String> progress) {
        fleet.startAll();
        progress.accept(outcome("simultaneous start", fleet, fleet.settle(limit, progress)));

        fleet.killOldest(16);
        progress.accept(outcome("death of the 16 oldest", fleet, fleet.settle(limit, progress)));

        // No seed is left, and each side forgets the other.
        fleet.partition(0.4);
        long beganNanos = fleet.simulation.nowNanos();
        fleet.settlePartition();
        for (int minute = 1; minute <= 10; minute++) {
            fleet.simulation.runUntil(beganNanos + minute * MINUTE.toNanos());
            progress.accept("partition, minute " + minute + ": " + fleet.roots() + " roots, "
                    + fleet.simulation.eventCount() + " events so far");
        }
        assertThat(fleet.roots()).isEqualTo(2);
        fleet.simulation.healAll();
        progress.accept(outcome("end of the partition", fleet, fleet.settle(limit, progress)));

        long before = fleet.falselyGone();
        fleet.simulation.runFor(Duration.ofSeconds(70));
        assertThat(fleet.wrongList()).isEmpty();
        assertThat(fleet.falselyGone())
                .as("verdicts on running members afterwards")
                .isEqualTo(before);
        progress.accept("70 s later: no running member has been listed as gone");
    }

    private static String outcome(String event, EdgeFleet fleet, Duration took) {
        return String.format(
                Locale.ROOT,
                "%s: one tree and correct member lists after %d s; %,d events so far",
                event,
                took.toSeconds(),
                fleet.simulation.eventCount());
    }

    @Test
    void allMembersAgreeOnTheOldestContactsAndSampleTheOthers() {
        EdgeFleet fleet = running(60);
        fleet.simulation.runFor(Duration.ofSeconds(2));
        List<NodeId> first = fleet.group.node(0).orElseThrow().group().contacts();
        assertThat(first.subList(0, EdgeFleet.CORES.size())).noneMatch(NodeId::isEdge);
        assertThat(fleet.group.alive())
                .allSatisfy(node -> assertThat(node.group().contacts())
                        .hasSize(32)
                        .contains(node.id())
                        .startsWith(first.subList(0, 16).toArray(NodeId[]::new)));
        assertThat(fleet.group.alive().stream()
                        .flatMap(node -> node.group().contacts().stream().filter(other -> !other.equals(node.id())))
                        .distinct())
                .hasSize(60);
    }

    @Test
    void aMemberThatLeavesIsUnlistedBeforeTheRootWouldMissIt() {
        EdgeFleet fleet = running(12);
        fleet.group.leave(7);
        fleet.simulation.runFor(Duration.ofSeconds(2));
        assertThat(fleet.wrongList()).isEmpty();
        assertThat(fleet.group.alive()).hasSize(11);
    }

    @Test
    void aMemberThatIsCutOffBrieflyDeclaresNobodyGone() {
        EdgeFleet fleet = running(40);
        int cutOff = 20;
        fleet.simulation.partition(
                List.of(cutOff),
                IntStream.range(0, 40).filter(i -> i != cutOff).boxed().toList());
        fleet.simulation.runFor(Duration.ofSeconds(40));
        assertThat(fleet.roots()).isEqualTo(2);
        assertThat(IntStream.range(0, 40)).allMatch(other -> fleet.lists(cutOff, other));
        fleet.simulation.healAll();
        fleet.settle(MINUTE);
        assertThat(fleet.falselyGone())
                .as("each hears of the one that was cut off")
                .isLessThanOrEqualTo(40);
    }

    @Test
    void aMemberThatWasAloneForAnHourReturnsWithoutAnyCoreNode() {
        EdgeFleet fleet = running(8);
        EdgeFleet.CORES.forEach(fleet.group::crash);
        fleet.settle(MINUTE);
        fleet.simulation.partition(List.of(7), List.of(3, 4, 5, 6));
        fleet.settlePartition();
        fleet.simulation.runFor(Duration.ofMinutes(65));
        assertThat(fleet.lists(7, 3) || fleet.lists(3, 7)).isFalse();
        fleet.simulation.healAll();
        fleet.settle(MINUTE);
    }

    /** One core node is the only seed. It starts at any time, and every fourth edge node only dials out. */
    @ParameterizedTest
    @MethodSource("manySeeds")
    @Tag("long")
    void allEdgeNodesJoinAlthoughMessagesAreLostAndTheSeedStartsLate(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        double loss = random.nextDouble(0.4);
        WorkloadGroup group = SimGroups.losingDatagrams(seed, 4, loss);
        group.useEdgeNodes(List.of(0));
        Simulation simulation = group.simulation();
        int members = random.nextInt(2, 10);
        long startsNanos = Duration.ofMillis(100L << random.nextInt(10)).toNanos();
        for (int i = 0; i < members; i++) {
            int index = i;
            simulation.at(random.nextLong(startsNanos), "start", () -> {
                var _ = index % 4 == 3 ? group.joinOutbound(index) : group.join(index, 0);
            });
            simulation.at(
                    random.nextLong(2 * startsNanos),
                    "pause",
                    () -> SimGroups.freeze(simulation, index, random.nextLong(8_000_000_000L)));
        }
        simulation.runUntil(2 * startsNanos);

        SimGroups.becomesOneTree(group, Duration.ofMinutes(10));
    }

    @Test
    void anEdgeNodeRejoinsWithoutAnyCoreNode() {
        EdgeFleet fleet = running(12);
        fleet.simulation.runFor(Duration.ofSeconds(20));
        EdgeFleet.CORES.forEach(fleet.group::crash);
        fleet.group.crash(7);
        fleet.settle(MINUTE);
        fleet.start(7);
        fleet.settle(MINUTE);
    }

    @Test
    void coreNodesThatRestartTogetherFindTheEdgeNodes() {
        EdgeFleet fleet = running(12);
        EdgeFleet.CORES.forEach(fleet.group::crash);
        fleet.simulation.runFor(Duration.ofMinutes(2));
        EdgeFleet.CORES.forEach(fleet::start);
        fleet.settle(MINUTE);
    }
}
