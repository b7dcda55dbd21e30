package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Creates and drops this member's links in the {@link Narada} mesh, and limits their number to {@link NaradaSettings#MAX_DEGREE}. */
final class Mesh {
    private final MeshState state;
    private final Routing routing;
    /** The members that have yet to answer a link request; at most {@link NaradaSettings#MAX_DEGREE}. */
    private final TreeMap<NodeId, Known> asked = new TreeMap<>();

    private long growAtNanos = MeshState.NEVER;

    Mesh(MeshState state, Routing routing) {
        this.state = state;
        this.routing = routing;
    }

    /** Schedules an immediate search for more links, which takes place if the degree is below the minimum. */
    void growNow() {
        growAtNanos = state.now;
    }

    /** Retries or abandons the requests that have timed out, and searches for more links when due. */
    void tick() {
        for (Known member : new ArrayList<>(asked.values())) {
            if (state.now - member.requestSentNanos
                    >= state.settings.queryTimeout().toNanos()) {
                onRequestTimeout(member);
            }
        }
        if (growAtNanos <= state.now) {
            grow();
        }
    }

    long wakeNanos() {
        long wake = growAtNanos;
        for (Known member : asked.values()) {
            wake = Math.min(
                    wake,
                    member.requestSentNanos + state.settings.queryTimeout().toNanos());
        }
        return wake;
    }

    boolean isAsking(Known member) {
        return asked.containsKey(member.id);
    }

    /** Requests a link to the member, unless the link exists or has been requested, or too many requests are outstanding. */
    void request(Known member, MeshMessage.Purpose purpose) {
        if (asked.size() < NaradaSettings.MAX_DEGREE
                && !isAsking(member)
                && state.neighbour(member) == null
                && !member.id.equals(state.self)) {
            member.requestsUnanswered = 0;
            asked.put(member.id, member);
            ask(member, purpose);
        }
    }

    void onRequest(NodeId from, MeshMessage.Purpose purpose) {
        MeshMessage.Answer answer = answer(from, purpose);
        state.send(from, new MeshMessage.LinkReply(answer, state.settings.memberLimit()));
    }

    void onReply(NodeId from, MeshMessage.LinkReply reply) {
        Known member = asked.remove(from);
        if (member == null) {
            state.counters.outdated++;
            if (reply.answer() == MeshMessage.Answer.ACCEPTED && !state.neighbours.containsKey(from)) {
                state.send(from, new MeshMessage.Unlink());
            }
            return;
        }
        switch (reply.answer()) {
            case ACCEPTED -> onAccepted(member);
            case GROUP_FULL -> state.members.reportLimit(state.self, reply.limit());
            case NO_ROOM, LEAVING -> state.members.hear(from);
        }
    }

    /**
     * Returns whether the sender of a refresh is a neighbour. Refreshes go only to neighbours, so a refresh that arrives
     * during a link request means that the acceptance was lost, and is handled as that acceptance.
     */
    boolean confirmNeighbour(NodeId from) {
        Known member = asked.remove(from);
        if (member != null) {
            onAccepted(member);
        }
        return state.neighbours.containsKey(from);
    }

    void onUnlink(NodeId from) {
        asked.remove(from);
        Neighbour neighbour = state.neighbours.get(from);
        if (neighbour != null) {
            remove(neighbour);
        }
    }

    /** Drops a link and notifies the neighbour. */
    void drop(Neighbour neighbour) {
        state.counters.dropped++;
        state.send(neighbour.member.id, new MeshMessage.Unlink());
        remove(neighbour);
    }

    /** Removes a link without notifying the neighbour. */
    void remove(Neighbour neighbour) {
        state.neighbours.remove(neighbour.member.id);
        state.routesDue = true;
        state.offersDue = true;
        state.updateSoon();
        if (state.degree() < NaradaSettings.MIN_DEGREE) {
            growNow();
        }
    }

    private void ask(Known member, MeshMessage.Purpose purpose) {
        member.requestPurpose = purpose;
        member.requestSentNanos = state.now;
        state.send(member.id, new MeshMessage.LinkRequest(purpose));
    }

    private void onRequestTimeout(Known member) {
        member.requestsUnanswered++;
        if (member.requestPurpose != MeshMessage.Purpose.REPAIR) {
            asked.remove(member.id);
        } else if (member.requestsUnanswered < NaradaSettings.REDUNDANT_PROBES) {
            ask(member, member.requestPurpose);
        } else {
            asked.remove(member.id);
            if (member.isLiving()) {
                state.counters.deaths++;
                state.members.died(member);
            }
        }
    }

