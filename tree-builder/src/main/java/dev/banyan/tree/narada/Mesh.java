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
    private final TreeMap<NodeId, KnownMember> pendingRequests = new TreeMap<>();

    private long linkSearchDueNanos = MeshState.NEVER;

    Mesh(MeshState state, Routing routing) {
        this.state = state;
        this.routing = routing;
    }

    /** Schedules an immediate search for more links, which takes place if the degree is below the minimum. */
    void scheduleLinkSearch() {
        linkSearchDueNanos = state.now;
    }

    /** Retries or abandons the requests that have timed out, and searches for more links when due. */
    void tick() {
        for (KnownMember member : new ArrayList<>(pendingRequests.values())) {
            if (state.now - member.requestSentNanos
                    >= state.settings.queryTimeout().toNanos()) {
                onRequestTimeout(member);
            }
        }
        if (linkSearchDueNanos <= state.now) {
            searchForLink();
        }
    }

    long wakeNanos() {
        long wake = linkSearchDueNanos;
        for (KnownMember member : pendingRequests.values()) {
            wake = Math.min(
                    wake,
                    member.requestSentNanos + state.settings.queryTimeout().toNanos());
        }
        return wake;
    }

    boolean isRequestPending(KnownMember member) {
        return pendingRequests.containsKey(member.id);
    }

    /** Requests a link to the member, unless the link exists or has been requested, or too many requests are outstanding. */
    void requestLink(KnownMember member, MeshMessage.Purpose purpose) {
        if (pendingRequests.size() < NaradaSettings.MAX_DEGREE
                && !isRequestPending(member)
                && state.neighbour(member) == null
                && !member.id.equals(state.self)) {
            member.requestsUnanswered = 0;
            pendingRequests.put(member.id, member);
            sendRequest(member, purpose);
        }
    }

    void onRequest(NodeId from, MeshMessage.Purpose purpose) {
        MeshMessage.Answer answer = acceptOrRefuse(from, purpose);
        state.send(from, new MeshMessage.LinkReply(answer, state.settings.memberLimit()));
    }

    void onReply(NodeId from, MeshMessage.LinkReply reply) {
        KnownMember member = pendingRequests.remove(from);
        if (member == null) {
            if (reply.answer() == MeshMessage.Answer.ACCEPTED && !state.neighbours.containsKey(from)) {
                state.send(from, new MeshMessage.Unlink());
            }
            return;
        }
        switch (reply.answer()) {
            case ACCEPTED -> onAccepted(member);
            case GROUP_FULL -> state.members.reportLimit(state.self, reply.limit());
            case NO_ROOM, LEAVING -> state.members.heardFrom(from);
        }
    }

    /**
     * Returns whether the sender of a refresh is a neighbour. Refreshes go only to neighbours, so a refresh that arrives
     * during a link request means that the acceptance was lost, and is handled as that acceptance.
     */
    boolean confirmNeighbour(NodeId from) {
        KnownMember member = pendingRequests.remove(from);
        if (member != null) {
            onAccepted(member);
        }
        return state.neighbours.containsKey(from);
    }

    void onUnlink(NodeId from) {
        pendingRequests.remove(from);
        Neighbour neighbour = state.neighbours.get(from);
        if (neighbour != null) {
            remove(neighbour);
        }
    }

    /** Drops a link and notifies the neighbour. */
    void drop(Neighbour neighbour) {
        state.send(neighbour.member.id, new MeshMessage.Unlink());
        remove(neighbour);
    }

    /** Removes a link without notifying the neighbour. */
    void remove(Neighbour neighbour) {
        state.neighbours.remove(neighbour.member.id);
        state.routesStale = true;
        state.offersDue = true;
        state.refreshSoon();
        if (state.degree() < NaradaSettings.MIN_DEGREE) {
            scheduleLinkSearch();
        }
    }

    private void sendRequest(KnownMember member, MeshMessage.Purpose purpose) {
        member.requestPurpose = purpose;
        member.requestSentNanos = state.now;
        state.send(member.id, new MeshMessage.LinkRequest(purpose));
    }

    /** Retries only a REPAIR request, and declares the member dead if it answers no attempt of such a request. */
    private void onRequestTimeout(KnownMember member) {
        member.requestsUnanswered++;
        if (member.requestPurpose != MeshMessage.Purpose.REPAIR) {
            pendingRequests.remove(member.id);
        } else if (member.requestsUnanswered < NaradaSettings.PROBE_ATTEMPTS) {
            sendRequest(member, member.requestPurpose);
        } else {
            pendingRequests.remove(member.id);
            if (member.isLiving()) {
                state.counters.deaths++;
                state.members.declareDead(member);
            }
        }
    }

    private void searchForLink() {
        int missing = NaradaSettings.MIN_DEGREE - state.degree();
        if (missing <= 0 || state.leaving) {
            linkSearchDueNanos = MeshState.NEVER;
            return;
        }
        List<NodeId> linkCandidates = linkCandidates();
        // Send at most one new request per call, even if several links are missing. If all members sent several
        // requests at once, many would reach the maximum degree and have to refuse requests.
        if (pendingRequests.size() < missing && !linkCandidates.isEmpty()) {
            NodeId chosen = linkCandidates.get(state.random.nextInt(linkCandidates.size()));
            KnownMember member = state.members.find(chosen);
            requestLink(
                    member == null ? new KnownMember(chosen, NaradaSettings.RTT_SAMPLES) : member,
                    MeshMessage.Purpose.GROW);
        }
        long wait = linkCandidates.isEmpty()
                ? state.settings.refreshNanos()
                : state.settings.queryTimeout().toNanos();
        linkSearchDueNanos = state.now + state.jittered(wait);
    }

    private List<NodeId> linkCandidates() {
        List<NodeId> linkCandidates = new ArrayList<>();
        for (KnownMember member : state.members.listed()) {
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
        return !state.neighbours.containsKey(id) && !pendingRequests.containsKey(id);
    }

    private MeshMessage.Answer acceptOrRefuse(NodeId from, MeshMessage.Purpose purpose) {
        if (state.leaving) {
            return MeshMessage.Answer.LEAVING;
        }
        KnownMember member = state.members.getOrRevive(from);
        if (!member.isLiving()) {
            return MeshMessage.Answer.GROUP_FULL;
        }
        state.members.heardFrom(from);
        if (state.neighbour(member) == null) {
            double utility = state.isNear(member)
                    ? MeshState.NEAR_UTILITY
                    : NaradaSettings.ADD_THRESHOLD * state.members.livingCount();
            if (state.degree() >= NaradaSettings.MAX_DEGREE && !makeRoom(purpose, utility)) {
                if (!member.rtt.isKnown()) {
                    // Measure the requester: if it is among the nearest members, its next request can replace a link.
                    state.probe(member, false);
                }
                return MeshMessage.Answer.NO_ROOM;
            }
            pendingRequests.remove(from);
            addLink(member);
        }
        return MeshMessage.Answer.ACCEPTED;
    }

    private void onAccepted(KnownMember requested) {
        KnownMember member = state.members.getOrRevive(requested.id);
        state.members.heardFrom(member.id);
        if (state.neighbour(member) != null) {
            return;
        }
        boolean hasRoom = state.degree() < NaradaSettings.MAX_DEGREE
                || (requested.requestPurpose != MeshMessage.Purpose.GROW
                        && makeRoom(requested.requestPurpose, requested.utility));
        if (!member.isLiving() || !hasRoom) {
            state.send(member.id, new MeshMessage.Unlink());
            return;
        }
        addLink(member);
        state.members.resetLimitReported();
        if (state.degree() < NaradaSettings.MIN_DEGREE) {
            scheduleLinkSearch();
        }
    }

    private void addLink(KnownMember member) {
        state.neighbours.put(member.id, new Neighbour(member, state.now, state.settings));
        state.routesStale = true;
        state.offersDue = true;
        if (!member.rtt.isKnown()) {
            state.probe(member, false);
        }
        state.refreshSoon();
    }

    /**
     * Tries to drop a link that has an alternative route and does not lead to one of the nearest members, and returns whether it did.
     * A link to a neighbour with at most the minimum degree is dropped only for a REPAIR request.
     *
     * @param utility for an IMPROVE request, the new link's utility, which must exceed the {@linkplain Routing#lossIfDropped loss}
     */
    private boolean makeRoom(MeshMessage.Purpose purpose, double utility) {
        boolean improvement = purpose == MeshMessage.Purpose.IMPROVE;
        Neighbour linkToDrop = improvement
                ? routing.lowestLossLink(state.trialCutoffNanos())
                : routing.leastUsedLink(
                        purpose == MeshMessage.Purpose.REPAIR ? 0 : NaradaSettings.MIN_DEGREE, state.now);
        if (linkToDrop == null || (improvement && routing.lossIfDropped(linkToDrop) >= utility)) {
            return false;
        }
        drop(linkToDrop);
        return true;
    }
}
