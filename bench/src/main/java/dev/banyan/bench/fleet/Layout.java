package dev.banyan.bench.fleet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The assignment of nodes to JVMs. Faults kill whole JVMs, so nodes that are killed together, such as the seeds
 * (the core nodes through which the others join), share no JVM with other nodes.
 */
record Layout(List<Jvm> jvms) {
    private static final int STORES_MAX = 2;
    private static final String SEED_PREFIX = "core-";

    /** The purpose of the nodes in a JVM. */
    enum Kind {
        SEEDS,
        /** A quarter of the nodes. The phases {@code kill} and {@code durable} kill all, {@code core} one JVM. */
        QUARTER,
        /** Killed together with {@link #QUARTER} in the phase {@code durable}. */
        SECOND_QUARTER,
        REST
    }

    /**
     * One JVM.
     *
     * @param side the index of its network namespace, 0 or 1; the seeds are on side 0
     */
    record Jvm(String name, Kind kind, int side, List<String> nodes) {}

    /** @param killsHalf whether {@link #killedHalf} is needed, which may require an additional JVM */
    static Layout of(FleetOptions.Nodes nodes, boolean killsHalf) {
        List<String> seeds = names(SEED_PREFIX, nodes.seeds());
        List<String> others = names(nodes.edges() ? "edge-" : "node-", nodes.count() - nodes.seeds());
        int quarter = FleetOptions.Nodes.quarterOf(nodes.count());
        List<Jvm> jvms = new ArrayList<>();
        addJvms(jvms, Kind.SEEDS, seeds, nodes.perJvm());
        addJvms(jvms, Kind.QUARTER, others.subList(0, quarter), nodes.perJvm());
        int half = killsHalf ? Math.max(quarter, Math.min(nodes.count() / 2, others.size() - 1)) : quarter;
        addJvms(jvms, Kind.SECOND_QUARTER, others.subList(quarter, half), nodes.perJvm());
        addJvms(jvms, Kind.REST, others.subList(half, others.size()), nodes.perJvm());
        return new Layout(List.copyOf(jvms));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    /** Spreads nodes evenly over as few JVMs as possible. JVMs without seeds alternate between the sides. */
    private static void addJvms(List<Jvm> jvms, Kind kind, List<String> nodes, int perJvm) {
        int count = Math.ceilDiv(nodes.size(), perJvm);
        for (int i = 0; i < count; i++) {
            List<String> jvmNodes = nodes.subList(i * nodes.size() / count, (i + 1) * nodes.size() / count);
            int side = kind == Kind.SEEDS || jvms.getLast().side() == 1 ? 0 : 1;
            jvms.add(new Jvm(perJvm == 1 ? jvmNodes.getFirst() : "jvm-" + (jvms.size() + 1), kind, side, jvmNodes));
        }
    }

    List<Jvm> of(Kind kind) {
        return jvms.stream().filter(jvm -> jvm.kind() == kind).toList();
    }

    /** Returns the JVMs that the phase {@code durable} kills: up to half of the nodes, never a seed or the source. */
    List<Jvm> killedHalf() {
        return Stream.concat(of(Kind.QUARTER).stream(), of(Kind.SECOND_QUARTER).stream())
                .toList();
    }

    /** Returns the nodes that store the durable topic. */
    List<String> stores() {
        return nodesOf(of(Kind.SEEDS)).stream().limit(STORES_MAX).toList();
    }

    List<Jvm> onSide(int side) {
        return jvms.stream().filter(jvm -> jvm.side() == side).toList();
    }

    /** Returns the JVM of the {@link #source}. */
    Jvm sourceJvm() {
        return jvms.getLast();
    }

    /** Returns the node that sends files, publishes messages and lists members. Only phase {@code restart} kills it. */
    String source() {
        return sourceJvm().nodes().getLast();
    }

    /** Returns the node that is made the root if the phase {@code kill} is selected, so that the root is killed. */
    String preferredRoot() {
        return of(Kind.QUARTER).getFirst().nodes().getFirst();
    }

    static List<String> nodesOf(Collection<Jvm> jvms) {
        return jvms.stream().flatMap(jvm -> jvm.nodes().stream()).toList();
    }
}
