package dev.banyan.tree.narada;

import dev.banyan.tree.latency.RttEstimate;
import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.NodeId;
import org.jspecify.annotations.Nullable;

/** An entry of {@link MeshMembers}: the status, route and pending requests that {@link Narada} tracks for one member, possibly the local one. */
final class KnownMember extends BuilderPeer {
    enum Status {
        LIVING,
        /** The member was declared dead. */
        DEAD,
        /** The member left gracefully. */
        LEFT,
        /** Not admitted to the member table: initially, or because the table has reached {@code member-limit}. */
        OUTSIDE
    }

    final RttEstimate rtt;
    Status status = Status.OUTSIDE;
    /** The largest sequence number seen from the member. A higher one shows that the member is alive. */
    long sequence = Long.MIN_VALUE;

    long lastAliveNanos;
    /** When the silent member became a suspect, or NEVER. Each repair request to the member restarts this time. */
    long suspectedSinceNanos = MeshState.NEVER;
    /** When the member died or left. {@link #goneAnnouncements} counts the refreshes that have announced this. */
    long goneNanos;

    int goneAnnouncements;
    /** The member's index in {@link MeshMembers#listed}; valid only while that array contains the member. */
    int listIndex;
    /** The number of mesh links that the member last reported. */
    int degree;

    /**
     * This and the next three fields describe the route to the member: its cost (the sum of the link costs, which grow
     * with a link's delay), its delay, the next hop, and the member's index in the routes that the next hop advertised
     * (-1 if the member is itself the next hop).
     */
    int routeCost = MeshMessage.NO_ROUTE;

    int delayMicros;

    @Nullable
    Neighbour nextHop;

    int indexAtNextHop = -1;

    /**
     * The nonce of the outstanding probe; valid if {@code probeSentNanos != NEVER}. {@link #probesUnanswered} counts
     * the earlier probes by {@link MeshFailureDetector} that went unanswered.
     */
    int probeNonce;

    long probeSentNanos = MeshState.NEVER;
    int probesUnanswered;

    /** Whether {@link MeshFailureDetector} is probing the member because it has been silent. */
    boolean livenessProbed;

    /**
     * The purpose and send time (NEVER if none) of the last link request to the member, and the number of unanswered
     * attempts. {@link Mesh#isRequestPending} tells whether the request is still outstanding.
     */
    MeshMessage.Purpose requestPurpose = MeshMessage.Purpose.GROW;

    long requestSentNanos = MeshState.NEVER;
    int requestsUnanswered;
    /**
     * The utility of a link to the member, as last computed by {@link Improvement}. If this node has its maximum number
     * of links, the minimum gain for replacing one has been subtracted.
     */
    double utility;

    KnownMember(NodeId id, int rttSamples) {
        super(id);
        this.rtt = new RttEstimate(rttSamples);
    }

    boolean isLiving() {
        return status == Status.LIVING;
    }

    boolean isGone() {
        return status == Status.DEAD || status == Status.LEFT;
    }

    /**
     * Returns the measured round-trip time to the member. If there is none, returns the round-trip time along the mesh
     * route, which is rarely shorter than the direct path. Returns 0 if there is no route either, or only a route through a
     * member that is leaving.
     */
    @Override
    public long roundTripNanos() {
        if (rtt.isKnown()) {
            return rtt.minNanos();
        }
        boolean hasLastingRoute = routeCost > 0 && routeCost < MeshMessage.LEAVING_PENALTY;
        return hasLastingRoute ? 2000L * delayMicros : 0;
    }

    /** Returns the direct one-way delay to the member in microseconds, at least 1; 0 if unknown. */
    int directMicros() {
        return rtt.isKnown() ? (int) Math.max(1, rtt.minNanos() / 2000) : 0;
    }
}
