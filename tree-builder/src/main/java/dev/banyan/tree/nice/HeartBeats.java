package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Maintains the soft state of clusters through heartbeats. A heartbeat echoes the last sequence number heard from the
 * receiver, and states how long ago that number arrived. From these, the receiver computes the round-trip time. Member
 * lists and distances are sent when they have changed, and also periodically, in <em>full</em> heartbeats.
 *
 * <p>Deviation from the NICE paper: a non-leader's heartbeat without distances goes only to the leader. A non-leader needs
 * its peers' state only when the leader fails, and the peers' less frequent full heartbeats suffice for that. In a cluster of n
 * members, a round then costs 2(n - 1) messages instead of n(n - 1).
 */
final class HeartBeats {
    /** The distances are sent before the next full heartbeat if one of them has changed by more than a tenth. */
    private static final int CHANGE_DIVISOR = 10;

    private final NiceState state;
    private final Join join;
    private long beats;

    HeartBeats(NiceState state, Join join) {
        this.state = state;
        this.join = join;
    }

    /** Sends one round of heartbeats in all layers. */
    void sendRound() {
        beats++;
        boolean full = beats % NiceSettings.FULL_BEAT_EVERY == 0;
        for (Cluster cluster : state.layers) {
            cluster.stableBeats++;
            sendRound(cluster, full);
        }
    }

    /**
     * Prepares heartbeats after an idle period. The next full heartbeat is postponed, because it goes to all peers and
     * so opens the most connections.
     */
    void resume() {
        beats = 0;
        for (Cluster cluster : state.layers) {
            for (int i = 0; i < cluster.size(); i++) {
                // Do not echo the old number: clock drift during a long pause would distort the round-trip time.
                cluster.peer(i).sequenceHeard = -1;
            }
        }
    }

    /** Sends a full heartbeat in each cluster whose changed member list is due to be announced. */
    void sendDueAnnouncements() {
        for (Cluster cluster : state.layers) {
            if (cluster.announceAtNanos <= state.now) {
                sendRound(cluster, true);
            }
        }
    }

    long wakeNanos() {
        long wake = NiceState.NEVER;
        for (Cluster cluster : state.layers) {
            wake = Math.min(wake, cluster.announceAtNanos);
        }
        return wake;
    }

    /** Confirms a member's admission by immediately sending it a heartbeat with the full member list. */
    void confirmAdmission(Cluster cluster, NodeId member) {
        int index = cluster.indexOf(member);
        send(cluster, index, state.nextSequence(), Distances.NONE, cluster.members());
    }

    void onHeartBeat(NodeId from, NiceMessage.Pulse pulse) {
        Cluster cluster = pulse.layer() < state.layers.size() ? state.layers.get(pulse.layer()) : null;
        int index = cluster == null ? -1 : cluster.indexOf(from);
        if (cluster != null && index >= 0) {
            applyPulse(cluster, index, pulse);
        } else {
            // The sender ignores NotMember unless it considers this member its leader.
            state.send(from, new NiceMessage.NotMember(pulse.layer()));
        }
    }

    /** Updates liveness, round-trip time and distances from a pulse, the part common to all kinds of heartbeat. */
    void applyPulse(Cluster cluster, NodeId from, NiceMessage.Pulse pulse) {
        int index = cluster.indexOf(from);
        if (index >= 0) {
            applyPulse(cluster, index, pulse);
        }
    }

    private void applyPulse(Cluster cluster, int index, NiceMessage.Pulse pulse) {
        Peer peer = cluster.peer(index);
        peer.gone = false;
        peer.sequenceHeard = pulse.sequence();
        peer.sequenceHeardNanos = state.now;
        cluster.markHeard(index);
        long sent = state.sentNanos(pulse.echo());
        if (sent >= 0) {
            state.recordRtt(peer, state.now - sent - pulse.holdMicros() * 1000L);
        }
        Distances distances = pulse.distances();
        if (pulse.digest() == cluster.digest() && distances.size() == cluster.size()) {
            cluster.setRow(index, distances);
        }
    }

