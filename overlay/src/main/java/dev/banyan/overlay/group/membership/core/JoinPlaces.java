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

/** The addresses, {@code host:port} each, at which a node may find its cluster: seeds and members it knew. */
final class JoinPlaces {
    private final NodeId self;
    private final List<String> seeds;
    private final List<String> former;
    private final int rememberedMax;
    private final OptionalInt turn;
    /** Members known before that did not take their leave, by name, the one heard of last at the end. */
    private final Map<String, String> remembered = new LinkedHashMap<>();

    /** @param former members that the node's former life knew */
    JoinPlaces(NodeId self, List<String> seeds, List<String> former, int rememberedMax) {
        this.self = self;
        this.seeds = List.copyOf(seeds);
        this.former = likeliestFirst(former);
        this.turn = turnAmongAll();
        this.rememberedMax = rememberedMax;
    }

    /**
     * Alternates between the lowest addresses, whose nodes found the cluster after a restart of all, and the members seen last, which are
     * the live ones where addresses change often.
     *
     * @param members the one seen last at the end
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

    /** Who takes its leave is forgotten; who is downed may come back, as this node may. */
    void remember(ClusterPeer peer) {
        remembered.remove(peer.name());
        if (!peer.leaves()) {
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

    /** A node without seeds founded the cluster once; in a later life it does so only if nobody it knew is there. */
    List<String> first() {
        Set<String> places = new LinkedHashSet<>(seeds.isEmpty() ? List.of(self.address()) : seeds);
        places.addAll(former);
        return List.copyOf(places);
    }

    /** Whether this node is the one that founds the cluster if none of the {@link #first} is in one. */
    boolean isFirst() {
        return seeds.isEmpty() || seeds.get(0).equals(self.address());
    }

    /** Whether the address is a seed whose {@link #turn} precedes this node's. */
    boolean isEarlierSeed(String address) {
        int index = seeds.indexOf(address);
        return index >= 0 && !seeds.subList(0, index).contains(self.address());
    }

    /** Whether this node was in a cluster before, or another seed should have founded one. */
    boolean expectsCluster() {
        return !isFirst() || !former.isEmpty();
    }

    /** Without this node itself: it may only found when nobody answers. */
    List<String> toComeBackTo(Collection<NodeId> roots) {
        Set<String> places = new LinkedHashSet<>(seeds);
        roots.stream().filter(root -> !root.isEdge()).forEach(root -> places.add(root.address()));
        places.addAll(likeliestFirst(remembered()));
        places.addAll(former);
        places.remove(self.address());
        return List.copyOf(places);
    }

    /**
     * How many others come before this node if the cluster has to be founded anew: first the seeds in their order, then former members by
     * address, so that all count alike. Empty for a newcomer, whose cluster others found.
     */
    OptionalInt turn() {
        return turn;
    }

    private OptionalInt turnAmongAll() {
        Set<String> order = new LinkedHashSet<>(seeds);
        if (!former.isEmpty()) {
            Set<String> members = new TreeSet<>(former);
            members.add(self.address());
            order.addAll(members);
        }
        int index = new ArrayList<>(order).indexOf(self.address());
        return index < 0 ? OptionalInt.empty() : OptionalInt.of(index);
    }
}
