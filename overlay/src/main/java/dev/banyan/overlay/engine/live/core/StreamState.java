package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of one <em>stream</em>, the messages of one publisher on one topic, at this node. It includes the range of
 * offsets in the stream's <em>log</em> (the bytes that this node stores), its <em>readers</em> (the neighbours and
 * local subscriptions that read from the log), and its <em>upstream</em> (the neighbour from which it is received). A
 * {@link Channel} holds the stream's state on the link to one neighbour. A node <em>announces</em> a stream to tell a
 * neighbour that the stream exists and which range the node has.
 *
 * <p>The <em>low watermark</em> ({@link #floor}) is the offset up to which all subscribing members, except those that
 * have departed or were demoted as too slow, have received the stream. A publisher receives the
 * <em>acknowledgement</em> of a message when the low watermark has passed that message. A reader or member is
 * <em>demoted</em> if it is no longer waited for, typically because it was too slow. An ended stream eventually moves
 * to the {@link Archive}, where it is <em>offered</em> for a while: neighbours are notified that they can request it.
 */
final class StreamState {
    private static final long NOT_STILL = -1;

    final StreamId id;
    TopicState topic;
    /** Whether the publisher is on this node. */
    final boolean local;

    final Timeline timeline = new Timeline();

    /**
     * Whether the stream may be older than this node's process. It is set if the stream already had messages when this
     * node learned of it, and this node was then the root and had never been told by a parent which streams exist on a
     * topic. This happens after a restart. If the publication times are also unknown ({@link Timeline#dated}), a
     * subscription that starts at a given message number assumes that all known messages were published before the
     * subscription began.
     */
    boolean inherited;

    final List<Channel> channels = new ArrayList<>(4);
    final List<Cursor> subscribers = new ArrayList<>(2);
    /** Whether this node has a log of the stream. Without a log, it only forwards the stream's control frames. */
    boolean held;
    /**
     * The first message boundary from which the log can be read. It is beyond the end of the log ({@link #have}) if the
     * log holds only the middle of a large message.
     */
    StreamPosition low = StreamPosition.START;
    /** The offset of the first byte in the log. {@link #have} is the offset at which the log ends. */
    long stored;

    long have;
    StreamPosition last = StreamPosition.START;
    /**
     * The last message known from sources other than the current channels, such as former neighbours; see {@link
     * #lastKnown}.
     */
    private StreamPosition lastElsewhere = StreamPosition.START;

    long nextEnd = StreamPosition.UNKNOWN;
    /**
     * Whether bytes have been received whose message boundaries the I/O layer has not yet reported with {@link
     * LiveCore#appended}.
     */
    boolean appending;

    /** The offset up to which bytes may be received, or written by the local publisher. */
    long limit;

    long floor;
    /**
     * The low watermark as received from the root. Only this value completes acknowledgements. An acknowledgement must
     * list the members that the root did not wait for, and the root sends that list before each watermark. {@link
     * #floor} may be higher, because neighbours' announcements also raise it, and they come without the list.
     */
    long toldFloor;

    /** The highest offset whose acknowledgement a publisher awaits. */
    long awaited;

    /**
     * The members in this node's subtree that were demoted for this stream, oldest first. If this node is the root, it
     * removes members from this set once they are no longer demoted. Other nodes keep such members in the set.
     */
    final LinkedHashSet<NodeId> omitted = new LinkedHashSet<>(0);

    boolean frozen;
    int members;

    /**
     * The final low watermark, which a node records when it archives the stream. This is the highest one that this node
     * has recorded or a neighbour has reported; null if there is none.
     */
    RecoveryMessage.@Nullable Acknowledged acknowledged;

    @Nullable
    Channel upstream;
    /**
     * The channel to a parent to which this node granted flow-control credit before the parent announced the stream;
     * null once the parent has announced or refused the stream, or its link has closed. The credit cannot be revoked
     * until then, so the log and {@link #limit} must be kept.
     */
    @Nullable
    Channel ahead;

    /** Whether a neighbour has demoted this node. */
    boolean demotedHere;

    /** Whether the log was discarded in order to receive the stream again, because it contained forged messages. */
    boolean rewound;

    long end = StreamPosition.UNKNOWN;
    /** The stream's last message, once it has ended. */
    StreamPosition lastOfAll = StreamPosition.START;

    EndCause endCause = EndCause.CLOSED;
    boolean forgetting;

    /**
     * Whether a local subscription has postponed reading this stream, because the subscription already has too many
     * unread notifications of new streams ({@link SubscriptionState#isFlooded}).
     */
    boolean skippedHere;

    /**
     * Whether the application behind a local subscription rejects this stream's messages, so that acknowledgements must
     * not count this node as a recipient. The flag is kept here and not in the subscription's {@link Cursor} (its
     * position in the log), because the cursor closes before the last acknowledgement is sent.
     */
    boolean refusedHere;

    /** The time since which the stream has been stalled by a full flow-control window, or {@link #NOT_STILL}. */
    long stillSinceNanos = NOT_STILL;

    /**
     * The sequence number of the current stall, which is used to report a reader that causes a stall only once per
     * stall. It increases whenever the flow-control window has room again.
     */
    long standstill = 1;

    /** The time at which {@link SlowWatch} next checks the readers, if the stream is still stalled. */
    long judgeNanos;

    /** Whether the stream has changed, and is queued for {@link LiveCore} to process. */
    boolean touched;

    /** The memory that the stream uses beyond its guaranteed minimum. It comes from a budget that all streams share. */
    long sharedBytes;

    /**
     * The current flow-control window: the bytes that the log may hold beyond {@link #needed}. It grows with the result
     * of {@link #use}, and can shrink when the node redistributes its memory among the streams.
     */
    long windowBytes;
    /** The highest result of {@link #use} since the node last redistributed its memory among the streams. */
    long usedMost;

    private long sliceSinceNanos;
    private long sliceFrom;

    /**
     * Whether the stream is in the {@link Archive}. If so, {@link #topic} may have been removed from {@link
     * LiveState#topics}.
     */
    boolean retired;

    /**
     * The time at which the stream was archived by the node that first offered it. {@link #archivedNanos} is the time
     * at which it entered this node's archive.
     */
    long retiredNanos;

    long archivedNanos;

    /**
     * The time until which the stream is offered. This time, {@link #retiredNanos} and {@link #archivedNanos} use the
     * clock of {@link LiveState#elapsedNanos}.
     */
    long offeredUntilNanos;

    long archivedBytes;
    boolean pinned;

    /**
     * Subscriptions whose {@link SubscriptionState#serial} (their number in order of creation) is at most this value
     * have already handled the stream as closed, and must not read it again.
     */
    long closedForSerial;

    /**
     * Subscriptions whose {@link SubscriptionState#serial} is at most this value may already have read the stream. This
     * node cannot tell, because it may have archived the stream earlier and dropped that entry.
     */
    long doubtfulForSerial;

    /** The link numbers of the children from which the archived stream can be requested. */
    final List<Integer> sources = new ArrayList<>(0);

    @Nullable
    Search search;

    private final ArrayDeque<StreamPosition> marks = new ArrayDeque<>(0);

    StreamState(StreamId id, TopicState topic, boolean local) {
        this.id = id;
        this.topic = topic;
        this.local = local;
        timeline.dated = local;
    }

    /**
     * Returns the current search among neighbours for missing messages of the archived stream, creating it if
     * necessary.
     */
    Search search() {
        if (search == null) {
            search = new Search();
        }
        return search;
    }

    void endAt(StreamPosition position, EndCause cause) {
        end = position.offset();
        lastOfAll = position;
        endCause = cause;
    }

    void acknowledge(RecoveryMessage.Acknowledged watermark) {
        if (acknowledged == null || acknowledged.offset() < watermark.offset()) {
            acknowledged = watermark;
        }
    }

    /** Resets a stream that returns from the archive. The log, if any, continues. */
    void reopen(TopicState current) {
        topic = current;
        end = StreamPosition.UNKNOWN;
        forgetting = false;
        demotedHere = false;
        frozen = false;
        floor = 0;
        toldFloor = 0;
        awaited = 0;
        members = 0;
        moves();
    }

    /** Returns the number of the last message that is known to have been published. */
    long lastNumber() {
        return Math.max(Math.max(lastKnown().number(), lastOfAll.number()), timeline.lastNumber());
    }

    RecoveryMessage.History history(long nowNanos) {
        timeline.reached(lastNumber(), nowNanos);
        return timeline.history(id, nowNanos);
    }

    void offerToReaders(LiveState state) {
        for (Channel channel : channels) {
            channel.link.offer(state, channel.out);
        }
        for (Cursor subscriber : subscribers) {
            subscriber.outlet.offer(state, subscriber);
        }
    }

    /**
     * Returns the offset of the first known message boundary beyond {@code offset}, or {@link StreamPosition#UNKNOWN}.
     */
    long boundaryAfter(long offset) {
        return last.offset() > offset ? firstBoundaryFrom(offset + 1).offset() : nextEnd;
    }

    /** Whether the publisher is on this node or on a descendant, and that node still has its log of the stream. */
    boolean isPublishedBelow() {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).publisherBelow) {
                return true;
            }
        }
        return local;
    }

    /** Returns the last message that this node or a neighbour is known to have or to have had. */
    StreamPosition lastKnown() {
        StreamPosition known = last.compareTo(lastElsewhere) > 0 ? last : lastElsewhere;
        for (Channel channel : channels) {
            for (StreamPosition said : List.of(channel.peerLast, channel.most)) {
                known = said.compareTo(known) > 0 ? said : known;
            }
        }
        return known;
    }

    void heardOf(StreamPosition position) {
        lastElsewhere = position.compareTo(lastElsewhere) > 0 ? position : lastElsewhere;
    }

    /** Removes a neighbour's channel, but remembers the last message that the neighbour reported. */
    void lose(Channel channel) {
        lastElsewhere = lastKnown();
        channels.remove(channel);
    }

    /**
     * Whether a local subscription misses part of the stream, because it was demoted, has postponed the stream ({@link
     * #skippedHere}), or rejects the publisher's messages.
     */
    boolean isMissedHere() {
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).demoted) {
                return true;
            }
        }
        return skippedHere || (refusedHere && topic.isWantedHere());
    }

    /** Records a child's statement of whether the publisher is in its subtree. */
    void publisherSaidBelow(Channel child, boolean below) {
        if (below && !isPublishedBelow()) {
            goesOn();
        }
        child.publisherBelow = below;
    }

    /**
     * Records that the stream is still active. A neighbour that has refused an announcement of the stream may have
     * wrongly concluded that the publisher is gone. The stream may therefore be announced to that neighbour once more,
     * without the delay that normally follows repeated refusals.
     */
    void goesOn() {
        channels.forEach(channel -> channel.insisted = false);
    }

    /** Calls {@code then} for each child to which the stream was announced. */
    void forEachChildTold(Consumer<PeerLink> then) {
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel.isToldBelow()) {
                then.accept(channel.link);
            }
        }
    }

    /** Whether a neighbour has more of the stream than this node. */
    boolean isAnybodyAhead() {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).peerHave > have) {
                return true;
            }
        }
        return false;
    }

    boolean isStill() {
        return stillSinceNanos != NOT_STILL;
    }

    void moves() {
        stillSinceNanos = NOT_STILL;
    }

    /**
     * Ends the stall because the flow-control window has room again, and increments {@link #standstill}. In contrast,
     * {@link #moves} only resets the stall's timer.
     */
    void getsOn() {
        moves();
        standstill++;
    }

    boolean isEnded() {
        return end != StreamPosition.UNKNOWN;
    }

    /**
     * Whether progress reports to the parent are urgent: an acknowledgement is awaited, the stream has ended, or at
     * least half of the window is in use. A node without a log cannot tell how full the window is, and treats all
     * reports as urgent.
     */
    boolean isNewsUrgent() {
        return !held || awaited > toldFloor || isEnded() || limit - have <= have - toldFloor;
    }

    /** Whether the stream has ended and this node's log reaches its end. */
    boolean isComplete() {
        return isEnded() && held && have >= end;
    }

    /**
     * Returns how much of the flow-control window is in use, and updates {@link #usedMost}. The result is the greater
     * of two amounts: the bytes in the log beyond the offset {@code needed}, and the bytes added in the current
     * measurement interval, which lasts {@code momentNanos}.
     */
    long use(long needed, long nowNanos, long momentNanos) {
        if (nowNanos - sliceSinceNanos >= momentNanos || sliceFrom > have) {
            sliceSinceNanos = nowNanos;
            sliceFrom = have;
        }
        long use = Math.max(have - needed, have - sliceFrom);
        usedMost = Math.max(usedMost, use);
        return use;
    }

    /** Restarts the log, empty, at a message boundary. */
    void restart(StreamPosition at) {
        held = true;
        low = at;
        last = at;
        stored = at.offset();
        have = at.offset();
        sliceFrom = have;
        limit = Math.max(limit, have);
        nextEnd = StreamPosition.UNKNOWN;
        appending = false;
        marks.clear();
    }

    void appended(StreamPosition boundary, long next, long markStepBytes) {
        if (boundary.offset() > have || boundary.offset() < last.offset()) {
            throw new IllegalStateException(id + ": invalid message boundary at " + boundary + " after " + last
                    + " in a log that ends at " + have);
        }
        last = boundary;
        nextEnd = next;
        appending = false;
        long newest = marks.isEmpty() ? low.offset() : marks.getLast().offset();
        if (boundary.offset() - newest >= markStepBytes) {
            marks.addLast(boundary);
        }
    }

    /** Returns the lowest offset that is still needed by a member or reader that is waited for. */
    long needed() {
        // 'forgetting' means that the root has ordered the stream to be archived. The low watermark then no longer
        // advances, so only this node's readers determine what is needed.
        long needed = forgetting ? have : Math.min(have, floor);
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel != upstream && channel.out.gates()) {
                needed = Math.min(needed, channel.out.offset);
            }
        }
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).gates()) {
                needed = Math.min(needed, subscribers.get(i).offset);
            }
        }
        return Math.max(needed, stored);
    }

    /** Returns the latest known message boundary at or below the offset, or {@link #low} if there is none. */
    StreamPosition boundaryAtOrBelow(long offset) {
        if (last.offset() <= offset && last.offset() >= low.offset()) {
            return last;
        }
        StreamPosition best = low;
        for (StreamPosition mark : marks) {
            if (mark.offset() > offset) {
                break;
            }
            best = mark.offset() > best.offset() ? mark : best;
        }
        return best;
    }

    /** Returns the latest known message boundary before the given message, or {@link #low} if there is none. */
    StreamPosition boundaryBefore(long number) {
        StreamPosition best = low;
        for (StreamPosition mark : marks) {
            if (mark.number() >= number) {
                break;
            }
            best = mark.offset() > best.offset() ? mark : best;
        }
        return last.number() < number && last.offset() > best.offset() ? last : best;
    }

    private StreamPosition firstBoundaryFrom(long offset) {
        for (StreamPosition mark : marks) {
            if (mark.offset() >= offset) {
                return mark;
            }
        }
        if (last.offset() >= offset) {
            return last;
        }
        return new StreamPosition(last.number() + 1, nextEnd);
    }

    /**
     * Releases bytes from the start of the log, preferably up to a message boundary. A large message is cut only if
     * {@code must} requires it and the end of the message is known.
     *
     * @param wish the offset below which whole messages may be released
     * @param must the offset below which bytes must be released; at most {@link #needed}, and 0 if there is no such
     *     requirement
     * @return whether any bytes were released
     */
    boolean release(long wish, long must) {
        StreamPosition boundary = boundaryAtOrBelow(wish);
        // The boundary is beyond 'wish' if the log starts in the middle of a large message. No whole message can be
        // released then.
        long target = boundary.offset() <= wish ? Math.max(stored, boundary.offset()) : stored;
        if (must > target) {
            target = nextEnd == StreamPosition.UNKNOWN ? Math.min(must, Math.max(target, last.offset())) : must;
        }
        if (target <= stored) {
            return false;
        }
        stored = target;
        if (low.offset() < stored) {
            low = firstBoundaryFrom(stored);
        }
        while (!marks.isEmpty() && marks.getFirst().offset() <= low.offset()) {
            marks.removeFirst();
        }
        return true;
    }
}
