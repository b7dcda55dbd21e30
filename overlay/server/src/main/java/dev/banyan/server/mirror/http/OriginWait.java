package dev.banyan.server.mirror.http;

import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends requests to the origin of one HTTP mirror port, and serves a stored response instead if the origin is too slow, because clients
 * give up long before a silent origin times out. Thread-safe.
 */
final class OriginWait {
    /** The wait before a fresh stored response is served. Below huggingface_hub's timeout (10 s) and pip's (15 s). */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Duration TIMEOUT_IN_OUTAGE = Duration.ofSeconds(1);

    /** An origin that responds to no request for this long is down. Below apt's timeout of 30 s; pip times out sooner, but retries. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    /** An older failure says nothing about the origin's present state. */
    private static final Duration FAILURE_MEMORY = Duration.ofMinutes(2);

    /**
     * With this many requests still running after their timeout, a stored response may be served without a request.
     * Each such request holds a thread until it ends, even if its client has been served.
     */
    private static final int OVERDUE_MAX = 16;

    /** At {@link #OVERDUE_MAX}, a request with a stored response goes to the origin only this often, to notice its recovery. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    @FunctionalInterface
    interface Call {
        OriginResponse send() throws OriginException;
    }

    private final Executor threads;
    private final AtomicInteger overdueCount = new AtomicInteger();
    private final AtomicLong responseCount = new AtomicLong();
    private volatile long lastSentNanos;

    /** When a request last timed out, failed slowly or found the origin silent; empty after any later response. */
    private volatile OptionalLong failedNanos = OptionalLong.empty();

    OriginWait(Executor threads) {
        this.threads = threads;
    }

    /** Returns the origin's response; empty if {@code copy} has served the stored response instead. */
    Optional<OriginResponse> await(Call call, OutageCopy copy) throws IOException {
        boolean prefersStored =
                overdueCount.get() >= OVERDUE_MAX && System.nanoTime() - lastSentNanos < RETRY_INTERVAL.toNanos();
        if (prefersStored && serveStoredIfAllowed(copy)) {
            return Optional.empty();
        }
        lastSentNanos = System.nanoTime();
        long responsesBefore = responseCount.get();
        CompletableFuture<OriginResponse> answer = new CompletableFuture<>();
        try {
            threads.execute(() -> run(call, answer));
        } catch (RejectedExecutionException e) {
            run(call, answer);
        }
        boolean isResponseUsed = false;
        try {
            boolean isPrompt = arrivesWithin(answer, isDown() ? TIMEOUT_IN_OUTAGE : TIMEOUT);
            if (!isPrompt && !prefersStored) {
                overdueCount.incrementAndGet();
                var _ = answer.whenComplete((_, _) -> overdueCount.decrementAndGet());
                if (serveStoredIfAllowed(copy)) {
                    return Optional.empty();
                }
            }
            if (!arrivesWithin(answer, SILENCE_MAX.minus(TIMEOUT)) && responseCount.get() == responsesBefore) {
                failedNanos = OptionalLong.of(System.nanoTime());
                if (copy.serve()) {
                    return Optional.empty();
                }
            }
            isResponseUsed = true;
            return Optional.of(answer.join());
        } catch (CompletionException e) {
            throw OriginException.findIn(e).orElseThrow(() -> e);
        } finally {
            if (!isResponseUsed) {
                var _ = answer.thenAccept(late -> {
                    late.close();
                    copy.invalidateIfOutdated(late);
                });
            }
        }
    }

    private static boolean arrivesWithin(CompletableFuture<OriginResponse> answer, Duration time) {
        return answer.handle((_, _) -> true)
                .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private boolean serveStoredIfAllowed(OutageCopy copy) throws IOException {
        return isDown() ? copy.serve() : copy.serveFresh();
    }

    private boolean isDown() {
        return failedNanos.stream().anyMatch(nanos -> System.nanoTime() - nanos < FAILURE_MEMORY.toNanos());
    }

    private void run(Call call, CompletableFuture<OriginResponse> answer) {
        long startNanos = System.nanoTime();
        try {
            OriginResponse response = call.send();
            responseCount.incrementAndGet();
            failedNanos = OptionalLong.empty();
            answer.complete(response);
        } catch (OriginException e) {
            // Only slow failures mark the origin as down. That shortens later waits, which is unnecessary if requests
            // fail promptly anyway.
            if (e.isTimeout() || (e.isOutage() && System.nanoTime() - startNanos > TIMEOUT.toNanos())) {
                failedNanos = OptionalLong.of(System.nanoTime());
            }
            answer.completeExceptionally(e);
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }
}
