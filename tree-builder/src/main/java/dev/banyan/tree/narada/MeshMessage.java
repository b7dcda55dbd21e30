package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;

/** A message of the Narada protocol. All of them travel by mail. */
public sealed interface MeshMessage extends TreeMessage {
    /** The route cost that indicates that no route to a member is known. */
    int NO_ROUTE = -1;
    /** The penalty for a route through a leaving member. Such a route is used only if there is no other. */
    int LEAVING_PENALTY = 500_000_000;
    /** The upper bound of a route's cost, and of its delay in microseconds. */
    int MAX_COST = 1_000_000_000;

    /** The reason for a link request. */
    enum Purpose {
        /** The sender has too few links. */
        GROW,
        /** The link would make the sender's routes cheaper, or would be one of its near links. */
        IMPROVE,
        /** The mesh may be partitioned: the receiver has long been silent, or is a contact not known to be alive. */
        REPAIR
    }

    /** The outcome of a link request. */
    enum Answer {
        /** The two members are now neighbours. */
        ACCEPTED,
        /** The receiver of the request has reached its maximum degree, and drops no link for this request. */
        NO_ROOM,
        /** The requester would take the receiver's member table beyond {@code banyan.tree.narada.member-limit}. */
        GROUP_FULL,
        /** The receiver of the request is leaving the group. */
        LEAVING
    }

    /**
     * Whether the sizes and values are valid. Does not check them against the receiver's state.
     *
     * @param maxMembers the maximum number of members in any list
     */
    default boolean isValid(int maxMembers) {
        return switch (this) {
            case LinkRequest _, Unlink _, Probe _ -> true;
            case LinkReply reply -> reply.limit() > 0;
            case Refresh refresh ->
                refresh.holdMicros() >= 0
                        && refresh.degree() >= 0
                        && !refresh.routes().isEmpty()
                        && refresh.routes().size() <= maxMembers
                        && refresh.gone().size() <= maxMembers
                        && isValidList(refresh.routes().size(), refresh.members())
                        && refresh.routes().stream()
                                .allMatch(
                                        route -> route.isValid(refresh.routes().size()));
            case ProbeReply reply ->
                reply.degree() >= 0
                        && reply.costs().size() <= maxMembers
                        && isValidList(reply.costs().size(), reply.members())
                        && reply.costs().stream().allMatch(MeshMessage::isValidCost);
        };
    }

    /**
     * The sender's route to one member, as part of a {@link Refresh}.
     *
     * @param sequence the largest {@linkplain Refresh#sequence sequence number} of the destination that the sender
     *     knows
     * @param delayMicros the one-way delay along the route; 0 if there is no route
     * @param cost the sum of the link costs (see {@code NaradaSettings.COST_EXPONENT}), or {@link #NO_ROUTE}
     * @param hops the members between the sender and the destination, as indices into the sender's member list, next
     *     hop first
     */
    record Route(long sequence, int delayMicros, int cost, List<Integer> hops) {
        public Route {
            hops = List.copyOf(hops);
        }

        boolean isValid(int members) {
            if (!isValidCost(cost) || delayMicros < 0 || delayMicros > MAX_COST || hops.size() >= members) {
                return false;
            }
            for (int hop : hops) {
                if (hop < 0 || hop >= members) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Reports that a member has died or left. A larger sequence number from that member refutes the report.
     *
     * @param sequence the member's last known sequence number
     * @param left whether the member left gracefully, in which case routes through it keep working briefly
     */
    record Gone(NodeId member, long sequence, boolean left) {}

    /**
     * The periodic update between mesh neighbours.
     *
     * @param sequence the sender's sequence number, which increases with every refresh until the sender starts to leave
     * @param echo the last sequence number that the sender got from the receiver; 0 if none
     * @param holdMicros the time between receiving {@code echo} and sending this message
     * @param degree the sender's number of mesh links
     * @param leaving whether the sender is leaving the group
     * @param digest the digest of the member list that {@code routes} refers to
     * @param members that list in ascending order, including the sender; empty if the receiver has reported the same
     *     digest
     * @param routes one route for each member
     * @param gone the members that have recently died or left
     */
    record Refresh(
            long sequence,
            long echo,
            int holdMicros,
            int degree,
            boolean leaving,
            int digest,
            List<NodeId> members,
            List<Route> routes,
            List<Gone> gone)
            implements MeshMessage {
        public Refresh {
            members = List.copyOf(members);
            routes = List.copyOf(routes);
            gone = List.copyOf(gone);
        }
    }

    /** Asks the receiver to be a mesh neighbour; answered by {@link LinkReply}. */
    record LinkRequest(Purpose purpose) implements MeshMessage {}

    /**
     * Answers a {@link LinkRequest}.
     *
     * @param limit the sender's {@code banyan.tree.narada.member-limit}
     */
    record LinkReply(Answer answer, int limit) implements MeshMessage {}

    /** Notifies the receiver that the sender is not, or is no longer, its mesh neighbour. */
    record Unlink() implements MeshMessage {}

    /**
     * Requests an immediate {@link ProbeReply}, to measure the round-trip time or to check that the receiver is alive.
     *
     * @param withCosts whether the reply should include the receiver's route costs
     * @param digest the digest of the sender's member list
     */
    record Probe(int nonce, boolean withCosts, int digest) implements MeshMessage {}

    /**
     * The response to the {@link Probe} with the same nonce.
     *
     * @param degree the sender's number of mesh links
     * @param members the sender's member list in ascending order; empty if the probe had the same digest or did not
     *     request costs
     * @param costs the cost of the sender's route to each member, or {@link #NO_ROUTE}; empty if not requested
     */
    record ProbeReply(int nonce, int degree, int digest, List<NodeId> members, List<Integer> costs)
            implements MeshMessage {
        public ProbeReply {
            members = List.copyOf(members);
            costs = List.copyOf(costs);
        }
    }

    private static boolean isValidCost(int cost) {
        return cost >= NO_ROUTE && cost <= MAX_COST;
    }

    /** Whether the list is omitted, or has the given size and is strictly ascending, which excludes duplicates. */
    private static boolean isValidList(int size, List<NodeId> members) {
        return members.isEmpty() || (members.size() == size && NodeId.areAscending(members));
    }
}
