package dev.banyan.bench.simulate;

import dev.banyan.tree.latency.Topology;
import dev.banyan.tree.sim.Percentiles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/** Computes the {@link MeshMetrics} of Narada's mesh, by tracing one packet from each member to all others. */
final class MeshQuality {
    private final List<Integer> degrees;
    private final List<double[]> relativeDelays = new ArrayList<>();
    private final List<PathMetrics> trees = new ArrayList<>();

    private MeshQuality(MeshPaths paths) {
        this.degrees = paths.members().stream().map(paths::degree).toList();
    }

    static MeshQuality of(Topology topology, MeshPaths paths) {
        MeshQuality quality = new MeshQuality(paths);
        for (int source : paths.members()) {
            PathQuality tree = PathQuality.of(topology, source, paths);
            quality.relativeDelays.add(tree.stretches());
            quality.trees.add(tree.metrics());
        }
        return quality;
    }

    /** Returns the relative delay penalty (RDP), or stretch, of each pair: delay in the mesh / direct delay. */
    double[] relativeDelays() {
        return relativeDelays.stream().flatMapToDouble(Arrays::stream).toArray();
    }

    MeshMetrics metrics() {
        Percentiles rdp = Rounded.percentilesOrZero(relativeDelays());
        Percentiles degree = Rounded.percentilesOrZero(
                degrees.stream().mapToDouble(Integer::doubleValue).toArray());
        Percentiles stressMax = Rounded.percentilesOrZero(
                trees.stream().mapToDouble(PathMetrics::stressMax).toArray());
        DoubleStream stressMeans =
                trees.stream().mapToDouble(t -> t.stressMean().doubleValue());
        return new MeshMetrics(
                Rounded.of(degree.mean()),
                (int) degree.max(),
                Rounded.of(fractionOfPairsReached()),
                Rounded.of(rdp.at(50)),
                Rounded.of(rdp.at(90)),
                Rounded.of(rdp.max()),
                Rounded.of(stressMeans.average().orElse(0)),
                Rounded.of(stressMax.mean()),
                (int) stressMax.max());
    }

    private double fractionOfPairsReached() {
        int members = trees.size();
        long reached = trees.stream().mapToLong(tree -> tree.reached() - 1).sum();
        return members < 2 ? 1 : reached / ((double) members * (members - 1));
    }
}
