package dev.banyan.overlay.topicstore;

import java.util.List;

/**
 * What a store knows of one stream.
 *
 * @param revision of the store, when it last added to the stream
 * @param synced the messages that the store has synced, including those that have expired since
 * @param last the highest number that is known to exist
 * @param micros the latest publication time; {@link #UNKNOWN_TIME} if the store has seen no message
 * @param content all stored messages, if they are few and were requested
 */
record StreamSummary(
        StreamKey stream,
        long revision,
        NumberRanges synced,
        long last,
        boolean closed,
        long micros,
        List<Chunk> content) {
    static final long UNKNOWN_TIME = Long.MIN_VALUE;

    StreamSummary with(List<Chunk> chunks) {
        return new StreamSummary(stream, revision, synced, last, closed, micros, chunks);
    }
}
