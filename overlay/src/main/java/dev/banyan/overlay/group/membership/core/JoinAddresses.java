package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** The control addresses at which a node may find its cluster: its seeds, and the members that it has known. */
final class JoinAddresses {
    private final NodeId self;
    private final List<String> seeds;
    private final List<String> formerMembers;
    private final int rememberedMax;
    private final OptionalInt foundingTurn;
    /** By name, the addresses of known members that have not left gracefully; the most recently seen last. */
    private final Map<String, String> remembered = new LinkedHashMap<>();

    /** @param formerMembers the members that the node's previous incarnation knew */
    JoinAddresses(NodeId self, List<String> seeds, List<String> formerMembers, int rememberedMax) {
        this.self = self;
        this.seeds = List.copyOf(seeds);
        this.formerMembers = likeliestFirst(formerMembers);
        this.foundingTurn = computeFoundingTurn();
        this.rememberedMax = rememberedMax;
    }

    /**
     * Interleaves two orders: lowest address first, because those nodes re-create the cluster after all nodes have
     * restarted, and most recently seen first, because those are most likely to be alive if addresses change often.
     *
     * @param members the most recently seen last
     */
    private static List<String> likeliestFirst(List<String> members) {
        List<String> sorted = members.stream().sorted().toList();
        Set<String> order = new LinkedHashSet<>();
        for (int i = 0; i < members.size(); i++) {
            order.add(sorted.get(i));
            order.add(members.get(members.size() - 1 - i));
        }
        return List.copyOf(order);
    }

    /** Records a member's address, or forgets it if the member is leaving gracefully. A downed member is kept, because it may return. */
    void remember(ClusterPeer peer) {
        remembered.remove(peer.name());
        if (!peer.leaving()) {
            remembered.put(peer.name(), peer.address());
            if (remembered.size() > rememberedMax) {
                remembered.remove(remembered.keySet().iterator().next());
            }
        }
    }

    List<String> seeds() {
        return seeds;
    }

    List<String> remembered() {
        return List.copyOf(remembered.values());
    }

    /** The addresses for a starting node: its seeds, or its own address if it has no seeds, and then the former members. */
    List<String> forStart() {
        Set<String> addresses = new LinkedHashSet<>(seeds.isEmpty() ? List.of(self.address()) : seeds);
        addresses.addAll(formerMembers);
        return List.copyOf(addresses);
    }

    /** Whether this node is the first that may found (create) the cluster: it is the first seed, or has no seeds. */
    boolean isFirstSeed() {
        return seeds.isEmpty() || seeds.getFirst().equals(self.address());
    }

    /** Whether the address is a seed whose {@link #foundingTurn} precedes this node's. */
    boolean isEarlierSeed(String address) {
        int index = seeds.indexOf(address);
        return index >= 0 && !seeds.subList(0, index).contains(self.address());
    }

    /** Whether this node was in a cluster before, or another seed should have founded one. */
    boolean expectsCluster() {
        return !isFirstSeed() || !formerMembers.isEmpty();
    }

    /** The other nodes to probe once this node has been a member, the most likely first. */
    List<String> forRejoin(Collection<NodeId> roots) {
        Set<String> addresses = new LinkedHashSet<>(seeds);
        roots.stream().filter(root -> !root.isEdge()).forEach(root -> addresses.add(root.address()));
        addresses.addAll(likeliestFirst(remembered()));
        addresses.addAll(formerMembers);
        addresses.remove(self.address());
        return List.copyOf(addresses);
    }

    /**
     * This node's index (from 0) in the order of founding: first the seeds as configured, then the former members by
     * address, so that all nodes agree. Empty for a new node that is not a seed; it founds a cluster only if it has no
     * seeds.
     */
    OptionalInt foundingTurn() {
        return foundingTurn;
    }

    private OptionalInt computeFoundingTurn() {
        Set<String> order = new LinkedHashSet<>(seeds);
        if (!formerMembers.isEmpty()) {
            Set<String> members = new TreeSet<>(formerMembers);
            members.add(self.address());
            order.addAll(members);
        }
        int index = new ArrayList<>(order).indexOf(self.address());
        return index < 0 ? OptionalInt.empty() : OptionalInt.of(index);
    }
}
