package dev.banyan.overlay.engine.live;

import static dev.banyan.overlay.engine.live.LiveCodec.NODE_CHARS_MAX;
import static dev.banyan.overlay.engine.live.LiveCodec.OFFSET_MAX;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.Extent;
import dev.banyan.overlay.engine.live.core.Floor;
import dev.banyan.overlay.engine.live.core.HeldRange;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.LiveMembershipRecord;
import dev.banyan.overlay.engine.live.core.RecoveryMessage;
import dev.banyan.overlay.engine.live.core.RootTerm;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.SubscriberCount;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.engine.live.core.TopicInterest;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decodes control frames, in the order in which {@link FrameWriter} writes their fields. Not thread-safe. */
final class FrameReader {
    /** The minimum encoded sizes of list entries, used to validate a list's length before allocating it. */
    private static final int HELD_RANGE_BYTES_MIN = 4;

    private static final int INTEREST_BYTES_MIN = 3;
    private static final int NODE_BYTES_MIN = 11;
    private static final int MEMBER_RECORD_BYTES_MIN = NODE_BYTES_MIN + 2;
    private static final int SUBSCRIBER_COUNT_BYTES_MIN = 4;
    private static final int EXTENT_BYTES_MIN = 6;
    private static final int DEPARTED_BYTES_MIN = NODE_BYTES_MIN + 2;
    private static final int FLOOR_BYTES_MIN = 4;

    private final FrameIn in = new FrameIn();

    /** A decoded frame, or one part of a split {@link LiveFrame.Report}; {@code more} is true if further parts follow. */
    record Part(LiveFrame frame, boolean more) {}

    /** Decodes the payload of one frame, skipping any trailing bytes. */
    Part read(ByteBuf payload) throws LiveFormatException {
        in.begin(payload);
        int kind = in.u8("kind");
        Part part = kind == FrameKinds.REPORT ? report() : new Part(frame(kind), false);
        in.end();
        return part;
    }

    private LiveFrame frame(int kind) throws LiveFormatException {
        return switch (kind) {
            case FrameKinds.STREAM_ANNOUNCED -> streamAnnounced();
            case FrameKinds.POSITIONS ->
                new LiveFrame.Positions(list("number of positions", HELD_RANGE_BYTES_MIN, this::heldRange));
            case FrameKinds.GRANT -> grant();
            case FrameKinds.GRANT_AHEAD -> grantAhead();
            case FrameKinds.REVOKE -> new LiveFrame.Revoke(alias());
            case FrameKinds.INTEREST ->
                new LiveFrame.Interest(list("number of topic interests", INTEREST_BYTES_MIN, this::topicInterest));
            case FrameKinds.TOPIC_SYNCED -> new LiveFrame.TopicSynced(topic());
            case FrameKinds.PATTERN_SYNCED -> new LiveFrame.PatternSynced(pattern(topic()));
            case FrameKinds.PATTERN_REFUSED ->
                new LiveFrame.PatternRefused(
                        pattern(topic()), node(), in.enumValue("cause of a refusal", FrameKinds.REFUSAL_CAUSES));
            case FrameKinds.FLOORS ->
                new LiveFrame.Floors(term(), list("number of low watermarks", FLOOR_BYTES_MIN, this::floor));
            case FrameKinds.AWAITED -> new LiveFrame.Awaited(alias(), offset("awaited offset"));
            case FrameKinds.EVICTED -> new LiveFrame.Evicted(departedMembers());
            case FrameKinds.ENDED -> new LiveFrame.Ended(stream(), position("end offset of a stream"), endCause());
            case FrameKinds.FORGET -> new LiveFrame.Forget(stream(), endCause());
            case FrameKinds.IGNORED -> new LiveFrame.Ignored(alias());
            case FrameKinds.RESUMED -> new LiveFrame.Resumed(stream());
            case FrameKinds.DEMOTED -> new LiveFrame.Demoted(alias(), in.flag("demotion"));
            case FrameKinds.LEAVING -> new LiveFrame.Leaving(node());

            case FrameKinds.LOG_START -> new LiveFrame.LogStart(stream(), offset("start of the log"));
            default -> new LiveFrame.Recovery(recovery(kind));
        };
    }

