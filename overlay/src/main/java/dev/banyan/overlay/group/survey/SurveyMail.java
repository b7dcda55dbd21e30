package dev.banyan.overlay.group.survey;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.pekko.actor.typed.ActorRef;

/** The survey messages that core nodes exchange over Pekko remoting. Their wire names are in reference.conf. */
public sealed interface SurveyMail {
    /** Asks a member for its position in the tree. */
    record Describe(ActorRef<Description> replyTo) implements SurveyMail {}

    /**
     * A member's position in the tree.
     *
     * @param attached whether it is the root, or has a parent and has received a recent heartbeat of the root
     * @param coordinateErrorP50 the median relative error of recent round-trip predictions by network coordinates
     * @param fanOut the maximum number of children
     * @param members the size of its subtree, including itself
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

    /** A tree neighbour, with the bytes exchanged with it over all links. */
    record Neighbour(NodeId node, boolean child, long rttNanos, long bytesSent, long bytesReceived) {}

    /** Asks a member why it has its position in the tree. */
    record Explain(ActorRef<Explained> replyTo) implements SurveyMail {}

    /** The response to {@link Explain}: the last change of the member's position; empty before the first. */
    record Explained(Optional<Change> last) implements SurveyMail {}

    /**
     * A change of a member's position, with the fields of {@code OverlayEvent.ParentChanged} or {@code OverlayEvent.Orphaned}.
     *
     * @param atMillis by the member's clock, since the Unix epoch
     * @param lost whether the member has lost the parent {@code from}, and is searching for another
     * @param repair whether a failure forced the change
     * @param delayNanos the estimated one-way delay from the root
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

    /** Why the member chose its position; see {@link dev.banyan.overlay.PlaceReason} for the fields. */
    record Reason(String basis, Optional<String> other, long costNanos, List<Option> turnedDown) {
        public Reason {
            turnedDown = List.copyOf(turnedDown);
        }
    }

    /** A rejected candidate parent; see {@link dev.banyan.overlay.PlaceReason.Option} for the fields. */
    record Option(String member, String verdict, long rttNanos, long delayNanos, long costNanos) {}
}
