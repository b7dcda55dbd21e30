package dev.banyan.tree.narada;

import java.util.List;

/** A neighbour's routes to all members that it knows, as of its last refresh. */
final class PathVector {
    /** The vector of a neighbour that has not advertised any routes yet. */
    static final PathVector EMPTY = new PathVector(0, new KnownMember[0], new int[0], new int[0], new int[0][]);

    final int digest;
    final KnownMember[] members;
    final int[] delaysMicros;
    final int[] costs;
    /** For each destination, the indices in {@link #members} of the intermediate hops, next hop first. */
    final int[][] hops;

    private PathVector(int digest, KnownMember[] members, int[] delaysMicros, int[] costs, int[][] hops) {
        this.digest = digest;
        this.members = members;
        this.delaysMicros = delaysMicros;
        this.costs = costs;
        this.hops = hops;
    }

    /** Creates a vector from a refresh; {@code routes} must be in the order of {@code members}. */
    static PathVector of(int digest, KnownMember[] members, List<MeshMessage.Route> routes) {
        int[] delays = new int[members.length];
        int[] costs = new int[members.length];
        int[][] hops = new int[members.length][];
        for (int i = 0; i < members.length; i++) {
            MeshMessage.Route route = routes.get(i);
            delays[i] = route.delayMicros();
            costs[i] = route.cost();
            hops[i] = new int[route.hops().size()];
            for (int hop = 0; hop < hops[i].length; hop++) {
                hops[i][hop] = route.hops().get(hop);
            }
        }
        return new PathVector(digest, members, delays, costs, hops);
    }

    int size() {
        return members.length;
    }

    boolean hasRoute(int index) {
        return costs[index] != MeshMessage.NO_ROUTE;
    }

    /** Whether {@code hop} is the next hop, possibly the destination itself, of the route at {@code index}. */
    boolean hasNextHop(int index, KnownMember hop) {
        int[] path = hops[index];
        return hasRoute(index) && (path.length == 0 ? members[index] : members[path[0]]) == hop;
    }

    /** Returns the member's index in {@link #members}, or -1 if it is absent. */
    int indexOf(KnownMember member) {
        for (int i = 0; i < members.length; i++) {
            if (members[i] == member) {
                return i;
            }
        }
        return -1;
    }
}
