package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.tree.backoff.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The retry policy of a download, with exponential back-off. The time limits start again whenever the download
 * advances. Any thread.
 */
public final class Retries {
    /**
     * The time limit before the first byte if the server cannot be reached; a mistyped URL is then more likely than an
     * outage. A node applies it to every failure before the first byte.
     */
    private static final Duration UNREACHABLE_RETRY_TIME = Duration.ofSeconds(2);
    /** A client's time limit before the first byte, if the server answers 429 or 5xx without Retry-After. */
    private static final Duration OVERLOADED_RETRY_TIME = Duration.ofSeconds(10);

    private static final Duration MID_DOWNLOAD_RETRY_TIME = Duration.ofMinutes(1);
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(8));

    private final Duration retryAfterMax;
    private final boolean failsFastBeforeFirstByte;
    private long receivedBytes = -1;
    /** The time of the last progress, or of the first failure. */
    private long sinceNanos;

    private int failures;

    private Retries(Duration retryAfterMax, boolean failsFastBeforeFirstByte) {
        this.retryAfterMax = retryAfterMax;
        this.failsFastBeforeFirstByte = failsFastBeforeFirstByte;
    }

    /** Returns a node's policy. Before the first byte it gives up soon, so that the client sees the outage and decides how long to wait. */
    public static Retries forNode() {
        return new Retries(MID_DOWNLOAD_RETRY_TIME, true);
    }

    /** Returns a client's policy, which obeys {@code Retry-After} for up to this time without progress. */
    public static Retries forClient(Duration retryAfterMax) {
        return new Retries(retryAfterMax, false);
    }

    /**
     * Records the total number of bytes that have arrived so far, from any source.
     *
     * @param nowNanos monotonic time
     */
    public synchronized void recordProgress(long bytes, long nowNanos) {
        if (bytes > receivedBytes) {
            receivedBytes = bytes;
            sinceNanos = nowNanos;
            failures = 0;
        }
    }

    /**
     * Records a failure, and returns the wait before the next attempt; empty to give up.
     *
     * @param bytes the number of bytes that have arrived
     * @param nowNanos monotonic time
     */
    public Optional<Duration> delayAfterFailure(OriginException failure, long bytes, long nowNanos) {
        return failure.isWorthRetrying()
                ? delayAfterOutage(failure.status() > 0, failure.retryAfter(), bytes, nowNanos)
                : Optional.empty();
    }

    /**
     * As {@link #delayAfterFailure}, for a transient failure.
     *
     * @param answered whether the origin sent a status
     */
    public synchronized Optional<Duration> delayAfterOutage(
            boolean answered, Optional<Duration> retryAfter, long bytes, long nowNanos) {
        recordProgress(bytes, nowNanos);
        Duration waited = Duration.ofNanos(nowNanos - sinceNanos);
        Duration backOff = Duration.ofNanos(BACKOFF.delayNanos(failures++));
        boolean failsFast = failsFastBeforeFirstByte && bytes == 0;
        if (retryAfter.isPresent()) {
            Duration wait = retryAfter.get().compareTo(backOff) > 0 ? retryAfter.get() : backOff;
            boolean fits = waited.plus(wait).compareTo(failsFast ? UNREACHABLE_RETRY_TIME : retryAfterMax) <= 0;
            return fits ? Optional.of(wait) : Optional.empty();
        }
        Duration limit = answered && !failsFast ? OVERLOADED_RETRY_TIME : UNREACHABLE_RETRY_TIME;
        return waited.compareTo(bytes > 0 ? MID_DOWNLOAD_RETRY_TIME : limit) < 0
                ? Optional.of(backOff)
                : Optional.empty();
    }

    /** Blocks this thread; an interrupt ends the wait with an exception. */
    public static void pause(Duration time) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
