package dev.banyan.overlay.engine.live;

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
import dev.banyan.tree.protocol.WireVersions;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Frames of every kind, with ordinary and with the most extreme values. */
final class LiveFrameSamples {
    static final int VERSION = WireVersions.OWN.newest();

    /** Its buffers need no release. */
    static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    static final NodeId NODE = new NodeId("node-17", 1_700_000_000_000L, "10.0.0.17:7000");
    static final NodeId LONG_NODE = new NodeId("\uFFFD".repeat(200), Long.MAX_VALUE, "a".repeat(200));
    private static final NodeId SHORT_NODE = new NodeId("n", 0, "");
    static final StreamId STREAM = new StreamId("news", NODE, 1);
    static final StreamId LONG_STREAM = new StreamId("\uD83C\uDF33".repeat(100), LONG_NODE, Integer.MAX_VALUE);

    private static final long MOST = LiveCodec.OFFSET_MAX;
    private static final StreamPosition FAR = new StreamPosition(MOST, MOST);

    private LiveFrameSamples() {}

    /** At least one of every kind. */
    static List<LiveFrame> all() {
        List<LiveFrame> all = new ArrayList<>(List.of(
                new LiveFrame.StreamAnnounced(1, STREAM, StreamPosition.START, StreamPosition.START, -1, 0, false),
                new LiveFrame.StreamAnnounced(Integer.MAX_VALUE, LONG_STREAM, FAR, FAR, MOST, MOST, true),
                new LiveFrame.StreamAnnounced(
                        9, STREAM, new StreamPosition(3, 70_000), new StreamPosition(2, 50), 60_000, 63, true),
                new LiveFrame.Positions(List.of()),
                new LiveFrame.Positions(List.of(
                        new HeldRange(1, StreamPosition.START, -1), new HeldRange(Integer.MAX_VALUE, FAR, MOST))),
                new LiveFrame.Grant(64, 16_383, 1 << 30),
                new LiveFrame.Grant(Integer.MAX_VALUE, MOST, MOST),
                new LiveFrame.GrantAhead(64, 16_383, 1 << 30),
                new LiveFrame.GrantAhead(Integer.MAX_VALUE, MOST, MOST),
                new LiveFrame.Revoke(63),
                new LiveFrame.Interest(
                        List.of(new TopicInterest("a", true), new TopicInterest(LONG_STREAM.topic(), false))),
                new LiveFrame.TopicSynced("some topic"),
                new LiveFrame.PatternSynced(new TopicFilter("prices.*")),
                new LiveFrame.PatternRefused(new TopicFilter(">"), NODE, LiveFrame.PatternRefused.Cause.OLDER_VERSION),
                new LiveFrame.PatternRefused(
                        new TopicFilter(LONG_STREAM.topic()), LONG_NODE, LiveFrame.PatternRefused.Cause.TOPIC_LIMIT),
                new LiveFrame.Report(
                        0,
                        List.of(),
                        List.of(
                                new SubscriberCount("prices.*", 1, true),
                                new SubscriberCount(new TopicFilter("prices.*").key(), 2, false),
                                new SubscriberCount(new TopicFilter(LONG_STREAM.topic()).key(), 3, true)),
                        List.of(),
                        List.of()),
                new LiveFrame.Report(0, List.of(), List.of(), List.of(), List.of()),
                report(),
                new LiveFrame.Floors(new RootTerm(NODE, 1), List.of()),
                new LiveFrame.Floors(
                        new RootTerm(LONG_NODE, MOST),
                        List.of(new Floor(1, 0, false, 0), new Floor(2, MOST, true, SubscriberCount.MEMBERS_MAX))),
                new LiveFrame.Evicted(List.of(new Departed(NODE, Optional.empty(), Departed.Cause.STRUCK))),
                new LiveFrame.Awaited(1, MOST)));
        for (EndCause cause : EndCause.values()) {
            all.add(new LiveFrame.Ended(STREAM, StreamPosition.START, cause));
            all.add(new LiveFrame.Ended(LONG_STREAM, FAR, cause));
            all.add(new LiveFrame.Forget(STREAM, cause));
        }
        all.addAll(List.of(
                new LiveFrame.Ignored(1),
                new LiveFrame.Resumed(LONG_STREAM),
                new LiveFrame.Demoted(1, true),
                new LiveFrame.Demoted(Integer.MAX_VALUE, false),
                new LiveFrame.LogStart(LONG_STREAM, 1L << 40),
                new LiveFrame.Leaving(SHORT_NODE)));
        RecoveryMessage.History history = new RecoveryMessage.History(
                LONG_STREAM,
                true,
                Collections.nCopies(RecoveryMessage.MARKS_MAX, new RecoveryMessage.Mark(MOST, MOST)));
        Stream.of(
                        new RecoveryMessage.History(STREAM, false, List.of()),
                        new RecoveryMessage.Retained(history, FAR, EndCause.LOST, MOST),
                        new RecoveryMessage.Acknowledged(STREAM, MOST, 3),
                        new RecoveryMessage.Fetch(STREAM, 1),
                        new RecoveryMessage.Supply(STREAM, 3, StreamPosition.START, MOST),
                        new RecoveryMessage.Unavailable(STREAM),
                        new RecoveryMessage.Coverage(NODE, true, false, 2, MOST, 7),
                        new RecoveryMessage.Lost(NODE, 2, MOST),
                        new RecoveryMessage.Refused("news", NODE, true),
                        new RecoveryMessage.Absent(NODE, 5, MOST),
                        new RecoveryMessage.Dropped(Optional.of("news"), 5),
                        new RecoveryMessage.Dropped(Optional.empty(), MOST),
                        new RecoveryMessage.Interrupted(Optional.of(NODE), Optional.empty(), 255),
                        new RecoveryMessage.Interrupted(Optional.empty(), Optional.of("news"), 0))
                .forEach(message -> all.add(new LiveFrame.Recovery(message)));
        return all;
    }

