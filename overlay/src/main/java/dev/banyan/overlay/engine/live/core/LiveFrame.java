package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * A control frame on the link between a parent and a child. Frames are reliable and ordered while the link is open. A
 * new link starts with the full state, followed only by changes. Each end assigns consecutive numbers, starting at 1,
 * to the streams that it announces; these numbers are their aliases.
 */
public sealed interface LiveFrame {
    /**
     * Announces a stream and the range of its bytes that the sender has. Every stream is announced to the parent. A stream is
     * announced to a child if the child's subtree wants the topic, and to any neighbour in answer to that neighbour's
     * announcement. A later announcement on the same link replaces the earlier one.
     *
     * @param first the first message boundary from which the sender can serve the stream; beyond {@code logEnd} if the
     *     sender has only the middle of a large message
     * @param last the last message boundary at or below {@code logEnd}
     * @param logEnd the end offset of the sender's log; -1 if the sender has no log of the stream
     * @param floor the low watermark, as far as the sender knows
     * @param publisherBelow whether the publisher is the sender or one of its descendants
     */
    record StreamAnnounced(
            int alias,
            StreamId stream,
            StreamPosition first,
            StreamPosition last,
            long logEnd,
            long floor,
            boolean publisherBelow)
            implements LiveFrame {}

    /** Updates the range of bytes in the sender's log, for streams that the sender has announced. */
    record Positions(List<HeldRange> held) implements LiveFrame {
        public Positions {
            held = List.copyOf(held);
        }
    }

    /**
     * Directly precedes the stream's {@link StreamAnnounced} or {@link Positions} if the sender's log starts at {@code offset}, before its
     * first known message boundary. A recipient in the middle of a large message can then continue from the sender.
     */
    record LogStart(StreamId stream, long offset) implements LiveFrame {}

    /**
     * Grants the recipient credit to send a stream from {@code from} up to {@code until}. Later grants only extend the
     * credit: {@code from} applies only to the first grant, and to the first after a {@link Revoke}.
     *
     * @param alias the alias under which the recipient announced the stream
     */
    record Grant(int alias, long from, long until) implements LiveFrame {}

    /**
     * From child to parent: a {@link Grant} for a stream that the parent has not announced yet, sent by a child that is
     * not receiving the stream from any neighbour. The frame saves a round trip after the loss of a parent, and has no effect
     * if the parent cannot serve from {@code from}. The child either accepts the bytes, or answers the parent's
     * announcement with {@link Revoke}.
     *
     * @param alias the alias under which the sender of this frame announced the stream
     */
    record GrantAhead(int alias, long from, long until) implements LiveFrame {}

    /**
     * Withdraws a {@link Grant}: the recipient stops sending the stream on this link until the next grant. Bytes
     * already in flight are not a protocol error.
     *
     * @param alias the alias that the recipient assigned to the stream
     */
    record Revoke(int alias) implements LiveFrame {}

    /**
     * From parent to child: whether any member outside the child's subtree wants these topics. Only changes are sent; a
     * topic is initially not wanted. Among many topics, those without streams may be omitted.
     */
    record Interest(List<TopicInterest> interests) implements LiveFrame {
        public Interest {
            interests = List.copyOf(interests);
        }
    }

    /**
     * From parent to child: confirms a request for a topic. All streams opened before the request have been announced.
     */
    record TopicSynced(String topic) implements LiveFrame {}

    /** Like {@link TopicSynced}, for a pattern. */
    record PatternSynced(TopicFilter pattern) implements LiveFrame {}

    /**
     * From parent to child: the ancestor {@code member} cannot accept the pattern, so the child's request is dropped.
     */
    record PatternRefused(TopicFilter pattern, NodeId member, Cause cause) implements LiveFrame {
        public enum Cause {
            /** No longer sent. The constant remains so that the wire code of {@link #TOPIC_LIMIT} does not change. */
            OLDER_VERSION,
            /** The member has reached its topic limit. */
            TOPIC_LIMIT
        }

