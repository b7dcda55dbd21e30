package dev.banyan.overlay.deploy.core;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Decides from the runs of a health check whether one activation is healthy. Not thread-safe. */
final class HealthGate {
    /** The pause between two runs. */
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long minHealthyNanos;
    private final long deadlineNanos;
    private OptionalLong passingSinceNanos = OptionalLong.empty();

    HealthGate(long nowNanos, Strategy.Gate gate) {
        minHealthyNanos = gate.minHealthy().toNanos();
        deadlineNanos = nowNanos + gate.healthTimeout().toNanos();
    }

    /** Takes the result of a run. A failure before the deadline only restarts the period, because a service needs time to start. */
    Installed.Outcome checked(long nowNanos, boolean passed) {
        if (!passed) {
            passingSinceNanos = OptionalLong.empty();
            return nowNanos >= deadlineNanos ? Installed.Outcome.FAILED : Installed.Outcome.PENDING;
        }
        if (passingSinceNanos.isEmpty()) {
            passingSinceNanos = OptionalLong.of(nowNanos);
        }
        return nowNanos - passingSinceNanos.getAsLong() >= minHealthyNanos
                ? Installed.Outcome.HEALTHY
                : Installed.Outcome.PENDING;
    }
}
