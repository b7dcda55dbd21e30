package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Members that start together on a machine that is too small for them must not add to the load. */
@Tag("long")
class OverloadSimulationTest {
    private static final long MILLI = 1_000_000L;
    private static final int MEMBERS = 60;
    private static final Duration HALF = Duration.ofSeconds(60);

    static LongStream seeds() {
        return SimGroups.seeds(10);
    }

    /** The node runs for 50 ms at a time, and then waits up to 2.5 s for a processor. */
    private static void starve(Simulation simulation, int node, SplittableRandom random) {
        if (simulation.nowNanos() < 2 * HALF.toNanos()) {
            long stall = random.nextLong(200, 2_500) * MILLI;
            SimGroups.freeze(simulation, node, stall);
            simulation.at(simulation.nowNanos() + stall + 50 * MILLI, "starve", () -> starve(simulation, node, random));
        }
    }

    private static long mail(Simulation simulation) {
        return IntStream.range(0, MEMBERS)
                .mapToLong(simulation.metrics()::datagramsSent)
                .sum();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void starvedMembersFormATreeAndKeepIt(long seed) {
        SimGroupSettings settings = SimGroups.settings(4);
        WorkloadGroup group =
                new WorkloadGroup(seed, settings, (a, b) -> 100_000, SimGroups.nice(settings.nice()), new CodecSizes());
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < MEMBERS; i++) {
            int index = i;
            group.join(index, 0);
            simulation.at(1, "starve", () -> starve(simulation, index, random));
        }
        simulation.runFor(HALF);
        long mailBefore = mail(simulation);
        List<TreeEvent.ParentChanged> changes = new ArrayList<>();
        group.observe((now, node, event) -> {
            if (event instanceof TreeEvent.ParentChanged changed) {
                changes.add(changed);
            }
        });

        simulation.runFor(HALF);

        // With fixed timeouts, these members change parents three times a minute and send seven messages a second.
        String rerun = SimGroups.rerun(simulation);
        assertThat(changes)
                .as(rerun)
                .hasSizeLessThan(MEMBERS)
                .allMatch(changed -> changed.to().isPresent());
        assertThat(mail(simulation) - mailBefore).as(rerun).isLessThan(4 * MEMBERS * HALF.toSeconds());
        SimGroups.becomesOneTree(group, Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void edgeNodesThatStartStarvedAndBeforeTheirSeedAllJoin(long seed) {
        WorkloadGroup group = SimGroups.withNice(seed, 4);
        group.useEdgeNodes(List.of(0));
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        List<TreeEvent> events = new ArrayList<>();
        group.observe((now, node, event) -> events.add(event));
        for (int i = 0; i < 15; i++) {
            int index = i;
            simulation.at(random.nextLong(1, 10_000) * MILLI, "start", () -> {
                group.join(index, index == 0 ? 1 : 0);
                simulation.at(simulation.nowNanos() + 1, "starve", () -> starve(simulation, index, random));
            });
        }

        simulation.runFor(HALF.multipliedBy(2));

        SimGroups.becomesOneTree(group, Duration.ofSeconds(20));
        assertThat(events).as(SimGroups.rerun(simulation)).noneMatch(TreeEvent.FoundUnreachable.class::isInstance);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aStarvedSuccessorDoesNotDeposeAHealthyRoot(long seed) {
        WorkloadGroup group =
                SimGroups.grown(SimGroups.withNice(seed, 4), 16, Duration.ofSeconds(2), 1, Duration.ofSeconds(10));
        NodeId successor = group.node(0)
                .orElseThrow()
                .attachment()
                .successor()
                .orElseThrow()
                .id();
        List<TreeEvent> changes = new ArrayList<>();
        group.observe((now, node, event) -> changes.add(event));

        starve(group.simulation(), SimNames.index(successor), new SplittableRandom(seed));
        group.simulation().runFor(HALF);

        assertThat(changes)
                .as(SimGroups.rerun(group.simulation()))
                .isNotEmpty()
                .filteredOn(TreeEvent.RootChanged.class::isInstance)
                .isEmpty();
    }
}
