package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TreeSimulationTest {
    private static final long SECOND = 1_000_000_000L;

    static LongStream seeds() {
        return SimGroups.seeds();
    }

    private static WorkloadGroup grown(long seed, int members, int fanOut) {
        return SimGroups.grown(
                SimGroups.withoutBuilder(seed, fanOut), members, Duration.ofSeconds(5), 0, Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void membersThatJoinFormOneTree(long seed) {
        SimGroups.becomesOneTree(grown(seed, 40, 4), Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneTreeSpansTheLivingAfterCrashesFreezesAndFlaps(long seed) {
        WorkloadGroup group = grown(seed, 40, 3);
        SplittableRandom random = new SplittableRandom(seed);
        Simulation simulation = group.simulation();
        for (int fault = 0; fault < 12; fault++) {
            int victim = random.nextInt(40);
            int other = random.nextInt(40);
            switch (random.nextInt(3)) {
                case 0 -> group.crash(victim);
                case 1 -> SimGroups.freeze(simulation, victim, random.nextLong(8 * SECOND));
                default -> simulation.cutLink(victim, other);
            }
            simulation.runFor(Duration.ofMillis(random.nextInt(1500)));
        }
        simulation.runFor(Duration.ofSeconds(8));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(12));
    }

    /** A member that stands still closes no link, so only the time tells the root that it does not come back. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theRootStrikesARelayThatStandsStillAndItsChildWhichDiedUnseen(long seed) {
        WorkloadGroup group = grown(seed, 12, 2);
        SimNode root = group.alive().stream()
                .filter(node -> node.attachment().parent().isEmpty())
                .findFirst()
                .orElseThrow();
        SimNode child = group.alive().stream()
                .filter(node -> !node.attachment().parent().orElse(root.id()).equals(root.id()))
                .findFirst()
                .orElseThrow();
        NodeId relay = child.attachment().parent().orElseThrow();

        group.simulation().freeze(SimNames.index(relay));
        group.crash(SimNames.index(child.id()));
        group.simulation().runFor(Duration.ofSeconds(15));

        List<NodeId> counted = new ArrayList<>();
        root.attachment().forEachInSubtree((member, parent) -> counted.add(member.id()));
        assertThat(counted).as(SimGroups.rerun(group.simulation())).hasSize(9).doesNotContain(relay, child.id());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void twoTreesBecomeOneAfterAPartition(long seed) {
        WorkloadGroup group = grown(seed, 30, 4);
        Simulation simulation = group.simulation();
        var left = java.util.stream.IntStream.range(0, 15).boxed().toList();
        var right = java.util.stream.IntStream.range(15, 30).boxed().toList();
        var partition = simulation.partition(left, right);
        simulation.runFor(Duration.ofSeconds(30));
        simulation.heal(partition);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(15));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSuccessorTakesOverWhenTheRootDiesAndMembersWaitForItsFirstBeacon(long seed) {
        WorkloadGroup group = grown(seed, 30, 4);
        Map<NodeId, Long> heardNanos = new HashMap<>();
        List<NodeId> hasty = new ArrayList<>();
        group.observe((now, node, event) -> {
            if (event instanceof TreeEvent.RootChanged) {
                heardNanos.put(node, now);
            } else if (event instanceof TreeEvent.Orphaned lost
                    && lost.cause() == TreeEvent.Cause.BEACON_LOST
                    && now - heardNanos.getOrDefault(node, 0L)
                            < Duration.ofMillis(500).toNanos()) {
                hasty.add(node);
            }
        });
        group.crash(0);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(10));
        assertThat(hasty).as(SimGroups.rerun(group.simulation())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theOldestThatAnswersFoundsTheTreeAnewWhenRootAndSuccessorDie(long seed) {
        WorkloadGroup group = grown(seed, 60, 4);
        group.crash(0);
        group.crash(SimNames.index(group.node(1)
                .orElseThrow()
                .attachment()
                .successor()
                .orElseThrow()
                .id()));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(20));
    }
}
