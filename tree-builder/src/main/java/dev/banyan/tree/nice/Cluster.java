package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This member's view of one of its {@link Nice} clusters: the members in ascending order, the distances (round-trip times) that they
 * reported, and the times of their last heartbeats. Memory use is quadratic in the cluster's size, which {@link
 * NiceSettings#MAX_CLUSTER_SIZE} bounds.
 */
final class Cluster {
    /** The substitute for an unknown distance, larger than any real distance. */
    private static final int UNKNOWN_MICROS = 10_000_000;
    /** The value in {@link #heardNanos} for a member that has left the cluster or is considered dead. */
    private static final long DEAD = Long.MIN_VALUE / 2;

    final int layer;
    private final NiceState state;
    NodeId leader;
    long term;
    private List<NodeId> members = List.of();
    /** A copy of {@link #members} for fast searching. */
    private NodeId[] ids = new NodeId[0];

    private Peer[] peers = new Peer[0];
    private long[] heardNanos = new long[0];
    /** Row i holds the distances that member i has reported; 0 if unknown. */
    private int[][] distanceMicros = new int[0][0];
    /** The cached result of {@link #roster()}; null if the members have changed since it was built. */
    private @Nullable ClusterRoster roster;

    /** A hash of the member list, which heartbeats carry to detect differing lists. */
    private int digest;

    private int selfIndex;
    private Optional<ClusterRoster> superCluster = Optional.empty();
    private Peer[] superClusterPeers = new Peer[0];
    /** The distances that this member last sent in a heartbeat, for detecting changes. */
    int[] sentMicros = new int[0];
    /** The heartbeat intervals since the members or the leader changed. Optional changes, such as a merge, wait for a few of them. */
    int stableBeats;
    /** The number of upcoming rounds of heartbeats that must be full, because the members or the leader changed. */
    int fullBeatsLeft;
    /** The time at which a changed member list is sent ahead of the next heartbeat. */
    long announceAtNanos = NiceState.NEVER;
    /** The time of the leader's last heartbeat. */
    long leaderHeardNanos;
    /** The time at which this member replaces a lost leader, unless a new leader appears first. */
    long takeoverAtNanos = NiceState.NEVER;
    /** The time at which this member requests admission again, after a {@link NiceMessage.NotMember}. */
    long readmitAtNanos = NiceState.NEVER;
    /** The heartbeat intervals until this member, as the leader, may again ask to merge this undersized cluster. */
    int mergePauseBeats;

    int mergeAttempts;

    Cluster(NiceState state, int layer, NodeId leader, long term, List<NodeId> members) {
        this.state = state;
        this.layer = layer;
        this.leader = leader;
        this.term = term;
        this.leaderHeardNanos = state.now;
        setMembers(members);
    }

