package dev.banyan.bench.live.fanout;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Limits a publisher's unacknowledged messages, with the same limit for every benchmarked system. Not thread-safe. */
public final class AckWindow {
    private static final int MESSAGES_MAX = 1000;
    private static final long TIMEOUT_SECONDS = 30;

    private final Queue<CompletableFuture<?>> pending = new ArrayDeque<>();

    /** Adds a pending acknowledgement, and waits until there is room for another. Throws if an earlier one has failed. */
    public void add(CompletableFuture<?> acknowledgement) throws Exception {
        pending.add(acknowledgement);
        while (pending.size() >= MESSAGES_MAX
                || (!pending.isEmpty() && pending.element().isDone())) {
            pending.remove().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
