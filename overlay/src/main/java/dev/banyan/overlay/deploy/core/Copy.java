package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member's knowledge of one version that it needs, and its attempts to download it. Not thread-safe. */
final class Copy {
    /** Failed downloads after which the member reports a failure. It continues to try. */
    private static final int ERRORS_MAX = 3;

    /** Unanswered requests after which a rollback uses a modified copy. */
    private static final int REQUESTS_MAX = 3;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time without a sender after which a rollout gives up on the member. */
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Null until the first inspection has ended. */
    @Nullable
    Inspection inspection;

    /** The number of the inspection that is running; 0 if there is none. */
    long inspecting;

    boolean verifying;
    boolean receiving;
    long nextRequestNanos;

    int requests;

    private final List<String> failedHolders = new ArrayList<>();
    private long waitingSinceNanos;
    private long retryNanos;
    private String error = "";

    Copy(long nowNanos) {
        nextRequestNanos = nowNanos;
        waitingSinceNanos = nowNanos;
        retryNanos = nowNanos;
    }

    /** Forgets the inspection and the errors, but not a download in progress. */
    Copy reset(long nowNanos) {
        Copy next = new Copy(nowNanos);
        next.receiving = receiving;
        return next;
    }

    void received(long nowNanos, String holder, Optional<String> failure) {
        receiving = false;
        waitingSinceNanos = nowNanos;
        if (failure.isEmpty()) {
            failedHolders.clear();
            inspection = null;
            return;
        }
        error = failure.get();
        if (hasFailed()) {
            failedHolders.remove(0);
        }
        failedHolders.add(holder);
        retryNanos = nowNanos + (hasFailed() ? RETRY_NANOS : 0);
        nextRequestNanos = retryNanos;
    }

    boolean mayDownload(long nowNanos) {
        return !receiving && nowNanos >= retryNanos;
    }

    /** Whether a download is likely to succeed soon. */
    boolean isExpected() {
        return receiving || (requests <= REQUESTS_MAX && !hasFailed());
    }

    boolean hasFailed() {
        return failedHolders.size() >= ERRORS_MAX;
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - waitingSinceNanos >= STALL_NANOS;
    }

    String error() {
        return error;
    }

    List<String> failedHolders() {
        return List.copyOf(failedHolders);
    }
}
