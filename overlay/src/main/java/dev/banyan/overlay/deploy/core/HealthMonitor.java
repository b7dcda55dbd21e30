package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Schedules a member's health checks, and counts their consecutive failures. Part of {@link Follower}. */
final class HealthMonitor {
    private final Follower.Programs programs;
    private final Follower.Actions actions;
    private final Supplier<Optional<Installed>> running;

    private long checks;
    private boolean checking;
    private boolean verifying;

    /** When the last check ended; empty if a check is due now. */
    private OptionalLong checkedNanos = OptionalLong.empty();

    private int failures;
    private Follower.Result last = Follower.Result.OK;

    HealthMonitor(Follower.Programs programs, Follower.Actions actions, Supplier<Optional<Installed>> running) {
        this.running = running;
        this.programs = programs;
        this.actions = actions;
    }

    /** Forgets the results, including that of a running check, because the service is being replaced. */
    void reset() {
        checking = false;
        failures = 0;
        expire();
    }

    /** Makes the next check due now. */
    void expire() {
        checkedNanos = OptionalLong.empty();
    }

    /** Checks now, for an operator who waits until the health is decided. */
    void verify() {
        expire();
        verifying = true;
    }

    boolean isVerifying() {
        return verifying;
    }

    /** Starts a check if one is due, and returns when the next one is. */
    long poll(long nowNanos, Installed installed, Intent intent, boolean isUrgent) {
        if (checking || !programs.has(Follower.Program.HEALTH_CHECK, installed.content())) {
            return TreeProtocol.NEVER;
        }
        long pauseNanos = isUrgent || isSuspect()
                ? HealthGate.INTERVAL_NANOS
                : programs.checkInterval().toNanos();
        if (checkedNanos.isPresent() && nowNanos < checkedNanos.getAsLong() + pauseNanos) {
            return checkedNanos.getAsLong() + pauseNanos;
        }
        checking = true;
        actions.check(++checks, installed, intent);
        return TreeProtocol.NEVER;
    }

    /** Records a result, and returns whether it refers to the current service. */
    boolean checked(long nowNanos, long number, Follower.Result result) {
        if (!checking || number != checks) {
            return false;
        }
        checking = false;
        checkedNanos = OptionalLong.of(nowNanos);
        failures = result.failure().isEmpty() ? 0 : Math.min(failures + 1, programs.checkThreshold());
        last = result;
        verifying &= isSuspect();
        return true;
    }

    /** The last failure, if the threshold has been reached. */
    Optional<Follower.Result> outage() {
        return failures >= programs.checkThreshold() ? Optional.of(last) : Optional.empty();
    }

    /** Whether one more failure would be an outage. */
    boolean isLastChance() {
        return failures + 1 >= programs.checkThreshold();
    }

    boolean isSuspect() {
        return running.get()
                        .filter(version -> programs.has(Follower.Program.HEALTH_CHECK, version.content()))
                        .isPresent()
                && (checkedNanos.isEmpty() || (failures > 0 && outage().isEmpty()));
    }
}