    /** Replaces the members, always including this member. The state of members that stay is kept. */
    void setMembers(List<NodeId> newMembers) {
        if (!members.isEmpty() && members.equals(newMembers)) {
            return;
        }
        List<NodeId> sorted = new ArrayList<>(newMembers);
        if (!sorted.contains(state.self)) {
            sorted.add(state.self);
        }
        sorted.sort(null);
        if (sorted.equals(members)) {
            return;
        }
        roster = null;
        int size = sorted.size();
        Peer[] newPeers = new Peer[size];
        long[] newHeard = new long[size];
        int[][] newMicros = new int[size][size];
        int[] oldIndex = new int[size];
        for (int i = 0; i < size; i++) {
            NodeId id = sorted.get(i);
            oldIndex[i] = indexOf(id);
            newPeers[i] = oldIndex[i] >= 0 ? peers[oldIndex[i]] : state.peers.getOrAdd(id);
            newHeard[i] = oldIndex[i] >= 0 ? heardNanos[oldIndex[i]] : state.now;
        }
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                newMicros[i][j] = oldIndex[i] >= 0 && oldIndex[j] >= 0 ? distanceMicros[oldIndex[i]][oldIndex[j]] : 0;
            }
        }
        // Reuse the list from the leader's message, so that all members of a simulated cluster share one list.
        members = List.copyOf(sorted.equals(newMembers) ? newMembers : sorted);
        ids = members.toArray(new NodeId[0]);
        peers = newPeers;
        heardNanos = newHeard;
        distanceMicros = newMicros;
        digest = digestOf(members);
        selfIndex = indexOf(state.self);
        sentMicros = new int[0];
        stableBeats = 0;
        state.offersDue = true;
    }

    void add(NodeId node) {
        if (!contains(node)) {
            List<NodeId> newMembers = new ArrayList<>(members);
            newMembers.add(node);
            setMembers(newMembers);
        }
    }

    void drop(NodeId node) {
        if (contains(node) && !node.equals(state.self)) {
            setMembers(membersWithout(node));
        }
    }

    List<NodeId> membersWithout(NodeId node) {
        List<NodeId> rest = new ArrayList<>(members);
        rest.remove(node);
        return rest;
    }

    /** Switches to a new leader, which may be this member. */
    void setLeader(NodeId newLeader, long newTerm) {
        leader = newLeader;
        term = newTerm;
        stableBeats = 0;
        markLeaderHeard();
        if (isLedBySelf()) {
            restartMemberTimeouts();
            announceSoon(0);
        } else {
            announceAtNanos = NiceState.NEVER;
        }
    }

    /** Records a heartbeat of the leader, and cancels this member's pending attempt to replace the leader. */
    void markLeaderHeard() {
        leaderHeardNanos = state.now;
        takeoverAtNanos = NiceState.NEVER;
    }

    boolean isLedBySelf() {
        return leader.equals(state.self);
    }

    int size() {
        return members.size();
    }

    List<NodeId> members() {
        return members;
    }

    Peer peer(int index) {
        return peers[index];
    }

    int selfIndex() {
        return selfIndex;
    }

    int digest() {
        return digest;
    }

    boolean contains(NodeId node) {
        return indexOf(node) >= 0;
    }

    /** Returns the node's index in {@link #members}, or -1 if it is not a member. */
    @SuppressWarnings("ReferenceEquality") // identity is only a fast path
    int indexOf(NodeId node) {
        // In a simulation, each node has a single NodeId instance.
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == node) {
                return i;
            }
        }
        for (int i = 0; i < ids.length; i++) {
            if (ids[i].equals(node)) {
                return i;
            }
        }
        return -1;
    }

    void markHeard(int index) {
        heardNanos[index] = state.now;
    }

    long heardNanos(int index) {
        return heardNanos[index];
    }

    void restartTimeouts() {
        restartMemberTimeouts();
        leaderHeardNanos = state.now;
    }

    /** Marks the member as timed out until its next heartbeat arrives. */
    void markDead(int index) {
        heardNanos[index] = DEAD;
    }

    /**
     * Restarts the failure timeouts of all members that are not marked {@link #DEAD}. A new leader needs this because
     * the members sent most of their heartbeats only to the previous leader.
     */
    private void restartMemberTimeouts() {
        for (int i = 0; i < heardNanos.length; i++) {
            if (heardNanos[i] != DEAD) {
                heardNanos[i] = state.now;
            }
        }
    }

    /** Schedules an announcement of the member list. The delay lets a burst of joins share one announcement. */
    void announceSoon(long delayNanos) {
        fullBeatsLeft = 2;
        announceAtNanos = Math.min(announceAtNanos, state.now + delayNanos);
    }

    /** Returns the super-cluster as reported by the leader. The leader itself uses {@link NiceState#superClusterOf}. */
    Optional<ClusterRoster> superCluster() {
        return superCluster;
    }

    void setSuperCluster(Optional<ClusterRoster> roster) {
        if (superCluster.equals(roster)) {
            return;
        }
        superCluster = roster;
        List<NodeId> ids = roster.map(ClusterRoster::members).orElse(List.of());
        superClusterPeers = new Peer[ids.size()];
        for (int i = 0; i < superClusterPeers.length; i++) {
            superClusterPeers[i] = state.peers.getOrAdd(ids.get(i));
        }
        state.offersDue = true;
    }

    Peer[] superClusterPeers() {
        return superClusterPeers;
    }

    ClusterRoster roster() {
        ClusterRoster cached = roster;
        if (cached == null || cached.term() != term || !cached.leader().equals(leader)) {
            cached = new ClusterRoster(layer, term, leader, members);
            roster = cached;
        }
        return cached;
    }

    /** Copies this member's measurements into its row of the matrix, and returns that row. */
    int[] refreshOwnRow() {
        int[] row = distanceMicros[selfIndex];
        for (int i = 0; i < row.length; i++) {
            row[i] = i == selfIndex ? 0 : peers[i].rttMicros();
        }
        return row;
    }

    void setRow(int index, Distances distances) {
        distances.copyTo(distanceMicros[index]);
        distanceMicros[index][index] = 0;
    }

    /** Whether, for every pair of members, at least one of the two has reported their distance. */
    boolean hasAllDistances() {
        for (int i = 0; i < distanceMicros.length; i++) {
            for (int j = i + 1; j < distanceMicros.length; j++) {
                if (distanceMicros[i][j] == 0 && distanceMicros[j][i] == 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Returns the round-trip time between two members in microseconds. If neither has reported it, the time is estimated as
     * the path through this member, or as {@link #UNKNOWN_MICROS} if that is unknown too.
     */
    int distance(int a, int b) {
        if (a == b) {
            return 0;
        }
        int reported = smallestKnown(distanceMicros[a][b], distanceMicros[b][a]);
        if (reported > 0) {
            return reported;
        }
        int toA = smallestKnown(distanceMicros[selfIndex][a], distanceMicros[a][selfIndex]);
        int toB = smallestKnown(distanceMicros[selfIndex][b], distanceMicros[b][selfIndex]);
        return toA > 0 && toB > 0 ? toA + toB : UNKNOWN_MICROS;
    }

    private static int smallestKnown(int x, int y) {
        if (x == 0 || y == 0) {
            return x + y;
        }
        return Math.min(x, y);
    }

    /** Largest distance from one member to the others of a subset. */
    int radius(int member, int[] subset) {
        int radius = 0;
        for (int other : subset) {
            radius = Math.max(radius, distance(member, other));
        }
        return radius;
    }

    /**
     * Returns the member of a subset with the smallest {@link #radius}. The first index wins a tie. Callers pass
     * ascending indices, so that all members choose the same centre.
     */
    int centre(int[] subset) {
        int best = subset[0];
        int bestRadius = Integer.MAX_VALUE;
        for (int member : subset) {
            int radius = radius(member, subset);
            if (radius < bestRadius) {
                bestRadius = radius;
                best = member;
            }
        }
        return best;
    }

    /** Returns the centre of the cluster without the given node. */
    NodeId centreWithout(NodeId node) {
        int[] rest = new int[members.size()];
        int count = 0;
        for (int i = 0; i < members.size(); i++) {
            if (!members.get(i).equals(node)) {
                rest[count++] = i;
            }
        }
        return members.get(centre(Arrays.copyOf(rest, count)));
    }

    private static int digestOf(List<NodeId> members) {
        int digest = members.size();
        for (NodeId member : members) {
            digest = 31 * 31 * digest + member.digest();
        }
        return digest;
    }
}
