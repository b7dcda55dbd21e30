package dev.banyan.overlay.group.survey;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.pekko.actor.typed.ActorRef;

/** What members tell each other for a survey of their tree; its names on the wire are in reference.conf. */
public sealed interface SurveyMail {
    /** Asks a member for its place in the tree. */
    record Describe(ActorRef<Description> replyTo) implements SurveyMail {}

    /**
     * A member's place in the tree.
     *
     * @param attached whether it has heard the root's beacon lately
     * @param coordinateErrorP50 relative error of the round trips that coordinates predicted of late, the median
     * @param fanOut most children it takes
     * @param members in its subtree, itself included; at the root all
     * @param neighbours the parent first, then the children
     */
    record Description(
            NodeId self,
            Optional<NodeId> parent,
            boolean attached,
            OptionalDouble coordinateErrorP50,
            int fanOut,
            int members,
            List<Neighbour> neighbours)
            implements SurveyMail {
        public Description {
            neighbours = List.copyOf(neighbours);
        }
    }

    /** A tree neighbour of the member that describes itself; bytes over all links with it. */
    record Neighbour(NodeId node, boolean child, long rttNanos, long bytesSent, long bytesReceived) {}

    /** Asks a member why it has its place in the tree. */
    record Explain(ActorRef<Explained> replyTo) implements SurveyMail {}

    /** The last change of the member's position; empty before it has one. */
    record Explained(Optional<Change> last) implements SurveyMail {}

    /**
     * A change of a member's place, as the events of the API tell it.
     *
     * @param atMillis by the member's clock, since the epoch
     * @param lost it has lost the parent {@code from} and looks for another
     */
    record Change(
            long atMillis,
            boolean lost,
            Optional<String> from,
            Optional<String> to,
            String cause,
            boolean repair,
            String detail,
            long rttNanos,
            long delayNanos,
            long detachedNanos,
            Optional<Reason> reason) {}

    /** Why it is this place, as {@link dev.banyan.overlay.PlaceReason} says. */
    record Reason(String basis, Optional<String> other, long costNanos, List<Option> turnedDown) {
        public Reason {
            turnedDown = List.copyOf(turnedDown);
        }
    }

    /** A possible parent that was turned down. */
    record Option(String member, String verdict, long rttNanos, long delayNanos, long costNanos) {}
}
