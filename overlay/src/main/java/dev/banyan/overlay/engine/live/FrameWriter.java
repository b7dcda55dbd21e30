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
record FrameWriter(FrameOut out, boolean more) implements LiveFrame.Visitor, RecoveryMessage.Visitor {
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
        position(held.low());
        offsetOrNone(held.have());
    }

    void topicInterest(TopicInterest wish) {
        out.text(wish.topic());
        flag(wish.wanted());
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

    void subscriberCount(SubscriberCount audience) {
        TopicFilter pattern = TopicFilter.ofKey(audience.topic());
        out.text(pattern == null ? audience.topic() : pattern.text());
        out.number(audience.members());
        out.u8((audience.blocking() ? FrameKinds.FLAG_BLOCKING : 0) | (pattern == null ? 0 : FrameKinds.FLAG_PATTERN));
    }

    void extent(Extent extent) {
        out.number(extent.stream());
        offsetOrNone(extent.least() == Extent.NOBODY ? -1 : extent.least());
        position(extent.most());
        flag(extent.published());
        out.number(extent.demoted());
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

    @Override
    public void streamAnnounced(LiveFrame.StreamAnnounced frame) {
        out.u8(FrameKinds.STREAM_ANNOUNCED);
        out.number(frame.alias());
        stream(frame.stream());
        position(frame.low());
        position(frame.last());
        offsetOrNone(frame.have());
        out.number(frame.floor());
        flag(frame.publisherBelow());
    }

    @Override
    public void positions(LiveFrame.Positions frame) {
        out.u8(FrameKinds.POSITIONS);
        list(frame.held(), this::heldRange);
    }

    @Override
    public void grant(LiveFrame.Grant frame) {
        grant(FrameKinds.GRANT, frame.alias(), frame.from(), frame.until());
    }

    @Override
    public void grantAhead(LiveFrame.GrantAhead frame) {
        grant(FrameKinds.GRANT_AHEAD, frame.alias(), frame.from(), frame.until());
    }

    private void grant(int kind, int alias, long from, long until) {
        out.u8(kind);
        out.number(alias);
        out.number(from);
        out.number(until);
    }

    @Override
    public void revoke(LiveFrame.Revoke frame) {
        out.u8(FrameKinds.REVOKE);
        out.number(frame.alias());
    }

    @Override
    public void interest(LiveFrame.Interest frame) {
        out.u8(FrameKinds.INTEREST);
        list(frame.wishes(), this::topicInterest);
    }

    @Override
    public void topicSynced(LiveFrame.TopicSynced frame) {
        out.u8(FrameKinds.TOPIC_SYNCED);
        out.text(frame.topic());
    }

    @Override
    public void patternSynced(LiveFrame.PatternSynced frame) {
        out.u8(FrameKinds.PATTERN_SYNCED);
        out.text(frame.pattern().text());
    }

    @Override
    public void patternRefused(LiveFrame.PatternRefused frame) {
        out.u8(FrameKinds.PATTERN_REFUSED);
        out.text(frame.pattern().text());
        node(frame.member());
        out.u8(FrameKinds.REFUSAL_CAUSES.indexOf(frame.cause()));
    }

    @Override
    public void report(LiveFrame.Report frame) {
        out.u8(FrameKinds.REPORT);
        flag(more);
        out.number(frame.height());
        list(frame.memberRecords(), this::memberRecord);
        list(frame.topics(), this::subscriberCount);
        list(frame.extents(), this::extent);
        list(frame.departed(), this::departed);
    }

    @Override
    public void floors(LiveFrame.Floors frame) {
        out.u8(FrameKinds.FLOORS);
        term(frame.term());
        list(frame.floors(), this::floor);
    }

    @Override
    public void awaited(LiveFrame.Awaited frame) {
        out.u8(FrameKinds.AWAITED);
        out.number(frame.alias());
        out.number(frame.until());
    }

    @Override
    public void evicted(LiveFrame.Evicted frame) {
        out.u8(FrameKinds.EVICTED);
        list(frame.departed(), this::departed);
    }

    @Override
    public void ended(LiveFrame.Ended frame) {
        out.u8(FrameKinds.ENDED);
        stream(frame.stream());
        position(frame.last());
        endCause(frame.cause());
    }

    @Override
    public void forget(LiveFrame.Forget frame) {
        out.u8(FrameKinds.FORGET);
        stream(frame.stream());
        endCause(frame.cause());
    }

    @Override
    public void ignored(LiveFrame.Ignored frame) {
        out.u8(FrameKinds.IGNORED);
        out.number(frame.alias());
    }

    @Override
    public void resumed(LiveFrame.Resumed frame) {
        out.u8(FrameKinds.RESUMED);
        stream(frame.stream());
    }

    @Override
    public void demoted(LiveFrame.Demoted frame) {
        out.u8(FrameKinds.DEMOTED);
        out.number(frame.alias());
        flag(frame.on());
    }

    @Override
    public void leaving(LiveFrame.Leaving frame) {
        out.u8(FrameKinds.LEAVING);
        node(frame.node());
    }

    @Override
    public void recovery(LiveFrame.Recovery frame) {
        frame.message().accept(this);
    }

    private void historyFields(RecoveryMessage.History history) {
        stream(history.stream());
        flag(history.dated());
        list(history.marks(), mark -> {
            out.number(mark.number());
            out.number(mark.ageNanos());
        });
    }

    @Override
    public void history(RecoveryMessage.History message) {
        out.u8(FrameKinds.HISTORY);
        historyFields(message);
    }

    @Override
    public void retained(RecoveryMessage.Retained message) {
        out.u8(FrameKinds.RETAINED);
        historyFields(message.history());
        position(message.last());
        endCause(message.cause());
        out.number(message.ageNanos());
    }

    @Override
    public void acknowledged(RecoveryMessage.Acknowledged message) {
        out.u8(FrameKinds.ACKNOWLEDGED);
        stream(message.stream());
        out.number(message.offset());
        out.number(message.members());
    }

    @Override
    public void fetch(RecoveryMessage.Fetch message) {
        out.u8(FrameKinds.FETCH);
        stream(message.stream());
        out.number(message.fromNumber());
    }

    @Override
    public void supply(RecoveryMessage.Supply message) {
        out.u8(FrameKinds.SUPPLY);
        stream(message.stream());
        out.number(message.alias());
        position(message.low());
        out.number(message.until());
    }

    @Override
    public void unavailable(RecoveryMessage.Unavailable message) {
        out.u8(FrameKinds.UNAVAILABLE);
        stream(message.stream());
    }

    @Override
    public void coverage(RecoveryMessage.Coverage message) {
        out.u8(FrameKinds.COVERAGE);
        node(message.root());
        flag(message.partial());
        flag(message.ended());
        out.number(message.losses());
        out.number(message.lossAgeNanos());
        out.number(message.retainNanos());
    }

    @Override
    public void absent(RecoveryMessage.Absent message) {
        out.u8(FrameKinds.ABSENT);
        node(message.member());
        out.number(message.ageNanos());
        out.number(message.forgottenAgeNanos());
    }

    @Override
    public void interrupted(RecoveryMessage.Interrupted message) {
        out.u8(FrameKinds.INTERRUPTED);
        flag(message.member().isPresent());
        message.member().ifPresent(this::node);
        flag(message.topic().isPresent());
        message.topic().ifPresent(out::text);
        out.number(message.hops());
    }

    @Override
    public void dropped(RecoveryMessage.Dropped message) {
        out.u8(FrameKinds.DROPPED);
        flag(message.topic().isPresent());
        message.topic().ifPresent(out::text);
        out.number(message.ageNanos());
    }

    @Override
    public void lost(RecoveryMessage.Lost message) {
        out.u8(FrameKinds.LOST);
        node(message.root());
        out.number(message.losses());
        out.number(message.ageNanos());
    }

    @Override
    public void refused(RecoveryMessage.Refused message) {
        out.u8(FrameKinds.REFUSED);
        out.text(message.topic());
        node(message.member());
        flag(message.on());
    }
}
