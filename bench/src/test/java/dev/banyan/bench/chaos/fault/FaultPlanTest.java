package dev.banyan.bench.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.FaultKind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
    private static final Duration DURATION = Duration.ofMinutes(5);

    private static List<PlannedFault> faults(long seed, int nodes, int steady, Set<FaultKind> kinds) {
        return FaultPlan.of(seed, nodes, steady, DURATION, kinds).stream()
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void theSeedDeterminesTheFaults() {
        assertThat(faults(1, 8, 0, ALL)).isEqualTo(faults(1, 8, 0, ALL)).isNotEqualTo(faults(2, 8, 0, ALL));
    }

    @Test
    void everyWantedKindOccursAndNoOther() {
        for (Set<FaultKind> kinds : List.of(ALL, Set.of(FaultKind.RESTART_ALL), Set.<FaultKind>of())) {
            assertThat(faults(1, 8, 0, kinds).stream().map(PlannedFault::kind).distinct())
                    .containsExactlyInAnyOrderElementsOf(kinds);
        }
    }

    @Test
    void steadyNodesAreNeverRestarted() {
        Set<FaultKind> restarts = Set.of(FaultKind.KILL, FaultKind.POWER_LOSS, FaultKind.RESTART_ALL);
        for (int seed = 0; seed < 50; seed++) {
            for (int steady = 1; steady < 4; steady++) {
                assertThat(faults(seed, 4, steady, restarts))
                        .flatMap(PlannedFault::nodes)
                        .doesNotContainAnyElementsOf(FaultPlan.steadyNodes(4, steady));
            }
        }
    }

    @Test
    void aFullDiskMayHitAnyNodeButRestartsNoSteadyOrSparedOne() {
        for (int steady = 0; steady < 4; steady++) {
            List<PlannedFault> faults = FaultPlan.of(1, 4, steady, Duration.ofHours(1), Set.of(FaultKind.DISK_FULL))
                    .getLast();

            assertThat(faults).flatMap(PlannedFault::nodes).contains(0, 1, 2, 3);
            assertThat(faults.stream()
                            .filter(PlannedFault::mayRestart)
                            .flatMap(fault -> fault.nodes().stream())
                            .distinct())
                    .hasSize(4 - Math.max(2, steady))
                    .noneMatch(FaultPlan.steadyNodes(4, steady)::contains);
        }
    }

    @Test
    void aShortRunHasAPowerLossAndANetworkFaultAmongItsFirstFaults() {
        for (int seed = 0; seed < 500; seed++) {
            assertThat(FaultPlan.of(seed, 4, 0, Duration.ofSeconds(45), ALL).stream()
                            .flatMap(sequence -> sequence.stream().limit(FaultPlan.essentialCount(sequence)))
                            .map(PlannedFault::kind))
                    .hasSizeLessThanOrEqualTo(4)
                    .contains(FaultKind.POWER_LOSS)
                    .anyMatch(FaultKind::dropsPackets);
        }
    }
}
