package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps each cluster that this member leads between {@link NiceSettings#K k} and 3k-1 members; its topmost cluster may be smaller. Admits
 * joining members, splits and merges clusters, and removes a top layer above 0 in which this member is alone.
 *
 * <p>Splits and merges wait until a cluster has been unchanged for {@link #STABLE_BEATS_MIN} heartbeat intervals, so that one change has
 * taken effect before the next begins ("leader confirmed" in OverSim). A cluster of at least 6 times k members is split
 * without waiting.
 */
record Resize(NiceState state, Join join, HeartBeats heartBeats, Rendezvous rendezvous) {
    private static final int STABLE_BEATS_MIN = 2;
    /** After this many beats without change, an oversized cluster is split even if some distances are unknown. */
    private static final int FORCED_SPLIT_BEATS = 4;

    private static final int MERGE_PAUSE_BEATS = 3;

    /** Checks the size of every cluster that this member leads, lowest layer first. */
    void checkSizes() {
        for (int layer = 0; layer < state.layers.size(); layer++) {
            Cluster cluster = state.layers.get(layer);
            if (cluster.isLedBySelf()) {
                checkSize(cluster);
            }
        }
    }

    void onJoinCluster(NodeId from, NiceMessage.JoinCluster request) {
        int layer = request.layer();
        if (state.leads(layer)) {
            admit(state.layers.get(layer), from);
        } else if (layer == state.layers.size() && mayAddLayerFor(from)) {
            join.stop();
            List<NodeId> otherMembers = List.of(from);
            Cluster below = state.layers.get(layer - 1);
            state.layers.add(new Cluster(state, layer, state.self, below.term, otherMembers));
            welcomeAndProbe(state.layers.get(layer), from);
        } else {
            Optional<NodeId> leader = state.cluster(layer)
                    .or(() -> state.cluster(state.topLayer()))
                    .map(cluster -> cluster.leader)
                    .filter(known -> !known.equals(state.self) && !known.equals(from));
            state.send(from, new NiceMessage.JoinRefused(layer, leader));
        }
    }

    void onMergeRequest(NodeId from, NiceMessage.MergeRequest request) {
        boolean fits = state.leads(request.layer())
                && state.layers.get(request.layer()).size() + request.members().size() <= NiceSettings.MAX_CLUSTER_SIZE;
        if (!fits) {
            state.counters.outdated++;
            return;
        }
        Cluster cluster = state.layers.get(request.layer());
        List<NodeId> all = new ArrayList<>(cluster.members());
        for (NodeId member : request.members()) {
            if (!all.contains(member)) {
                all.add(member);
            }
        }
        // Use a term that is higher than the terms of both clusters, so that the members of both follow this leader.
        cluster.term = Math.max(cluster.term, request.term()) + 1;
        cluster.setMembers(all);
        cluster.announceSoon(0);
        heartBeats.probeUnmeasured(cluster);
    }

    void onMergeInvite(NodeId from, NiceMessage.MergeInvite invite) {
        boolean isFromSuperClusterLeader = state.leads(invite.layer())
                && state.cluster(invite.layer() + 1)
                        .filter(above -> above.leader.equals(from))
                        .isPresent();
        if (isFromSuperClusterLeader) {
            requestMerge(state.layers.get(invite.layer()), from);
        } else {
            state.counters.outdated++;
        }
    }

    /** Removes a member that has left or is known to be dead. */
    void dropMember(Cluster cluster, NodeId member) {
        cluster.drop(member);
        cluster.announceSoon(announceDelayNanos());
    }

    private boolean mayAddLayerFor(NodeId from) {
        int layer = state.layers.size();
        // Of two leaders that both seek a cluster in the next layer, the one with the smaller ID founds it.
        boolean mayBeFounder = !join.isActive() || state.self.compareTo(from) < 0;
        return layer > 0 && layer < NiceSettings.MAX_LAYERS && state.isTopLeader() && mayBeFounder;
    }

    private void admit(Cluster cluster, NodeId joiner) {
        if (!cluster.contains(joiner) && cluster.size() >= NiceSettings.MAX_CLUSTER_SIZE) {
            state.send(joiner, new NiceMessage.JoinRefused(cluster.layer, Optional.empty()));
            return;
        }
        if (!cluster.contains(joiner)) {
            cluster.add(joiner);
            cluster.announceSoon(announceDelayNanos());
        }
        welcomeAndProbe(cluster, joiner);
    }

    private void welcomeAndProbe(Cluster cluster, NodeId joiner) {
        heartBeats.confirmAdmission(cluster, joiner);
        int index = cluster.indexOf(joiner);
        if (!cluster.peer(index).rtt.isKnown()) {
            state.probe(cluster.peer(index));
        }
    }

    private long announceDelayNanos() {
        return state.settings.beatNanos() / 10;
    }

    private void checkSize(Cluster cluster) {
        int size = cluster.size();
        boolean isTop = cluster.layer == state.topLayer();
        if (size > state.settings.maxRegularSize()) {
            boolean isReadyToSplit = cluster.stableBeats >= STABLE_BEATS_MIN && cluster.hasAllDistances();
            if (isReadyToSplit || cluster.stableBeats >= FORCED_SPLIT_BEATS || size >= 6 * NiceSettings.K) {
                split(cluster);
            }
        } else if (isTop && size == 1 && cluster.layer > 0) {
            state.dropLayersFrom(cluster.layer);
            rendezvous.pollNow();
        } else if (!isTop && size < NiceSettings.K && cluster.stableBeats >= STABLE_BEATS_MIN) {
            merge(cluster);
        }
    }

    private void split(Cluster cluster) {
        if (cluster.layer + 1 >= NiceSettings.MAX_LAYERS) {
            return;
        }
        cluster.refreshOwnRow();
        boolean[] halves = Bisection.split(cluster);
        boolean ownSide = halves[cluster.selfIndex()];
        int[] otherHalf = Bisection.indicesOfHalf(halves, !ownSide);
        NodeId otherLeader = cluster.members().get(cluster.centre(otherHalf));
        List<NodeId> others = membersAt(cluster, otherHalf);
        List<NodeId> own = membersAt(cluster, Bisection.indicesOfHalf(halves, ownSide));
        Optional<ClusterRoster> above = prepareSuperCluster(cluster, otherLeader);
        ClusterRoster otherCluster = new ClusterRoster(cluster.layer, cluster.term + 1, otherLeader, others);
        state.send(otherLeader, new NiceMessage.LeaderTransfer(List.of(otherCluster), above));
        cluster.setMembers(own);
        cluster.announceSoon(0);
        state.counters.splits++;
    }

    /**
     * Returns the super-cluster that {@code otherLeader}, the leader of the new half, must join. If this member leads
     * it, {@code otherLeader} is added at once. If this member has no super-cluster, it founds one, unless it is still
     * joining one; the result is then empty.
     */
    private Optional<ClusterRoster> prepareSuperCluster(Cluster cluster, NodeId otherLeader) {
        int layer = cluster.layer + 1;
        if (layer == state.layers.size()) {
            if (join.isActive()) {
                return Optional.empty();
            }
            state.layers.add(new Cluster(state, layer, state.self, cluster.term, List.of(otherLeader)));
        }
        Cluster above = state.layers.get(layer);
        if (above.isLedBySelf()) {
            above.add(otherLeader);
            above.announceSoon(announceDelayNanos());
        }
        return Optional.of(above.roster());
    }

    private static List<NodeId> membersAt(Cluster cluster, int[] indices) {
        List<NodeId> picked = new ArrayList<>();
        for (int index : indices) {
            picked.add(cluster.members().get(index));
        }
        return picked;
    }

    /**
     * Starts a merge with the cluster led by the nearest member of the super-cluster, or the next nearest on each
     * retry. This member leads the merged cluster if it leads the super-cluster; otherwise the partner does.
     */
    private void merge(Cluster cluster) {
        if (cluster.mergePauseBeats-- > 0) {
            return;
        }
        Cluster above = state.layers.get(cluster.layer + 1);
        List<Peer> byDistance = new ArrayList<>();
        for (int i = 0; i < above.size(); i++) {
            if (i != above.selfIndex()) {
                byDistance.add(above.peer(i));
            }
        }
        if (byDistance.isEmpty()) {
            return;
        }
        byDistance.sort((a, b) -> {
            int order = Integer.compare(rttMicrosOrMax(a), rttMicrosOrMax(b));
            return order != 0 ? order : a.id.compareTo(b.id);
        });
        NodeId partner = byDistance.get(cluster.mergeAttempts++ % byDistance.size()).id;
        cluster.mergePauseBeats = MERGE_PAUSE_BEATS;
        if (above.isLedBySelf()) {
            state.send(partner, new NiceMessage.MergeInvite(cluster.layer));
        } else {
            requestMerge(cluster, partner);
        }
    }

    private static int rttMicrosOrMax(Peer peer) {
        return peer.rtt.isKnown() ? peer.rttMicros() : Integer.MAX_VALUE;
    }

    /** Asks the partner to absorb this cluster. This member leads until the partner announces a higher term. */
    private void requestMerge(Cluster cluster, NodeId partner) {
        state.send(partner, new NiceMessage.MergeRequest(cluster.layer, cluster.term, cluster.members()));
    }
}
