package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles leader changes in {@link Nice} clusters: accepts new leaders, resolves conflicts between two leaders, and transfers leadership
 * to a cluster's centre, its most central member. In a conflict, the larger term wins, then the smaller ID.
 * A leaving leader hands over to the centre of the remaining members.
 *
 * <p>Deviation from the NICE paper: the new leader takes the old leader's place in all upper layers, so that one transfer
 * repairs them all. In the paper, the new leader inherits one layer, and each layer above holds an election.
 */
record Leadership(NiceState state, Join join, HeartBeats heartBeats, Refinement refinement, Rendezvous rendezvous) {
    private static final int STABLE_BEATS_MIN = 3;

    /** Transfers the leadership of at most one stable cluster to its centre, if the gain satisfies {@link Refinement#isGainSufficient}. */
    void transferIfWorthwhile() {
        for (Cluster cluster : state.layers) {
            if (cluster.isLedBySelf() && tryTransferToCentre(cluster)) {
                return;
            }
        }
    }

    /** Handles a leader's heartbeat. Returns true if it is from the current leader, and so has started no timer. */
    boolean onLeaderHeartBeat(NodeId from, NiceMessage.LeaderHeartBeat beat) {
        int layer = beat.pulse().layer();
        boolean includesSelf = beat.members().contains(state.self);
        if (layer < state.layers.size()) {
            Cluster cluster = state.layers.get(layer);
            if (cluster.leader.equals(from)) {
                onOwnLeaderBeat(cluster, from, beat, includesSelf);
                return true;
            } else if (includesSelf) {
                onOtherLeaderBeat(cluster, from, beat);
            } else {
                heartBeats.onHeartBeat(from, beat.pulse());
            }
        } else if (includesSelf) {
            if (join.isJoining(layer)) {
                join.stop();
                Cluster cluster = new Cluster(state, layer, from, beat.term(), beat.members());
                state.layers.add(cluster);
                heartBeats.adoptMemberList(cluster, beat);
                heartBeats.applyPulse(cluster, from, beat.pulse());
            } else {
                state.send(from, new NiceMessage.Remove(layer));
            }
        }
        return false;
    }

    void onLeaderTransfer(NodeId from, NiceMessage.LeaderTransfer transfer) {
        ClusterRoster lowest = transfer.led().getFirst();
        boolean isFromOwnLeader = state.layers.size() == lowest.layer() + 1
                && state.layers.get(lowest.layer()).leader.equals(from)
                && !from.equals(state.self);
        if (!isFromOwnLeader) {
            state.counters.outdated++;
            return;
        }
        Cluster cluster = state.layers.get(lowest.layer());
        cluster.setMembers(lowest.members());
        cluster.setLeader(state.self, Math.max(lowest.term(), cluster.term + 1));
        for (ClusterRoster roster : transfer.led().subList(1, transfer.led().size())) {
            Cluster upper = new Cluster(state, roster.layer(), state.self, roster.term(), roster.members());
            state.layers.add(upper);
            upper.announceSoon(0);
            heartBeats.probeUnmeasured(upper);
        }
        joinSuperCluster(transfer.above());
    }

    /** Makes a new leader join the given super-cluster or, if there is none, ask the rendezvous where to join. */
    void joinSuperCluster(Optional<ClusterRoster> above) {
        if (above.isPresent()) {
            join.start(state.layers.size(), above);
        } else {
            join.stop();
            rendezvous.pollNow();
        }
    }

    /** Gracefully leaves the given layer and all layers above it. */
    void leaveLayersFrom(int layer) {
        if (layer >= state.layers.size()) {
            return;
        }
        Cluster cluster = state.layers.get(layer);
        if (!cluster.isLedBySelf()) {
            announceRemoval(cluster, cluster.members());
            state.dropLayersFrom(layer);
        } else if (cluster.size() == 1) {
            leaveLayersFrom(layer + 1);
            state.dropLayersFrom(layer);
        } else {
            cluster.refreshOwnRow();
            List<NodeId> rest = cluster.membersWithout(state.self);
            handOver(layer, cluster.centreWithout(state.self), false);
            announceRemoval(cluster, rest);
        }
    }

    private void onOwnLeaderBeat(Cluster cluster, NodeId from, NiceMessage.LeaderHeartBeat beat, boolean includesSelf) {
        if (!beat.members().isEmpty() && !includesSelf) {
            state.counters.outdated++;
            return;
        }
        cluster.markLeaderHeard();
        cluster.term = Math.max(cluster.term, beat.term());
        if (includesSelf) {
            heartBeats.adoptMemberList(cluster, beat);
        }
        heartBeats.applyPulse(cluster, from, beat.pulse());
    }

