package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives {@link Narada}'s routing updates (refreshes), periodically and when members or links have changed. A refresh
 * carries the sender's routes, the members that have died or left, and each member's latest sequence number. A growing
 * sequence number shows that the member is alive.
 */
final class Refreshes {
    private static final int SEQUENCES_KEPT = 16;
    /** The number of refreshes that announce a member's death or departure, so that a lost refresh does no harm. */
    private static final int GONE_ANNOUNCEMENTS = 4;

    private final MeshState state;
    private final Mesh mesh;
    /** Ring buffers of the last refreshes sent, to measure the round trip when a neighbour echoes a sequence number. */
    private final long[] sentSequences = new long[SEQUENCES_KEPT];

    private final long[] sentNanos = new long[SEQUENCES_KEPT];
    private int nextRingIndex;

    Refreshes(MeshState state, Mesh mesh) {
        this.state = state;
        this.mesh = mesh;
    }

    void sendToNeighbours() {
        state.earlyRefreshNanos = MeshState.NEVER;
        if (state.neighbours.isEmpty()) {
            return;
        }
        KnownMember self = state.members.self();
        if (!state.leaving) {
            // Derived from the clock, so that it keeps increasing if this member leaves and rejoins.
            self.sequence = Math.max(self.sequence + 1, state.now / 1_000_000);
        }
        sentSequences[nextRingIndex] = self.sequence;
        sentNanos[nextRingIndex] = state.now;
        nextRingIndex = (nextRingIndex + 1) % SEQUENCES_KEPT;
        int digest = state.members.digest();
        List<NodeId> ids = memberIds();
        List<MeshMessage.Route> routes = routes();
        List<MeshMessage.Gone> gone = announceGone();
        int degree = state.degree();
        for (Neighbour neighbour : state.neighbours.values()) {
            boolean hasSameMemberList = neighbour.sequenceHeard != 0 && neighbour.reportedDigest == digest;
            int echoHoldMicros = neighbour.sequenceHeard == 0
                    ? 0
                    : (int) Math.min(Integer.MAX_VALUE, (state.now - neighbour.sequenceHeardNanos) / 1000);
            state.send(
                    neighbour.member.id,
                    new MeshMessage.Refresh(
                            self.sequence,
                            neighbour.sequenceHeard,
                            echoHoldMicros,
                            degree,
                            state.leaving,
                            digest,
                            hasSameMemberList ? List.of() : ids,
                            routes,
                            gone));
        }
    }

    void onRefresh(NodeId from, MeshMessage.Refresh refresh) {
        if (!mesh.confirmNeighbour(from)) {
            // This member has no link to the sender. Make the sender drop its end.
            state.send(from, new MeshMessage.Unlink());
            return;
        }
        Neighbour neighbour = state.neighbours.get(from);
        if (neighbour == null) {
            return;
        }
        updateNeighbour(neighbour, refresh);
        refresh.gone().forEach(state.members::onGone);
        if (!state.neighbours.containsKey(from)) {
            return;
        }
        KnownMember[] destinations = destinations(neighbour, refresh);
        if (destinations == null) {
            state.refreshSoon();
            return;
        }
        for (int i = 0; i < destinations.length; i++) {
            state.members.onGossip(destinations[i], refresh.routes().get(i).sequence());
        }
        neighbour.advertised = PathVector.of(refresh.digest(), destinations, refresh.routes());
        state.routesStale = true;
    }

    private void updateNeighbour(Neighbour neighbour, MeshMessage.Refresh refresh) {
        state.members.heardFrom(neighbour.member.id);
        neighbour.heardNanos = state.now;
        neighbour.member.degree = refresh.degree();
        neighbour.leaving |= refresh.leaving();
        neighbour.reportedDigest = refresh.digest();
        neighbour.sequenceHeard = refresh.sequence();
        neighbour.sequenceHeardNanos = state.now;
        state.members.onGossip(neighbour.member, refresh.sequence());
        for (int i = 0; i < SEQUENCES_KEPT; i++) {
            if (refresh.echo() != 0 && sentSequences[i] == refresh.echo()) {
                state.recordRtt(neighbour.member, state.now - sentNanos[i] - refresh.holdMicros() * 1000L);
            }
        }
    }

    /**
     * Returns the members to which the refresh's routes lead. If the refresh omits its member list, the result is null
     * unless the digest matches this member's list or the neighbour's previous list.
     */
    private KnownMember @Nullable [] destinations(Neighbour neighbour, MeshMessage.Refresh refresh) {
        if (!refresh.members().isEmpty()) {
            return refresh.members().stream().map(state.members::getOrAdd).toArray(KnownMember[]::new);
        }
        int size = refresh.routes().size();
        if (refresh.digest() == state.members.digest() && size == state.members.listed().length) {
            return state.members.listed();
        }
        PathVector previous = neighbour.advertised;
        return refresh.digest() == previous.digest && size == previous.size() ? previous.members : null;
    }

    private List<NodeId> memberIds() {
        return Stream.of(state.members.listed()).map(member -> member.id).toList();
    }

    private List<MeshMessage.Route> routes() {
        List<MeshMessage.Route> routes = new ArrayList<>();
        for (KnownMember member : state.members.listed()) {
            List<Integer> hops = new ArrayList<>();
            for (KnownMember hop : Routing.hopsTo(member)) {
                hops.add(hop.listIndex);
            }
            routes.add(new MeshMessage.Route(member.sequence, member.delayMicros, member.routeCost, hops));
        }
        return routes;
    }

    private List<MeshMessage.Gone> announceGone() {
        List<MeshMessage.Gone> gone = new ArrayList<>();
        for (KnownMember member : state.members.all()) {
            if (member.isGone()
                    && member.goneAnnouncements < GONE_ANNOUNCEMENTS
                    && gone.size() < state.settings.memberLimit()) {
                member.goneAnnouncements++;
                gone.add(new MeshMessage.Gone(member.id, member.sequence, member.status == KnownMember.Status.LEFT));
            }
        }
        if (state.leaving) {
            gone.add(new MeshMessage.Gone(state.self, state.members.self().sequence, true));
        }
        return gone;
    }
}
