package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Detects failed members. A leader removes silent members from its cluster. If the leader becomes silent, the most
 * central survivor takes over immediately. If no new leader has appeared after one heartbeat interval, the next most central takes
 * over, and so on. The cluster therefore gets a leader even if the members disagree about the ranking, or the most
 * central one has failed too.
 */
record NiceFailureDetector(NiceState state, Join join, Resize resize, Leadership leadership) {
    /** Checks every cluster for members that have timed out. */
    void checkTimeouts() {
        for (Cluster cluster : new ArrayList<>(state.layers)) {
            if (cluster.isLedBySelf()) {
                dropSilent(cluster);
            } else if (isLeaderSilent(cluster) && cluster.takeoverAtNanos == NiceState.NEVER) {
                scheduleTakeover(cluster, 0);
            }
        }
    }

    /** Restarts all failure timeouts after a stall or an idle period, in which silence indicates no failure. */
    void restartTimeouts() {
        state.layers.forEach(Cluster::restartTimeouts);
    }

    /** Takes over this member's highest cluster, or asks to be admitted to it again, if either is due. */
    void tick() {
        if (state.layers.isEmpty()) {
            return;
        }
        Cluster cluster = state.layers.get(state.topLayer());
        if (cluster.isLedBySelf()) {
            return;
        }
        if (cluster.takeoverAtNanos <= state.now) {
            takeOver(cluster);
        } else if (cluster.readmitAtNanos <= state.now) {
            NodeId leader = cluster.leader;
            state.dropLayersFrom(cluster.layer);
            join.start(cluster.layer, List.of(leader));
        }
    }

    long wakeNanos() {
        if (state.layers.isEmpty() || state.isTopLeader()) {
            return NiceState.NEVER;
        }
        Cluster cluster = state.layers.get(state.topLayer());
        return Math.min(cluster.takeoverAtNanos, cluster.readmitAtNanos);
    }

    /** Handles a peer whose process is known to be dead, without waiting for a timeout. */
    void onDead(NodeId dead) {
        state.peers.find(dead).ifPresent(peer -> {
            peer.gone = true;
            state.offersDue = true;
        });
        for (Cluster cluster : new ArrayList<>(state.layers)) {
            int index = cluster.indexOf(dead);
            if (index < 0) {
                continue;
            }
            if (cluster.isLedBySelf()) {
                resize.dropMember(cluster, dead);
            } else {
                cluster.markDead(index);
                if (cluster.leader.equals(dead)) {
                    scheduleTakeover(cluster, 0);
                }
            }
        }
        tick();
    }

    void onMemberLeft(NodeId from, int layer) {
        state.cluster(layer).filter(cluster -> cluster.contains(from)).ifPresent(cluster -> {
            if (cluster.isLedBySelf()) {
                resize.dropMember(cluster, from);
            } else {
                cluster.markDead(cluster.indexOf(from));
                if (cluster.leader.equals(from) && cluster.takeoverAtNanos == NiceState.NEVER) {
                    // The leader has handed over. Give the new leader one heartbeat interval to announce itself.
                    scheduleTakeover(cluster, 1);
                }
            }
        });
    }

    /**
     * Handles the leader's notice that this member is not in its cluster. This member requests admission again unless a
     * member list that includes it arrives within one and a half heartbeat intervals.
     */
    void onNotMember(NodeId from, int layer) {
        state.cluster(layer)
                .filter(cluster -> cluster.leader.equals(from) && !cluster.isLedBySelf())
                .filter(cluster -> cluster.readmitAtNanos == NiceState.NEVER)
                .ifPresent(cluster -> cluster.readmitAtNanos =
                        state.now + state.settings.beatNanos() + state.settings.beatNanos() / 2);
    }

    private boolean isLeaderSilent(Cluster cluster) {
        return state.now - cluster.leaderHeardNanos > state.extendedNanos(state.settings.peerTimeoutNanos());
    }

    private boolean isSilent(Cluster cluster, int index) {
        long timeoutNanos =
                cluster.isLedBySelf() ? state.settings.peerTimeoutNanos() : state.settings.nonLeaderTimeoutNanos();
        return state.now - cluster.heardNanos(index) > state.extendedNanos(timeoutNanos);
    }

    private void dropSilent(Cluster cluster) {
        List<NodeId> alive = liveMembers(cluster);
        if (alive.size() < cluster.size()) {
            cluster.setMembers(alive);
            cluster.announceSoon(0);
        }
    }

    private List<NodeId> liveMembers(Cluster cluster) {
        List<NodeId> alive = new ArrayList<>();
        for (int i = 0; i < cluster.size(); i++) {
            if (i == cluster.selfIndex() || !isSilent(cluster, i)) {
                alive.add(cluster.members().get(i));
            }
        }
        return alive;
    }

    private void scheduleTakeover(Cluster cluster, int extraBeats) {
        int index = cluster.indexOf(cluster.leader);
        if (index >= 0) {
            cluster.markDead(index);
        }
        cluster.refreshOwnRow();
        long wait = state.extendedNanos((extraBeats + centralityRank(cluster)) * state.settings.beatNanos());
        cluster.takeoverAtNanos = state.now + wait;
    }

    /** Returns the number of live members that are more central than this member. Ties go to the smaller ID. */
    private int centralityRank(Cluster cluster) {
        int[] alive = new int[cluster.size()];
        int count = 0;
        for (int i = 0; i < cluster.size(); i++) {
            if (i == cluster.selfIndex() || !isSilent(cluster, i)) {
                alive[count++] = i;
            }
        }
        alive = Arrays.copyOf(alive, count);
        int ownRadius = cluster.radius(cluster.selfIndex(), alive);
        int rank = 0;
        for (int other : alive) {
            int radius = cluster.radius(other, alive);
            if (radius < ownRadius || (radius == ownRadius && other < cluster.selfIndex())) {
                rank++;
            }
        }
        return rank;
    }

    private void takeOver(Cluster cluster) {
        NodeId dead = cluster.leader;
        Optional<ClusterRoster> superCluster = cluster.superCluster().map(roster -> withoutMember(roster, dead));
        cluster.setMembers(liveMembers(cluster));
        cluster.setLeader(state.self, cluster.term + 1);
        state.counters.takeovers++;
        leadership.joinSuperCluster(
                superCluster.filter(roster -> !roster.members().isEmpty()));
    }

    /**
     * Returns the cluster's member list without the dead node. If that node was the leader, the new leader is unknown,
     * so the result names the first remaining member as the leader. The guess is harmless, because a member that joins
     * the cluster tries all listed members in turn.
     */
    private static ClusterRoster withoutMember(ClusterRoster roster, NodeId dead) {
        List<NodeId> members = new ArrayList<>(roster.members());
        members.remove(dead);
        boolean keepLeader = !roster.leader().equals(dead) || members.isEmpty();
        return new ClusterRoster(
                roster.layer(), roster.term(), keepLeader ? roster.leader() : members.getFirst(), members);
    }
}
