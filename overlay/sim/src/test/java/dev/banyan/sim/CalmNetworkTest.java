package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.SimMetrics;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is left out while the network is calm must not show, besides in the number of events. */
class CalmNetworkTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int MEMBERS = 30;

    /** A jitter below a nanosecond delays nothing, but the network is never calm. */
    private static WorkloadGroup group(boolean mayBeCalm) {
        WorkloadGroup group = mayBeCalm
                ? SimGroups.equidistant(1, 3)
                : SimGroups.equidistant(1, 3, network -> network.withJitterMax(Duration.ofNanos(1)));
        for (int i = 0; i < MEMBERS; i++) {
            int index = i;
            group.simulation().at(i * SECOND / 10, "join " + i, () -> group.join(index, index == 0 ? 1 : 0));
        }
        group.simulation().runUntil(20 * SECOND);
        return group;
    }

    private static long pingAndBeaconBytes(WorkloadGroup group) {
        SimMetrics metrics = group.simulation().metrics();
        return IntStream.range(0, MEMBERS)
                .mapToLong(i -> metrics.linkBytesSent(i, SimWire.CONTROL))
                .sum();
    }

    @Test
    void aSettledGroupHandlesFewEventsWhileItIsCalm() {
        WorkloadGroup calm = group(true);
        long before = calm.simulation().eventCount();
        calm.simulation().runFor(Duration.ofSeconds(10));
        WorkloadGroup told = group(false);
        long toldBefore = told.simulation().eventCount();
        told.simulation().runFor(Duration.ofSeconds(10));
        assertThat(calm.simulation().eventCount() - before)
                .isLessThan((told.simulation().eventCount() - toldBefore) / 4);
    }

    @Test
    void bytesOfWhatIsLeftOutAreCountedAllTheSame() {
        WorkloadGroup calm = group(true);
        WorkloadGroup told = group(false);
        long calmBefore = pingAndBeaconBytes(calm);
        long toldBefore = pingAndBeaconBytes(told);
        calm.simulation().runFor(Duration.ofSeconds(10));
        told.simulation().runFor(Duration.ofSeconds(10));
        double ratio = (double) (pingAndBeaconBytes(calm) - calmBefore) / (pingAndBeaconBytes(told) - toldBefore);
        assertThat(ratio).isBetween(0.95, 1.05);
    }

    @Test
    void everybodyHearsTheBeaconWhileItIsCalm() {
        WorkloadGroup calm = group(true);
        for (int step = 0; step < 50; step++) {
            calm.simulation().runFor(Duration.ofMillis(100));
            assertThat(calm.treeDefect()).isEmpty();
        }
    }

    /** Frozen at the same time, an inner node is suspected by the same children at the same time, give or take a ping. */
    @Test
    void aFrozenNodeIsSuspectedAtTheSameTimeAsWithoutCalm() {
        SortedMap<NodeId, Long> calm = orphanedAfterFreeze(true);
        SortedMap<NodeId, Long> told = orphanedAfterFreeze(false);
        assertThat(calm).isNotEmpty();
        assertThat(told).isNotEmpty();
        long sooner = calm.values().stream().min(Long::compare).orElseThrow();
        long soonerTold = told.values().stream().min(Long::compare).orElseThrow();
        assertThat(Math.abs(sooner - soonerTold) / 1_000_000).isLessThanOrEqualTo(300);
    }

    private static SortedMap<NodeId, Long> orphanedAfterFreeze(boolean mayBeCalm) {
        WorkloadGroup group = group(mayBeCalm);
        Simulation simulation = group.simulation();
        SimNode inner = group.alive().stream()
                .filter(node -> node.attachment().parent().isPresent())
                .filter(node -> !node.attachment().children().isEmpty())
                .findFirst()
                .orElseThrow();
        Set<NodeId> children = Set.copyOf(inner.attachment().children());
        TreeMap<NodeId, Long> orphaned = new TreeMap<>();
        long frozenAt = simulation.nowNanos();
        group.observe((now, node, event) -> {
            if (event instanceof TreeEvent.Orphaned && children.contains(node)) {
                orphaned.put(node, now - frozenAt);
            }
        });
        simulation.freeze(SimNames.index(inner.id()));
        simulation.runFor(Duration.ofSeconds(3));
        return orphaned;
    }

    @Test
    void theGroupIsOneTreeAgainAfterAFreezeThatEndsTheCalm() {
        WorkloadGroup group = group(true);
        Simulation simulation = group.simulation();
        simulation.freeze(1);
        assertThat(simulation.isCalm()).isFalse();
        simulation.runFor(Duration.ofSeconds(10));
        simulation.thaw(1);
        assertThat(simulation.isCalm()).isTrue();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(group.treeDefect()).isEmpty();
    }

    @Test
    void whoLosesItsParentToACrashFindsAnotherWhileItIsCalm() {
        WorkloadGroup group = group(true);
        int inner = group.alive().stream()
                .filter(node -> node.attachment().parent().isPresent())
                .filter(node -> !node.attachment().children().isEmpty())
                .mapToInt(node -> SimNames.index(node.id()))
                .findFirst()
                .orElseThrow();
        group.crash(inner);
        group.simulation().runFor(Duration.ofSeconds(5));
        assertThat(group.treeDefect()).isEmpty();
    }

    @Test
    void nobodyIsWokenForBeaconsWhileItIsCalm() {
        WorkloadGroup calm = group(true);
        calm.simulation().runFor(Duration.ofSeconds(10));
        assertThat(calm.alive())
                .filteredOn(node -> node.attachment().parent().isPresent())
                .allSatisfy(
                        node -> assertThat(node.attachment().heartbeatStream()).isNotNull());
    }

    @Test
    void delaysAreKnownAlongTheTreeWhileItIsCalm() {
        WorkloadGroup calm = group(true);
        calm.simulation().runFor(Duration.ofSeconds(5));
        for (SimNode node : calm.alive()) {
            Optional<SimNode> parent = node.attachment().parent().flatMap(calm::node);
            parent.ifPresent(p -> assertThat(node.attachment().delayNanos())
                    .isGreaterThan(p.attachment().delayNanos()));
        }
    }

    @Test
    void theRootsDeathIsNoticedByAllWhileItIsCalm() {
        WorkloadGroup group = group(true);
        group.crash(0);
        group.simulation().runFor(Duration.ofSeconds(15));
        assertThat(group.treeDefect()).isEmpty();
        assertThat(group.alive())
                .allSatisfy(node -> assertThat(node.attachment().isAttached()).isTrue());
    }

    /** A root that is cut off from its children without being told must not keep them attached by the stream. */
    @Test
    void aCutLinkEndsTheStreamBelowIt() {
        WorkloadGroup group = group(true);
        SimNode inner = group.alive().stream()
                .filter(node -> node.attachment().parent().isPresent())
                .filter(node -> !node.attachment().children().isEmpty())
                .findFirst()
                .orElseThrow();
        int parent = SimNames.index(inner.attachment().parent().orElseThrow());
        group.simulation().cutLink(SimNames.index(inner.id()), parent);
        group.simulation().runFor(Duration.ofMillis(1));
        assertThat(inner.attachment().heartbeatStream()).isNull();
        assertThat(inner.attachment().children().stream()
                        .flatMap(child -> group.node(child).stream())
                        .map(child -> child.attachment().heartbeatStream()))
                .containsOnlyNulls();
        group.simulation().runFor(Duration.ofSeconds(5));
        assertThat(group.treeDefect()).isEmpty();
    }
}
