package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.sim.SimDelay;
import dev.banyan.tree.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A simulated group whose first members accept connections, and whose others only dial out. Up to three are core nodes. */
final class OutboundGroup {
    static final long UPLINK = 100_000_000;

    final WorkloadGroup group;
    final Simulation simulation;
    final SplittableRandom random;
    final List<TreeEvent> events = new ArrayList<>();

    private final int reachable;
    private final int size;
    private final Class<?> test;

    /** The nodes are 1 to 5 ms apart, and none is running yet. */
    OutboundGroup(long seed, int reachable, int outbound, Class<?> test) {
        this(seed, reachable, outbound, test, SimGroups.settings(4));
    }

    OutboundGroup(long seed, int reachable, int outbound, Class<?> test, SimGroupSettings settings) {
        this.reachable = reachable;
        this.size = reachable + outbound;
        this.test = test;
        this.random = new SplittableRandom(seed);
        double[] x = random.doubles(size + 1).toArray();
        SimDelay delay = (a, b) -> 1_000_000 + (long) (4_000_000 * Math.abs(x[a] - x[b]));

        this.group = new WorkloadGroup(seed, settings, delay, settings.builder()::create, new CodecSizes());
        this.simulation = group.simulation();
        group.useEdgeNodes(IntStream.range(0, Math.min(3, reachable)).boxed().toList());
        group.observe((now, node, event) -> {
            events.add(event);
            if (event instanceof TreeEvent.RootChanged changed) {
                assertThat(changed.root().isDialable()).as(rerun()).isTrue();
            }
        });
    }

    /** Starts all nodes within one second, in random order, and runs for so long. */
    OutboundGroup startAll(Duration duration) {
        for (int i = 0; i < size; i++) {
            int index = i;
            simulation.at(random.nextLong(1_000_000_000), "start", () -> start(index));
        }
        simulation.runFor(duration);
        return this;
    }

    /** Starts all nodes, and waits until they form one tree. */
    OutboundGroup formTree() {
        startAll(Duration.ofSeconds(12));
        awaitOneTree(Duration.ofSeconds(30));
        simulation.runFor(Duration.ofSeconds(1));
        return this;
    }

    void start(int index) {
        var _ = index < reachable ? group.join(index, 0) : group.joinOutbound(index);
    }

    void limitUplinks() {
        IntStream.range(0, size).forEach(index -> simulation.limitUplink(index, UPLINK));
    }

    SimNode node(int index) {
        return group.node(index).orElseThrow();
    }

    int parentOf(int index) {
        return SimNames.index(node(index).attachment().parent().orElseThrow());
    }

    /** The indices of the members that only dial out. */
    List<Integer> outbound() {
        return IntStream.range(reachable, size).boxed().toList();
    }

    /** The outbound slots in use at each running member that accepts connections. */
    List<Integer> loads() {
        return group.alive().stream()
                .filter(node -> node.id().isDialable())
                .map(node -> node.attachment().usedOutboundSlots())
                .toList();
    }

    void awaitOneTree(Duration atMost) {
        run(() -> group.treeDefect().isEmpty(), atMost);
        assertThat(group.treeDefect()).as(rerun()).isEmpty();
    }

    /** Runs until the condition holds, and returns how many seconds that took. */
    double await(String what, BooleanSupplier condition, Duration atMost) {
        double seconds = run(condition, atMost);
        assertThat(condition.getAsBoolean()).as("%s; %s", what, rerun()).isTrue();
        return seconds;
    }

    private double run(BooleanSupplier condition, Duration atMost) {
        long began = simulation.nowNanos();
        while (!condition.getAsBoolean() && simulation.nowNanos() - began < atMost.toNanos()) {
            simulation.runFor(Duration.ofMillis(20));
        }
        return (simulation.nowNanos() - began) / 1e9;
    }

    String rerun() {
        return SimGroups.rerun(simulation, test);
    }
}
