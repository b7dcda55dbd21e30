package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A member's attempts to download the files of one version. Guarded by its {@link Downloads}. */
final class Download {
    /** The number of failed downloads after which the member reports a failure. It continues to try. */
    private static final int FAILURES_BEFORE_REPORT = 3;

    /**
     * After more unanswered requests than this, the download is no longer {@linkplain #isExpected expected}. A rollback
     * then uses a modified local copy, and an image pull tries another source.
     */
    private static final int UNANSWERED_WHILE_EXPECTED_MAX = 3;

    /** The number of unanswered requests after which the member reports that an image is unavailable. */
    private static final int UNANSWERED_MAX = 24;

    private static final long REPEATED_FAILURE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time without a transfer after which a rollout gives up on the member. */
    private static final long STALL_NANOS = TimeUnit.MINUTES.toNanos(2);

    Content content;
    SupplyPlan.Need need = SupplyPlan.Need.NONE;
    boolean receiving;
    long nextRequestNanos;
    int unansweredRequests;

    private final List<String> failedHolders = new ArrayList<>();
    private long waitingSinceNanos;
    private long retryAtNanos;
    private String lastFailure = "";

    Download(long nowNanos, Content content) {
        this.content = content;
        reset(nowNanos);
    }

    void reset(long nowNanos) {
        nextRequestNanos = nowNanos;
        waitingSinceNanos = nowNanos;
        retryAtNanos = nowNanos;
        unansweredRequests = 0;
        failedHolders.clear();
    }

    /** Records the need for a version. Of versions with the same files, the most needed one is kept. */
    void recordNeed(Content version, SupplyPlan.Need versionNeed) {
        if (versionNeed.compareTo(need) >= 0) {
            content = version;
            need = versionNeed;
        }
    }

    /** Returns whether a request is due, and if so counts it as sent. */
    boolean takeDueRequest(long nowNanos) {
        if (nowNanos < nextRequestNanos) {
            return false;
        }
        unansweredRequests++;
        nextRequestNanos = nowNanos + Downloads.REQUEST_INTERVAL_NANOS;
        return true;
    }

    void transferStarted() {
        receiving = true;
        unansweredRequests = 0;
    }

    void transferEnded(long nowNanos, String holder, Optional<String> failure) {
        receiving = false;
        waitingSinceNanos = nowNanos;
        if (failure.isEmpty()) {
            failedHolders.clear();
            need = SupplyPlan.Need.UNDECIDED;
            return;
        }
        lastFailure = failure.get();
        if (hasFailedRepeatedly()) {
            failedHolders.removeFirst();
        }
        failedHolders.add(holder);
        retryAtNanos = nowNanos + (hasFailedRepeatedly() ? REPEATED_FAILURE_PAUSE_NANOS : 0);
        nextRequestNanos = retryAtNanos;
    }

    SupplyPlan.Demand demand(long nowNanos) {
        SupplyPlan.Need needUnlessReceiving =
                need == SupplyPlan.Need.LACKING && nowNanos < retryAtNanos ? SupplyPlan.Need.NONE : need;
        return new SupplyPlan.Demand(
                receiving ? SupplyPlan.Need.RECEIVING : needUnlessReceiving, List.copyOf(failedHolders));
    }

    /** Whether a download is likely to succeed soon. */
    boolean isExpected() {
        return receiving || (unansweredRequests <= UNANSWERED_WHILE_EXPECTED_MAX && !hasFailedRepeatedly());
    }

    /** Whether the files are arriving, or are expected and no attempt has failed. */
    boolean isImminent() {
        return receiving || (isExpected() && failedHolders.isEmpty());
    }

    boolean isUnavailable() {
        return unansweredRequests > UNANSWERED_MAX;
    }

    private boolean hasFailedRepeatedly() {
        return failedHolders.size() >= FAILURES_BEFORE_REPORT;
    }

    Optional<String> failure() {
        return Optional.of(lastFailure).filter(_ -> hasFailedRepeatedly());
    }

    boolean isStalled(long nowNanos) {
        return nowNanos - waitingSinceNanos >= STALL_NANOS;
    }
}
