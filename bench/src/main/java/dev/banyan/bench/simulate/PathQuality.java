package dev.banyan.bench.simulate;

import dev.banyan.tree.latency.Topology;
import dev.banyan.tree.latency.TransitStub;
import dev.banyan.tree.sim.Percentiles;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Traces one packet along {@link DataPaths}, recording each member's delay and the copies on each physical link. */
final class PathQuality {
    private static final long UNREACHED = -1;

    private final Topology topology;
    private final @Nullable TransitStub routerGraph;
    private final int source;
    private final long[] delayNanos;
    private final int[] physicalHops;
    private final int[] copiesSent;
    private final int[] copiesOnLink;

    private PathQuality(Topology topology, int source) {
        this.topology = topology;
        this.routerGraph = topology instanceof TransitStub graph ? graph : null;
        this.source = source;
        this.delayNanos = new long[topology.size()];
        Arrays.fill(delayNanos, UNREACHED);
        delayNanos[source] = 0;
        this.physicalHops = new int[topology.size()];
        this.copiesSent = new int[topology.size()];
        this.copiesOnLink = new int[routerGraph == null ? 0 : routerGraph.linkCount()];
    }

    static PathQuality of(Topology topology, int source, DataPaths paths) {
        PathQuality quality = new PathQuality(topology, source);
        paths.copies(source).forEach(quality::recordCopy);
        return quality;
    }

    private void recordCopy(DataPaths.Copy copy) {
        copiesSent[copy.from()]++;
        boolean isFirstCopy = delayNanos[copy.to()] == UNREACHED;
        if (isFirstCopy) {
            delayNanos[copy.to()] = delayNanos[copy.from()] + topology.oneWayNanos(copy.from(), copy.to());
            physicalHops[copy.to()] = physicalHops[copy.from()];
        }
        if (routerGraph != null) {
            routerGraph.forEachLink(copy.from(), copy.to(), link -> {
                copiesOnLink[link]++;
                physicalHops[copy.to()] += isFirstCopy ? 1 : 0;
            });
        }
    }

    /** Whether the member gets the packet; the source always does. */
    boolean isReached(int member) {
        return delayNanos[member] != UNREACHED;
    }

    /** The number of members that get the packet, including the source. */
    int reachedCount() {
        return (int) Arrays.stream(delayNanos).filter(d -> d != UNREACHED).count();
    }

    /** The mean delay to the reached members other than the source; 0 if there are none. */
    double meanDelayNanos() {
        return reachedRecipients().mapToLong(m -> delayNanos[m]).average().orElse(0);
    }

    /** The largest delay to a reached member other than the source; 0 if there is none. */
    long maxDelayNanos() {
        return reachedRecipients().mapToLong(m -> delayNanos[m]).max().orElse(0);
    }

    /** Returns each reached recipient's stretch: its path delay divided by its direct delay, unless the latter is 0. */
    double[] stretches() {
        return reachedRecipients()
                .filter(m -> topology.oneWayNanos(source, m) > 0)
                .mapToDouble(m -> (double) delayNanos[m] / topology.oneWayNanos(source, m))
                .toArray();
    }

    PathMetrics metrics() {
        Percentiles stretch = Rounded.percentilesOrZero(stretches());
        Percentiles outDegree = percentilesOfNonZero(copiesSent);
        Percentiles linkStress = routerGraph == null ? outDegree : percentilesOfNonZero(copiesOnLink);
        BigDecimal hopsMean = routerGraph == null
                ? null
                : Rounded.of(reachedRecipients()
                        .mapToLong(m -> physicalHops[m])
                        .average()
                        .orElse(0));
        return new PathMetrics(
                reachedCount(),
                Rounded.of(stretch.at(50)),
                Rounded.of(stretch.at(90)),
                Rounded.of(stretch.max()),
                Rounded.of(linkStress.mean()),
                (int) linkStress.max(),
                Rounded.of(outDegree.mean()),
                (int) outDegree.max(),
                hopsMean);
    }

    private IntStream reachedRecipients() {
        return IntStream.range(0, delayNanos.length).filter(m -> m != source && isReached(m));
    }

    private static Percentiles percentilesOfNonZero(int[] counts) {
        return Rounded.percentilesOrZero(
                Arrays.stream(counts).filter(c -> c > 0).asDoubleStream().toArray());
    }
}
