package dev.banyan.overlay.deploy.core;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which image repositories a member downloads concurrently. A repository needs a turn to download a large
 * image. Repositories that might share a large layer never have turns at the same time, so that layer is downloaded
 * only once. A repository whose download does not start in time loses its turn, and moves to the end of the queue. A
 * pure state machine; thread-safe, by synchronizing on itself.
 */
public final class DownloadQueue {
    /** The time after which a turn is lost if no download has started. It allows for a request and one retry. */
    static final long TURN_NANOS = Downloads.REQUEST_INTERVAL_NANOS + Downloads.REQUEST_INTERVAL_NANOS / 2;

    /** The number of repositories at the head of the queue that may have a turn. */
    static final int TURNS_MAX = 8;

    private static final class Entry {
        @Nullable
        Set<String> layers;

        boolean hasTurn;
        long turnStartNanos;
        boolean isDownloading;

        boolean mayShareLayerWith(Entry other) {
            return layers == null || other.layers == null || !Collections.disjoint(layers, other.layers);
        }
    }

    /** The repositories that have a turn or wait for one, in queue order. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Queues a repository if it is new, expires and grants turns, and returns whether this repository has one. */
    public synchronized boolean requestTurn(long nowNanos, String repository) {
        entries.computeIfAbsent(repository, _ -> new Entry());
        for (String other : head()) {
            Entry entry = entries.get(other);
            if (entry != null
                    && entry.hasTurn
                    && !entry.isDownloading
                    && nowNanos - entry.turnStartNanos >= TURN_NANOS) {
                entry.hasTurn = false;
                entries.remove(other);
                entries.put(other, entry);
            }
        }
        grantTurns(nowNanos);
        return hasTurn(repository);
    }

    private void grantTurns(long nowNanos) {
        List<Entry> head = entries.values().stream().limit(TURNS_MAX).toList();
        for (Entry entry : head) {
            if (!entry.hasTurn && head.stream().noneMatch(other -> other.hasTurn && other.mayShareLayerWith(entry))) {
                entry.hasTurn = true;
                entry.turnStartNanos = nowNanos;
            }
        }
    }

    /** Sets the digests of the large layers that a queued repository needs. Until then, it may share any layer. */
    public synchronized void setLayers(long nowNanos, String repository, Set<String> layers) {
        Entry entry = entries.get(repository);
        if (entry != null) {
            entry.layers = layers;
            grantTurns(nowNanos);
        }
    }

    public synchronized boolean hasTurn(String repository) {
        Entry entry = entries.get(repository);
        return entry != null && entry.hasTurn;
    }

    /** The repositories that have a turn or may get one. */
    public synchronized List<String> head() {
        return entries.keySet().stream().limit(TURNS_MAX).toList();
    }

    /** Records the start of a download. If the repository has a turn, it keeps it until {@link #leave}. */
    public synchronized void downloadStarted(String repository) {
        Entry entry = entries.get(repository);
        if (entry != null) {
            entry.isDownloading = entry.hasTurn;
        }
    }

    /** Removes a repository whose download has ended or that needs no turn, and returns whether it was queued. */
    public synchronized boolean leave(long nowNanos, String repository) {
        boolean wasQueued = entries.remove(repository) != null;
        grantTurns(nowNanos);
        return wasQueued;
    }
}
