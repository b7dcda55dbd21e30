package dev.banyan.overlay.base.threads;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted executor that nodes share. The first lease starts it, and the end of the last lease stops it; a later lease starts
 * a new executor. Thread-safe.
 */
public final class Shared<T> {
    private final Supplier<T> start;
    private final Consumer<T> stop;
    private @Nullable T current;
    private int leaseCount;

    /** @param stop stops an executor; it must not wait for the executor's threads to end */
    public Shared(Supplier<T> start, Consumer<T> stop) {
        this.start = start;
        this.stop = stop;
    }

    /** Returns a lease, which the caller must end. */
    public synchronized Lease lease() {
        if (current == null) {
            current = start.get();
        }
        leaseCount++;
        return new Lease(current);
    }

    private synchronized void release(T executor) {
        if (--leaseCount == 0) {
            current = null;
            stop.accept(executor);
        }
    }

    /** One owner's use of the executor. */
    public final class Lease {
        private final T executor;
        private final AtomicBoolean ended = new AtomicBoolean();

        private Lease(T executor) {
            this.executor = executor;
        }

        /** Returns the executor, which may have stopped if the lease has ended. */
        public T get() {
            return executor;
        }

        /** Whether {@link #end} has been called. */
        public boolean hasEnded() {
            return ended.get();
        }

        /** Ends the lease. Idempotent. */
        public void end() {
            if (ended.compareAndSet(false, true)) {
                release(executor);
            }
        }
    }
}
