package dev.banyan.overlay.deploy.core;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Decides from the runs of a health check whether a newly activated version is healthy. Not thread-safe. */
final class HealthGate {
    /** The pause between checks during the gate, and whenever else {@link HealthMonitor} needs a result soon. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long minHealthyNanos;
    private final long deadlineNanos;
    private final int failureThreshold;
    private OptionalLong passingSinceNanos = OptionalLong.empty();

    /** Failed runs. After the deadline, a pass no longer resets this, so that a flapping service eventually fails. */
    private int failures;

    HealthGate(long nowNanos, Intent intent, int failureThreshold) {
        Strategy.Gate gate = intent.strategy().gate();
        this.minHealthyNanos = intent.isImmediate() ? 0 : gate.minHealthy().toNanos();
        this.deadlineNanos = nowNanos + gate.healthTimeout().toNanos();
        this.failureThreshold = failureThreshold;
    }

    boolean wouldNextFailureBeFatal(long nowNanos) {
        return nowNanos >= deadlineNanos && failures + 1 >= failureThreshold;
    }

    /**
     * Records the result of a run. Every failure restarts the minimum healthy period. A failure before the deadline is
     * never fatal, because a service needs time to start.
     */
    Installed.Outcome recordResult(long nowNanos, boolean passed) {
        if (!passed) {
            passingSinceNanos = OptionalLong.empty();
            boolean isFatal = wouldNextFailureBeFatal(nowNanos);
            failures++;
            return isFatal ? Installed.Outcome.FAILED : Installed.Outcome.PENDING;
        }
        if (nowNanos < deadlineNanos) {
            failures = 0;
        }
        if (passingSinceNanos.isEmpty()) {
            passingSinceNanos = OptionalLong.of(nowNanos);
        }
        return nowNanos - passingSinceNanos.getAsLong() >= minHealthyNanos
                ? Installed.Outcome.HEALTHY
                : Installed.Outcome.PENDING;
    }
}
