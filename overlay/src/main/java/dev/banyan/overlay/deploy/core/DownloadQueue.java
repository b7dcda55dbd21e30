package dev.banyan.overlay.deploy.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Lets a member download the images of one repository at a time, so that a layer which several share arrives once. A repository whose download does not
 * start loses its turn. A pure state machine; not thread-safe.
 */
public final class DownloadQueue {
    /** Long enough for a request and its repetition. */
    static final long TURN_NANOS = Staging.REQUEST_NANOS + Staging.REQUEST_NANOS / 2;

    /** The repositories that lack an image; the first has the turn. */
    private final Deque<String> waiting = new ArrayDeque<>();

    private long turnStartNanos;
    private boolean isReceiving;

    /** Queues a repository unless it is queued, and returns whether it has the turn. */
    public boolean take(long nowNanos, String name) {
        if (waiting.isEmpty()) {
            turnStartNanos = nowNanos;
        }
        if (!waiting.contains(name)) {
            waiting.add(name);
        }
        if (!isReceiving && nowNanos - turnStartNanos >= TURN_NANOS) {
            waiting.add(waiting.remove());
            turnStartNanos = nowNanos;
        }
        return hasTurn(name);
    }

    public boolean hasTurn(String name) {
        return name.equals(waiting.peek());
    }

    /** The repository that has the turn. */
    public Optional<String> first() {
        return Optional.ofNullable(waiting.peek());
    }

    /** A download has started, so the repository keeps its turn until {@link #leave}. */
    public void receiving(String name) {
        isReceiving |= hasTurn(name);
    }

    /** The repository's download has ended, or it needs none. Returns whether the turn has passed on. */
    public boolean leave(long nowNanos, String name) {
        boolean hadTurn = hasTurn(name);
        waiting.remove(name);
        if (hadTurn) {
            isReceiving = false;
            turnStartNanos = nowNanos;
        }
        return hadTurn;
    }
}
