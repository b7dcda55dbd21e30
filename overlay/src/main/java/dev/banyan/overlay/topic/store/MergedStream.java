package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.Unpooled;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Merges the live and the stored chunks of one stream for one subscription, in order and without duplicates. No clock, no I/O. */
final class MergedStream {
    /** The listener, position and byte counts that all streams of a subscription share. */
    static final class Output {
        final SubscriberListener listener;
        final ReadPosition position;

        /** Whether a message counts as processed once it is delivered. True for a subscription without a durable name. */
        final boolean autoAcknowledges;

        long deliveredBytes;
        long bufferedBytes;

        /** The buffered bytes that must not be dropped. They reduce the credit for live delivery. */
        long pinnedBytes;

        /** The sequence number of the next buffered chunk. */
        private long nextArrival;

        Output(SubscriberListener listener, ReadPosition position, boolean autoAcknowledges) {
            this.listener = listener;
            this.position = position;
            this.autoAcknowledges = autoAcknowledges;
        }
    }

    /** @param arrival the order in which the chunk was buffered, among all streams of the subscription */
    record Buffered(Chunk chunk, boolean pinned, long arrival) {}

    final Bookmark bookmark;

    /** The number of the last message that has been delivered, reported as a gap, or skipped as unwanted. */
    long deliveredUpTo;

    /** The number of the last message that is queued for delivery in the {@link TurnQueue}. */
    long queuedUpTo;

    /** Like {@link #queuedUpTo}, but without the live turns, which {@link TurnQueue#withdrawLive} may remove. */
    long nonLiveQueuedUpTo;

    /** The highest message number that a store's listing has shown. */
    long listedUpTo;

    /** Missing messages up to this number are skipped without a gap, until the first message is delivered. */
    long optionalUpTo;

    boolean hasStore;
    boolean storeOnline;
    /** Whether live delivery of the stream has started, and has not ended. */
    boolean live;

    boolean publisherLost;
    GapReason gapReason = GapReason.RELEASED;

    /** When a search of the stores first found that the next message is still on its way to them; else empty. */
    OptionalLong inFlightSinceNanos = OptionalLong.empty();

    private final Output output;
    private final StreamId id;
    private final NavigableMap<Long, Buffered> buffer = new TreeMap<>();
    private boolean startReported;

    /** The messages up to this number have been purged, and are never delivered. */
    private long purgedUpTo;

    /** The messages up to this number are delivered only from a store's response, and not from the buffer. */
    private long removedUpTo;

    MergedStream(Bookmark bookmark, Output output) {
        this.bookmark = bookmark;
        this.output = output;
        this.id = bookmark.stream.toStreamId();
        this.deliveredUpTo = bookmark.processedUpTo;
    }

    boolean isBehind() {
        return deliveredUpTo < bookmark.highestKnown;
    }

    long firstUnqueued() {
        return Math.max(queuedUpTo, deliveredUpTo) + 1;
    }

    boolean needsTurn() {
        return firstUnqueued() <= bookmark.highestKnown;
    }

    Collection<Buffered> buffered() {
        return buffer.values();
    }

    StoreMessage.Read readRequest(long from, long to) {
        return new StoreMessage.Read(
                bookmark.stream, from, to, bookmark.beforeStartTime ? sinceMicros() : StoreMessage.ANY_TIME);
    }

    private long sinceMicros() {
        return hasStore ? output.position.sinceMicros : output.position.unstoredSinceMicros;
    }

    /** Returns the number that precedes the first buffered message; the highest known number if the buffer is empty. */
    long holeEnd() {
        return buffer.isEmpty() ? bookmark.highestKnown : buffer.firstKey() - 1;
    }

    /** Records that a store has removed these messages, and drops their live copies from the buffer. */
    void applyRemoved(Removed messages) {
        purgedUpTo = Math.max(purgedUpTo, messages.purged());
        removedUpTo = Math.max(removedUpTo, messages.lastRemoved());
        while (!buffer.isEmpty() && buffer.firstKey() <= removedUpTo) {
            Buffered first = buffer.pollFirstEntry().getValue();
            accountBytes(first, -1);
            add(first.chunk(), first.pinned());
        }
    }

    /** Reports the purged messages as a gap. Returns false if the next message is not purged. */
    boolean reportPurgedAsGap() {
        long upTo = Math.min(purgedUpTo, bookmark.highestKnown);
        if (upTo <= deliveredUpTo) {
            return false;
        }
        reportGapUpTo(upTo);
        return true;
    }