    private RecoveryMessage recovery(int kind) throws LiveFormatException {
        return switch (kind) {
            case FrameKinds.HISTORY -> history();
            case FrameKinds.RETAINED ->
                new RecoveryMessage.Retained(history(), position("end offset of a stream"), endCause(), ageNanos());
            case FrameKinds.ACKNOWLEDGED ->
                new RecoveryMessage.Acknowledged(stream(), offset("low watermark"), memberCount());
            case FrameKinds.FETCH -> new RecoveryMessage.Fetch(stream(), offset("message number"));
            case FrameKinds.SUPPLY ->
                new RecoveryMessage.Supply(stream(), alias(), position("first position"), offset("end of the log"));
            case FrameKinds.UNAVAILABLE -> new RecoveryMessage.Unavailable(stream());
            case FrameKinds.COVERAGE ->
                new RecoveryMessage.Coverage(
                        node(),
                        in.flag("partial coverage"),
                        in.flag("ended root"),
                        offset("number of losses"),
                        ageNanos(),
                        ageNanos());
            case FrameKinds.DROPPED ->
                new RecoveryMessage.Dropped(
                        in.flag("topic scope") ? Optional.of(topic()) : Optional.empty(), ageNanos());
            case FrameKinds.ABSENT -> new RecoveryMessage.Absent(node(), ageNanos(), ageNanos());
            case FrameKinds.LOST -> new RecoveryMessage.Lost(node(), offset("number of losses"), ageNanos());
            case FrameKinds.REFUSED -> new RecoveryMessage.Refused(topic(), node(), in.flag("refusal"));
            case FrameKinds.INTERRUPTED ->
                new RecoveryMessage.Interrupted(
                        in.flag("member scope") ? Optional.of(node()) : Optional.empty(),
                        in.flag("topic scope") ? Optional.of(topic()) : Optional.empty(),
                        (int) in.number("number of hops", 0, LiveFrame.Report.HEIGHT_MAX));
            default -> throw new LiveFormatException("unknown topic frame kind " + kind);
        };
    }

    private RecoveryMessage.History history() throws LiveFormatException {
        StreamId stream = stream();
        boolean dated = in.flag("dated history");
        List<RecoveryMessage.Mark> marks = new ArrayList<>();
        for (long left = in.number("number of marks", 0, RecoveryMessage.MARKS_MAX); left > 0; left--) {
            marks.add(new RecoveryMessage.Mark(offset("message number"), ageNanos()));
        }
        return new RecoveryMessage.History(stream, dated, marks);
    }

    private long ageNanos() throws LiveFormatException {
        return in.number("age", 0, RecoveryMessage.AGE_NANOS_MAX);
    }

    private EndCause endCause() throws LiveFormatException {
        return in.enumValue("cause of a stream's end", FrameKinds.END_CAUSES);
    }

    private LiveFrame streamAnnounced() throws LiveFormatException {
        int alias = alias();
        StreamId stream = stream();
        StreamPosition first = position("first position");
        StreamPosition last = position("last position");
        long logEnd = offsetOrNone("end of the log");
        if (logEnd >= 0 && last.offset() > logEnd) {
            throw new LiveFormatException(
                    "the last message ends at offset " + last.offset() + ", beyond the end of the log at " + logEnd);
        }
        return new LiveFrame.StreamAnnounced(
                alias, stream, first, last, logEnd, offset("low watermark"), in.flag("publisher location"));
    }

    private LiveFrame.Grant grant() throws LiveFormatException {
        int alias = alias();
        long from = offset("start of a credit range");
        long until = offset("end of a credit range");
        if (until < from) {
            throw new LiveFormatException("invalid credit range for stream " + alias + ": " + from + " to " + until);
        }
        return new LiveFrame.Grant(alias, from, until);
    }

    private LiveFrame grantAhead() throws LiveFormatException {
        LiveFrame.Grant grant = grant();
        return new LiveFrame.GrantAhead(grant.alias(), grant.from(), grant.until());
    }

    private Part report() throws LiveFormatException {
        boolean more = in.flag("report continuation");
        int height = (int) in.number("height", 0, LiveFrame.Report.HEIGHT_MAX);
        LiveFrame report = new LiveFrame.Report(
                height,
                list("number of membership records", MEMBER_RECORD_BYTES_MIN, this::memberRecord),
                list("number of topics", SUBSCRIBER_COUNT_BYTES_MIN, this::subscriberCount),
                list("number of extents", EXTENT_BYTES_MIN, this::extent),
                departedMembers());
        return new Part(report, more);
    }

    private List<Departed> departedMembers() throws LiveFormatException {
        return list("number of departed members", DEPARTED_BYTES_MIN, this::departed);
    }

    private HeldRange heldRange() throws LiveFormatException {
        return new HeldRange(alias(), position("first position"), offsetOrNone("end of the log"));
    }

    private TopicInterest topicInterest() throws LiveFormatException {
        return new TopicInterest(topic(), in.flag("topic interest"));
    }