        /** Returns the error message for the application. */
        String reason() {
            String ancestor = "member " + member.name() + ", which is above this node in the group's tree, ";
            return ancestor
                    + switch (cause) {
                        case OLDER_VERSION ->
                            "runs an older version of Banyan without wildcard subscriptions; upgrade it, or subscribe to each topic by name";
                        case TOPIC_LIMIT ->
                            "has reached its limit of topics and patterns; raise banyan.live.topic-limit or topic-memory there, as its log advises";
                    };
        }
    }

    /**
     * From child to parent: the changes in the sender's subtree since its last report on this link. A report is applied
     * atomically, so that the offsets in {@code extents} always match the set of members for which they were computed.
     *
     * @param height the number of links between the sender and its farthest descendant; at most {@link #HEIGHT_MAX}
     * @param topics the subscriber counts of the subtree, including the sender. A positive count requests the topic or
     *     pattern, and a count of 0 withdraws the request
     * @param extents how far the subtree's members have received each stream
     */
    record Report(
            int height,
            List<LiveMembershipRecord> memberRecords,
            List<SubscriberCount> topics,
            List<Extent> extents,
            List<Departed> departed)
            implements LiveFrame {
        /**
         * The maximum height. The cap is needed because reported heights keep growing while parent links temporarily
         * form a cycle.
         */
        public static final int HEIGHT_MAX = 255;

        public Report {
            memberRecords = List.copyOf(memberRecords);
            topics = List.copyOf(topics);
            extents = List.copyOf(extents);
            departed = List.copyOf(departed);
        }
    }

    /** From parent to child: the low watermarks that have changed, and the term of the root that computed them. */
    record Floors(RootTerm term, List<Floor> floors) implements LiveFrame {
        public Floors {
            floors = List.copyOf(floors);
        }
    }

    /**
     * Signals that a publisher is waiting for the stream's low watermark to reach the offset {@code until}. Until then,
     * nodes send their progress reports more often. The frame is forwarded to every neighbour to which the stream was
     * announced.
     *
     * @param alias the alias under which the sender of this frame announced the stream
     */
    record Awaited(int alias, long until) implements LiveFrame {}

    /** From parent to child: the departed members, in the order of their departure. */
    record Evicted(List<Departed> departed) implements LiveFrame {
        public Evicted {
            departed = List.copyOf(departed);
        }
    }

    /** Ends the stream for all members at {@code last}, the newest message that at least one member has. */
    record Ended(StreamId stream, StreamPosition last, EndCause cause) implements LiveFrame {}

    /**
     * From the root down: tells each node to move an ended stream to its {@link Archive}. All subscribing members that
     * have not departed have received all messages of the stream that are still available.
     *
     * @param cause the cause of the end as the root knows it. If it is {@link EndCause#LOST}, the publisher's node is
     *     missing, and may have more messages
     */
    record Forget(StreamId stream, EndCause cause) implements LiveFrame {}

    /**
     * Refuses the announcement of a stream, because the sender of this frame has no room for the stream or considers it
     * finished. The sender keeps no state for the stream.
     *
     * <p>If the sender later announces that stream itself, the recipient repeats its own announcement. A recipient that
     * knows the stream to be active also repeats its announcement once immediately, and periodically after that,
     * because the sender may have refused the stream in the mistaken belief that the publisher is gone.
     *
     * @param alias the alias under which the recipient announced the stream
     */
    record Ignored(int alias) implements LiveFrame {}

    /** From the root down: a lost stream continues, because its publisher has returned. */
    record Resumed(StreamId stream) implements LiveFrame {}

    /**
     * Demotes the recipient, so that the stream no longer waits for it. If {@code on} is false, ends the demotion.
     *
     * @param alias the alias under which the sender of this frame announced the stream
     */
    record Demoted(int alias, boolean on) implements LiveFrame {}

    /** From child to parent: the sender is leaving the group permanently. */
    record Leaving(NodeId node) implements LiveFrame {}

    /** Carries a {@link RecoveryMessage}, which helps subscriptions to catch up, or to learn what they have missed. */
    record Recovery(RecoveryMessage message) implements LiveFrame {}
}
