package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Schedules a member's health checks, and counts their consecutive failures. Part of {@link Follower}. */
final class HealthMonitor {
    private final Follower.Programs programs;
    private final Follower.Actions actions;
    private final Supplier<Optional<Installed>> installedVersion;

    private long lastCheckNumber;
    private boolean checking;
    private boolean verifying;

    /** When the last check ended; empty if a check is due now. */
    private OptionalLong lastCheckEndNanos = OptionalLong.empty();

    private int consecutiveFailures;
    private Follower.Result lastResult = Follower.Result.OK;

    HealthMonitor(
            Follower.Programs programs, Follower.Actions actions, Supplier<Optional<Installed>> installedVersion) {
        this.installedVersion = installedVersion;
        this.programs = programs;
        this.actions = actions;
    }

    /** Forgets the results, including that of a running check, when the service is replaced or no longer watched. */
    void reset() {
        checking = false;
        consecutiveFailures = 0;
        makeCheckDue();
    }

    void makeCheckDue() {
        lastCheckEndNanos = OptionalLong.empty();
    }

    /** Makes a check due now, for an operator who waits for the result. {@link #isVerifying} is true until the health is decided. */
    void requestVerification() {
        makeCheckDue();
        verifying = true;
    }

    boolean isVerifying() {
        return verifying;
    }

    /** Starts a check if one is due. Returns when to poll again; NEVER if a check is running or none is configured. */
    long poll(long nowNanos, Installed installed, Intent intent, boolean needsResultSoon) {
        if (checking || !programs.has(Follower.Program.HEALTH_CHECK, installed.content())) {
            return TreeProtocol.NEVER;
        }
        long pauseNanos = needsResultSoon || isUndecided()
                ? HealthGate.INTERVAL_NANOS
                : programs.checkInterval().toNanos();
        if (lastCheckEndNanos.isPresent() && nowNanos < lastCheckEndNanos.getAsLong() + pauseNanos) {
            return lastCheckEndNanos.getAsLong() + pauseNanos;
        }
        checking = true;
        actions.checkHealth(++lastCheckNumber, installed, intent);
        return TreeProtocol.NEVER;
    }

    /** Records the result of a check. Returns false, and ignores the result, if the check started before the last {@link #reset}. */
    boolean recordResult(long nowNanos, long number, Follower.Result result) {
        if (!checking || number != lastCheckNumber) {
            return false;
        }
        checking = false;
        lastCheckEndNanos = OptionalLong.of(nowNanos);
        consecutiveFailures =
                result.failure().isEmpty() ? 0 : Math.min(consecutiveFailures + 1, programs.checkThreshold());
        lastResult = result;
        verifying &= isUndecided();
        return true;
    }

    /** The last failed result, if the consecutive failures have reached the threshold. */
    Optional<Follower.Result> outage() {
        return consecutiveFailures >= programs.checkThreshold() ? Optional.of(lastResult) : Optional.empty();
    }

    boolean isAtMostOneFailureFromOutage() {
        return consecutiveFailures + 1 >= programs.checkThreshold();
    }

    /**
     * Whether the health is undecided: no check has ended since {@link #makeCheckDue}, or checks have failed but fewer
     * times than the threshold. False if the installed version has no health check.
     */
    boolean isUndecided() {
        return installedVersion
                        .get()
                        .filter(version -> programs.has(Follower.Program.HEALTH_CHECK, version.content()))
                        .isPresent()
                && (lastCheckEndNanos.isEmpty() || (consecutiveFailures > 0 && outage().isEmpty()));
    }
}