    private static LiveFrame report() {
        List<Departed> departed = new ArrayList<>();
        for (Departed.Cause cause : Departed.Cause.values()) {
            departed.add(new Departed(LONG_NODE, Optional.of(LONG_STREAM), cause));
            departed.add(new Departed(NODE, Optional.empty(), cause));
        }
        return new LiveFrame.Report(
                LiveFrame.Report.HEIGHT_MAX,
                List.of(
                        new LiveMembershipRecord(NODE, 1, Optional.of(LONG_NODE), false),
                        new LiveMembershipRecord(LONG_NODE, MOST, Optional.empty(), true),
                        new LiveMembershipRecord(SHORT_NODE, 2, Optional.empty(), false)),
                List.of(
                        new SubscriberCount("news", 0, false),
                        new SubscriberCount(LONG_STREAM.topic(), SubscriberCount.MEMBERS_MAX, true)),
                List.of(
                        new Extent(1, Extent.NOBODY, StreamPosition.START, false, 0),
                        new Extent(2, 0, FAR, true, 3),
                        new Extent(
                                Integer.MAX_VALUE, MOST, new StreamPosition(1, 0), false, SubscriberCount.MEMBERS_MAX)),
                departed);
    }

    /** A report of so many members, with as many streams, topics and departed ones. */
    static LiveFrame.Report largeReport(int entries) {
        List<LiveMembershipRecord> memberRecords = new ArrayList<>();
        List<SubscriberCount> topics = new ArrayList<>();
        List<Extent> extents = new ArrayList<>();
        List<Departed> departed = new ArrayList<>();
        for (int i = 1; i <= entries; i++) {
            memberRecords.add(new LiveMembershipRecord(node(i), i, Optional.of(node(i / 4)), false));
            topics.add(new SubscriberCount("topic " + i, i, i % 2 == 0));
            extents.add(new Extent(i, i, new StreamPosition(i, 1000L * i), i == 1, 0));
            departed.add(new Departed(node(i), Optional.empty(), Departed.Cause.GONE));
        }
        return new LiveFrame.Report(7, memberRecords, topics, extents, departed);
    }

    private static NodeId node(int index) {
        return new NodeId("node-" + index, 1_700_000_000_000L + index, "10.0.0.17:7000");
    }
}
