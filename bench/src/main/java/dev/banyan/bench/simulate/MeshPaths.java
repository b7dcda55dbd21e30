package dev.banyan.bench.simulate;

import dev.banyan.sim.SimNames;
import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reverse path forwarding as in Narada (Chu et al. 2000), as a baseline: a member forwards a
 * packet only if it came from the member's next hop towards the source, and only to neighbours whose next hop towards
 * the source is this member.
 */
final class MeshPaths implements DataPaths {
    private record Arrival(MeshView from, MeshView receiver) {
        Copy copy() {
            return new Copy(SimNames.index(from.self()), SimNames.index(receiver.self()));
        }
    }

    private final TreeMap<Integer, MeshView> views = new TreeMap<>();

    /** @param views each living member's view of the mesh */
    MeshPaths(List<MeshView> views) {
        views.forEach(view -> this.views.put(SimNames.index(view.self()), view));
    }

    /** The members, in ascending order. */
    List<Integer> members() {
        return List.copyOf(views.keySet());
    }

    /** Returns the number of a member's mesh links. */
    int degree(int member) {
        return view(member).map(view -> view.neighbours().size()).orElse(0);
    }

    /**
     * {@inheritDoc}
     *
     * <p>While routes are stale, a member may receive copies that are not on its reverse path. It forwards none of
     * them. These copies come last in the list, so they determine a member's delay only if it receives no other copy.
     */
    @Override
    public List<Copy> copies(int source) {
        List<Copy> copies = new ArrayList<>();
        List<Copy> offRoute = new ArrayList<>();
        Optional<MeshView> sourceView = view(source);
        if (sourceView.isEmpty()) {
            return copies;
        }
        NodeId sourceId = sourceView.get().self();
        BitSet forwarded = new BitSet();
        forwarded.set(source);
        ArrayDeque<Arrival> arrivals = new ArrayDeque<>(arrivalsSentBy(sourceView.get(), sourceId, Optional.empty()));
        while (!arrivals.isEmpty()) {
            Arrival arrival = arrivals.remove();
            Copy copy = arrival.copy();
            NodeId sender = arrival.from().self();
            if (forwarded.get(copy.to()) || !isOnReversePath(arrival.receiver(), sourceId, sender)) {
                offRoute.add(copy);
            } else {
                forwarded.set(copy.to());
                copies.add(copy);
                arrivals.addAll(arrivalsSentBy(arrival.receiver(), sourceId, Optional.of(sender)));
            }
        }
        copies.addAll(offRoute);
        return copies;
    }

    private static boolean isOnReversePath(MeshView receiver, NodeId source, NodeId sender) {
        MeshView.Route routeToSource = receiver.routes().get(source);
        return routeToSource != null && routeToSource.nextHop().equals(sender);
    }

    /** Omits the copies to dead members: these copies load only the sender, which stops them within seconds. */
    private List<Arrival> arrivalsSentBy(MeshView member, NodeId source, Optional<NodeId> from) {
        return member.forwardTo(source, from).stream()
                .flatMap(to -> view(SimNames.index(to)).stream())
                .map(receiver -> new Arrival(member, receiver))
                .toList();
    }

    private Optional<MeshView> view(int member) {
        return Optional.ofNullable(views.get(member));
    }
}
