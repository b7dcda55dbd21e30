package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.base.text.WarningBackoff;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failed downloads of one deployment or image. They are retried, so only repeated failures cause a warning. Thread-safe. */
public final class DownloadLog {
    private static final Logger LOG = LoggerFactory.getLogger(DownloadLog.class);

    /** Equal to the number of failures after which the member reports the failure to the rollout's driver. */
    private static final int FAILURES_BEFORE_WARNING = 3;

    private WarningBackoff warnings = new WarningBackoff();
    private long failureCount;

    public synchronized void downloadEnded(long nowNanos, String description, Optional<String> failure) {
        if (failure.isEmpty()) {
            failureCount = 0;
            warnings = new WarningBackoff();
        } else if (++failureCount >= FAILURES_BEFORE_WARNING && warnings.shouldLog(nowNanos)) {
            LOG.warn(
                    "cannot download {} after {} attempts, still trying: {}", description, failureCount, failure.get());
        } else {
            LOG.info("cannot download {}: {}; retrying", description, failure.get());
        }
    }
}
