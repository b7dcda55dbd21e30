package dev.banyan.server.mirror.registry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A circuit breaker that spares requests the wait for a registry that does not respond. It opens when a request stalls
 * or fails slowly, but not after a quick failure, which costs nothing to repeat. While it is open, requests share one
 * probe. Any response or quick failure closes it. Thread-safe.
 */
final class RegistryHealth {
    /**
     * A failure that takes this long opens the breaker. It also limits the wait for a probe, from the probe's start.
     */
    static final Duration SLOW_THRESHOLD = Duration.ofSeconds(2);
    /** A probe that hangs is replaced after this time, so that a recovery is noticed. */
    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    private final LongSupplier nanoClock;
    private final Supplier<CompletableFuture<?>> prober;

    private boolean isOpen;
    private boolean isDown;
    private CompletableFuture<?> probe = CompletableFuture.completedFuture(null);
    private long probeStartNanos;

    /** @param prober starts a probe without blocking; must record the outcome here before the future completes */
    RegistryHealth(LongSupplier nanoClock, Supplier<CompletableFuture<?>> prober) {
        this.nanoClock = nanoClock;
        this.prober = prober;
    }

    /** Records that the registry responded, with any status. */
    synchronized void recordResponse() {
        isOpen = false;
        isDown = false;
    }

    /** Records that a request got no response. A slow failure opens the breaker, and a quick one closes it. */
    synchronized void recordFailure(long startNanos) {
        isOpen = nanoClock.getAsLong() - startNanos >= SLOW_THRESHOLD.toNanos();
        isDown = isOpen;
    }

    /** Opens the breaker because a request has been waiting for a long time, although it has not failed. */
    synchronized void recordStall() {
        isOpen = true;
    }

    /** Whether the breaker is open after a failure; false after only a stall, as the registry may merely be slow. */
    synchronized boolean isDown() {
        return isDown;
    }

    /** Whether the breaker is closed. If it is open, first awaits a probe for up to {@link #SLOW_THRESHOLD}. */
    boolean isResponsive() {
        CompletableFuture<?> pending;
        long waitNanos;
        synchronized (this) {
            if (!isOpen) {
                return true;
            }
            long now = nanoClock.getAsLong();
            if (probe.isDone() || now - probeStartNanos >= PROBE_INTERVAL.toNanos()) {
                probeStartNanos = now;
                probe = prober.get();
            }
            pending = probe;
            waitNanos = probeStartNanos + SLOW_THRESHOLD.toNanos() - nanoClock.getAsLong();
        }
        if (waitNanos > 0) {
            pending.handle((_, _) -> true)
                    .completeOnTimeout(false, waitNanos, TimeUnit.NANOSECONDS)
                    .join();
        }
        synchronized (this) {
            return !isOpen;
        }
    }
}
