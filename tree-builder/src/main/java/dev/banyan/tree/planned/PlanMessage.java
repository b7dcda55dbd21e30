package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;

/** A message of the {@link Planned} tree builder. All such messages travel by mail. */
public sealed interface PlanMessage extends TreeMessage {
    /** The most alternative parents that a receiver accepts in a message. The planner sends fewer. */
    int ALTERNATIVES_MAX = 32;
    /** The maximum fan-out that a member may report, which is the upper limit of {@code banyan.tree.fan-out}. */
    int SLOTS_MAX = 1024;

    /** Whether the sizes and values are valid. Does not check them against the receiver's state. */
    default boolean isValid(NodeId from) {
        return switch (this) {
            case Heard _, Bye _, Probe _, ProbeReply _ -> true;
            case Here here ->
                here.member().id().equals(from)
                        && here.member().rank().node().equals(from)
                        && here.member().slots() <= SLOTS_MAX
                        && here.epoch() >= 0;
            case Placed placed -> placed.epoch() > 0 && placed.alternatives().size() <= ALTERNATIVES_MAX;
            case Refused refused -> refused.limit() > 0;
        };
    }

    /**
     * A member's heartbeat to the node that it considers the planner. The response is {@link Heard}, {@link Placed} or
     * {@link Refused}. A receiver that does not yet consider itself the planner responds only if its member limit
     * leaves no room for the sender, and then sends {@link Refused}. A heartbeat gets no response if its coordinate has
     * the wrong number of dimensions or a value outside the plausible range.
     *
     * @param epoch the epoch of the last {@link Placed} that the sender received from this planner; 0 if there is none
     *     or it has timed out
     */
    record Here(Member member, Coordinate coordinate, long epoch) implements PlanMessage {}

    /** Acknowledges a {@link Here}: the sender is the planner and has no new position for the receiver. */
    record Heard() implements PlanMessage {}

    /**
     * The receiver's position in the sender's plan. Resent until a {@link Here} acknowledges its epoch.
     *
     * @param epoch the epoch of the plan in which the position last changed; positive
     * @param parent empty for the root, and for a member that no parent has room for
     * @param alternatives other possible parents, best first; at most {@value #ALTERNATIVES_MAX}
     */
    record Placed(long epoch, Optional<NodeId> parent, List<NodeId> alternatives) implements PlanMessage {
        public Placed {
            alternatives = List.copyOf(alternatives);
        }
    }

    /**
     * Rejects a {@link Here}, because the roster of this message's sender has reached its member limit.
     *
     * @param limit the sender's {@code banyan.tree.planned.member-limit}
     */
    record Refused(int limit) implements PlanMessage {}

    /** Notifies the planner that the sender is leaving the group. */
    record Bye() implements PlanMessage {}

    /** Measures a round trip; answered by {@link ProbeReply} with the same {@code nonce}. */
    record Probe(int nonce) implements PlanMessage {}

    /** The response to a {@link Probe}, with the sender's coordinate. */
    record ProbeReply(int nonce, Coordinate coordinate) implements PlanMessage {}
}