    /** Adopts the leader's member list and super-cluster, cancels any readmission, and probes unmeasured peers. */
    void adoptMemberList(Cluster cluster, NiceMessage.LeaderHeartBeat beat) {
        cluster.setMembers(beat.members());
        cluster.setSuperCluster(beat.above());
        cluster.readmitAtNanos = NiceState.NEVER;
        probeUnmeasured(cluster);
    }

    /** Probes the members of a cluster and of its super-cluster whose distance is unknown. */
    void probeUnmeasured(Cluster cluster) {
        for (int i = 0; i < cluster.size(); i++) {
            probeIfUnmeasured(cluster.peer(i));
        }
        for (Peer peer : cluster.superClusterPeers()) {
            probeIfUnmeasured(peer);
        }
    }

    private void probeIfUnmeasured(Peer peer) {
        if (!peer.rtt.isKnown()) {
            state.probe(peer);
        }
    }

    private void sendRound(Cluster cluster, boolean forceFull) {
        boolean full = forceFull || cluster.fullBeatsLeft > 0;
        cluster.fullBeatsLeft = Math.max(0, cluster.fullBeatsLeft - 1);
        cluster.announceAtNanos = NiceState.NEVER;
        if (cluster.size() == 1) {
            return;
        }
        int[] ownDistances = cluster.refreshOwnRow();
        Distances distances = Distances.NONE;
        if (full || distancesChanged(cluster.sentMicros, ownDistances)) {
            cluster.sentMicros = ownDistances.clone();
            distances = Distances.of(ownDistances);
        }
        List<NodeId> members = full ? cluster.members() : List.of();
        int sequence = state.nextSequence();
        boolean toAll = full || !distances.isEmpty() || cluster.isLedBySelf();
        for (int i = 0; i < cluster.size(); i++) {
            if (i != cluster.selfIndex() && (toAll || cluster.peer(i).id.equals(cluster.leader))) {
                send(cluster, i, sequence, distances, members);
            }
        }
    }

    private void send(Cluster cluster, int index, int sequence, Distances distances, List<NodeId> members) {
        Peer peer = cluster.peer(index);
        int holdMicros = peer.sequenceHeard < 0
                ? 0
                : (int) Math.min(Integer.MAX_VALUE, (state.now - peer.sequenceHeardNanos) / 1000);
        NiceMessage.Pulse pulse = new NiceMessage.Pulse(
                cluster.layer, cluster.digest(), sequence, peer.sequenceHeard, holdMicros, distances);
        if (cluster.isLedBySelf()) {
            Optional<ClusterRoster> above = members.isEmpty() ? Optional.empty() : superClusterToAnnounce(cluster);
            state.send(peer.id, new NiceMessage.LeaderHeartBeat(pulse, cluster.term, members, above));
        } else {
            state.send(peer.id, new NiceMessage.HeartBeat(pulse));
        }
    }

    /**
     * Returns the super-cluster to announce. While this leader is still joining a super-cluster, it announces the last
     * one that it knew. If this leader fails, the member that replaces it then knows where to join.
     */
    private Optional<ClusterRoster> superClusterToAnnounce(Cluster cluster) {
        Optional<ClusterRoster> above = state.superClusterOf(cluster);
        return above.isPresent() || !join.isJoining(cluster.layer + 1) ? above : cluster.superCluster();
    }

    private static boolean distancesChanged(int[] sent, int[] ownDistances) {
        if (sent.length != ownDistances.length) {
            return true;
        }
        for (int i = 0; i < ownDistances.length; i++) {
            if (Math.abs(sent[i] - ownDistances[i]) > sent[i] / CHANGE_DIVISOR) {
                return true;
            }
        }
        return false;
    }
}