    void add(Chunk whole, boolean pinned) {
        bookmark.highestKnown = Math.max(bookmark.highestKnown, whole.last());
        skipBeforeStartTime(whole);
        if (whole.last() <= removedUpTo) {
            return;
        }
        Chunk chunk = whole.slice(removedUpTo + 1, whole.last());
        Buffered existing = buffer.get(chunk.first());
        if (chunk.last() > deliveredUpTo
                && (existing == null || existing.chunk().last() < chunk.last())) {
            if (existing != null) {
                accountBytes(existing, -1);
            }
            Buffered added =
                    new Buffered(chunk, pinned || (existing != null && existing.pinned()), output.nextArrival++);
            buffer.put(chunk.first(), added);
            accountBytes(added, 1);
        }
    }

    /** Skips the messages of the chunk that precede the subscription's start time, and all earlier messages. */
    void skipBeforeStartTime(Chunk chunk) {
        if (bookmark.beforeStartTime) {
            long firstWanted = chunk.firstSince(sinceMicros());
            if (firstWanted > chunk.first()) {
                skipTo(firstWanted - 1);
            }
            // After the first wanted message, skipping ends, even if the publisher's clock goes back.
            bookmark.beforeStartTime = firstWanted > chunk.last() || firstWanted > deliveredUpTo + 1;
        }
    }

    private void accountBytes(Buffered buffered, int sign) {
        long bytes = (long) sign * buffered.chunk().bytes().length;
        output.bufferedBytes += bytes;
        output.pinnedBytes += buffered.pinned() ? bytes : 0;
    }

    /**
     * Drops this stream's oldest chunks that a store can supply again, until the whole subscription buffers at most
     * {@code limitBytes}. The newest chunks are kept, so that the stream can return to live delivery. Returns whether
     * any chunk was dropped.
     */
    boolean shrinkTo(long limitBytes) {
        long before = output.bufferedBytes;
        for (Iterator<Buffered> oldest = buffer.values().iterator();
                output.bufferedBytes > limitBytes && oldest.hasNext(); ) {
            Buffered buffered = oldest.next();
            if (!buffered.pinned()) {
                accountBytes(buffered, -1);
                oldest.remove();
            }
        }
        return output.bufferedBytes < before;
    }

    /** Delivers the first buffered chunk, up to a message number. Returns false if the next message is not buffered. */
    boolean deliverBuffered(long upTo) {
        Map.Entry<Long, Buffered> first = buffer.firstEntry();
        return first != null && deliver(first.getValue().chunk(), upTo);
    }

    /** Delivers the messages of a chunk up to a number. Returns false if a hole or purged messages come first. */
    boolean deliver(Chunk chunk, long upTo) {
        skipBeforeStartTime(chunk);
        if (chunk.first() > deliveredUpTo + 1 || deliveredUpTo < purgedUpTo) {
            return false;
        }
        long last = Math.min(chunk.last(), upTo);
        if (last > deliveredUpTo) {
            byte[] bytes = chunk.slice(deliveredUpTo + 1, last).bytes();
            reportStart();
            output.deliveredBytes += bytes.length;
            output.listener.delivered(id, Unpooled.wrappedBuffer(bytes));
            moveTo(last);
        }
        return true;
    }

    void skipTo(long number) {
        if (number > deliveredUpTo) {
            bookmark.skip(deliveredUpTo + 1, number);
            moveTo(number);
        }
    }

    /** Reports the undelivered messages up to a number as a gap, except those up to {@link #optionalUpTo}. */
    void reportGapUpTo(long number) {
        skipTo(Math.min(number, optionalUpTo));
        if (number > deliveredUpTo) {
            reportStart();
            output.listener.gap(id, new StreamPosition(number, 0), hasStore ? GapReason.RELEASED : gapReason);
            moveTo(number);
        }
    }

    private void moveTo(long number) {
        deliveredUpTo = number;
        output.position.dirty = true;
        inFlightSinceNanos = OptionalLong.empty();
        if (output.autoAcknowledges) {
            bookmark.acknowledge(number);
        }
        while (!buffer.isEmpty() && buffer.firstEntry().getValue().chunk().last() <= deliveredUpTo) {
            accountBytes(buffer.pollFirstEntry().getValue(), -1);
        }
    }

    private void reportStart() {
        bookmark.beforeStartTime = false;
        optionalUpTo = 0;
        if (!startReported) {
            startReported = true;
            output.listener.started(id, new StreamPosition(deliveredUpTo, 0), deliveredUpTo + 1);
        }
    }

    /** Reports the end of the stream if its publisher is closed or lost, and the stream's start has been reported. */
    void reportEndIfOver() {
        if (startReported && (bookmark.closed || publisherLost)) {
            startReported = false;
            output.listener.ended(id, bookmark.closed ? EndCause.CLOSED : EndCause.LOST);
        }
    }

    /** Whether this object can be discarded, because the bookmark has all its state. */
    boolean isDiscardable() {
        return !live
                && !isBehind()
                && bookmark.processedUpTo >= deliveredUpTo
                && !(startReported && (bookmark.closed || publisherLost));
    }
}
