package dev.banyan.tree.nice;

import dev.banyan.tree.latency.RttEstimate;
import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.NodeId;

/** This member's measurements of one peer. */
final class Peer extends BuilderPeer {
    final RttEstimate rtt;
    /** The sequence number (-1 if none) and the arrival time of the peer's last heartbeat. */
    int sequenceHeard = -1;

    long sequenceHeardNanos;
    /** The nonce of the unanswered round-trip probe to the peer. Valid only if {@code probeSentNanos >= 0}. */
    int probeNonce;

    long probeSentNanos = -1;
    /** Whether the peer's process is known to be dead. A later heartbeat or probe reply clears the flag. */
    boolean gone;
    /** The heartbeat round in which this entry was last used; see {@link PeerTable}. */
    long usedBeat;
    /** The last pass of {@link Offers} that gathered this peer. Ensures that a peer in several clusters counts once. */
    long gatheredInPass;

    Peer(NodeId id, int rttSamples) {
        super(id);
        this.rtt = new RttEstimate(rttSamples);
    }

    @Override
    public long roundTripNanos() {
        return rtt.minNanos();
    }

    /** Round trip in microseconds, at least 1; 0 if unknown. */
    int rttMicros() {
        return rtt.isKnown() ? (int) Math.max(1, rtt.minNanos() / 1000) : 0;
    }
}
