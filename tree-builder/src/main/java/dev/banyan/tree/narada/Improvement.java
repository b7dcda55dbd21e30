package dev.banyan.tree.narada;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Optimises {@link Narada}'s mesh: probes random members, adds links that make routes cheaper, and drops links that few routes use. */
final class Improvement {
    /** The number of members probed in each round. */
    private static final int PROBES_PER_ROUND = 2;

    /** A link is dropped if the number of routes that use it is less than this fraction of the number of members. */
    private static final double DROP_THRESHOLD = 0.02;

    private final MeshState state;
    private final Mesh mesh;
    private final Routing routing;
    private long nextRoundNanos = MeshState.NEVER;

    Improvement(MeshState state, Mesh mesh, Routing routing) {
        this.state = state;
        this.mesh = mesh;
        this.routing = routing;
    }

    void start() {
        nextRoundNanos = state.now
                + (long) (state.random.nextDouble()
                        * state.settings.probeInterval().toNanos());
    }

    long wakeNanos() {
        return nextRoundNanos;
    }

    void tick() {
        if (nextRoundNanos > state.now) {
            return;
        }
        nextRoundNanos =
                state.now + state.jittered(state.settings.probeInterval().toNanos());
        if (state.degree() == 0) {
            return;
        }
        probeNonNeighbours();
        dropRarelyUsedLink();
    }

    /** Requests a link to {@code member} if the route costs in its probe reply show that a link is useful enough. */
    void onRouteCosts(KnownMember member, MeshMessage.ProbeReply reply) {
        KnownMember[] destinations = destinations(reply);
        if (destinations == null || reply.costs().isEmpty() || state.neighbour(member) != null || !member.isLiving()) {
            return;
        }
        member.degree = reply.degree();
        double threshold = NaradaSettings.ADD_THRESHOLD * state.members.livingCount();
        member.utility = state.isNear(member) ? MeshState.NEAR_UTILITY : utility(member, destinations, reply.costs());
        if (state.degree() >= NaradaSettings.MAX_DEGREE) {
            // The new link would replace another, whose utility it must exceed by more than the threshold.
            member.utility -= threshold;
            Neighbour replaced = routing.lowestLossLink(state.trialCutoffNanos());
            if (replaced != null && member.utility > routing.lossIfDropped(replaced)) {
                mesh.requestLink(member, MeshMessage.Purpose.IMPROVE);
            }
        } else if (member.utility > threshold * thresholdFactor(state.degree())) {
            mesh.requestLink(member, MeshMessage.Purpose.IMPROVE);
        }
    }

    /** Returns the factor for a new link's utility threshold: from 1 at the minimum degree to 2 at the maximum. */
    private double thresholdFactor(int degree) {
        int minDegree = NaradaSettings.MIN_DEGREE;
        int span = Math.max(1, NaradaSettings.MAX_DEGREE - minDegree);
        return 1 + Math.max(0, degree - minDegree) / (double) span;
    }

    /** Returns the utility of a link to {@code through}, which has the given route costs to the destinations. */
    private double utility(KnownMember through, KnownMember[] destinations, List<Integer> costs) {
        int linkCost = state.settings.linkCost(through.directMicros());
        double utility = 0;
        for (int i = 0; i < destinations.length; i++) {
            int onwardCost = destinations[i] == through ? 0 : costs.get(i);
            if (destinations[i] == state.members.self()
                    || onwardCost == MeshMessage.NO_ROUTE
                    || !destinations[i].isLiving()) {
                continue;
            }
            int current = destinations[i].routeCost;
            long proposed = (long) linkCost + onwardCost;
            if (current == MeshMessage.NO_ROUTE) {
                utility += 1;
            } else if (proposed < current) {
                utility += (current - proposed) / (double) current;
            }
        }
        return utility;
    }

    /**
     * Returns the members to which the reply's costs refer. A reply omits them if its sender has the same member list
     * as this member; returns null if that is no longer so.
     */
    private KnownMember @Nullable [] destinations(MeshMessage.ProbeReply reply) {
        if (reply.members().isEmpty()) {
            KnownMember[] own = state.members.listed();
            boolean same = reply.digest() == state.members.digest()
                    && own.length == reply.costs().size();
            return same ? own : null;
        }
        return reply.members().stream().map(state.members::getOrAdd).toArray(KnownMember[]::new);
    }

    private void probeNonNeighbours() {
        List<KnownMember> candidates = new ArrayList<>();
        for (KnownMember member : state.members.listed()) {
            boolean probeOutstanding = member.probeSentNanos != MeshState.NEVER
                    && state.now - member.probeSentNanos
                            < state.settings.queryTimeout().toNanos();
            if (member.isLiving()
                    && member != state.members.self()
                    && state.neighbour(member) == null
                    && !mesh.isRequestPending(member)
                    && !probeOutstanding) {
                candidates.add(member);
            }
        }
        for (int i = 0; i < PROBES_PER_ROUND && !candidates.isEmpty(); i++) {
            KnownMember chosen = findNearUnmeasured(candidates);
            if (chosen == null) {
                chosen = candidates.get(state.random.nextInt(candidates.size()));
            }
            candidates.remove(chosen);
            state.probe(chosen, true);
        }
    }

    private @Nullable KnownMember findNearUnmeasured(List<KnownMember> candidates) {
        for (KnownMember member : candidates) {
            if (!member.rtt.isKnown() && state.isNear(member)) {
                return member;
            }
        }
        return null;
    }

    private void dropRarelyUsedLink() {
        if (state.degree() <= NaradaSettings.MIN_DEGREE) {
            return;
        }
        Neighbour leastUsed = routing.leastUsedLink(NaradaSettings.MIN_DEGREE, state.trialCutoffNanos());
        double threshold = DROP_THRESHOLD * state.members.livingCount();
        if (leastUsed != null && routing.consensusCost(leastUsed) < threshold) {
            mesh.drop(leastUsed);
        }
    }
}
