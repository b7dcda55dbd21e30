package dev.banyan.tree.planned;

import dev.banyan.tree.latency.RttEstimate;
import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Measures the round-trip times to the <em>planned peers</em> (the parent and alternatives in this member's {@link Place}), the offered
 * candidate parents and random contacts. Each response also updates this member's coordinate. When the table is full, a new peer
 * replaces the farthest peer that is not planned and has no outstanding probe.
 */
final class Peers {
    /** The mean interval between the rounds of probes that measure round-trip times, with 10% jitter. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    /** The number of random members probed in a round. */
    private static final int PROBES_PER_ROUND = 2;

    /** The number of random members probed immediately at the start. */
    private static final int FIRST_PROBES = 8;

    /** The timeout for a probe response: twice the longest round trip on Earth. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** The number of consecutive unanswered probes after which a peer is removed. */
    private static final int PROBE_ATTEMPTS = 2;

    /** The maximum number of peers whose round-trip times are kept. */
    private static final int PEER_LIMIT = 64;

    /** The number of recent samples whose minimum is the round-trip time. */
    private static final int RTT_SAMPLES = 8;

    /** Longer round-trip times are discarded as implausible. */
    private static final long MAX_RTT_NANOS = 60_000_000_000L;

    /** The measurements and the probe state of one peer. */
    static final class Peer extends BuilderPeer {
        final RttEstimate rtt;

        private int nonce;
        private long probeSentNanos = PlanState.NEVER;
        private long measuredNanos;
        private int unansweredProbes;

        private Peer(NodeId id, int samples) {
            super(id);
            this.rtt = new RttEstimate(samples);
        }

        @Override
        public long roundTripNanos() {
            return rtt.minNanos();
        }
    }

    private final PlanState state;
    private final TreeMap<NodeId, Peer> peers = new TreeMap<>();
    private List<NodeId> planned = List.of();
    private long nextRoundNanos = PlanState.NEVER;
    private int nonce;

    Peers(PlanState state) {
        this.state = state;
    }

    void start() {
        for (int i = 0; i < FIRST_PROBES; i++) {
            probeRandomContact();
        }
        nextRoundNanos = state.now + state.jittered(PROBE_INTERVAL.toNanos());
    }

    long wakeNanos() {
        return nextRoundNanos;
    }

    /** Sets the planned peers, which are never evicted to make room, and probes those that have not been measured. */
    void setPlannedPeers(List<NodeId> nodes) {
        planned = nodes.stream().filter(node -> !node.equals(state.self)).toList();
        probePlanned();
        state.offersDue = true;
    }

    /** Offers the measured peers as candidate parents: the planned peers, and then the nearest others. */
    void offerCandidates() {
        state.offersDue = false;
        List<Peer> candidates = new ArrayList<>();
        for (NodeId node : planned) {
            Peer peer = peers.get(node);
            if (peer != null && peer.rtt.isKnown()) {
                candidates.add(peer);
            }
        }
        candidates.addAll(peers.values().stream()
                .filter(peer -> peer.rtt.isKnown() && !planned.contains(peer.id))
                .sorted(BuilderPeer.NEAREST_FIRST)
                .toList());
        state.offer(candidates);
    }

    void tick() {
        if (state.now < nextRoundNanos) {
            return;
        }
        nextRoundNanos = state.now + state.jittered(PROBE_INTERVAL.toNanos());
        retryOrForgetSilent();
        probePlanned();
        leastRecentlyMeasuredCandidate().ifPresent(peer -> probe(peer.id));
        for (int i = 0; i < PROBES_PER_ROUND; i++) {
            probeRandomContact();
        }
        state.offersDue = true;
    }

    void onReply(NodeId from, PlanMessage.ProbeReply reply) {
        Peer peer = peers.get(from);
        if (peer == null || peer.probeSentNanos == PlanState.NEVER || peer.nonce != reply.nonce()) {
            state.counters.outdated++;
            return;
        }
        long rttNanos = state.now - peer.probeSentNanos;
        peer.probeSentNanos = PlanState.NEVER;
        peer.unansweredProbes = 0;
        state.vivaldi.update(from, reply.coordinate(), rttNanos);
        recordRtt(peer, rttNanos);
    }

    /** Records a round-trip time that was measured on a tree link. Ignored if the peer is not in the table. */
    void onLinkRtt(NodeId node, long rttNanos) {
        Peer peer = peers.get(node);
        if (peer != null) {
            recordRtt(peer, rttNanos);
        }
    }

    private void recordRtt(Peer peer, long rttNanos) {
        if (rttNanos <= 0 || rttNanos > MAX_RTT_NANOS) {
            return;
        }
        state.offersDue |= !peer.rtt.isKnown();
        peer.rtt.add(rttNanos);
        peer.measuredNanos = state.now;
    }

    void forget(Collection<NodeId> gone) {
        state.offersDue |= peers.keySet().removeAll(gone);
    }

    private void retryOrForgetSilent() {
        long timeout = PROBE_TIMEOUT.toNanos();
        List<NodeId> silent = new ArrayList<>();
        for (Peer peer : peers.values()) {
            if (peer.probeSentNanos != PlanState.NEVER && state.now - peer.probeSentNanos >= timeout) {
                peer.probeSentNanos = PlanState.NEVER;
                peer.unansweredProbes++;
                if (peer.unansweredProbes >= PROBE_ATTEMPTS) {
                    silent.add(peer.id);
                } else {
                    probe(peer.id);
                }
            }
        }
        forget(silent);
    }

    private void probePlanned() {
        for (NodeId node : planned) {
            Peer peer = peers.get(node);
            if (peer == null || !peer.rtt.isKnown()) {
                probe(node);
            }
        }
    }

    private Optional<Peer> leastRecentlyMeasuredCandidate() {
        return peers.values().stream()
                .filter(Peer::isOffered)
                .min(Comparator.<Peer>comparingLong(peer -> peer.measuredNanos).thenComparing(peer -> peer.id));
    }

    private void probeRandomContact() {
        if (!state.contacts.isEmpty()) {
            probe(state.contacts.get(state.random.nextInt(state.contacts.size())));
        }
    }

    private void probe(NodeId node) {
        if (node.equals(state.self)) {
            return;
        }
        Peer peer = getOrAdd(node);
        if (peer != null && peer.probeSentNanos == PlanState.NEVER) {
            peer.nonce = ++nonce;
            peer.probeSentNanos = state.now;
            state.send(node, new PlanMessage.Probe(peer.nonce));
        }
    }

    /** Returns the peer's entry, creating it if necessary; null if the table is full and nothing can be evicted. */
    private @Nullable Peer getOrAdd(NodeId node) {
        Peer known = peers.get(node);
        if (known != null) {
            return known;
        }
        if (peers.size() >= PEER_LIMIT) {
            Peer farthest = farthestUnplanned();
            if (farthest == null) {
                return null;
            }
            peers.remove(farthest.id);
        }
        Peer added = new Peer(node, RTT_SAMPLES);
        peers.put(node, added);
        return added;
    }

    private @Nullable Peer farthestUnplanned() {
        TreeSet<NodeId> plannedSet = new TreeSet<>(planned);
        return peers.values().stream()
                .filter(peer -> peer.probeSentNanos == PlanState.NEVER && !plannedSet.contains(peer.id))
                .max(BuilderPeer.NEAREST_FIRST)
                .orElse(null);
    }
}
