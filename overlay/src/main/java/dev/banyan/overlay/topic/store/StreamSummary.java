package dev.banyan.overlay.topic.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store's state of one stream.
 *
 * @param revision the store's revision at its last change to the stream
 * @param synced the numbers of the messages that the store has synced to disk, and of those that have expired or are
 *     covered by {@code removed}
 * @param last the highest message number that is known to exist
 * @param micros the latest publication time; {@link #UNKNOWN_TIME} if the store has seen no message
 * @param stamp the stamp of message {@code last}, see {@link StoreLog}; 0 if unknown or if the store assigns none
 * @param content all stored messages, if they are few and were requested
 * @param removed the messages that were purged or were surplus; null if there are none
 */
record StreamSummary(
        StreamKey stream,
        long revision,
        NumberRanges synced,
        long last,
        boolean closed,
        long micros,
        long stamp,
        List<Chunk> content,
        @Nullable Removed removed) {
    static final long UNKNOWN_TIME = Long.MIN_VALUE;

    /** Whether this summary, as decoded from a peer, has all its fields, and only well-formed chunks. */
    boolean isValid() {
        return stream != null
                && stream.isValid()
                && synced != null
                && synced.isValid()
                && StoreMessage.allValid(content, Chunk::isWellFormed);
    }

    StreamSummary withLastAtLeast(long number) {
        return number <= last
                ? this
                : new StreamSummary(stream, revision, synced, number, closed, micros, stamp, content, removed);
    }

    StreamSummary withStampAndContent(long lastStamp, List<Chunk> chunks) {
        return new StreamSummary(stream, revision, synced, last, closed, micros, lastStamp, chunks, removed);
    }

    StreamSummary withRemoved(Removed messages) {
        return new StreamSummary(stream, revision, synced, last, closed, micros, stamp, content, messages.nullIfNone());
    }
}
