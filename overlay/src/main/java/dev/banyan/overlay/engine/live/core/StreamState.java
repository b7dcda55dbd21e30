package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of one stream at this node. */
final class StreamState {
    private static final long NOT_STALLED = -1;

    final StreamId id;
    TopicState topic;
    /** Whether the publisher is on this node. */
    final boolean local;

    final Timeline timeline = new Timeline();

    /**
     * Whether the stream may be older than this node's process. The flag is set if the stream already had messages when this
     * node learned of it, and this node was then a root that had never had a topic confirmed by a parent, as happens after a
     * restart. If the publication times are also unknown ({@link Timeline#dated}), a subscription that starts at a given
     * message number assumes that all known messages were published before the subscription began.
     */
    boolean inherited;

    final List<Channel> channels = new ArrayList<>(4);
    final List<Cursor> subscribers = new ArrayList<>(2);
    /** Whether this node has a log of the stream. Without a log, it only forwards the stream's control frames. */
    boolean held;
    /**
     * The first message boundary in the log; beyond {@link #have} if the log holds only the middle of a large message.
     */
    StreamPosition low = StreamPosition.START;

    long stored;

    long have;
    StreamPosition last = StreamPosition.START;
    /** The last message known from sources other than the current channels, such as former neighbours. */
    private StreamPosition lastElsewhere = StreamPosition.START;

    long nextEnd = StreamPosition.UNKNOWN;
    /** Whether bytes were received whose message boundaries {@link LiveCore#appended} has not reported yet. */
    boolean appending;

    /** The offset up to which bytes may be received, or written by the local publisher. */
    long limit;

    /** The highest low watermark that this node knows of. */
    long floor;
    /**
     * The low watermark as received from the root. Only this value completes acknowledgements. An acknowledgement must
     * list the members that the root did not wait for, and the root sends that list before each watermark. {@link
     * #floor} may be higher, because neighbours' announcements also raise it, and announcements do not carry the list.
     */
    long rootFloor;

    /** The highest offset whose acknowledgement a publisher awaits. */
    long awaited;

    /** The demoted members of this subtree, oldest first. Only the root removes those that are no longer demoted. */
    final LinkedHashSet<NodeId> omitted = new LinkedHashSet<>(0);

    /** Whether the root holds the low watermark back while it waits for members to attach. */
    boolean frozen;

    int members;

    /** The highest final low watermark known, either recorded by this node when it archived the stream or reported by a neighbour. */
    RecoveryMessage.@Nullable Acknowledged acknowledged;

    @Nullable
    Channel upstream;
    /**
     * The parent that was sent {@link LiveFrame.GrantAhead}; null once it has announced or refused the stream, or its
     * link has closed. The credit cannot be revoked until then, so the log and {@link #limit} must be kept.
     */
    @Nullable
    Channel ahead;

    /** Whether a neighbour has found this node too slow, and no longer waits for it. */
    boolean demotedHere;

    /** Whether the log was discarded in order to receive the stream again, because it contained forged messages. */
    boolean rewound;

    long end = StreamPosition.UNKNOWN;
    /** The stream's last message, once it has ended. */
    StreamPosition finalPosition = StreamPosition.START;

    EndCause endCause = EndCause.CLOSED;
    /** Whether the stream is marked for archiving; see {@link LiveFrame.Forget}. */
    boolean forgetting;

    /** Whether a local subscription has put off reading this stream; see {@link SubscriptionState#isFlooded}. */
    boolean skippedHere;

    /**
     * Whether a local application rejects this stream's messages, so that acknowledgements must not count this node.
     * The flag is not in the {@link Cursor}, because the cursor closes before the last acknowledgement is sent.
     */
    boolean refusedHere;

    /** The start of the current stall, or {@link #NOT_STALLED}. */
    long stalledSinceNanos = NOT_STALLED;

    /** The sequence number of the current stall. It ensures that a blocking reader is reported only once per stall. */
    long stallNumber = 1;

    /** The time at which {@link SlowWatch} next checks the readers, if the stream is still stalled. */
    long checkNanos;

    /** Whether the stream is queued to be settled. */
    boolean touched;

    /** The shared {@link Memory} that the stream uses. */
    long sharedBytes;

    /** The current window. It grows with {@link #use}, and can shrink when the node redistributes its memory. */
    long windowBytes;
    /** The highest result of {@link #use} since the node last redistributed its memory among the streams. */
    long peakUse;

    private long intervalStartNanos;
    private long intervalStartOffset;

    /** Whether the stream is archived. If so, {@link #topic} may have been removed from {@link LiveState#topics}. */
    boolean archived;

    /** When the stream was archived by the node that first offered it. {@link #archivedNanos} is when this node archived it. */
    long firstArchivedNanos;

