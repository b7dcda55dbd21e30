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
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes control frames, field by field.
 *
 * @param more whether the frame is a part of a split {@link LiveFrame.Report}, and further parts follow
 */
record FrameWriter(FrameOut out, boolean more) {
    private void flag(boolean on) {
        out.u8(on ? 1 : 0);
    }

    /** Writes {@code value + 1}, so that an absent offset (-1) is encoded as 0. */
    private void offsetOrNone(long value) {
        out.number(value + 1);
    }

    private void node(NodeId node) {
        out.text(node.name());
        out.i64(node.incarnation());
        out.text(node.address());
    }

    private void stream(StreamId stream) {
        out.text(stream.topic());
        node(stream.publisher());
        out.number(stream.number());
    }

    private void position(StreamPosition position) {
        out.number(position.number());
        out.number(position.offset());
    }

    private void endCause(EndCause cause) {
        out.u8(FrameKinds.END_CAUSES.indexOf(cause));
    }

    private <T> void list(List<T> entries, Consumer<T> writer) {
        out.number(entries.size());
        entries.forEach(writer);
    }

    void heldRange(HeldRange held) {
        out.number(held.alias());
        position(held.first());
        offsetOrNone(held.logEnd());
    }

    void topicInterest(TopicInterest interest) {
        out.text(interest.topic());
        flag(interest.wanted());
    }

    void memberRecord(LiveMembershipRecord memberRecord) {
        node(memberRecord.node());
        out.number(memberRecord.number());
        if (memberRecord.parent().isPresent()) {
            out.u8(FrameKinds.ATTACHED);
            node(memberRecord.parent().get());
        } else {
            out.u8(memberRecord.gone() ? FrameKinds.GONE : FrameKinds.DETACHED);
        }
    }

    void subscriberCount(SubscriberCount count) {
        TopicFilter pattern = TopicFilter.ofKey(count.topic());
        out.text(pattern == null ? count.topic() : pattern.text());
        out.number(count.members());
        out.u8((count.blocking() ? FrameKinds.FLAG_BLOCKING : 0) | (pattern == null ? 0 : FrameKinds.FLAG_PATTERN));
    }

    void extent(Extent extent) {
        out.number(extent.alias());
        offsetOrNone(extent.lowestOffset() == Extent.NOBODY ? -1 : extent.lowestOffset());
        position(extent.highestPosition());
        flag(extent.containsPublisher());
        out.number(extent.demotedMembers());
    }

    void departed(Departed departed) {
        node(departed.member());
        out.u8(FrameKinds.DEPARTED_CAUSES.indexOf(departed.cause()));
        flag(departed.stream().isPresent());
        departed.stream().ifPresent(this::stream);
    }

    void floor(Floor floor) {
        out.number(floor.alias());
        out.number(floor.offset());
        flag(floor.frozen());
        out.number(floor.members());
    }

    private void term(RootTerm term) {
        node(term.root());
        out.number(term.number());
    }

    void write(LiveFrame frame) {
        // Cases are tested in order, so the most frequent come first.
        switch (frame) {
            case LiveFrame.Grant grant -> writeGrant(FrameKinds.GRANT, grant.alias(), grant.from(), grant.until());
            case LiveFrame.Report report -> writeReport(report);
            case LiveFrame.Floors floors -> writeFloors(floors);
            case LiveFrame.Positions positions -> {
                out.u8(FrameKinds.POSITIONS);
                list(positions.held(), this::heldRange);
            }
            case LiveFrame.Awaited awaited -> writeAwaited(awaited);
            case LiveFrame.StreamAnnounced announced -> writeStreamAnnounced(announced);
            case LiveFrame.GrantAhead grant ->
                writeGrant(FrameKinds.GRANT_AHEAD, grant.alias(), grant.from(), grant.until());
            case LiveFrame.Revoke revoke -> {
                out.u8(FrameKinds.REVOKE);
                out.number(revoke.alias());
            }
            case LiveFrame.Interest interest -> {
                out.u8(FrameKinds.INTEREST);
                list(interest.interests(), this::topicInterest);
            }
            case LiveFrame.TopicSynced synced -> {
                out.u8(FrameKinds.TOPIC_SYNCED);
                out.text(synced.topic());
            }
            case LiveFrame.PatternSynced synced -> {
                out.u8(FrameKinds.PATTERN_SYNCED);
                out.text(synced.pattern().text());
            }
            case LiveFrame.PatternRefused refused -> writePatternRefused(refused);
            case LiveFrame.Evicted evicted -> {
                out.u8(FrameKinds.EVICTED);
                list(evicted.departed(), this::departed);
            }
            case LiveFrame.Ended ended -> writeEnded(ended);
            case LiveFrame.Forget forget -> writeForget(forget);
            case LiveFrame.Ignored ignored -> {
                out.u8(FrameKinds.IGNORED);
                out.number(ignored.alias());
            }
            case LiveFrame.Resumed resumed -> {
                out.u8(FrameKinds.RESUMED);
                stream(resumed.stream());
            }
            case LiveFrame.Demoted demoted -> writeDemoted(demoted);
            case LiveFrame.Leaving leaving -> {
                out.u8(FrameKinds.LEAVING);
                node(leaving.node());
            }

            case LiveFrame.LogStart start -> {
                out.u8(FrameKinds.LOG_START);
                stream(start.stream());
                out.number(start.offset());
            }
            case LiveFrame.Recovery recovery -> write(recovery.message());
        }
    }