    private void grow() {
        int missing = NaradaSettings.MIN_DEGREE - state.degree();
        if (missing <= 0 || state.leaving) {
            growAtNanos = MeshState.NEVER;
            return;
        }
        List<NodeId> linkCandidates = linkCandidates();
        // Send at most one new request per call, even if several links are missing. If all members sent several
        // requests at once, many would reach the maximum degree and have to refuse requests.
        if (asked.size() < missing && !linkCandidates.isEmpty()) {
            NodeId chosen = linkCandidates.get(state.random.nextInt(linkCandidates.size()));
            Known member = state.members.find(chosen);
            request(member == null ? new Known(chosen, NaradaSettings.RTT_SAMPLES) : member, MeshMessage.Purpose.GROW);
        }
        long wait = linkCandidates.isEmpty()
                ? state.settings.refreshNanos()
                : state.settings.queryTimeout().toNanos();
        growAtNanos = state.now + state.jittered(wait);
    }

    private List<NodeId> linkCandidates() {
        List<NodeId> linkCandidates = new ArrayList<>();
        for (Known member : state.members.listed()) {
            if (member.isLiving() && !member.id.equals(state.self) && isNeitherLinkedNorAsked(member.id)) {
                linkCandidates.add(member.id);
            }
        }
        // A member with links learns of the other members from its neighbours. The contacts, which the membership
        // service supplies, are only a fallback, because they may include members that died long ago.
        if (linkCandidates.isEmpty() || state.degree() == 0) {
            for (NodeId contact : state.contacts) {
                if (state.members.find(contact) == null && isNeitherLinkedNorAsked(contact)) {
                    linkCandidates.add(contact);
                }
            }
        }
        return linkCandidates;
    }

    private boolean isNeitherLinkedNorAsked(NodeId id) {
        return !state.neighbours.containsKey(id) && !asked.containsKey(id);
    }

    private MeshMessage.Answer answer(NodeId from, MeshMessage.Purpose purpose) {
        if (state.leaving) {
            return MeshMessage.Answer.LEAVING;
        }
        Known member = state.members.welcome(from);
        if (!member.isLiving()) {
            return MeshMessage.Answer.GROUP_FULL;
        }
        state.members.hear(from);
        if (state.neighbour(member) == null) {
            double utility = state.isNear(member)
                    ? MeshState.NEAR_UTILITY
                    : NaradaSettings.ADD_THRESHOLD * state.members.livingCount();
            if (state.degree() >= NaradaSettings.MAX_DEGREE && !makeRoom(purpose, utility)) {
                if (!member.rtt.isKnown()) {
                    // If the requester turns out to be among the nearest members, its next request may replace a link.
                    state.probe(member, false);
                }
                return MeshMessage.Answer.NO_ROOM;
            }
            asked.remove(from);
            add(member);
        }
        return MeshMessage.Answer.ACCEPTED;
    }

    private void onAccepted(Known requested) {
        Known member = state.members.welcome(requested.id);
        state.members.hear(member.id);
        if (state.neighbour(member) != null) {
            return;
        }
        boolean room = state.degree() < NaradaSettings.MAX_DEGREE
                || (requested.requestPurpose != MeshMessage.Purpose.GROW
                        && makeRoom(requested.requestPurpose, requested.utility));
        if (!member.isLiving() || !room) {
            state.send(member.id, new MeshMessage.Unlink());
            return;
        }
        state.counters.added++;
        if (requested.requestPurpose == MeshMessage.Purpose.REPAIR) {
            state.counters.repairs++;
        }
        add(member);
        state.members.limitLifted();
        if (state.degree() < NaradaSettings.MIN_DEGREE) {
            growNow();
        }
    }

    private void add(Known member) {
        state.neighbours.put(member.id, new Neighbour(member, state.now, state.settings));
        state.routesDue = true;
        state.offersDue = true;
        if (!member.rtt.isKnown()) {
            state.probe(member, false);
        }
        state.updateSoon();
    }

    /**
     * Tries to drop a link that has an alternative route and does not lead to one of the nearest members, and returns whether it did.
     * A link to a neighbour with at most the minimum degree is dropped only for a REPAIR request.
     *
     * @param utility for an IMPROVE request, the new link's utility, which must exceed the {@linkplain Routing#loss loss}
     */
    private boolean makeRoom(MeshMessage.Purpose purpose, double utility) {
        boolean improvement = purpose == MeshMessage.Purpose.IMPROVE;
        Neighbour least = improvement
                ? routing.lowestLoss(state.settledBeforeNanos())
                : routing.leastUseful(purpose == MeshMessage.Purpose.REPAIR ? 0 : NaradaSettings.MIN_DEGREE, state.now);
        if (least == null || (improvement && routing.loss(least) >= utility)) {
            return false;
        }
        drop(least);
        return true;
    }
}
