package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whether the source hears how the hooks of all members end. */
@Tag("long")
class HookSimulationTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNK = 64 * 1024;
    private static final int MEMBERS = 20;

    static LongStream seeds() {
        return SimGroups.seeds(20);
    }

    /** Each member has an end of its own. */
    private static void runHooks(SimNode node, long nanos) {
        int index = SimNames.index(node.id());
        Workloads.of(node).setHook(nanos, HookRun.ended(index % 3, List.of("said by " + node.id())));
    }

    private static TransferOutcome outcome(WorkloadGroup group, TransferId id) {
        return group.node(0).orElseThrow().transfers().outcome(id).orElseThrow();
    }

    /** Of those that live and are not the source. */
    private static Map<String, HookRun> ends(WorkloadGroup group) {
        Map<String, HookRun> ends = new TreeMap<>();
        group.alive().stream()
                .filter(node -> SimNames.index(node.id()) != 0)
                .forEach(node -> ends.put(
                        node.id().name(),
                        HookRun.ended(SimNames.index(node.id()) % 3, List.of("said by " + node.id()))));
        return ends;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSourceHearsHowEachHookEndsWhoeverDiesFreezesOrJoinsMeanwhile(long seed) {
        WorkloadGroup group =
                SimGroups.grownOnUplinks(SimGroups.withNice(seed, 2 + (int) (seed % 3)), MEMBERS, 40_000_000);
        Simulation simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        group.alive().forEach(node -> runHooks(node, random.nextLong(20 * SECOND)));
        TransferId id = group.send(0, seed % 2 == 0 ? 1000 : 30 * CHUNK, CHUNK, 1);
        for (int fault = 0; fault < 6; fault++) {
            simulation.runFor(Duration.ofMillis(random.nextInt(3000)));
            int victim = 1 + random.nextInt(MEMBERS - 1);
            switch (random.nextInt(4)) {
                case 0 -> group.crash(victim);
                case 1 -> SimGroups.freeze(simulation, victim, random.nextLong(6 * SECOND));
                case 2 -> simulation.cutLink(victim, random.nextInt(MEMBERS));
                default -> {
                    group.join(MEMBERS + fault, 0);
                    runHooks(group.node(MEMBERS + fault).orElseThrow(), random.nextLong(5 * SECOND));
                }
            }
        }
        simulation.runUntil(
                () -> outcome(group, id).complete()
                        && outcome(group, id)
                                .hooks()
                                .entrySet()
                                .containsAll(ends(group).entrySet()),
                simulation.nowNanos() + 90 * SECOND);
        TransferOutcome outcome = outcome(group, id);
        assertThat(outcome.hooks()).as(SimGroups.rerun(simulation)).containsAllEntriesOf(ends(group));
        assertThat(outcome.complete()).as(SimGroups.rerun(simulation) + outcome).isTrue();
        assertThat(outcome.hooks().values()).allMatch(HookRun::over);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSourceWaitsForTheLastHook(long seed) {
        WorkloadGroup group = SimGroups.grownOnUplinks(SimGroups.withNice(seed, 3), MEMBERS, 40_000_000);
        Simulation simulation = group.simulation();
        group.alive().forEach(node -> runHooks(node, SimNames.index(node.id()) == 7 ? 100 * SECOND : SECOND));
        TransferId id = group.send(0, 1000, CHUNK, 1);
        simulation.runFor(Duration.ofSeconds(90));
        assertThat(outcome(group, id).complete())
                .as(SimGroups.rerun(simulation))
                .isFalse();
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(outcome(group, id).complete())
                .as(SimGroups.rerun(simulation))
                .isTrue();
        assertThat(outcome(group, id).hooks()).isEqualTo(ends(group));
    }
}
