package dev.banyan.bench.simulate;

import dev.banyan.tree.latency.LatencyMatrix;
import dev.banyan.tree.latency.Topology;
import dev.banyan.tree.latency.TransitStub;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The locations of the simulated members, and the choice of the source.
 *
 * @param source the member that joins first and is the root
 * @param filledPairs the number of location pairs for which the latency matrix had no round-trip time, and which use
 *     the best path through one other location; 0 without a matrix
 * @param options the command-line options that reproduce this world, besides members and seed
 */
public record SimulationWorld(Topology topology, int source, int filledPairs, List<String> options) {
    public SimulationWorld {
        options = List.copyOf(options);
    }

    /**
     * Places the members in world cities, chosen by the seed. Delays follow from great-circle distances.
     *
     * @param sourceLocation the city of the source; if empty, member 0 is the source
     * @throws IllegalArgumentException if no member is in that city
     */
    public static SimulationWorld ofCities(SimulationPlan plan, Optional<String> sourceLocation) {
        Topology topology = Topology.cities(plan.members(), plan.seed());
        int sourceMember = sourceLocation
                .map(name -> SourceChoice.memberAt(topology, name))
                .orElse(0);
        return new SimulationWorld(topology, sourceMember, 0, sourceOption(sourceLocation));
    }

    /**
     * Places the members in a generated transit-stub graph of routers, which does not depend on the number of members.
     *
     * @param routers the number of routers; see {@link TransitStub#of}
     * @param sourceLocation the router of the source; if empty, member 0 is the source
     * @throws IllegalArgumentException if no member is at that router, or for a wrong number of routers
     */
    public static SimulationWorld ofTransitStub(SimulationPlan plan, int routers, Optional<String> sourceLocation) {
        Topology topology = TransitStub.of(plan.members(), routers, plan.seed());
        int sourceMember = sourceLocation
                .map(name -> SourceChoice.memberAt(topology, name))
                .orElse(0);
        List<String> options =
                new ArrayList<>(List.of("--topology", "transit-stub", "--routers", Integer.toString(routers)));
        options.addAll(sourceOption(sourceLocation));
        return new SimulationWorld(topology, sourceMember, 0, options);
    }

    /**
     * Places the members at the locations of a latency matrix, in the matrix's order.
     *
     * @param file the name of the matrix file, for {@link #options}
     * @param sourceLocation the location of the source; by default, {@link SourceChoice#median}
     * @throws IllegalArgumentException if no member is at that location
     */
    public static SimulationWorld ofMatrix(
            SimulationPlan plan, LatencyMatrix matrix, String file, Optional<String> sourceLocation) {
        Topology topology = Topology.ofMatrix(matrix, plan.members(), plan.seed());
        int sourceMember = sourceLocation
                .map(name -> SourceChoice.memberAt(topology, name))
                .orElseGet(() -> SourceChoice.median(matrix::rttNanos, Math.min(plan.members(), matrix.size())));
        List<String> options = new ArrayList<>(List.of("--rtt", file));
        options.addAll(sourceOption(sourceLocation));
        return new SimulationWorld(topology, sourceMember, matrix.filledCount(), options);
    }

    String sourceLocationName() {
        return topology.locationName(source);
    }

    private static List<String> sourceOption(Optional<String> sourceLocation) {
        return sourceLocation.map(name -> List.of("--source", name)).orElse(List.of());
    }
}
