package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * What the two ends of a tree link say to each other about live streams, besides the bytes of the streams themselves. Reliable and in
 * order while the link is open; on a new link everything is said anew, and only changes after that. A stream is named by an alias, a
 * number from 1 that the sender of the stream's bytes gave it on this link ({@link StreamAnnounced}).
 */
public sealed interface LiveFrame {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /**
     * Introduces a stream and says what the sender has of it. Said to the parent of every stream, to a child of those whose topic is
     * wanted below it, and in answer to this same frame; again on the same link it replaces what was said before.
     *
     * @param low first message boundary from which the sender can serve; may lie beyond {@code have} within a large message
     * @param last last message boundary at or below {@code have}
     * @param have the sender has all bytes from {@code low} up to here
     * @param floor every member that counts has the bytes up to here, as far as the sender knows
     * @param publisherBelow the publisher is the sender or below it
     */
    record StreamAnnounced(
            int alias,
            StreamId stream,
            StreamPosition low,
            StreamPosition last,
            long have,
            long floor,
            boolean publisherBelow)
            implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.streamAnnounced(this);
        }
    }

    /** What the sender has now, of streams that it has told; latest values. */
    record Positions(List<HeldRange> held) implements LiveFrame {
        public Positions {
            held = List.copyOf(held);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.positions(this);
        }
    }

    /**
     * The receiver of the stream takes it from the receiver of this frame, beginning at {@code from}, and has room up to {@code until}.
     * Later grants only extend: {@code from} counts when nothing was granted before, or after {@link Revoke}.
     *
     * @param alias as the one that is granted told the stream
     */
    record Grant(int alias, long from, long until) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.grant(this);
        }
    }

    /**
     * From child to parent: who says this takes the stream from nobody, and will take it from the receiver if that has it. Counts as a
     * {@link Grant} that comes before the receiver has told the stream, which saves a round trip where a parent was lost; without effect if the
     * receiver cannot go on at {@code from}. Who says this takes the bytes, or answers what it is told with {@link Revoke}.
     *
     * @param alias as the sender of this frame told the stream
     */
    record GrantAhead(int alias, long from, long until) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.grantAhead(this);
        }
    }

    /** Nothing more of the stream is to be sent on this link until the next {@link Grant}; bytes under way are still in order. */
    record Revoke(int alias) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.revoke(this);
        }
    }

    /**
     * From parent to child: whether somebody outside the child's subtree wants these topics. Changes only; unsaid is not wanted.
     */
    record Interest(List<TopicInterest> wishes) implements LiveFrame {
        public Interest {
            wishes = List.copyOf(wishes);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.interest(this);
        }
    }

    /** From parent to child: all streams of the topic that were published before the child asked for it have been told. */
    record TopicSynced(String topic) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.topicSynced(this);
        }
    }

    /** From parent to child: all matching streams that were opened before the child reported the pattern have been announced. */
    record PatternSynced(TopicFilter pattern) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.patternSynced(this);
        }
    }

    /**
     * From parent to child: the pattern cannot reach the root, and the parent has dropped it.
     *
     * @param member the ancestor that cannot accept it
     */
    record PatternRefused(TopicFilter pattern, NodeId member, Cause cause) implements LiveFrame {
        /** Why a member cannot accept a pattern. */
        public enum Cause {
            /** Its protocol version has no patterns. */
            OLDER_VERSION,
            /** It has reached its topic limit. */
            TOPIC_LIMIT
        }

        /** The error for the application. */
        String reason() {
            String ancestor = "member " + member.name() + ", which is above this node in the group's tree, ";
            return ancestor
                    + switch (cause) {
                        case OLDER_VERSION ->
                            "runs an older version of Banyan without wildcard subscriptions; upgrade it, or subscribe to each topic by name";
                        case TOPIC_LIMIT ->
                            "has reached its limit of topics and patterns; raise banyan.live.topic-limit there";
                    };
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.patternRefused(this);
        }
    }

    /**
     * From child to parent, applied as a whole, so that no minimum ever covers the wrong members: what has changed in the sender's
     * subtree since its last report on this link.
     *
     * @param height links between the sender and its farthest descendant; at most {@link #HEIGHT_MAX}
     * @param topics how many members of the subtree, the sender included, subscribe; 0 takes the topic back
     */
    record Report(
            int height,
            List<LiveMembershipRecord> memberRecords,
            List<SubscriberCount> topics,
            List<Extent> extents,
            List<Departed> departed)
            implements LiveFrame {
        /** Largest height; a cycle of parents makes heights grow until it is broken. */
        public static final int HEIGHT_MAX = 255;

        public Report {
            memberRecords = List.copyOf(memberRecords);
            topics = List.copyOf(topics);
            extents = List.copyOf(extents);
            departed = List.copyOf(departed);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.report(this);
        }
    }

    /**
     * From parent to child: where the floors are; changes only.
     *
     * @param term whose word that is
     */
    record Floors(RootTerm term, List<Floor> floors) implements LiveFrame {
        public Floors {
            floors = List.copyOf(floors);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.floors(this);
        }
    }

    /**
     * Somebody waits to hear that all members have the stream up to there: news of how far it has come is urgent until then. Passed on to all
     * who were told of the stream.
     *
     * @param alias as the sender of this frame told the stream
     */
    record Awaited(int alias, long until) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.awaited(this);
        }
    }

    /** From parent to child: members that no longer count, in the order in which the root struck them. */
    record Evicted(List<Departed> departed) implements LiveFrame {
        public Evicted {
            departed = List.copyOf(departed);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.struck(this);
        }
    }

    /**
     * The stream ends with that message for everybody.
     *
     * @param last the last message that any member has
     */
    record Ended(StreamId stream, StreamPosition last, EndCause cause) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.ended(this);
        }
    }

    /**
     * From the root down: every member that counts has of the ended stream what there is, so it can be forgotten.
     *
     * @param cause of the end that the root knows; of a lost stream there may be more where its publisher is
     */
    record Forget(StreamId stream, EndCause cause) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.forget(this);
        }
    }

    /**
     * The receiver of this frame told a stream for which its sender has no room, or which it holds for dead; what was said of it is not
     * kept. To be told again when the sender speaks of the stream itself, and once if the stream goes on: it may have been thought lost.
     */
    record Ignored(int alias) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.ignored(this);
        }
    }

    /** From the root down: a stream that was declared lost goes on, since its publisher is back. */
    record Resumed(StreamId stream) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.resumed(this);
        }
    }

    /**
     * The receiver of the stream was too slow: its neighbour no longer waits for it, and releases what it lacks; or it has caught up, and
     * is waited for again.
     */
    record Demoted(int alias, boolean on) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.demoted(this);
        }
    }

    /**
     * From child to parent: this node is leaving the group for good.
     */
    record Leaving(NodeId node) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.leaving(this);
        }
    }

    /** Carries a message of the recovery protocol. */
    record Recovery(RecoveryMessage message) implements LiveFrame {
        @Override
        public void accept(Visitor visitor) {
            visitor.recovery(this);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void streamAnnounced(StreamAnnounced frame);

        void positions(Positions frame);

        void grant(Grant frame);

        void grantAhead(GrantAhead frame);

        void revoke(Revoke frame);

        void interest(Interest frame);

        void topicSynced(TopicSynced frame);

        void patternSynced(PatternSynced frame);

        void patternRefused(PatternRefused frame);

        void report(Report frame);

        void floors(Floors frame);

        void awaited(Awaited frame);

        void struck(Evicted frame);

        void ended(Ended frame);

        void forget(Forget frame);

        void ignored(Ignored frame);

        void resumed(Resumed frame);

        void demoted(Demoted frame);

        void leaving(Leaving frame);

        void recovery(Recovery frame);
    }
}
