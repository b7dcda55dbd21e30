package dev.banyan.overlay.topic;

import dev.banyan.overlay.base.threads.ListenerThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Clocks and threads that topics use.
 *
 * @param microClock microseconds since 1970
 * @param nanoClock monotonic
 * @param callbacks completes the stages that applications wait for. It must not be the event loop, because dependent
 *     stages may block
 * @param listeners starts each task without queuing it, on a thread that the task may block indefinitely
 */
record TopicRuntime(
        LongSupplier microClock, LongSupplier nanoClock, Timer timer, Executor callbacks, Executor listeners) {
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final int NANOS_PER_MICRO = 1_000;

    interface Timer {
        /** Runs the task after the delay. Returns an action that cancels the task if it has not run yet. */
        Runnable after(Duration delay, Runnable task);
    }

    /** Returns a runtime with the system's wall clock, and with threads that all topics of this JVM share. */
    static TopicRuntime of(LongSupplier nanoClock) {
        return new TopicRuntime(
                TopicRuntime::micros, nanoClock, TopicRuntime::after, ListenerThreads.POOL, ListenerThreads.POOL);
    }

    private static long micros() {
        Instant now = Instant.now();
        return now.getEpochSecond() * MICROS_PER_SECOND + now.getNano() / NANOS_PER_MICRO;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is cancelled through the stage that triggers it
    private static Runnable after(Duration delay, Runnable task) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        due.thenRunAsync(task, ListenerThreads.POOL);
        due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> due.cancel(false);
    }
}
