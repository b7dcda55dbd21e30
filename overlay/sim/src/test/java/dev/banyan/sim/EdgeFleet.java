package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A simulated group of three core nodes and many edge nodes, with what each member's table lists. */
final class EdgeFleet implements SimValues {
    static final List<Integer> CORES = List.of(0, 1, 2);

    private static final long SECOND = 1_000_000_000L;

    final WorkloadGroup group;
    final Simulation simulation;

    private final int size;
    private final SplittableRandom random;
    /** By index: the members that this one lists as alive. */
    private final List<BitSet> listed = new ArrayList<>();

    private long falselyGone;

    /** The nodes are 1 to 30 ms apart, and none is running yet. */
    EdgeFleet(long seed, int size) {
        this.size = size;
        this.random = new SplittableRandom(seed);
        double[] x = random.doubles(size).toArray();
        double[] y = random.doubles(size).toArray();
        SimDelay delay = (a, b) -> 1_000_000 + (long) (15_000_000 * (Math.abs(x[a] - x[b]) + Math.abs(y[a] - y[b])));
        SimGroupSettings settings = SimGroups.settings(4);
        this.group = new WorkloadGroup(seed, settings, delay, SimGroups.nice(settings.nice()), new CodecSizes());
        this.simulation = group.simulation();
        group.useEdgeNodes(CORES);
        group.watchValues(this);
        IntStream.range(0, size).forEach(index -> listed.add(new BitSet()));
    }

    @Override
    public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {
        if (entry.table().equals(MemberEntry.TABLE)) {
            int owner = SimNames.index(entry.owner());
            listed.get(SimNames.index(member)).set(owner, alive && entry.value().isPresent());
            falselyGone += !alive && group.nodeAt(owner) != null ? 1 : 0;
        }
    }

    @Override
    public void forgotten(long nowNanos, NodeId member, Entry entry) {
        if (entry.table().equals(MemberEntry.TABLE)) {
            listed.get(SimNames.index(member)).clear(SimNames.index(entry.owner()));
        }
    }

    /** How often some member has been told that a running member is gone. */
    long falselyGone() {
        return falselyGone;
    }

    boolean lists(int member, int other) {
        return listed.get(member).get(other);
    }

    /** Starts all nodes within one second, in random order. */
    void startAll() {
        long began = simulation.nowNanos();
        IntStream.range(0, size)
                .forEach(index -> simulation.at(began + random.nextLong(SECOND), "start", () -> start(index)));
        simulation.runUntil(began + SECOND);
    }

    void start(int index) {
        listed.get(index).clear();
        group.join(index, 0);
    }

    /** Kills the members that are first among everybody's contacts: the core nodes and the oldest edge nodes. */
    void killOldest(int count) {
        group.alive().stream()
                .sorted(Comparator.comparing((SimNode node) -> node.id().isEdge())
                        .thenComparingLong(node -> node.id().incarnation()))
                .limit(count)
                .forEach(node -> group.crash(node.index()));
    }

    /** Splits the running nodes at random, with about that share on the first side. */
    void partition(double share) {
        List<Integer> left = new ArrayList<>();
        List<Integer> right = new ArrayList<>();
        group.alive().forEach(node -> (random.nextDouble() < share ? left : right).add(node.index()));
        simulation.partition(left, right);
    }

    /** Runs until the links across a partition have timed out, after which the engine can skip pings again. */
    void settlePartition() {
        for (int second = 0; !simulation.settlePartitions(); second++) {
            assertThat(second)
                    .as("seconds for which a link crosses the partition")
                    .isLessThan(60);
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    /** Runs until there is one tree and every member lists exactly the running members, and returns how long that took. */
    Duration settle(Duration atMost) {
        return settle(atMost, state -> {});
    }

    /** @param progress receives what is still wrong, every five virtual seconds */
    Duration settle(Duration atMost, Consumer<String> progress) {
        long began = simulation.nowNanos();
        while (unsettled().isPresent() && simulation.nowNanos() - began < atMost.toNanos()) {
            long seconds = (simulation.nowNanos() - began) / SECOND;
            if (seconds % 5 == 0) {
                progress.accept("  after " + seconds + " s: " + roots() + " roots, " + simulation.eventCount()
                        + " events; " + unsettled().orElseThrow());
            }
            simulation.runFor(Duration.ofSeconds(1));
        }
        assertSettled();
        return Duration.ofNanos(simulation.nowNanos() - began);
    }

    void assertSettled() {
        assertThat(unsettled())
                .as(
                        "at %d s; %s",
                        simulation.nowNanos() / SECOND, SimGroups.rerun(simulation, EdgeSimulationTest.class))
                .isEmpty();
    }

    Optional<String> unsettled() {
        return group.treeDefect().or(this::wrongList);
    }

    Optional<String> wrongList() {
        BitSet running = new BitSet();
        group.alive().forEach(node -> running.set(node.index()));
        return running.stream()
                .filter(index -> !listed.get(index).equals(running))
                .mapToObj(index -> {
                    BitSet wrong = (BitSet) listed.get(index).clone();
                    wrong.xor(running);
                    return "n" + index + " is wrong about " + wrong.cardinality() + " members, such as n"
                            + wrong.nextSetBit(0);
                })
                .findFirst();
    }

    long roots() {
        return group.alive().stream()
                .filter(node -> node.attachment().isAttached()
                        && node.attachment().parent().isEmpty())
                .count();
    }
}
