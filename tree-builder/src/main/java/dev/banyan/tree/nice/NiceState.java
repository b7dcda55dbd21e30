package dev.banyan.tree.nice;

import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.protocol.BuilderState;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The state shared by the components of {@link Nice}. */
final class NiceState extends BuilderState {
    /** The number of recent samples whose minimum is the round-trip time. */
    private static final int RTT_SAMPLES = 8;

    /**
     * The number of heartbeat send times that are kept, to measure the round-trip time when a heartbeat is echoed. Each
     * round of heartbeats uses one per layer, and an echo can arrive several rounds later.
     */
    private static final int SEQUENCES_KEPT = 64;

    final NiceSettings settings;
    final PeerTable peers;
    final Counters counters = new Counters();
    /** This member's clusters, indexed by layer. It leads all of them except possibly the last. */
    final List<Cluster> layers = new ArrayList<>();

    /** Whether the protocol is paused: this member sends no periodic heartbeats and suspects no peer. */
    boolean idle;

    /**
     * The timeout multiplier. It rises when a response arrives late or a timer fires late; see {@link #extendedNanos}.
     */
    final FalseAlarms overload = new FalseAlarms();

    private final long[] sequenceSentNanos = new long[SEQUENCES_KEPT];
    private int sequence;
    private int nonce;

    NiceState(NodeId self, NiceSettings settings, RandomGenerator random) {
        super(self, random);
        this.settings = settings;
        this.peers = new PeerTable(RTT_SAMPLES);
    }

    /** Counts of events since the start, which show tests what a member has done without sending a message. */
    static final class Counters {
        /** Messages ignored because they contain an invalid value or size. */
        long malformed;
        /** Messages ignored because they do not match the current state. */
        long outdated;
        /** Clusters split by this member as leader. */
        long splits;
        /** Takeovers from a leader that failed, or left without a successor appearing. */
        long takeovers;
        /** Moves to a cluster with a nearer leader. */
        long moves;
    }

    /** Returns NICE's rendezvous point, the well-known member that joiners ask first. */
    Optional<NodeId> rendezvous() {
        return contacts.isEmpty() ? Optional.empty() : Optional.of(contacts.getFirst());
    }

    boolean isRendezvous() {
        return !contacts.isEmpty() && contacts.getFirst().equals(self);
    }

    int topLayer() {
        return layers.size() - 1;
    }

    boolean leads(int layer) {
        return layer >= 0 && layer < layers.size() && layers.get(layer).isLedBySelf();
    }

    /** Whether this member leads its topmost cluster, and so has no leader above it. */
    boolean isTopLeader() {
        return leads(topLayer());
    }

    Optional<Cluster> cluster(int layer) {
        return layer >= 0 && layer < layers.size() ? Optional.of(layers.get(layer)) : Optional.empty();
    }

    /** Returns a cluster's super-cluster. If another member leads the cluster, this is that leader's last report. */
    Optional<ClusterRoster> superClusterOf(Cluster cluster) {
        return cluster.isLedBySelf() ? cluster(cluster.layer + 1).map(Cluster::roster) : cluster.superCluster();
    }

    /** Discards the clusters of the given layer and all layers above it, without notifying their members. */
    void dropLayersFrom(int layer) {
        while (layers.size() > layer) {
            layers.removeLast();
            offersDue = true;
        }
    }

    /** Returns a timeout or a pause, extended while this member or its peers are overloaded. */
    long extendedNanos(long usualNanos) {
        return overload.factor() * usualNanos;
    }

    long queryTimeoutNanos() {
        return extendedNanos(settings.queryTimeout().toNanos());
    }

    int nextNonce() {
        return ++nonce;
    }

    /** Returns a new heartbeat sequence number, and records its send time. */
    int nextSequence() {
        sequence++;
        sequenceSentNanos[sequence % SEQUENCES_KEPT] = now;
        return sequence;
    }

    /** Returns the send time of the heartbeat with the given sequence number; -1 if it is too old or unknown. */
    long sentNanos(int echoed) {
        return echoed > 0 && echoed <= sequence && sequence - echoed < SEQUENCES_KEPT
                ? sequenceSentNanos[echoed % SEQUENCES_KEPT]
                : -1;
    }

    /**
     * Records a measured round-trip time, unless it is not positive or exceeds {@link NiceLimits#MAX_RTT_MICROS}. A
     * recorded time above the query timeout also raises {@link #overload}.
     */
    void recordRtt(Peer peer, long rttNanos) {
        if (rttNanos <= 0 || rttNanos > NiceLimits.MAX_RTT_MICROS * 1000) {
            return;
        }
        if (rttNanos > queryTimeoutNanos()) {
            overload.add(now);
        }
        offersDue |= !peer.rtt.isKnown();
        peer.rtt.add(rttNanos);
    }

    /** Probes a peer now, unless a probe is outstanding. */
    void probe(Peer peer) {
        boolean isOutstanding = peer.probeSentNanos >= 0 && now - peer.probeSentNanos < queryTimeoutNanos();
        if (!isOutstanding && !peer.id.equals(self)) {
            peer.probeNonce = nextNonce();
            peer.probeSentNanos = now;
            send(peer.id, new NiceMessage.Probe(peer.probeNonce));
        }
    }
}
