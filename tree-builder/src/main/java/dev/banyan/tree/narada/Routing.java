package dev.banyan.tree.narada;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the cheapest route through the Narada mesh to every member, from the routes (path vectors) that the
 * neighbours have advertised. A path that leads back through this member is rejected, which prevents loops. A path
 * through a member that has failed or left is rejected too, unless that member left less than {@link
 * NaradaSettings#LEAVE_LINGER} ago.
 */
record Routing(MeshState state) {
    /**
     * Recomputes all routes. If a next hop has changed, the neighbours are told before the periodic refresh. They
     * need to know the next hops because, in the shortest-path tree of a source, this member is the child of its next
     * hop towards that source (reverse-path forwarding).
     */
    void recompute() {
        state.routesStale = false;
        KnownMember[] listed = state.members.listed();
        @Nullable KnownMember[] previousNextHops = new @Nullable KnownMember[listed.length];
        for (int i = 0; i < listed.length; i++) {
            previousNextHops[i] = nextHop(listed[i]);
        }
        for (KnownMember member : state.members.all()) {
            member.routeCost = MeshMessage.NO_ROUTE;
            member.delayMicros = 0;
            member.nextHop = null;
        }
        state.members.self().routeCost = 0;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (neighbour.linkMicros() > 0) {
                adoptCheaperRoutes(neighbour);
            }
        }
        for (int i = 0; i < listed.length; i++) {
            if (previousNextHops[i] != nextHop(listed[i])) {
                state.refreshSoon();
                return;
            }
        }
    }

    private static @Nullable KnownMember nextHop(KnownMember to) {
        return to.nextHop == null ? null : to.nextHop.member;
    }

    private void adoptCheaperRoutes(Neighbour neighbour) {
        adoptIfCheaper(
                neighbour, neighbour.member, -1, neighbour.linkCost() + (neighbour.leaving ? leavingPenalty(0) : 0));
        PathVector vector = neighbour.advertised;
        for (int i = 0; i < vector.size(); i++) {
            KnownMember to = vector.members[i];
            if (!vector.hasRoute(i) || to == state.members.self() || to == neighbour.member) {
                continue;
            }
            // Inspect the hops only if the lower bound shows that the route may be the cheapest.
            int cost = isCheaper(costLowerBound(neighbour, i), to.routeCost)
                    ? costOver(neighbour, i)
                    : MeshMessage.NO_ROUTE;
            if (cost != MeshMessage.NO_ROUTE) {
                adoptIfCheaper(neighbour, to, i, cost);
            }
        }
    }

    /** @param routeIndex the route's index in the neighbour's path vector; -1 for the direct link to the neighbour */
    private static void adoptIfCheaper(Neighbour neighbour, KnownMember to, int routeIndex, int cost) {
        if (isCheaper(cost, to.routeCost)) {
            int delayBeyondNeighbour = routeIndex < 0 ? 0 : neighbour.advertised.delaysMicros[routeIndex];
            to.routeCost = cost;
            to.delayMicros = Math.min(MeshMessage.MAX_COST, neighbour.linkMicros() + delayBeyondNeighbour);
            to.nextHop = neighbour;
            to.indexAtNextHop = routeIndex;
        }
    }

    private static boolean isCheaper(int cost, int known) {
        return known == MeshMessage.NO_ROUTE || cost < known;
    }

    /** Returns a lower bound of {@link #costOver}, without inspecting the hops. */
    private static int costLowerBound(Neighbour neighbour, int routeIndex) {
        return (int)
                Math.min(MeshMessage.MAX_COST, (long) neighbour.advertised.costs[routeIndex] + neighbour.linkCost());
    }

    /** The cost over the neighbour's route with this index; {@code NO_ROUTE} if its path is rejected. */
    private int costOver(Neighbour neighbour, int routeIndex) {
        PathVector vector = neighbour.advertised;
        boolean leaving = neighbour.leaving;
        for (int hop : vector.hops[routeIndex]) {
            KnownMember through = vector.members[hop];
            boolean leftRecently = state.members.isLingering(through);
            if (through == state.members.self() || (!through.isLiving() && !leftRecently)) {
                return MeshMessage.NO_ROUTE;
            }
            leaving |= leftRecently;
        }
        int cost = vector.costs[routeIndex];
        long sum = (long) cost + neighbour.linkCost() + (leaving ? leavingPenalty(cost) : 0);
        return (int) Math.min(MeshMessage.MAX_COST, sum);
    }

    /** Returns the penalty for a route through a leaving member; 0 if the cost already includes it. */
    private static int leavingPenalty(int cost) {
        return cost >= MeshMessage.LEAVING_PENALTY ? 0 : MeshMessage.LEAVING_PENALTY;
    }

    /** Returns the members between this member and the destination, next hop first. */
    static List<KnownMember> hopsTo(KnownMember to) {
        Neighbour via = to.nextHop;
        if (via == null || via.member == to) {
            return List.of();
        }
        List<KnownMember> path = new ArrayList<>();
        path.add(via.member);
        for (int hop : via.advertised.hops[to.indexAtNextHop]) {
            path.add(via.advertised.members[hop]);
        }
        return Collections.unmodifiableList(path);
    }

    /**
     * Returns the consensus cost of a link (Chu, Rao and Zhang 2000): the number of members that this member reaches
     * over the link, or the number that the neighbour reaches over it, whichever is larger.
     */
    int consensusCost(Neighbour neighbour) {
        int ours = 0;
        for (KnownMember member : state.members.listed()) {
            if (member.nextHop == neighbour) {
                ours++;
            }
        }
        int theirs = 0;
        for (int i = 0; i < neighbour.advertised.size(); i++) {
            if (neighbour.advertised.hasNextHop(i, state.members.self())) {
                theirs++;
            }
        }
        return Math.max(ours, theirs);
    }

    /**
     * Whether another neighbour has a route to the given neighbour that avoids this member, so that the mesh stays
     * connected without the link.
     */
    boolean hasDetour(Neighbour neighbour) {
        for (Neighbour other : state.neighbours.values()) {
            if (other != neighbour && !other.leaving) {
                int routeIndex = other.advertised.indexOf(neighbour.member);
                if (routeIndex >= 0
                        && other.advertised.hasRoute(routeIndex)
                        && costOver(other, routeIndex) != MeshMessage.NO_ROUTE) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Returns how much worse the routes would be without the link to the neighbour. Each of this member's routes over
     * the link contributes its saving as a fraction of the alternative route's cost, or 1 if there is no alternative.
     * If the neighbour has more routes over the link than this member has, the sum is scaled up in proportion.
     */
    double lossIfDropped(Neighbour neighbour) {
        int[] detours = costsWithout(neighbour);
        KnownMember[] listed = state.members.listed();
        double loss = 0;
        int ours = 0;
        for (int i = 0; i < listed.length; i++) {
            if (listed[i].nextHop == neighbour) {
                ours++;
                int detour = detours[i];
                loss += detour == MeshMessage.NO_ROUTE ? 1 : (detour - listed[i].routeCost) / (double) detour;
            }
        }
        return loss * Math.max(1, consensusCost(neighbour) / (double) Math.max(1, ours));
    }

    private int[] costsWithout(Neighbour excluded) {
        int[] costs = new int[state.members.listed().length];
        Arrays.fill(costs, MeshMessage.NO_ROUTE);
        for (Neighbour other : state.neighbours.values()) {
            if (other == excluded || other.linkMicros() == 0) {
                continue;
            }
            for (int i = 0; i < other.advertised.size(); i++) {
                KnownMember to = other.advertised.members[i];
                if (!other.advertised.hasRoute(i)
                        || !to.isLiving()
                        || !isCheaper(costLowerBound(other, i), costs[to.listIndex])) {
                    continue;
                }
                int cost = costOver(other, i);
                if (cost != MeshMessage.NO_ROUTE && isCheaper(cost, costs[to.listIndex])) {
                    costs[to.listIndex] = cost;
                }
            }
        }
        return costs;
    }

    /**
     * Returns the neighbour with the lowest {@link #lossIfDropped} whose link may be dropped, or null.
     *
     * @param creationCutoffNanos links that were created after this time are kept
     */
    @Nullable
    Neighbour lowestLossLink(long creationCutoffNanos) {
        Neighbour least = null;
        double leastLoss = Double.MAX_VALUE;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (mayDrop(neighbour, NaradaSettings.MIN_DEGREE, creationCutoffNanos)) {
                double loss = lossIfDropped(neighbour);
                if (loss < leastLoss) {
                    least = neighbour;
                    leastLoss = loss;
                }
            }
        }
        return least;
    }

    private boolean mayDrop(Neighbour neighbour, int neighbourDegreeMin, long creationCutoffNanos) {
        return !neighbour.leaving
                && !state.isNear(neighbour.member)
                && neighbour.member.degree > neighbourDegreeMin
                && neighbour.createdNanos <= creationCutoffNanos
                && hasDetour(neighbour);
    }

    /**
     * Returns the neighbour with the lowest {@link #consensusCost} whose link may be dropped, or null.
     *
     * @param neighbourDegreeMin the link is kept if the neighbour has no more than this many links
     * @param creationCutoffNanos links that were created after this time are kept
     */
    @Nullable
    Neighbour leastUsedLink(int neighbourDegreeMin, long creationCutoffNanos) {
        Neighbour least = null;
        int leastCost = Integer.MAX_VALUE;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (mayDrop(neighbour, neighbourDegreeMin, creationCutoffNanos)) {
                int cost = consensusCost(neighbour);
                if (cost < leastCost) {
                    least = neighbour;
                    leastCost = cost;
                }
            }
        }
        return least;
    }
}