    long archivedNanos;

    /** The end of the offer. Like the two times above, it is in {@link LiveState#elapsedNanos}. */
    long offeredUntilNanos;

    long archivedBytes;
    boolean pinned;

    /**
     * Subscriptions up to this {@link SubscriptionState#serial} have seen the stream closed and must not read it again.
     */
    long closedForSerial;

    /**
     * Subscriptions up to this serial may already have read the stream, because this node may have dropped an earlier
     * tombstone of it.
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

    /** Returns the current search, creating it if necessary. */
    Search search() {
        if (search == null) {
            search = new Search();
        }
        return search;
    }

    void endAt(StreamPosition position, EndCause cause) {
        end = position.offset();
        finalPosition = position;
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
        rootFloor = 0;
        awaited = 0;
        members = 0;
        resetStallTimer();
    }

    /** Returns the number of the last message that is known to have been published. */
    long lastNumber() {
        return Math.max(Math.max(lastKnown().number(), finalPosition.number()), timeline.lastNumber());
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

    /** Returns the offset of the first known message boundary beyond {@code offset}, or {@code UNKNOWN}. */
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
    void removeChannel(Channel channel) {
        lastElsewhere = lastKnown();
        channels.remove(channel);
    }

    /** Whether a local subscription is demoted, has deferred the stream, or rejects its messages. */
    boolean isMissedHere() {
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).demoted) {
                return true;
            }
        }
        return skippedHere || (refusedHere && topic.isWantedHere());
    }

    void publisherSaidBelow(Channel child, boolean below) {
        if (below && !isPublishedBelow()) {
            allowReannouncement();
        }
        child.publisherBelow = below;
    }

    /** Allows one more immediate announcement to each neighbour, which may have wrongly refused the stream as lost. */
    void allowReannouncement() {
        channels.forEach(channel -> channel.reannounced = false);
    }

    void forEachAnnouncedChild(Consumer<PeerLink> then) {
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel.isAnnouncedToChild()) {
                then.accept(channel.link);
            }
        }
    }

    boolean isAnybodyAhead() {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).peerHave > have) {
                return true;
            }
        }
        return false;
    }

    boolean isStalled() {
        return stalledSinceNanos != NOT_STALLED;
    }

    void resetStallTimer() {
        stalledSinceNanos = NOT_STALLED;
    }

    /** Ends the stall because the window has room again. */
    void endStall() {
        resetStallTimer();
        stallNumber++;
    }

    boolean isEnded() {
        return end != StreamPosition.UNKNOWN;
    }

    /**
     * Whether reports are urgent: an acknowledgement is awaited, the stream has ended, or at least half of the window
     * is in use. A node without a log cannot tell how full the window is, and treats all reports as urgent.
     */
    boolean isNewsUrgent() {
        return !held || awaited > rootFloor || isEnded() || limit - have <= have - rootFloor;
    }

    /** Whether the stream has ended and this node's log reaches its end. */
    boolean isComplete() {
        return isEnded() && held && have >= end;
    }

    /**
     * Returns the window's usage: the bytes beyond {@code needed} or those added in this interval, whichever is more.
     */
    long use(long needed, long nowNanos, long intervalNanos) {
        if (nowNanos - intervalStartNanos >= intervalNanos || intervalStartOffset > have) {
            intervalStartNanos = nowNanos;
            intervalStartOffset = have;
        }
        long use = Math.max(have - needed, have - intervalStartOffset);
        peakUse = Math.max(peakUse, use);
        return use;
    }

    /** Restarts the log, empty, at a message boundary. */
    void restart(StreamPosition at) {
        held = true;
        low = at;
        last = at;
        stored = at.offset();
        have = at.offset();
        intervalStartOffset = have;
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
        // Once the stream is to be archived, the low watermark no longer advances, so only the readers count.
        long needed = forgetting ? have : Math.min(have, floor);
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel != upstream && channel.out.isWaitedFor()) {
                needed = Math.min(needed, channel.out.offset);
            }
        }
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).isWaitedFor()) {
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
     * {@code required} requires it and the end of the message is known.
     *
     * @param preferred the offset below which whole messages may be released
     * @param required the offset below which bytes must be released; at most {@link #needed}, and 0 if there is no such
     *     requirement
     * @return whether any bytes were released
     */
    boolean release(long preferred, long required) {
        StreamPosition boundary = boundaryAtOrBelow(preferred);
        // The boundary is beyond 'preferred' if the log starts in the middle of a large message. No whole message can
        // be released then.
        long target = boundary.offset() <= preferred ? Math.max(stored, boundary.offset()) : stored;
        if (required > target) {
            target = nextEnd == StreamPosition.UNKNOWN ? Math.min(required, Math.max(target, last.offset())) : required;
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
