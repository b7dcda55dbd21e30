package dev.banyan.overlay.topic.store;

import java.util.List;
import java.util.stream.Stream;

/**
 * An addition to a store's copy of a stream. Updates are idempotent and commute. {@code last} is the highest message
 * number known to exist, {@code closed} whether the stream ends with it, and {@code micros} the latest publication time
 * or {@link StreamSummary#UNKNOWN_TIME}.
 */
record StoreUpdate(StreamKey stream, List<Chunk> chunks, long last, boolean closed, long micros) {
    static StoreUpdate ofChunk(StreamKey stream, Chunk chunk) {
        return new StoreUpdate(stream, List.of(chunk), chunk.last(), false, chunk.micros());
    }

    static StoreUpdate ofLastNumber(StreamKey stream, long last, boolean closed) {
        return new StoreUpdate(stream, List.of(), last, closed, StreamSummary.UNKNOWN_TIME);
    }

    static StoreUpdate ofPeerCopy(StreamSummary peerSummary, List<Chunk> chunks) {
        return new StoreUpdate(
                peerSummary.stream(), chunks, peerSummary.last(), peerSummary.closed(), peerSummary.micros());
    }

    static Stream<Chunk> chunksOf(List<StoreUpdate> updates) {
        return updates.stream().flatMap(update -> update.chunks().stream());
    }
}
