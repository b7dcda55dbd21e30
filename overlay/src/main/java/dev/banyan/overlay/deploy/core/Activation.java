package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One activation by a {@link Follower}: drain, switch the version, run its hook, check health, return to service. */
final class Activation {
    /** A hook that is no longer needed is cancelled only once it has run this long, so that a short hook can finish. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time that a rollback allows for draining. It is limited because the faulty version may never finish draining. */
    private static final long ROLLBACK_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Follower.Result CANCELLED =
            new Follower.Result("the hook was ended, because the version was withdrawn", List.of());

    enum Step {
        DRAINING,
        /** The {@link Follower} decides whether to proceed with the switch. */
        DRAINED,
        SWITCHING,
        CHECKING,
        /** The after-healthy hook returns the member to service. */
        RETURNING,
        ENDED
    }

    final Installed target;

    private final Optional<Content> drainedBy;
    private final Intent intent;
    private final Follower.Programs programs;
    private final HealthMonitor health;
    private final Follower.Actions actions;

    private Step step = Step.DRAINED;
    private long stepStartNanos;
    private boolean cancelled;
    private @Nullable HealthGate gate;
    private Follower.Result result = Follower.Result.OK;

    /** @param drainedBy the version whose hook drained the member; its after-healthy hook runs if {@code target} has no such hook */
    Activation(
            Installed target,
            Optional<Content> drainedBy,
            Intent intent,
            HealthMonitor health,
            Switcher.Wiring wiring) {
        this.target = target;
        this.drainedBy = drainedBy;
        this.intent = intent;
        this.programs = wiring.programs();
        this.health = health;
        this.actions = wiring.actions();
        health.reset();
    }

    Step step() {
        return step;
    }

    Follower.Result result() {
        return result;
    }

    private void enter(long nowNanos, Step next) {
        step = next;
        stepStartNanos = nowNanos;
        cancelled = false;
    }

    void drain(long nowNanos) {
        enter(nowNanos, Step.DRAINING);
        actions.run(Follower.Program.BEFORE_SWITCH, target, intent);
    }

    void switchVersion(long nowNanos) {
        enter(nowNanos, Step.SWITCHING);
        actions.activate(target, intent);
    }

    /** Records the outcome of the running hook, and advances to the next step. */
    void hookEnded(long nowNanos, Follower.Result outcome) {
        result = cancelled ? CANCELLED : outcome;
        if (step == Step.DRAINING) {
            enter(nowNanos, Step.DRAINED);
        } else if (step == Step.RETURNING || !result.failure().isEmpty()) {
            enter(nowNanos, Step.ENDED);
        } else if (programs.has(Follower.Program.HEALTH_CHECK, target.content())) {
            enter(nowNanos, Step.CHECKING);
            gate = new HealthGate(nowNanos, intent, programs.checkThreshold());
        } else {
            returnToService(nowNanos);
        }
    }

    boolean wouldCheckFailureBeFatal(long nowNanos) {
        return gate != null && gate.wouldNextFailureBeFatal(nowNanos);
    }

    void healthCheckEnded(long nowNanos, Follower.Result outcome) {
        result = outcome;
        switch (Objects.requireNonNull(gate)
                .recordResult(nowNanos, outcome.failure().isEmpty())) {
            case HEALTHY -> returnToService(nowNanos);
            case FAILED -> enter(nowNanos, Step.ENDED);
            case PENDING -> {}
        }
    }

    private void returnToService(long nowNanos) {
        Optional<Content> hookOwner = Stream.concat(Stream.of(target.content()), drainedBy.stream())
                .filter(version -> programs.has(Follower.Program.AFTER_HEALTHY, version))
                .findFirst();
        if (hookOwner.isPresent()) {
            enter(nowNanos, Step.RETURNING);
            actions.run(Follower.Program.AFTER_HEALTHY, target.withContent(hookOwner.get()), intent);
        } else {
            enter(nowNanos, Step.ENDED);
        }
    }

    /**
     * Starts a health check or cancels the running hook if either is due, and returns the time of the next poll.
     *
     * @param isWithdrawn whether the member should no longer run {@link #target}
     * @param isUrgent whether to cancel without waiting for {@link #GRACE_NANOS} or {@link #ROLLBACK_DRAIN_NANOS}
     */
    long poll(long nowNanos, boolean isWithdrawn, boolean isUrgent) {
        if (step == Step.CHECKING) {
            return health.poll(nowNanos, target, intent, true);
        }
        if (cancelled || !(isWithdrawn || (step == Step.DRAINING && target.rollback()))) {
            return TreeProtocol.NEVER;
        }
        long dueNanos = stepStartNanos + (isWithdrawn ? GRACE_NANOS : ROLLBACK_DRAIN_NANOS);
        if (!isUrgent && nowNanos < dueNanos) {
            return dueNanos;
        }
        cancelled = true;
        actions.cancelHook();
        return TreeProtocol.NEVER;
    }
}
