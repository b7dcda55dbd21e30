package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stream at this node: what of it is in the log, who reads it, where it comes from. */
final class StreamState {
    private static final long NOT_STILL = -1;

    final StreamId id;
    TopicState topic;
    /** A publisher of this node writes it. */
    final boolean local;

    final Timeline timeline = new Timeline();

    /** It had messages when its publisher first joined this restarted root. Matters only if the timeline is not dated. */
    boolean inherited;

    final List<Channel> channels = new ArrayList<>(4);
    final List<Cursor> subscribers = new ArrayList<>(2);
    /** There is a log; without one this node only passes on what is said about the stream. */
    boolean held;
    /** First message boundary from which it can be read; lies beyond {@code have} inside a large message. */
    StreamPosition low = StreamPosition.START;
    /** The log holds the bytes from here to {@code have}. */
    long stored;

    long have;
    StreamPosition last = StreamPosition.START;
    /** As {@link #lastKnown}, by the word of neighbours that are gone. */
    private StreamPosition lastElsewhere = StreamPosition.START;

    long nextEnd = StreamPosition.UNKNOWN;
    /** Bytes have come, and the shell has not said yet what messages are in them. */
    boolean appending;

    /** Bytes may come, or be written by the publisher, up to here. */
    long limit;

    long floor;
    /**
     * As far as the root's word of the floor has come here, and before it the word of who was given up for it. A neighbour may know of a higher floor;
     * nobody is told of that as if those were known.
     */
    long toldFloor;

    /** Somebody waits to hear that all have it up to here. */
    long awaited;

    /** Members at or below this node that were demoted, oldest first. The root removes those that count again. */
    final LinkedHashSet<NodeId> omitted = new LinkedHashSet<>(0);

    boolean frozen;
    int members;

    /** The highest watermark with which the stream was archived, here or elsewhere. */
    RecoveryMessage.@Nullable Acknowledged acknowledged;

    @Nullable
    Channel upstream;
    /**
     * Who may send although it has not said what it has; null as soon as it has answered. Until then it cannot be told otherwise, so the log and
     * its limit stay.
     */
    @Nullable
    Channel ahead;

    /** A neighbour has said that it waits for this node no longer. */
    boolean demotedHere;

    /** Whether its log has been discarded because of a forgery. */
    boolean rewound;

    long end = StreamPosition.UNKNOWN;
    /** Its last message, when it has ended. */
    StreamPosition lastOfAll = StreamPosition.START;

    EndCause endCause = EndCause.CLOSED;
    boolean forgetting;

    /** A hung subscription of this node was not even told of it. */
    boolean skippedHere;

    /** The subscriptions of this node reject its publisher. This outlasts their cursors, which close before the last acknowledgement. */
    boolean refusedHere;

    /** It waits for room since then. */
    long stillSinceNanos = NOT_STILL;

    /** Numbers the times between which it got on. */
    long standstill = 1;

    /** Then who holds it up is judged, if it still stands still. */
    long judgeNanos;

    /** It waits to be put in order. */
    boolean touched;

    /** Part of the node's shared memory that it has. */
    long sharedBytes;

    /** As much it may have beyond what is needed no longer; grows with use. */
    long windowBytes;
    /** Most that it used since the memory was last shared anew. */
    long usedMost;

    private long sliceSinceNanos;
    private long sliceFrom;

    /** It is in the {@link Archive}, and its topic may no longer be in the topic table. */
    boolean retired;

    /** When it left the stream table of the node that reported it, and when it entered the archive here. */
    long retiredNanos;

    long archivedNanos;

    /** Until then it is offered. These three times are in {@link LiveState#elapsedNanos}. */
    long offeredUntilNanos;

    long archivedBytes;
    boolean pinned;

    /** Subscriptions up to this serial number were reading it when it was closed, and never start it again. */
    long closedForSerial;

    /** Subscriptions up to this serial number may have read it before its tombstone was dropped. */
    long doubtfulForSerial;

    /** The links of the children that have reported it as retained. */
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

    /** The current search, which may be new. */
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

    /** It returns from the archive; its log, if any, continues. */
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

    /** The number of the last message that is known to have been published. */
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

    /** The offset of the first known boundary beyond that one, or {@link StreamPosition#UNKNOWN}. */
    long boundaryAfter(long offset) {
        return last.offset() > offset ? firstBoundaryFrom(offset + 1).offset() : nextEnd;
    }

    /** The publisher is this node or below it, and has its log. */
    boolean isPublishedBelow() {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).publisherBelow) {
                return true;
            }
        }
        return local;
    }

    /** The last message that this node or a neighbour is known to have or to have had. */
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

    /** The neighbour is none any more; what it has said of the stream stays true. */
    void lose(Channel channel) {
        lastElsewhere = lastKnown();
        channels.remove(channel);
    }

    /** A subscription of this node misses some of it, because it was too slow or refuses the publisher. */
    boolean isMissedHere() {
        for (int i = 0; i < subscribers.size(); i++) {
            if (subscribers.get(i).demoted) {
                return true;
            }
        }
        return skippedHere || (refusedHere && topic.isWantedHere());
    }

    /** A child says whether the publisher is there or below. */
    void publisherSaidBelow(Channel child, boolean below) {
        if (below && !isPublishedBelow()) {
            goesOn();
        }
        child.publisherBelow = below;
    }

    /** It is known to go on: those that ignore it are told once more, since they may hold it for lost. */
    void goesOn() {
        channels.forEach(channel -> channel.insisted = false);
    }

    /** Does that with each child that was told of it. */
    void forEachChildTold(Consumer<PeerLink> then) {
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel.isToldBelow()) {
                then.accept(channel.link);
            }
        }
    }

    /** Whether a neighbour has more of it. */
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

    /** It has room again, not just somebody less to wait for. */
    void getsOn() {
        moves();
        standstill++;
    }

    boolean isEnded() {
        return end != StreamPosition.UNKNOWN;
    }

    /**
     * Whether somebody waits for news of how far it has come: for a receipt, for its end, or for room, of which less is left than is used.
     * Of a stream that is only spoken of here none of that is known.
     */
    boolean isNewsUrgent() {
        return !held || awaited > toldFloor || isEnded() || limit - have <= have - toldFloor;
    }

    /** It has ended, and this node has all of it. */
    boolean isComplete() {
        return isEnded() && held && have >= end;
    }

    /** What of its window it uses: what is kept because somebody lacks it, or what came within a moment, whichever is more. */
    long use(long needed, long nowNanos, long momentNanos) {
        if (nowNanos - sliceSinceNanos >= momentNanos || sliceFrom > have) {
            sliceSinceNanos = nowNanos;
            sliceFrom = have;
        }
        long use = Math.max(have - needed, have - sliceFrom);
        usedMost = Math.max(usedMost, use);
        return use;
    }

    /** The log begins anew at a boundary. */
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

    /** Everything below is taken by all that are waited for. */
    long needed() {
        // What is being forgotten has reached all that count, and its floor moves no more.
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

    /** The latest known boundary at or below that offset, at least {@link #low} if that is. */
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

    /** The latest known boundary before that message. */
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
     * Gives up what lies below. Boundaries are preferred; inside a large message it is cut where it must be, if the end of that
     * message is known.
     *
     * @param wish what may go, if there is a boundary
     * @param must what must go, at most what is not needed; 0 if nothing must
     * @return whether anything went
     */
    boolean release(long wish, long must) {
        StreamPosition boundary = boundaryAtOrBelow(wish);
        // The first boundary may lie ahead, inside a large message.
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
