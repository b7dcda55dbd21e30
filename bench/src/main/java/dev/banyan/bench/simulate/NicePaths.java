package dev.banyan.bench.simulate;

import dev.banyan.sim.SimNames;
import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Forwards as in NICE's paper (Banerjee et al. 2002), for comparison. A member forwards a packet to its peers in all
 * its clusters, except the cluster that the packet came from. The fan-out is unbounded.
 */
final class NicePaths implements DataPaths {
    private final TreeMap<Integer, List<ClusterRoster>> clusters = new TreeMap<>();

    /** @param clusters the clusters of each member, by the member's index; layer 0 first */
    NicePaths(SortedMap<Integer, List<ClusterRoster>> clusters) {
        this.clusters.putAll(clusters);
    }

    @Override
    public List<Copy> copies(int source) {
        List<Copy> copies = new ArrayList<>();
        BitSet reached = new BitSet();
        reached.set(source);
        ArrayDeque<Copy> arrivals = new ArrayDeque<>(List.of(new Copy(source, source)));
        while (!arrivals.isEmpty()) {
            Copy arrival = arrivals.remove();
            for (Copy copy : copiesSentBy(arrival.to(), arrival.from())) {
                copies.add(copy);
                if (!reached.get(copy.to())) {
                    reached.set(copy.to());
                    arrivals.add(copy);
                }
            }
        }
        return copies;
    }

    /** @param from the member that sent the packet; equal to {@code member} at the source */
    private List<Copy> copiesSentBy(int member, int from) {
        List<Copy> copies = new ArrayList<>();
        for (ClusterRoster cluster : clusters.getOrDefault(member, List.of())) {
            List<Integer> clusterMembers =
                    cluster.members().stream().map(SimNames::index).toList();
            if (from == member || !clusterMembers.contains(from)) {
                clusterMembers.stream().filter(o -> o != member).forEach(other -> copies.add(new Copy(member, other)));
            }
        }
        return copies;
    }

    /** Returns the paths over the builders' current clusters. */
    static NicePaths of(SortedMap<NodeId, WatchedBuilder> builders) {
        TreeMap<Integer, List<ClusterRoster>> clusters = new TreeMap<>();
        builders.forEach((node, builder) -> clusters.put(SimNames.index(node), builder.clusters()));
        return new NicePaths(clusters);
    }
}
