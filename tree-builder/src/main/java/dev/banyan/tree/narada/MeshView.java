package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of one member's view of the mesh, and of the forwarding decisions that follow from that view. Each source
 * of packets has a shortest-path tree, along which its packets would travel by reverse-path forwarding. No data is
 * actually forwarded; simulations use this view to evaluate the mesh.
 *
 * @param self the member
 * @param neighbours the member's mesh neighbours, ordered by ID
 * @param routes the member's route to every other reachable member, ordered by ID
 * @param neighboursBehind for each source, the neighbours whose next hop towards that source is this member
 */
public record MeshView(
        NodeId self, List<NodeId> neighbours, Map<NodeId, Route> routes, Map<NodeId, List<NodeId>> neighboursBehind) {
    /**
     * The route to a member.
     *
     * @param delayNanos the measured one-way delay along the mesh
     * @param path the members on the route, from the next hop to the destination
     */
    public record Route(long delayNanos, List<NodeId> path) {
        public Route {
            path = List.copyOf(path);
        }

        /** Returns the first member on the route. */
        public NodeId nextHop() {
            return path.getFirst();
        }
    }

    /**
     * Returns the neighbours to which this member would forward a packet.
     *
     * @param source the member that originated the packet
     * @param from the neighbour that delivered the packet; empty at the source
     * @return an empty list if the packet did not arrive from this member's next hop towards the source
     */
    public List<NodeId> forwardTo(NodeId source, Optional<NodeId> from) {
        if (!source.equals(self)) {
            Route back = routes.get(source);
            if (back == null || !from.equals(Optional.of(back.nextHop()))) {
                return List.of();
            }
        }
        return neighboursBehind.getOrDefault(source, List.of());
    }

    static MeshView of(MeshState state) {
        Map<NodeId, Route> routes = new LinkedHashMap<>();
        for (KnownMember member : state.members.listed()) {
            if (member.nextHop != null) {
                List<NodeId> path = new ArrayList<>();
                Routing.hopsTo(member).forEach(hop -> path.add(hop.id));
                path.add(member.id);
                routes.put(member.id, new Route(member.delayMicros * 1000L, path));
            }
        }
        Map<NodeId, List<NodeId>> behind = new LinkedHashMap<>();
        for (Neighbour neighbour : state.neighbours.values()) {
            PathVector vector = neighbour.advertised;
            for (int i = 0; i < vector.size(); i++) {
                boolean isRouteToItself = vector.members[i] == neighbour.member;
                if (!isRouteToItself && vector.hasNextHop(i, state.members.self())) {
                    behind.computeIfAbsent(vector.members[i].id, _ -> new ArrayList<>())
                            .add(neighbour.member.id);
                }
            }
        }
        return new MeshView(state.self, List.copyOf(state.neighbours.keySet()), routes, behind);
    }
}
