package dev.banyan.tree.narada;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the cheapest route through the Narada mesh to every member, from the routes (path vectors) that the
 * neighbours have advertised. A path that leads back through this member is rejected, which prevents loops. A path
 * through a member that has failed or left is rejected too, unless that member left less than {@link
 * NaradaSettings#LEAVE_LINGER} ago.
 */
final class Routing {
    private final MeshState state;

    Routing(MeshState state) {
        this.state = state;
    }

    /**
     * Recomputes all routes. If a next hop has changed, the neighbours are updated ahead of the periodic update. They
     * need to know the next hops because, in the shortest-path tree of a source, this member is the child of its next
     * hop towards that source (reverse-path forwarding).
     */
    void recompute() {
        state.routesDue = false;
        Known[] listed = state.members.listed();
        @Nullable Known[] nextHops = new @Nullable Known[listed.length];
        for (int i = 0; i < listed.length; i++) {
            nextHops[i] = nextHop(listed[i]);
        }
        for (Known member : state.members.all()) {
            member.cost = MeshMessage.NO_ROUTE;
            member.delayMicros = 0;
            member.via = null;
        }
        state.members.self().cost = 0;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (neighbour.linkMicros() > 0) {
                offerRoutesOver(neighbour);
            }
        }
        for (int i = 0; i < listed.length; i++) {
            if (nextHops[i] != nextHop(listed[i])) {
                state.updateSoon();
                return;
            }
        }
    }

    private static @Nullable Known nextHop(Known to) {
        return to.via == null ? null : to.via.member;
    }

    private void offerRoutesOver(Neighbour neighbour) {
        offerRoute(neighbour, neighbour.member, -1, neighbour.linkCost() + (neighbour.leaving ? transientCost(0) : 0));
        PathVector vector = neighbour.vector;
        for (int i = 0; i < vector.size(); i++) {
            Known to = vector.members[i];
            if (!vector.reaches(i) || to == state.members.self() || to == neighbour.member) {
                continue;
            }
            // Inspect the hops only if the lower bound shows that the route may be the cheapest.
            int cost = isCheaper(leastCostOver(neighbour, i), to.cost) ? costOver(neighbour, i) : MeshMessage.NO_ROUTE;
            if (cost != MeshMessage.NO_ROUTE) {
                offerRoute(neighbour, to, i, cost);
            }
        }
    }

    private static void offerRoute(Neighbour neighbour, Known to, int position, int cost) {
        if (isCheaper(cost, to.cost)) {
            int beyond = position < 0 ? 0 : neighbour.vector.delaysMicros[position];
            to.cost = cost;
            to.delayMicros = Math.min(MeshMessage.MAX_COST, neighbour.linkMicros() + beyond);
            to.via = neighbour;
            to.viaPosition = position;
        }
    }

    private static boolean isCheaper(int cost, int known) {
        return known == MeshMessage.NO_ROUTE || cost < known;
    }

    /** Returns a lower bound of {@link #costOver}, without inspecting the hops. */
    private static int leastCostOver(Neighbour neighbour, int position) {
        return (int) Math.min(MeshMessage.MAX_COST, (long) neighbour.vector.costs[position] + neighbour.linkCost());
    }

    private int costOver(Neighbour neighbour, int position) {
        PathVector vector = neighbour.vector;
        boolean leaving = neighbour.leaving;
        for (int hop : vector.hops[position]) {
            Known through = vector.members[hop];
            boolean lingers = state.members.isLingering(through);
            if (through == state.members.self() || (!through.isLiving() && !lingers)) {
                return MeshMessage.NO_ROUTE;
            }
            leaving |= lingers;
        }
        int cost = vector.costs[position];
        long sum = (long) cost + neighbour.linkCost() + (leaving ? transientCost(cost) : 0);
        return (int) Math.min(MeshMessage.MAX_COST, sum);
    }

    /** Returns the penalty for a route through a leaving member; 0 if the cost already includes it. */
    private static int transientCost(int cost) {
        return cost >= MeshMessage.TRANSIENT_COST ? 0 : MeshMessage.TRANSIENT_COST;
    }

    /** Returns the members between this member and the destination, next hop first. */
    static List<Known> between(Known to) {
        Neighbour via = to.via;
        if (via == null || via.member == to) {
            return List.of();
        }
        List<Known> path = new ArrayList<>();
        path.add(via.member);
        for (int hop : via.vector.hops[to.viaPosition]) {
            path.add(via.vector.members[hop]);
        }
        return path;
    }

    /**
     * Returns the consensus cost of a link (Chu, Rao and Zhang 2000): the number of members that this member reaches
     * over the link, or the number that the neighbour reaches over it, whichever is larger.
     */
    int consensusCost(Neighbour neighbour) {
        int ours = 0;
        for (Known member : state.members.listed()) {
            if (member.via == neighbour) {
                ours++;
            }
        }
        int theirs = 0;
        for (int i = 0; i < neighbour.vector.size(); i++) {
            if (neighbour.vector.beginsWith(i, state.members.self())) {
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
                int position = other.vector.position(neighbour.member);
                if (position >= 0
                        && other.vector.reaches(position)
                        && costOver(other, position) != MeshMessage.NO_ROUTE) {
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
    double loss(Neighbour neighbour) {
        int[] detours = costsWithout(neighbour);
        Known[] listed = state.members.listed();
        double loss = 0;
        int ours = 0;
        for (int i = 0; i < listed.length; i++) {
            if (listed[i].via == neighbour) {
                ours++;
                int detour = detours[i];
                loss += detour == MeshMessage.NO_ROUTE ? 1 : (detour - listed[i].cost) / (double) detour;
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
            for (int i = 0; i < other.vector.size(); i++) {
                Known to = other.vector.members[i];
                if (!other.vector.reaches(i)
                        || !to.isLiving()
                        || !isCheaper(leastCostOver(other, i), costs[to.position])) {
                    continue;
                }
                int cost = costOver(other, i);
                if (cost != MeshMessage.NO_ROUTE && isCheaper(cost, costs[to.position])) {
                    costs[to.position] = cost;
                }
            }
        }
        return costs;
    }

    /**
     * Returns the neighbour with the lowest {@link #loss} whose link may be dropped, or null.
     *
     * @param settledBeforeNanos links that were created after this time are kept
     */
    @Nullable
    Neighbour lowestLoss(long settledBeforeNanos) {
        Neighbour least = null;
        double leastLoss = Double.MAX_VALUE;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (mayDrop(neighbour, NaradaSettings.MIN_DEGREE, settledBeforeNanos)) {
                double loss = loss(neighbour);
                if (loss < leastLoss) {
                    least = neighbour;
                    leastLoss = loss;
                }
            }
        }
        return least;
    }

    private boolean mayDrop(Neighbour neighbour, int neighbourDegreeMin, long settledBeforeNanos) {
        return !neighbour.leaving
                && !state.isNear(neighbour.member)
                && neighbour.member.degree > neighbourDegreeMin
                && neighbour.sinceNanos <= settledBeforeNanos
                && hasDetour(neighbour);
    }

    /**
     * Returns the neighbour with the lowest {@link #consensusCost} whose link may be dropped, or null.
     *
     * @param neighbourDegreeMin the link is kept if the neighbour has no more than this many links
     * @param settledBeforeNanos links that were created after this time are kept
     */
    @Nullable
    Neighbour leastUseful(int neighbourDegreeMin, long settledBeforeNanos) {
        Neighbour least = null;
        int leastCost = Integer.MAX_VALUE;
        for (Neighbour neighbour : state.neighbours.values()) {
            if (mayDrop(neighbour, neighbourDegreeMin, settledBeforeNanos)) {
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
