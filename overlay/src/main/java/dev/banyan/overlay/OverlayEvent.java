package dev.banyan.overlay;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An entry of a node's event log for one group; see {@link Group#events} and {@link Group#journal}. */
public sealed interface OverlayEvent {
    /** Returns the time of the event, by this node's clock. */
    Instant at();

    /**
     * The node has a new parent, has become the root, or has regained a parent that it considered lost.
     *
     * @param from the previous parent, if any
     * @param to the new parent; empty if the node is now the root, and equal to {@code from} if that parent was
     *     regained
     * @param cause the cause of the change, such as {@code PARENT_LOST}
     * @param repair whether a failure forced the change
     * @param rtt the round-trip time to the new parent
     * @param delayToRoot the estimated one-way delay from the root
     * @param detached the time without a parent; zero if the new link opened before the old one closed
     * @param reason why the node chose this position; empty if the previous parent was regained
     */
    record ParentChanged(
            Instant at,
            Optional<String> from,
            Optional<String> to,
            String cause,
            boolean repair,
            Duration rtt,
            Duration delayToRoot,
            Duration detached,
            Optional<PlaceReason> reason)
            implements OverlayEvent {
        /** Creates an event without a {@link PlaceReason}. */
        public ParentChanged(
                Instant at,
                Optional<String> from,
                Optional<String> to,
                String cause,
                boolean repair,
                Duration rtt,
                Duration delayToRoot,
                Duration detached) {
            this(at, from, to, cause, repair, rtt, delayToRoot, detached, Optional.empty());
        }
    }

    /** The node has lost its path to the root. Unless it is leaving, it searches for another parent. */
    record Orphaned(Instant at, String lostParent, String cause, String detail) implements OverlayEvent {}

    /** A child has attached to this node. */
    record ChildAttached(Instant at, String child) implements OverlayEvent {}

    /** A child has failed, left or moved to another parent. */
    record ChildDetached(Instant at, String child, String reason) implements OverlayEvent {}

    /**
     * A child has stopped responding: it is frozen, disconnected or overloaded. If this persists, its link is closed.
     *
     * @param suspected {@code false} if the child is responding again
     */
    record ChildSuspected(Instant at, String child, boolean suspected) implements OverlayEvent {}

    /** The node's tree has a new root, which may be this node. */
    record RootChanged(Instant at, String root) implements OverlayEvent {}

    /** A member has joined this node's subtree. On the root, the subtree is the whole tree. */
    record MemberAttached(Instant at, String member, String parent) implements OverlayEvent {}

    /** A member is no longer in this node's subtree. On the root, this means that it was evicted from the group. */
    record MemberDetached(Instant at, String member, String reason) implements OverlayEvent {}

    /**
     * Pekko Cluster downed the node, or the node was on the smaller side of a split cluster. It rejoins the cluster while its groups
     * continue.
     */
    record ControlLost(Instant at, String cause) implements OverlayEvent {}

    /**
     * The node has rejoined the cluster.
     *
     * @param members the number of nodes that it now knows, including itself
     * @param absence the time since {@link ControlLost}
     */
    record ControlRestored(Instant at, int members, Duration absence) implements OverlayEvent {}

    /**
     * An internal error terminated the group on this node, and the node is rejoining it.
     *
     * @param cause a summary of the error; the node's log has the details
     */
    record GroupRebuilt(Instant at, String cause) implements OverlayEvent {}

    /**
     * The tree is less efficient than it could be, because members have incompatible settings or exceed a limit. Files still reach all
     * members, unless the reported problem is that an edge node has no parent.
     *
     * @param member the affected member, which may be this node
     * @param detail the problem and how to fix it
     */
    record TreeImpaired(Instant at, String member, String detail) implements OverlayEvent {}

    /**
     * This node has stopped waiting for a slow receiver that stalled a stream. When the receiver catches up, it gets a
     * gap in place of any messages that are no longer buffered.
     *
     * @param receiver a child, the parent, or this node if the receiver is a local subscription
     * @param publisher the node that publishes the stream
     * @param stalled how long the stream was stalled
     */
    record ReceiverDemoted(Instant at, String receiver, String topic, String publisher, Duration stalled)
            implements OverlayEvent {}

    /**
     * A slow receiver is stalling a stream and is still waited for, because it or a member below it has the policy
     * {@link SlowPolicy#BLOCK}. Each ancestor of the receiver, up to the publisher or the root, reports this once per
     * stall.
     *
     * @param receiver a child, or this node if the receiver is a local subscription
     * @param publisher the node that publishes the stream
     * @param stalled a lower bound on how long the stream has been stalled
     */
    record ReceiverBlocks(Instant at, String receiver, String topic, String publisher, Duration stalled)
            implements OverlayEvent {}

    /** A local subscription with the policy {@link SlowPolicy#DISCONNECT} was too slow and has been terminated. */
    record SubscriberCut(Instant at, String topic, String publisher) implements OverlayEvent {}

    /** A neighbour has demoted this node, as in {@link ReceiverDemoted}, because this node or a member below it was too slow. */
    record DemotedHere(Instant at, String neighbour, String topic, String publisher) implements OverlayEvent {}

    /**
     * A stream, topic or similar resource was refused because this node has reached a limit.
     *
     * @param what the refused resource, such as {@code stream prices/node-3@.../1}
     * @param setting the setting that defines the limit, relative to {@code banyan.live}
     */
    record LiveRefused(Instant at, String what, String setting) implements OverlayEvent {}

    /**
     * The event stream's consumer or the listener was too slow, and {@code count} events were dropped at this point.
     */
    record Missed(Instant at, long count) implements OverlayEvent {}
}
