package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;

/** A message of the NICE protocol. All of them travel by mail. */
public sealed interface NiceMessage extends TreeMessage {
    /** The value of {@link Query#layer} that asks for the topmost cluster. */
    int TOP = -1;

    /** Whether the sizes and values are valid. Does not check them against the receiver's state. */
    default boolean isValid(NiceLimits limits) {
        return switch (this) {
            case Probe _, ProbeReply _ -> true;
            case HeartBeat(Pulse pulse) -> pulse.isValid(limits);
            case LeaderHeartBeat beat ->
                beat.pulse().isValid(limits)
                        && limits.isValidTerm(beat.term())
                        && limits.isValidList(beat.members())
                        && isValidIfPresent(beat.above(), beat.pulse().layer() + 1, limits);
            case Query query -> query.layer() == TOP || limits.isValidLayer(query.layer());
            case QueryReply reply ->
                limits.isValidList(reply.members())
                        && (limits.isValidLayer(reply.layer())
                                || (reply.layer() == TOP && reply.members().isEmpty()));
            case JoinCluster join -> limits.isValidLayer(join.layer());
            case JoinRefused refused -> limits.isValidLayer(refused.layer());
            case NotMember notMember -> limits.isValidLayer(notMember.layer());
            case Remove remove -> limits.isValidLayer(remove.layer());
            case LeaderTransfer transfer -> isValidTransfer(transfer, limits);
            case MergeRequest merge ->
                limits.isValidLayer(merge.layer())
                        && limits.isValidTerm(merge.term())
                        && !merge.members().isEmpty()
                        && limits.isValidList(merge.members());
            case MergeInvite invite -> limits.isValidLayer(invite.layer());
            case PollRendezvous poll -> limits.isValidLayer(poll.layer()) && limits.isValidTerm(poll.term());
            case PollReply reply -> limits.isValidLayer(reply.layer());
        };
    }

    private static boolean isValidTransfer(LeaderTransfer transfer, NiceLimits limits) {
        if (transfer.led().isEmpty() || transfer.led().size() > limits.maxLayers()) {
            return false;
        }
        int layer = transfer.led().getFirst().layer();
        for (ClusterRoster roster : transfer.led()) {
            if (!roster.isValid(limits) || roster.layer() != layer++) {
                return false;
            }
        }
        return isValidIfPresent(transfer.above(), layer, limits);
    }

    private static boolean isValidIfPresent(Optional<ClusterRoster> roster, int layer, NiceLimits limits) {
        return roster.isEmpty() || (roster.get().isValid(limits) && roster.get().layer() == layer);
    }

    /**
     * The fields common to all heartbeats.
     *
     * @param layer the layer of the cluster
     * @param digest the digest of the sender's member list for this cluster; identifies the list that {@code
     *     distancesMicros} refers to
     * @param sequence the sender's sequence number for this heartbeat
     * @param echo the last sequence number that the sender got from the receiver; -1 if none
     * @param holdMicros the time between receiving {@code echo} and sending this heartbeat
     * @param distancesMicros the sender's round-trip time to each member, in the order of the member list, or 0 if
     *     unknown; empty if this heartbeat omits the times. {@link HeartBeats} sends them periodically, and when the
     *     member list has changed or a time has changed by more than 10 %
     */
    record Pulse(int layer, int digest, int sequence, int echo, int holdMicros, List<Integer> distancesMicros) {
        public Pulse {
            distancesMicros = Distances.copyOf(distancesMicros);
        }

        /** Returns {@link #distancesMicros} as {@link Distances}, without copying. */
        Distances distances() {
            return (Distances) distancesMicros;
        }

        boolean isValid(NiceLimits limits) {
            return limits.isValidLayer(layer)
                    && sequence >= 0
                    && echo >= -1
                    && holdMicros >= 0
                    && distancesMicros.size() <= limits.maxMembers()
                    && distances().areWithin(NiceLimits.MAX_RTT_MICROS);
        }
    }

    /** The heartbeat of a cluster member that is not the leader. */
    record HeartBeat(Pulse pulse) implements NiceMessage {}

    /**
     * The leader's heartbeat to the members of its cluster.
     *
     * @param members the authoritative member list in ascending order; empty if this heartbeat omits it. The leader
     *     sends the list periodically, after it has changed, and to a member that it has just admitted
     * @param above the super-cluster, which is the leader's cluster in the next higher layer; ignored if {@code
     *     members} is empty
     */
    record LeaderHeartBeat(Pulse pulse, long term, List<NodeId> members, Optional<ClusterRoster> above)
            implements NiceMessage {
        public LeaderHeartBeat {
            members = List.copyOf(members);
        }
    }

    /** Requests an immediate {@link ProbeReply}, to measure the round trip. */
    record Probe(int nonce) implements NiceMessage {}

    /** Answers the {@link Probe} of the same nonce. */
    record ProbeReply(int nonce) implements NiceMessage {}

    /**
     * Asks a leader for the members of its cluster in a layer, or any member for the topmost cluster ({@link #TOP}).
     */
    record Query(int nonce, int layer) implements NiceMessage {}

    /**
     * The response to a {@link Query}.
     *
     * @param members the members of the cluster that {@code leader} leads in {@code layer}; an empty list redirects the
     *     query to {@code leader}
     */
    record QueryReply(int nonce, int layer, NodeId leader, List<NodeId> members) implements NiceMessage {
        public QueryReply {
            members = List.copyOf(members);
        }
    }

    /**
     * Asks the leader of a cluster to admit the sender. The response is a {@link LeaderHeartBeat} with the member list,
     * or {@link JoinRefused}.
     */
    record JoinCluster(int layer) implements NiceMessage {}

    /**
     * Refuses a join because the sender leads no cluster in that layer or the cluster is full.
     *
     * @param leader another leader to try; empty if the cluster is full or the sender has no leader to suggest
     */
    record JoinRefused(int layer, Optional<NodeId> leader) implements NiceMessage {}

    /** Answers a heartbeat: the receiver of this message is not in the sender's cluster of this layer. */
    record NotMember(int layer) implements NiceMessage {}

    /** Notifies the receiver that the sender has left, or declines to join, the receiver's cluster of this layer. */
    record Remove(int layer) implements NiceMessage {}

    /**
     * Makes the receiver the leader of the clusters in {@code led}, which the sender hands over or has split off.
     *
     * @param led clusters of consecutive layers, lowest first
     * @param above the cluster that the receiver must join in the next higher layer; empty if there is none or it is
     *     unknown
     */
    record LeaderTransfer(List<ClusterRoster> led, Optional<ClusterRoster> above) implements NiceMessage {
        public LeaderTransfer {
            led = List.copyOf(led);
        }
    }

    /** Asks the receiver to merge the given members of the sender's cluster into its own cluster of the same layer. */
    record MergeRequest(int layer, long term, List<NodeId> members) implements NiceMessage {
        public MergeRequest {
            members = List.copyOf(members);
        }
    }

    /**
     * Asks the receiver to merge its cluster into the sender's by sending a {@link MergeRequest}. The sender leads an
     * undersized cluster and also the super-cluster, of which the receiver is a member. Merging in this direction keeps
     * the sender in the super-cluster.
     */
    record MergeInvite(int layer) implements NiceMessage {}

    /** Proposes the sender to the {@link Rendezvous} as the top leader, and asks which top leader is the best. */
    record PollRendezvous(int layer, long term) implements NiceMessage {}

    /** Answers a {@link PollRendezvous} with the registered top leader and the highest layer that it leads. */
    record PollReply(NodeId top, int layer) implements NiceMessage {}
}