    private void writeStreamAnnounced(LiveFrame.StreamAnnounced frame) {
        out.u8(FrameKinds.STREAM_ANNOUNCED);
        out.number(frame.alias());
        stream(frame.stream());
        position(frame.first());
        position(frame.last());
        offsetOrNone(frame.logEnd());
        out.number(frame.floor());
        flag(frame.publisherBelow());
    }

    private void writeGrant(int kind, int alias, long from, long until) {
        out.u8(kind);
        out.number(alias);
        out.number(from);
        out.number(until);
    }

    private void writePatternRefused(LiveFrame.PatternRefused frame) {
        out.u8(FrameKinds.PATTERN_REFUSED);
        out.text(frame.pattern().text());
        node(frame.member());
        out.u8(FrameKinds.REFUSAL_CAUSES.indexOf(frame.cause()));
    }

    private void writeReport(LiveFrame.Report frame) {
        out.u8(FrameKinds.REPORT);
        flag(more);
        out.number(frame.height());
        list(frame.memberRecords(), this::memberRecord);
        list(frame.topics(), this::subscriberCount);
        list(frame.extents(), this::extent);
        list(frame.departed(), this::departed);
    }

    private void writeFloors(LiveFrame.Floors frame) {
        out.u8(FrameKinds.FLOORS);
        term(frame.term());
        list(frame.floors(), this::floor);
    }

    private void writeAwaited(LiveFrame.Awaited frame) {
        out.u8(FrameKinds.AWAITED);
        out.number(frame.alias());
        out.number(frame.until());
    }

    private void writeEnded(LiveFrame.Ended frame) {
        out.u8(FrameKinds.ENDED);
        stream(frame.stream());
        position(frame.last());
        endCause(frame.cause());
    }

    private void writeForget(LiveFrame.Forget frame) {
        out.u8(FrameKinds.FORGET);
        stream(frame.stream());
        endCause(frame.cause());
    }

    private void writeDemoted(LiveFrame.Demoted frame) {
        out.u8(FrameKinds.DEMOTED);
        out.number(frame.alias());
        flag(frame.on());
    }

    private void historyFields(RecoveryMessage.History history) {
        stream(history.stream());
        flag(history.dated());
        list(history.marks(), mark -> {
            out.number(mark.number());
            out.number(mark.ageNanos());
        });
    }

    private void write(RecoveryMessage message) {
        switch (message) {
            case RecoveryMessage.History history -> {
                out.u8(FrameKinds.HISTORY);
                historyFields(history);
            }
            case RecoveryMessage.Retained retained -> writeRetained(retained);
            case RecoveryMessage.Acknowledged acknowledged -> writeAcknowledged(acknowledged);
            case RecoveryMessage.Fetch fetch -> writeFetch(fetch);
            case RecoveryMessage.Supply supply -> writeSupply(supply);
            case RecoveryMessage.Unavailable unavailable -> {
                out.u8(FrameKinds.UNAVAILABLE);
                stream(unavailable.stream());
            }
            case RecoveryMessage.Coverage coverage -> writeCoverage(coverage);
            case RecoveryMessage.Absent absent -> writeAbsent(absent);
            case RecoveryMessage.Interrupted interrupted -> writeInterrupted(interrupted);
            case RecoveryMessage.Dropped dropped -> writeDropped(dropped);
            case RecoveryMessage.Lost lost -> writeLost(lost);
            case RecoveryMessage.Refused refused -> writeRefused(refused);
        }
    }

    private void writeRetained(RecoveryMessage.Retained message) {
        out.u8(FrameKinds.RETAINED);
        historyFields(message.history());
        position(message.last());
        endCause(message.cause());
        out.number(message.ageNanos());
    }

    private void writeAcknowledged(RecoveryMessage.Acknowledged message) {
        out.u8(FrameKinds.ACKNOWLEDGED);
        stream(message.stream());
        out.number(message.offset());
        out.number(message.members());
    }

    private void writeFetch(RecoveryMessage.Fetch message) {
        out.u8(FrameKinds.FETCH);
        stream(message.stream());
        out.number(message.fromNumber());
    }

    private void writeSupply(RecoveryMessage.Supply message) {
        out.u8(FrameKinds.SUPPLY);
        stream(message.stream());
        out.number(message.alias());
        position(message.first());
        out.number(message.until());
    }

    private void writeCoverage(RecoveryMessage.Coverage message) {
        out.u8(FrameKinds.COVERAGE);
        node(message.root());
        flag(message.partial());
        flag(message.ended());
        out.number(message.losses());
        out.number(message.lossAgeNanos());
        out.number(message.retainNanos());
    }

    private void writeAbsent(RecoveryMessage.Absent message) {
        out.u8(FrameKinds.ABSENT);
        node(message.member());
        out.number(message.ageNanos());
        out.number(message.withdrawnAgeNanos());
    }

    private void writeInterrupted(RecoveryMessage.Interrupted message) {
        out.u8(FrameKinds.INTERRUPTED);
        flag(message.member().isPresent());
        message.member().ifPresent(this::node);
        flag(message.topic().isPresent());
        message.topic().ifPresent(out::text);
        out.number(message.hops());
    }

    private void writeDropped(RecoveryMessage.Dropped message) {
        out.u8(FrameKinds.DROPPED);
        flag(message.topic().isPresent());
        message.topic().ifPresent(out::text);
        out.number(message.ageNanos());
    }

    private void writeLost(RecoveryMessage.Lost message) {
        out.u8(FrameKinds.LOST);
        node(message.root());
        out.number(message.losses());
        out.number(message.ageNanos());
    }

    private void writeRefused(RecoveryMessage.Refused message) {
        out.u8(FrameKinds.REFUSED);
        out.text(message.topic());
        node(message.member());
        flag(message.on());
    }
}