    private void onOtherLeaderBeat(Cluster cluster, NodeId from, NiceMessage.LeaderHeartBeat beat) {
        boolean senderWins =
                beat.term() > cluster.term || (beat.term() == cluster.term && from.compareTo(cluster.leader) < 0);
        boolean expectsNewLeader = !cluster.isLedBySelf()
                && (refinement.isMovingTo(cluster.layer, from) || cluster.takeoverAtNanos != NiceState.NEVER);
        if (refinement.hasRecentlyLeft(cluster.layer, from) || !(expectsNewLeader || senderWins)) {
            state.send(from, new NiceMessage.Remove(cluster.layer));
            return;
        }
        List<NodeId> formerMembers = cluster.members();
        NodeId formerLeader = cluster.leader;
        if (cluster.isLedBySelf()) {
            stepDown(cluster, from, beat);
        } else if (!beat.members().contains(formerLeader)) {
            state.send(formerLeader, new NiceMessage.Remove(cluster.layer));
        }
        refinement.onLeaderChanged(cluster.layer, formerLeader, formerMembers, from);
        cluster.setLeader(from, beat.term());
        heartBeats.adoptMemberList(cluster, beat);
        heartBeats.applyPulse(cluster, from, beat.pulse());
    }

    /** Yields to the winner of a conflict: asks the winner to admit this cluster's other members, and leaves the upper layers. */
    private void stepDown(Cluster cluster, NodeId winner, NiceMessage.LeaderHeartBeat beat) {
        List<NodeId> missing = new ArrayList<>(cluster.members());
        missing.removeAll(beat.members());
        if (!missing.isEmpty()) {
            state.send(winner, new NiceMessage.MergeRequest(cluster.layer, cluster.term, missing));
        }
        leaveLayersFrom(cluster.layer + 1);
    }

    private boolean tryTransferToCentre(Cluster cluster) {
        boolean isStable = cluster.stableBeats >= STABLE_BEATS_MIN
                && cluster.size() > 2
                && !join.isActive()
                && cluster.size() <= state.settings.maxRegularSize();
        if (!isStable) {
            return false;
        }
        cluster.refreshOwnRow();
        if (!cluster.hasAllDistances()) {
            return false;
        }
        int[] allIndices = new int[cluster.size()];
        for (int i = 0; i < allIndices.length; i++) {
            allIndices[i] = i;
        }
        int centre = cluster.centre(allIndices);
        int ownRadius = cluster.radius(cluster.selfIndex(), allIndices);
        if (centre == cluster.selfIndex()
                || !refinement.isGainSufficient(ownRadius, cluster.radius(centre, allIndices), cluster)) {
            return false;
        }
        NodeId successor = cluster.members().get(centre);
        if (isInSuperCluster(cluster.layer, successor)) {
            return false;
        }
        handOver(cluster.layer, successor, true);
        return true;
    }

    /** Whether the node is still listed in the layer above, which means that it leads another cluster. */
    private boolean isInSuperCluster(int layer, NodeId node) {
        return state.cluster(layer + 1).filter(above -> above.contains(node)).isPresent();
    }

    /**
     * Gives the leadership of this member's cluster in a layer, and its place in all layers above, to a successor.
     *
     * @param stay whether this member stays in the cluster of that layer as an ordinary member
     */
    private void handOver(int layer, NodeId successor, boolean stay) {
        Cluster lowest = state.layers.get(layer);
        Optional<ClusterRoster> formerAbove = state.superClusterOf(lowest);
        int lastLed = state.isTopLeader() ? state.topLayer() : state.topLayer() - 1;
        List<ClusterRoster> led = new ArrayList<>();
        for (int i = layer; i <= lastLed; i++) {
            Cluster cluster = state.layers.get(i);
            List<NodeId> members =
                    i == layer && stay ? new ArrayList<>(cluster.members()) : cluster.membersWithout(state.self);
            if (!members.contains(successor)) {
                members.add(successor);
            }
            members.sort(null);
            led.add(new ClusterRoster(i, cluster.term + 1, successor, members));
        }
        Optional<ClusterRoster> above = Optional.empty();
        if (lastLed < state.topLayer()) {
            Cluster top = state.layers.get(state.topLayer());
            above = Optional.of(new ClusterRoster(top.layer, top.term, top.leader, top.membersWithout(state.self)));
            state.send(top.leader, new NiceMessage.Remove(top.layer));
        }
        state.send(successor, new NiceMessage.LeaderTransfer(led, above));
        state.dropLayersFrom(stay ? layer + 1 : layer);
        if (stay) {
            lowest.setLeader(successor, lowest.term);
            lowest.setSuperCluster(formerAbove);
        }
    }

    private void announceRemoval(Cluster cluster, List<NodeId> members) {
        for (NodeId member : members) {
            state.send(member, new NiceMessage.Remove(cluster.layer));
        }
    }
}
