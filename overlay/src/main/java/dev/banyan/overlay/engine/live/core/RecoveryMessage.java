package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/** A message that helps subscriptions catch up after an outage. Times are sent as ages, so clocks need not agree. */
public sealed interface RecoveryMessage {
    /** The largest age, which stands for "never". */
    long AGE_NANOS_MAX = 1L << 60;

    /** The maximum number of marks in a {@link History}. */
    int MARKS_MAX = 64;

    /** States that the message with this number was published at least {@code ageNanos} ago. */
    record Mark(long number, long ageNanos) {}

    /**
     * The publication times of a stream's messages. A node sends this message before it announces the stream to a
     * neighbour. The message also precedes the {@link LiveFrame.TopicSynced} or {@link LiveFrame.PatternSynced} that
     * confirms a child's request for the stream's topic.
     *
     * @param dated whether the marks originate from the publisher; if false, they state when a relaying node saw the
     *     messages, which may be long after their publication
     */
    record History(StreamId stream, boolean dated, List<Mark> marks) implements RecoveryMessage {
        public History {
            marks = List.copyOf(marks);
        }
    }

    /**
     * Offers an archived stream, which can then be requested with {@link Fetch}.
     *
     * @param ageNanos the time since the stream was first archived, by any node
     */
    record Retained(History history, StreamPosition last, EndCause cause, long ageNanos) implements RecoveryMessage {}

    /**
     * Tells a publisher how much of its closed stream the subscribing members have received. The root normally
     * announces this offset, but a publisher that was disconnected may have missed the last announcement. The message
     * is sent before {@link Retained} and {@link LiveFrame.Forget}.
     *
     * @param offset a byte offset in the stream
     * @param members the number of subscribing members that had the bytes below {@code offset}
     */
    record Acknowledged(StreamId stream, long offset, int members) implements RecoveryMessage {}

    /**
     * Requests an archived stream from message {@code fromNumber}. Answered by {@link Supply} or {@link Unavailable}.
     */
    record Fetch(StreamId stream, long fromNumber) implements RecoveryMessage {}

    /**
     * Answers {@link Fetch} with the range of the stream that the sender can serve. The receiver may start the transfer
     * with {@link LiveFrame.Grant}. Even if it starts no transfer, the receiver must finish with {@link LiveFrame.Revoke}.
     *
     * @param alias the number that identifies the supplied stream on this link
     * @param first the message boundary at which the range starts
     * @param until the byte offset at which the range ends
     */
    record Supply(StreamId stream, int alias, StreamPosition first, long until) implements RecoveryMessage {}

    /** Answers {@link Fetch} if the sender lacks the messages, and no longer waits for others to send them. */
    record Unavailable(StreamId stream) implements RecoveryMessage {}

    /**
     * States whether the tree contains all members of the group. Sent from the root down the tree.
     *
     * @param partial whether any member is cut off from the tree and might return
     * @param ended whether the root is leaving or its process has ended, so that it publishes nothing more; the
     *     children of a leaving root confirm this by sending the message back
     * @param losses the number of times that this root has interrupted all subscriptions
     * @param lossAgeNanos the time since the last such interruption
     * @param retainNanos the root's {@code banyan.live.retain}
     */
    record Coverage(NodeId root, boolean partial, boolean ended, long losses, long lossAgeNanos, long retainNanos)
            implements RecoveryMessage {}

    /**
     * Towards the root: a member is or was cut off from this tree, and may have published or missed messages meanwhile.
     *
     * @param ageNanos the time since the member was cut off
     * @param withdrawnAgeNanos the age, counted from its archiving, of the newest stream that the member both archived
     *     and stopped offering during the absence; {@link #AGE_NANOS_MAX} if there is none. The root uses this time to
     *     decide whether to interrupt all subscriptions.
     */
    record Absent(NodeId member, long ageNanos, long withdrawnAgeNanos) implements RecoveryMessage {}

    /**
     * From parent to child: tells the recipient to interrupt the subscriptions in its subtree.
     *
     * @param member if present, limits the interruption to this member's subtree
     * @param topic if present, limits the interruption to this topic
     * @param hops the number of links that the message may still cross, so that it does not circulate forever while
     *     parent links temporarily form a cycle
     */
    record Interrupted(Optional<NodeId> member, Optional<String> topic, int hops) implements RecoveryMessage {}

    /**
     * Sent to a new neighbour instead of {@link Retained} for streams that were dropped from the archive before their
     * retention time ended.
     *
     * @param topic the topic of these streams; empty if any topic may be affected
     * @param ageNanos the time since the newest of these streams was first archived, by any node
     */
    record Dropped(Optional<String> topic, long ageNanos) implements RecoveryMessage {}

    /**
     * Reports the latest time, as far as the sender knows, at which a root interrupted all subscriptions. Sent both up
     * and down the tree. Unlike {@link Coverage}, this message is passed on even after that root has been replaced. It
     * therefore also reaches members that were in a separate tree at the time.
     *
     * @param losses the root's count of such interruptions, which identifies this interruption
     */
    record Lost(NodeId root, long losses, long ageNanos) implements RecoveryMessage {}

    /**
     * Towards the root: a member may be subscribed to a topic that one of its ancestors has refused, because the
     * ancestor has no room for more topics.
     *
     * @param on true to report the refusal, false to withdraw it; closing the link also withdraws it
     */
    record Refused(String topic, NodeId member, boolean on) implements RecoveryMessage {}
}
