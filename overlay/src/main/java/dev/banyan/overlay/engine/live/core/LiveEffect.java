package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/** An action that a {@link LiveCore} requests from its shell, which executes the effects in order. */
public sealed interface LiveEffect {
    /** Sends a frame on a link. */
    record SendFrame(int link, LiveFrame frame) implements LiveEffect {}

    /** Sends bytes of the stream's log on a link. */
    record SendData(int link, int alias, StreamId stream, long from, int bytes) implements LiveEffect {}

    /**
     * Appends received bytes to the log, except for the first {@code skip} bytes. The {@code handle} is the shell's
     * identifier for the received bytes. The shell must call {@link LiveCore#appended} before it passes any other event
     * to the core.
     */
    record Append(StreamId stream, long handle, int skip, int bytes) implements LiveEffect {}

    /** Releases received bytes without using them. */
    record Drop(long handle, DropReason reason) implements LiveEffect {}

    /** Replaces the stream's log, if any, with an empty one that starts at {@code offset}, at or before a message boundary. */
    record RestartLog(StreamId stream, long offset, StreamPosition firstBoundary) implements LiveEffect {}

    /** Releases the bytes of the log below an offset. */
    record Release(StreamId stream, long below) implements LiveEffect {}

    /** Discards the log. */
    record DiscardLog(StreamId stream) implements LiveEffect {}

    /** Allows the local publisher to write up to an offset, which never decreases. */
    record RaisePublishLimit(StreamId stream, long until) implements LiveEffect {}

    /** Fails the local publisher, which can then write nothing more. */
    record PublisherFailed(StreamId stream, String reason) implements LiveEffect {}

    /**
     * Acknowledges a message to its local publisher.
     *
     * @param members the number of subscribing members
     * @param departed the members that may lack the message, in the order of their departure
     * @param sameRoot false if the root of the tree may have changed since the message was published, in which case
     *     {@code departed} may omit members that disappeared together with the former root
     * @param partitioned whether members that were evicted earlier might still return; they are in neither
     *     {@code members} nor {@code departed}
     */
    record ReceiptReady(
            StreamId stream, long number, int members, List<Departed> departed, boolean sameRoot, boolean partitioned)
            implements LiveEffect {
        public ReceiptReady {
            departed = List.copyOf(departed);
        }
    }

    /** Reports the root's count of the members that subscribe to a local publisher's topic. */
    record SubscriberCountChanged(StreamId stream, int members) implements LiveEffect {}

    /** Fails a subscription, because a limit was reached or an ancestor has refused its pattern. */
    record SubscriptionFailed(long subscription, String reason) implements LiveEffect {}

    /** Reports that the subscription knows all existing streams, and will be notified of any message that it misses. */
    record SubscriptionReady(long subscription) implements LiveEffect {}

    /**
     * Reports that the subscription starts reading a stream.
     *
     * @param at the message boundary at which the delivered bytes begin
     * @param fromNumber the number of the first message wanted, or {@link StreamStarted#AFTER_LAST_DELIVERED}. The reader skips
     *     earlier messages. If {@code at} lies beyond the first message wanted, the messages in between are missing.
     */
    record StreamStarted(long subscription, StreamId stream, StreamPosition at, long fromNumber) implements LiveEffect {
        /**
         * The value of {@code fromNumber} that stands for the message after the last one delivered from this stream.
         */
        public static final long AFTER_LAST_DELIVERED = 0;
    }

    /** Delivers bytes of the log to a subscription. */
    record Deliver(long subscription, StreamId stream, long from, int bytes) implements LiveEffect {}

    /**
     * Reports a gap: messages before {@code resume} that were not fully delivered are lost, and delivery continues at
     * {@code resume}.
     */
    record GapFound(long subscription, StreamId stream, StreamPosition resume, GapReason reason)
            implements LiveEffect {}

    /** Reports that the stream has ended for the subscription. */
    record StreamEnded(long subscription, StreamId stream, EndCause cause) implements LiveEffect {}

    /** Ends a subscription that was too slow and has the policy {@link SlowPolicy#DISCONNECT}. */
    record DisconnectSubscription(long subscription, StreamId stream) implements LiveEffect {}

    /** Reports that a neighbour is demoted, because it or its subtree stalled the stream for {@code stalledNanos}. */
    record NeighbourDemoted(NodeId neighbour, StreamId stream, long stalledNanos) implements LiveEffect {}

    /** Reports that a lost stream continues, because its publisher has returned. */
    record StreamResumed(StreamId stream) implements LiveEffect {}

    /** Reports that a stream no longer waits for a local subscription, which was too slow. */
    record SubscriberDemoted(long subscription, StreamId stream, long stalledNanos) implements LiveEffect {}

    /**
     * Reports that the stream is stalled by a subscription with the policy {@link SlowPolicy#BLOCK}. The
     * subscription's node emits this effect once per stall, and so does each ancestor of that node at which the
     * subscription stalls the stream.
     *
     * @param receiver the child whose subtree contains the subscription, or this node if the subscription is local
     * @param stalledNanos a lower bound of the stall's duration so far
     */
    record BlockedByReceiver(NodeId receiver, StreamId stream, long stalledNanos) implements LiveEffect {}

    /** Reports that a neighbour has found this node too slow, and no longer waits for this node to receive the stream. */
    record DemotedByNeighbour(NodeId neighbour, StreamId stream) implements LiveEffect {}

    /**
     * Reports that a stream, topic, member or other item was refused because a configured limit was reached.
     *
     * @param what describes the item in a warning to the operator
     * @param setting the limit's key under {@code banyan.live}
     */
    record LimitReached(String what, String setting) implements LiveEffect {}

    /** Closes a link whose peer has violated the protocol. The core has already removed the link. */
    record FailLink(int link, String detail) implements LiveEffect {}

    /** Notifies the subscription that it may have missed messages. Delivery continues. */
    record SubscriptionInterrupted(long subscription) implements LiveEffect {}

    /**
     * Reports that a log belongs to an archived stream, and will rarely be read. It is kept until {@link DiscardLog}.
     */
    record RetireLog(StreamId stream) implements LiveEffect {}
}
