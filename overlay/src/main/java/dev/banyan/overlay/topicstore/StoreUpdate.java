package dev.banyan.overlay.topicstore;

import java.util.List;

/** An addition to a store's copy of a stream. Updates are idempotent and commute. The components are those of {@link StreamSummary}. */
record StoreUpdate(StreamKey stream, List<Chunk> chunks, long last, boolean closed, long micros, long sourceStore, long sourceRevision) {
static StoreUpdate received(StreamKey stream, Chunk chunk) {
return new StoreUpdate(stream, List.of(chunk), chunk.last(), false, chunk.micros(), 0, 0);
}

static StoreUpdate reached(StreamKey stream, long last, boolean closed) {
return new StoreUpdate(stream, List.of(), last, closed, StreamSummary.UNKNOWN_TIME, 0, 0);
}

static StoreUpdate copied(long store, StreamSummary source, List<Chunk> chunks) {
return new StoreUpdate(source.stream(), chunks, source.last(), source.closed(), source.micros(), store, source.revision());
}
}