    private LiveMembershipRecord memberRecord() throws LiveFormatException {
        NodeId member = node();
        long attachNumber = in.number("number of the parent link", 1, OFFSET_MAX);
        int state = in.u8("state of a membership record");
        if (state > FrameKinds.GONE) {
            throw new LiveFormatException("the state of a membership record has the unknown value " + state);
        }
        Optional<NodeId> parent = state == FrameKinds.ATTACHED ? Optional.of(node()) : Optional.empty();
        return new LiveMembershipRecord(member, attachNumber, parent, state == FrameKinds.GONE);
    }

    private SubscriberCount subscriberCount() throws LiveFormatException {
        String name = topic();
        int memberCount = memberCount();
        int flags = in.u8("flags of a subscriber count");
        if (flags > (FrameKinds.FLAG_BLOCKING | FrameKinds.FLAG_PATTERN)) {
            throw new LiveFormatException("the flags of a subscriber count are " + flags + "; expected 0 to 3");
        }
        String key =
                (flags & FrameKinds.FLAG_PATTERN) == 0 ? name : pattern(name).key();
        return new SubscriberCount(key, memberCount, (flags & FrameKinds.FLAG_BLOCKING) != 0);
    }

    private static TopicFilter pattern(String text) throws LiveFormatException {
        try {
            return new TopicFilter(text);
        } catch (IllegalArgumentException e) {
            throw new LiveFormatException("invalid topic pattern '" + text + "': " + e.getMessage());
        }
    }

    private Extent extent() throws LiveFormatException {
        int alias = alias();
        long lowestOffset = offsetOrNone("lowest offset of an extent");
        StreamPosition highestPosition = position("highest position of an extent");
        boolean containsPublisher = in.flag("publisher location");
        return new Extent(
                alias,
                lowestOffset < 0 ? Extent.NOBODY : lowestOffset,
                highestPosition,
                containsPublisher,
                memberCount());
    }

    private Departed departed() throws LiveFormatException {
        NodeId member = node();
        Departed.Cause cause = in.enumValue("cause of a departure", FrameKinds.DEPARTED_CAUSES);
        Optional<StreamId> stream = in.flag("departure scope") ? Optional.of(stream()) : Optional.empty();
        return new Departed(member, stream, cause);
    }

    private Floor floor() throws LiveFormatException {
        return new Floor(alias(), offset("low watermark"), in.flag("frozen low watermark"), memberCount());
    }

    private RootTerm term() throws LiveFormatException {
        return new RootTerm(node(), in.number("root term", 1, OFFSET_MAX));
    }

    private int memberCount() throws LiveFormatException {
        return (int) in.number("number of members", 0, SubscriberCount.MEMBERS_MAX);
    }

    private int alias() throws LiveFormatException {
        return (int) in.number("stream alias", 1, Integer.MAX_VALUE);
    }

    /** Reads an offset, or another number with the same range, such as a message number. */
    private long offset(String fieldName) throws LiveFormatException {
        return in.number(fieldName, 0, OFFSET_MAX);
    }

    /** Reads an optional offset; returns -1 if it is absent. */
    private long offsetOrNone(String fieldName) throws LiveFormatException {
        return in.number(fieldName, 0, OFFSET_MAX + 1) - 1;
    }

    private StreamPosition position(String fieldName) throws LiveFormatException {
        return new StreamPosition(in.number(fieldName, 0, OFFSET_MAX), in.number(fieldName, 0, OFFSET_MAX));
    }

    private StreamId stream() throws LiveFormatException {
        String topic = topic();
        NodeId publisher = node();
        return new StreamId(topic, publisher, (int) in.number("publisher number", 1, Integer.MAX_VALUE));
    }

    private String topic() throws LiveFormatException {
        String topic = in.text("topic", StreamId.TOPIC_CHARS_MAX);
        try {
            return StreamId.requireValidTopic(topic);
        } catch (IllegalArgumentException e) {
            throw new LiveFormatException(String.valueOf(e.getMessage()));
        }
    }

    private NodeId node() throws LiveFormatException {
        String name = in.text("node name", NODE_CHARS_MAX);
        if (name.isBlank()) {
            throw new LiveFormatException("the node name is blank");
        }
        long incarnation = in.i64("node incarnation");
        if (incarnation < 0) {
            throw new LiveFormatException("the node incarnation is " + Long.toUnsignedString(incarnation)
                    + "; the maximum is " + Long.MAX_VALUE);
        }
        return new NodeId(name, incarnation, in.text("node address", NODE_CHARS_MAX));
    }

    private interface EntryReader<T> {
        T read() throws LiveFormatException;
    }

    private <T> List<T> list(String fieldName, int entryBytesMin, EntryReader<T> entryReader)
            throws LiveFormatException {
        int count = in.listLength(fieldName, entryBytesMin);
        List<T> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(entryReader.read());
        }
        return entries;
    }
}
