package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The control addresses at which a node may find its cluster: its seeds, and the members that it has known. */
final class JoinAddresses {
    private final NodeId self;
    private final List<String> formerMembers;
    private final int rememberedMax;
    private final Set<String> formerMemberSet;
    /** By name, the addresses of known members that have not left gracefully; the most recently seen last. */
    private final Map<String, String> remembered = new LinkedHashMap<>();

    private SeedList seeds;

    /** @param formerMembers the members that the node's previous incarnation knew */
    JoinAddresses(NodeId self, SeedList seeds, List<String> formerMembers, int rememberedMax) {
        this.self = self;
        this.seeds = seeds;
        this.formerMembers = likeliestFirst(formerMembers);
        this.formerMemberSet = new LinkedHashSet<>(formerMembers);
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

    void setSeeds(SeedList latest) {
        seeds = latest;
    }

    /**
     * The control addresses of the seeds, which may include this node.
     *
     * @param responds whether a node is known to be running at exactly this address
     */
    List<String> seeds(Predicate<String> responds) {
        // A former member's name spares its IP address a probe. Its IP address must not rule out a configured name.
        List<String> listed = seeds.listed();
        return seeds.controlAddresses(address -> address.equals(self.address())
                || responds.test(address)
                || (formerMemberSet.contains(address) && listed.contains(address)));
    }

    /** Whether this node is among its own seeds, or has none. */
    boolean isOwnSeed() {
        return seeds.seeds().isEmpty() || seeds(_ -> false).contains(self.address());
    }

    /** See {@link SeedList#awaitsDiscovery}. */
    boolean awaitsDiscovery() {
        return seeds.awaitsDiscovery();
    }

    int formerCount() {
        return formerMembers.size();
    }

    List<String> remembered() {
        return List.copyOf(remembered.values());
    }

    /** The other nodes to probe, the most likely first. See {@link #seeds} for {@code responds}. */
    List<String> candidates(Collection<NodeId> roots, Predicate<String> responds) {
        Set<String> addresses = new LinkedHashSet<>(seeds(responds));
        roots.stream().filter(root -> !root.isEdge()).forEach(root -> addresses.add(root.address()));
        addresses.addAll(likeliestFirst(remembered()));
        addresses.addAll(formerMembers);
        addresses.remove(self.address());
        return List.copyOf(addresses);
    }
}
