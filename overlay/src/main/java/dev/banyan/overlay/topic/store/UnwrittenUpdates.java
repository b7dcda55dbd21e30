package dev.banyan.overlay.topic.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Holds the updates of failed writes, to be retried with the next write. Messages that would exceed {@link #BYTES_MAX}
 * are dropped, and only each stream's last number, time and closed flag are kept. Not thread-safe.
 */
final class UnwrittenUpdates {
    static final int STREAMS_MAX = 4096;
    static final int BYTES_MAX = 4 << 20;
    private static final int CHUNK_OVERHEAD_BYTES = 1024;

    /**
     * Records that a stream's messages up to {@code last} had arrived at {@code stamp}. If a purge has a later stamp,
     * it deletes these messages even if they are written only after the purge. Also holds a salvaged mark.
     */
    record Arrival(StreamKey stream, long last, long stamp) {}

    private final List<Arrival> arrivals = new ArrayList<>();
    private final List<StoreUpdate> updatesWithChunks = new ArrayList<>();
    private final Map<StreamKey, StoreUpdate> metadataByStream = new LinkedHashMap<>();
    private long bytes;
    private boolean overflowed;

    void add(StoreUpdate update, long stamp) {
        if (metadataByStream.size() >= STREAMS_MAX && !metadataByStream.containsKey(update.stream())) {
            overflowed = true;
            return;
        }
        StoreUpdate known = metadataByStream.getOrDefault(update.stream(), update);
        metadataByStream.put(
                update.stream(),
                new StoreUpdate(
                        update.stream(),
                        List.of(),
                        Math.max(known.last(), update.last()),
                        known.closed() || update.closed(),
                        Math.max(known.micros(), update.micros())));
        long cost = update.chunks().stream()
                .mapToLong(chunk -> chunk.bytes().length + CHUNK_OVERHEAD_BYTES)
                .sum();
        if (cost > 0 && bytes + cost <= BYTES_MAX) {
            updatesWithChunks.add(update);
            arrivals.add(new Arrival(update.stream(), update.last(), stamp));
            bytes += cost;
        }
    }

    List<Arrival> arrivals() {
        return arrivals;
    }

    boolean isEmpty() {
        return metadataByStream.isEmpty();
    }

    /** Whether updates were dropped, because they concerned more than {@link #STREAMS_MAX} streams. */
    boolean hasOverflowed() {
        return overflowed;
    }

    /** Returns these updates, followed by {@code newer}. */
    List<StoreUpdate> followedBy(List<StoreUpdate> newer) {
        return isEmpty()
                ? newer
                : Stream.of(updatesWithChunks, metadataByStream.values(), newer)
                        .flatMap(Collection::stream)
                        .toList();
    }
}
