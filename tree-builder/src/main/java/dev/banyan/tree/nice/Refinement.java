package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * Moves this member, in its topmost {@link Nice} layer, to the cluster of a nearer leader. The alternatives to the current leader
 * are the members of the leader's cluster in the next layer (the super-cluster). As in the OverSim simulator, the new leader must be
 * nearer by both a relative and an absolute margin. The member leaves its old cluster only after the new leader has admitted it.
 *
 * <p>Deviation from the NICE paper: a member does not leave a cluster that would become too small and have to merge.
 */
final class Refinement {
    /** The fraction by which another cluster or leader must be nearer to be preferred, as in OverSim. */
    private static final double MOVE_HYSTERESIS = 0.3;

    /** The number of super-cluster members probed per heartbeat. The paper probes all members of the super-cluster. */
    private static final int PROBES_PER_BEAT = 1;

    /** Once all super-cluster members have been probed twice, probes are sent only once in this many heartbeats. */
    private static final int SLOW_PROBE_EVERY = 4;

    private static final int STABLE_BEATS_MIN = 2;
    private static final int IGNORE_FORMER_LEADER_BEATS = 8;
    /** The number of probes per alternative after which the round-trip times count as known and probing slows down. */
    private static final int FAST_PROBES = 2;

    private final NiceState state;
    private int probeCursor;
    /** The alternatives at the last probe. A change of the super-cluster replaces the array and resets {@link #probeCount}. */
    private Peer[] lastAlternatives = new Peer[0];

    private long probeCount;
    private long beats;
    private int movingLayer = -1;
    private NodeId movingTo;
    private long movingUntilNanos;
    private int ignoredLayer = -1;
    private NodeId ignoredLeader;
    private long ignoreUntilNanos;

    Refinement(NiceState state) {
        this.state = state;
        this.movingTo = state.self;
        this.ignoredLeader = state.self;
    }

    /** Probes some alternatives, and asks the nearest for admission if {@linkplain #isGainSufficient the gain} suffices. */
    void seekNearerLeader() {
        if (state.layers.isEmpty() || state.isTopLeader()) {
            return;
        }
        Cluster cluster = state.layers.get(state.topLayer());
        Peer[] alternatives = cluster.superClusterPeers();
        probe(alternatives);
        boolean mayLeave = cluster.stableBeats >= STABLE_BEATS_MIN && cluster.size() > NiceSettings.K;
        if (mayLeave && !isMoving()) {
            considerMove(cluster, alternatives);
        }
    }

    /** Probes the alternatives round-robin, less often once each has been sent {@link #FAST_PROBES} probes. */
    @SuppressWarnings("ReferenceEquality") // another array starts the probes again, even if it is equal
    private void probe(Peer[] alternatives) {
        if (alternatives != lastAlternatives) {
            lastAlternatives = alternatives;
            probeCount = 0;
        }
        beats++;
        boolean allProbed = probeCount >= (long) FAST_PROBES * alternatives.length;
        if (allProbed && beats % SLOW_PROBE_EVERY != 0) {
            return;
        }
        int count = Math.min(PROBES_PER_BEAT, alternatives.length);
        for (int i = 0; i < count; i++) {
            probeCursor = (probeCursor + 1) % alternatives.length;
            state.probe(alternatives[probeCursor]);
        }
        probeCount += count;
    }

    /** Whether this member has an outstanding admission request to the given leader. */
    boolean isMovingTo(int layer, NodeId leader) {
        return isMoving() && layer == movingLayer && leader.equals(movingTo);
    }

    /** Whether this member has recently left the leader's cluster, and so ignores that leader's stale member lists. */
    boolean hasRecentlyLeft(int layer, NodeId leader) {
        return layer == ignoredLayer && leader.equals(ignoredLeader) && state.now < ignoreUntilNanos;
    }

    /** Handles a change of leader. If that completes a pending move, notifies the old cluster. */
    void onLeaderChanged(int layer, NodeId formerLeader, List<NodeId> formerMembers, NodeId newLeader) {
        if (!isMovingTo(layer, newLeader)) {
            return;
        }
        movingLayer = -1;
        ignoredLayer = layer;
        ignoredLeader = formerLeader;
        ignoreUntilNanos = state.now + IGNORE_FORMER_LEADER_BEATS * state.settings.beatNanos();
        state.counters.moves++;
        for (NodeId member : formerMembers) {
            if (!member.equals(newLeader)) {
                state.send(member, new NiceMessage.Remove(layer));
            }
        }
    }

    void onRefused(NodeId from, int layer) {
        if (isMovingTo(layer, from)) {
            movingLayer = -1;
        }
    }

    /**
     * Whether a reduction of a round-trip time from {@code currentMicros} to {@code newMicros} justifies a change. As in
     * OverSim, the gain must exceed three thresholds: {@code currentMicros} times {@link #MOVE_HYSTERESIS}, a
     * tenth of the mean round-trip time to the other members of the cluster, and the setting {@code move-min-gain}.
     */
    boolean isGainSufficient(int currentMicros, int newMicros, Cluster cluster) {
        long sum = 0;
        int count = 0;
        for (int i = 0; i < cluster.size(); i++) {
            if (i != cluster.selfIndex() && cluster.peer(i).rtt.isKnown()) {
                sum += cluster.peer(i).rttMicros();
                count++;
            }
        }
        long minGainMicros = Math.max(state.settings.moveMinGain().toNanos() / 1000, count == 0 ? 0 : sum / count / 10);
        return newMicros < currentMicros * (1 - MOVE_HYSTERESIS) && currentMicros - newMicros > minGainMicros;
    }

    private boolean isMoving() {
        return movingLayer >= 0 && state.now < movingUntilNanos && movingLayer == state.topLayer();
    }

    private void considerMove(Cluster cluster, Peer[] alternatives) {
        int leaderIndex = cluster.indexOf(cluster.leader);
        if (leaderIndex < 0 || !cluster.peer(leaderIndex).rtt.isKnown()) {
            return;
        }
        int leaderMicros = cluster.peer(leaderIndex).rttMicros();
        Peer best = cluster.peer(leaderIndex);
        for (Peer other : alternatives) {
            boolean isEligible = other.rtt.isKnown() && !other.gone && !other.id.equals(state.self);
            if (isEligible && !cluster.contains(other.id) && other.rttMicros() < best.rttMicros()) {
                best = other;
            }
        }
        if (!best.id.equals(cluster.leader) && isGainSufficient(leaderMicros, best.rttMicros(), cluster)) {
            movingLayer = cluster.layer;
            movingTo = best.id;
            movingUntilNanos = state.now + state.settings.queryTimeout().toNanos();
            state.send(best.id, new NiceMessage.JoinCluster(cluster.layer));
        }
    }
}
