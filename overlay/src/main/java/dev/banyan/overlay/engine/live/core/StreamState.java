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
    boolean mayPredateProcess;

    final List<Channel> channels = new ArrayList<>(4);
    final List<Cursor> localCursors = new ArrayList<>(2);
    /** Whether this node has a log of the stream. Without a log, it only forwards the stream's control frames. */
    boolean hasLog;
    /**
     * The first message boundary in the log; beyond {@link #logEnd} if the log holds only the middle of a large message.
     */
    StreamPosition firstBoundary = StreamPosition.START;

    long logStart;

    long logEnd;
    StreamPosition lastBoundary = StreamPosition.START;
    /** The last message known from sources other than the current channels, such as former neighbours. */
    private StreamPosition lastElsewhere = StreamPosition.START;

    long nextMessageEnd = StreamPosition.UNKNOWN;
    /** Whether bytes were received whose message boundaries {@link LiveCore#appended} has not reported yet. */
    boolean appending;

    /** The offset up to which bytes may be received, or written by the local publisher. */
    long creditEnd;

    /** The highest low watermark that this node knows of. */
    long floor;
    /**
     * The low watermark as received from the root. Only this value completes acknowledgements. An acknowledgement must
     * list the members that the root did not wait for, and the root sends that list before each watermark. {@link
     * #floor} may be higher, because neighbours' announcements also raise it, and announcements do not carry the list.
     */
    long rootFloor;

    /** The highest offset whose acknowledgement a publisher awaits. */
    long awaitedOffset;

    /** The demoted members of this subtree, oldest first. Only the root removes those that are no longer demoted. */
    final LinkedHashSet<NodeId> demotedMembers = new LinkedHashSet<>(0);

    /** Whether the root holds the low watermark back while it waits for members to attach. */
    boolean frozen;

    /** The number of subscribing members that are not demoted, as counted by the root. */
    int subscriberCount;

    /** The highest known low watermark at which this node or another archived the stream. */
    RecoveryMessage.@Nullable Acknowledged finalWatermark;

    @Nullable
    Channel upstream;
    /**
     * The parent that was sent {@link LiveFrame.GrantAhead}; null once it has announced or refused the stream, or its
     * link has closed. The credit cannot be revoked until then, so the log and {@link #creditEnd} must be kept.
     */
    @Nullable
    Channel grantAheadChannel;

    /** Whether a neighbour has found this node too slow, and no longer waits for it. */
    boolean demotedByNeighbour;

    /** Whether the log was ever discarded because of forged messages, in order to receive the stream again. */
    boolean rewound;

    long finalOffset = StreamPosition.UNKNOWN;
    /** The stream's last message, once it has ended. */
    StreamPosition finalPosition = StreamPosition.START;

    EndCause endCause = EndCause.CLOSED;
    /** Whether the stream is marked for archiving; see {@link LiveFrame.Forget}. */
    boolean markedForArchiving;

    /** Whether a local subscription has put off reading this stream; see {@link SubscriptionState#mustDeferStarts}. */
    boolean deferredLocally;

    /**
     * Whether a local application rejects this stream's messages, so that acknowledgements must not count this node.
     * The flag is not in the {@link Cursor}, because the cursor closes before the last acknowledgement is sent.
     */
    boolean rejectedLocally;

    /** When {@link SlowReaderDetector} last started its timeout in the current stall, or {@link #NOT_STALLED}. */
    long stalledSinceNanos = NOT_STALLED;

    /** The sequence number of the current stall. It ensures that a blocking reader is reported only once per stall. */
    long stallNumber = 1;

    /** The time at which {@link SlowReaderDetector} next checks the readers, if the stream is still stalled. */
    long slowCheckNanos;

    /** Whether the stream is queued to be settled. */
    boolean touched;

    /** The bytes beyond its minimum window that the stream takes from the shared {@link MemoryBudget}. */
    long sharedBytesUsed;

    /** The current window. It grows with {@link #windowUsage}, and can shrink when the node redistributes its memory. */
    long windowBytes;
    /** The highest result of {@link #windowUsage} since the node last redistributed its memory among the streams. */
    long peakWindowUsage;

    private long intervalStartNanos;
    private long intervalStartOffset;

    /** Whether the stream is archived. If so, {@link #topic} may have been removed from {@link LiveState#topics}. */
    boolean archived;

    /** When the stream was archived by the node that first offered it. {@link #archivedNanos} is when this node archived it. */
    long firstArchivedNanos;

    long archivedNanos;

    /** When the offer ends. Like the two times above, it uses the clock {@link LiveState#elapsedNanos}. */
    long offeredUntilNanos;

    long archiveMemoryBytes;
    /** Whether the archived log is in use, and so protected from eviction. */
    boolean pinned;

    /**
     * Subscriptions up to this {@link SubscriptionState#serial} have seen the stream closed and must not read it again.
     */
    long closedUpToSerial;

    /**
     * Subscriptions up to this serial may already have read the stream, because this node may have archived it before
     * and then dropped it from the archive.
     */
    long maybeReadUpToSerial;

    /** The link numbers of the children from which the archived stream can be requested. */
    final List<Integer> supplierLinks = new ArrayList<>(0);

    @Nullable
    ArchiveSearch search;

    private final ArrayDeque<StreamPosition> sampledBoundaries = new ArrayDeque<>(0);

    StreamState(StreamId id, TopicState topic, boolean local) {
        this.id = id;
        this.topic = topic;
        this.local = local;
        timeline.dated = local;
    }

    /** Returns the search for a neighbour that has the archived stream, creating it if necessary. */
    ArchiveSearch search() {
        if (search == null) {
            search = new ArchiveSearch();
        }
        return search;
    }

    void endAt(StreamPosition position, EndCause cause) {
        finalOffset = position.offset();
        finalPosition = position;
        endCause = cause;
    }

    void recordFinalWatermark(RecoveryMessage.Acknowledged watermark) {
        if (finalWatermark == null || finalWatermark.offset() < watermark.offset()) {
            finalWatermark = watermark;
        }
    }

    /** Resets a stream that returns from the archive. The log, if any, continues. */
    void reopen(TopicState current) {
        topic = current;
        finalOffset = StreamPosition.UNKNOWN;
        markedForArchiving = false;
        demotedByNeighbour = false;
        frozen = false;
        floor = 0;
        rootFloor = 0;
        awaitedOffset = 0;
        subscriberCount = 0;
        resetStallTimer();
    }

    /** Returns the number of the last message that is known to have been published. */
    long lastNumber() {
        return Math.max(Math.max(lastKnown().number(), finalPosition.number()), timeline.lastNumber());
    }

    RecoveryMessage.History history(long elapsedNanos) {
        timeline.recordPublishedUpTo(lastNumber(), elapsedNanos);
        return timeline.toHistoryMessage(id, elapsedNanos);
    }

    void offerToReaders(LiveState state) {
        for (Channel channel : channels) {
            channel.link.offer(state, channel.sendCursor);
        }
        for (Cursor subscriber : localCursors) {
            subscriber.outlet.offer(state, subscriber);
        }
    }

    /** Returns the offset of the first known message boundary beyond {@code offset}, or {@code UNKNOWN}. */
    long boundaryAfter(long offset) {
        return lastBoundary.offset() > offset ? firstBoundaryFrom(offset + 1).offset() : nextMessageEnd;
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
        StreamPosition known = lastBoundary.compareTo(lastElsewhere) > 0 ? lastBoundary : lastElsewhere;
        for (Channel channel : channels) {
            for (StreamPosition reported : List.of(channel.peerLastBoundary, channel.highestPosition)) {
                known = reported.compareTo(known) > 0 ? reported : known;
            }
        }
        return known;
    }

    void recordKnownMessage(StreamPosition position) {
        lastElsewhere = position.compareTo(lastElsewhere) > 0 ? position : lastElsewhere;
    }

    /** Removes a neighbour's channel, but remembers the last message that the neighbour reported. */
    void removeChannel(Channel channel) {
        lastElsewhere = lastKnown();
        channels.remove(channel);
    }

    /** Whether a local subscription is demoted, has deferred the stream, or rejects its messages. */
    boolean isMissedLocally() {
        for (int i = 0; i < localCursors.size(); i++) {
            if (localCursors.get(i).demoted) {
                return true;
            }
        }
        return deferredLocally || (rejectedLocally && topic.isWantedHere());
    }

    void setPublisherBelow(Channel child, boolean below) {
        if (below && !isPublishedBelow()) {
            allowReannouncement();
        }
        child.publisherBelow = below;
    }

    /** Allows one more immediate announcement to each neighbour, in case it has wrongly refused the stream as lost. */
    void allowReannouncement() {
        channels.forEach(channel -> channel.immediateRetryUsed = false);
    }

    void forEachAnnouncedChild(Consumer<PeerLink> action) {
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel.isAnnouncedToChild()) {
                action.accept(channel.link);
            }
        }
    }

    boolean anyNeighbourHasMore() {
        for (int i = 0; i < channels.size(); i++) {
            if (channels.get(i).peerLogEnd > logEnd) {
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
        return finalOffset != StreamPosition.UNKNOWN;
    }

    /**
     * Whether reports are urgent: an acknowledgement is awaited, the stream has ended, or at least half of the window
     * is in use. A node without a log cannot tell how full the window is, and treats all reports as urgent.
     */
    boolean isReportUrgent() {
        return !hasLog || awaitedOffset > rootFloor || isEnded() || creditEnd - logEnd <= logEnd - rootFloor;
    }

    /** Whether the stream has ended and this node's log reaches its end. */
    boolean isComplete() {
        return isEnded() && hasLog && logEnd >= finalOffset;
    }

    /**
     * Returns the number of log bytes beyond {@code neededOffset}, or added in the current interval, whichever is more.
     * Starts a new interval when one is due, and updates {@link #peakWindowUsage}.
     */
    long windowUsage(long neededOffset, long nowNanos, long intervalNanos) {
        if (nowNanos - intervalStartNanos >= intervalNanos || intervalStartOffset > logEnd) {
            intervalStartNanos = nowNanos;
            intervalStartOffset = logEnd;
        }
        long usageBytes = Math.max(logEnd - neededOffset, logEnd - intervalStartOffset);
        peakWindowUsage = Math.max(peakWindowUsage, usageBytes);
        return usageBytes;
    }

    /** Restarts the log, empty, at a message boundary. */
    void restartLog(StreamPosition at) {
        restartLog(at.offset(), at);
    }

    /** Restarts the log, empty, at an offset. The bytes before the boundary {@code first} are only relayed. */
    void restartLog(long offset, StreamPosition first) {
        hasLog = true;
        firstBoundary = first;
        lastBoundary = offset < first.offset() ? StreamPosition.START : first;
        logStart = offset;
        logEnd = offset;
        intervalStartOffset = logEnd;
        creditEnd = Math.max(creditEnd, logEnd);
        nextMessageEnd = offset < first.offset() ? first.offset() : StreamPosition.UNKNOWN;
        appending = false;
        sampledBoundaries.clear();
    }

    void appended(StreamPosition boundary, long nextEnd, long boundarySpacingBytes) {
        appending = false;
        if (logEnd < firstBoundary.offset()) {
            return;
        }
        if (boundary.offset() > logEnd || boundary.offset() < lastBoundary.offset()) {
            throw new IllegalStateException(id + ": invalid message boundary at " + boundary + " after " + lastBoundary
                    + " in a log that ends at " + logEnd);
        }
        lastBoundary = boundary;
        nextMessageEnd = nextEnd;
        long newest = sampledBoundaries.isEmpty()
                ? firstBoundary.offset()
                : sampledBoundaries.getLast().offset();
        if (boundary.offset() - newest >= boundarySpacingBytes) {
            sampledBoundaries.addLast(boundary);
        }
    }

    /** Returns the lowest offset that is still needed by a member or reader that is waited for. */
    long neededOffset() {
        // Once the stream is to be archived, the low watermark no longer advances, so only the readers count.
        long needed = markedForArchiving ? logEnd : Math.min(logEnd, floor);
        for (int i = 0; i < channels.size(); i++) {
            Channel channel = channels.get(i);
            if (channel != upstream && channel.sendCursor.isWaitedFor()) {
                needed = Math.min(needed, channel.sendCursor.offset);
            }
        }
        for (int i = 0; i < localCursors.size(); i++) {
            if (localCursors.get(i).isWaitedFor()) {
                needed = Math.min(needed, localCursors.get(i).offset);
            }
        }
        return Math.max(needed, logStart);
    }

    /** Returns the latest known message boundary at or below the offset, or {@link #firstBoundary} if there is none. */
    StreamPosition boundaryAtOrBelow(long offset) {
        if (lastBoundary.offset() <= offset && lastBoundary.offset() >= firstBoundary.offset()) {
            return lastBoundary;
        }
        StreamPosition best = firstBoundary;
        for (StreamPosition sampled : sampledBoundaries) {
            if (sampled.offset() > offset) {
                break;
            }
            best = sampled.offset() > best.offset() ? sampled : best;
        }
        return best;
    }

    /** Returns the latest known message boundary before the given message, or {@link #firstBoundary} if there is none. */
    StreamPosition boundaryBefore(long number) {
        StreamPosition best = firstBoundary;
        for (StreamPosition sampled : sampledBoundaries) {
            if (sampled.number() >= number) {
                break;
            }
            best = sampled.offset() > best.offset() ? sampled : best;
        }
        return lastBoundary.number() < number && lastBoundary.offset() > best.offset() ? lastBoundary : best;
    }

    private StreamPosition firstBoundaryFrom(long offset) {
        for (StreamPosition sampled : sampledBoundaries) {
            if (sampled.offset() >= offset) {
                return sampled;
            }
        }
        if (lastBoundary.offset() >= offset) {
            return lastBoundary;
        }
        return new StreamPosition(lastBoundary.number() + 1, nextMessageEnd);
    }

    /**
     * Releases bytes from the start of the log, preferably up to a message boundary. Part of a large message is
     * released only if that is necessary to reach {@code required} and the end of the message is known.
     *
     * @param preferred the offset below which whole messages may be released
     * @param required the offset below which bytes must be released; at most {@link #neededOffset}. A value up to
     *     {@link #logStart} requires nothing
     * @return whether any bytes were released
     */
    boolean release(long preferred, long required) {
        StreamPosition boundary = boundaryAtOrBelow(preferred);
        // The boundary is beyond 'preferred' if the log starts in the middle of a large message. No whole message can
        // be released then.
        long target = boundary.offset() <= preferred ? Math.max(logStart, boundary.offset()) : logStart;
        if (required > target) {
            target = nextMessageEnd == StreamPosition.UNKNOWN
                    ? Math.min(required, Math.max(target, lastBoundary.offset()))
                    : required;
        }
        if (target <= logStart) {
            return false;
        }
        logStart = target;
        if (firstBoundary.offset() < logStart) {
            firstBoundary = firstBoundaryFrom(logStart);
        }
        while (!sampledBoundaries.isEmpty() && sampledBoundaries.getFirst().offset() <= firstBoundary.offset()) {
            sampledBoundaries.removeFirst();
        }
        return true;
    }
}
