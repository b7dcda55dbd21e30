package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes a member through the steps of one activation: drain, switch and hook, health gate, and return to service. Part of {@link Follower}. */
final class Activation {
    /** The total run time of a hook that is no longer needed, so that one that is about to finish is not killed. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time that a rollback allows for draining, which the faulty version may keep from finishing. */
    private static final long ROLLBACK_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Follower.Result CANCELLED =
            new Follower.Result("the hook was ended, because the version was withdrawn", List.of());

    enum Step {
        DRAINING,
        /** The follower decides whether the switch follows. */
        DRAINED,
        SWITCHING,
        CHECKING,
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
    private long stepNanos;
    private boolean cancelled;
    private @Nullable HealthGate gate;
    private Follower.Result result = Follower.Result.OK;

    /** @param drainedBy the version that has drained the member; its after-healthy hook runs if the target has none */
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
        stepNanos = nowNanos;
        cancelled = false;
    }

    void drain(long nowNanos) {
        enter(nowNanos, Step.DRAINING);
        actions.run(Follower.Program.BEFORE_SWITCH, target, intent);
    }

    void switchOver(long nowNanos) {
        enter(nowNanos, Step.SWITCHING);
        actions.activate(target, intent);
    }

    /** Advances to the next step. */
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
            passed(nowNanos);
        }
    }

    boolean isCheckDecisive(long nowNanos) {
        return gate != null && gate.isLastChance(nowNanos);
    }

    void checked(long nowNanos, Follower.Result outcome) {
        result = outcome;
        switch (Objects.requireNonNull(gate).checked(nowNanos, outcome.failure().isEmpty())) {
            case HEALTHY -> passed(nowNanos);
            case FAILED -> enter(nowNanos, Step.ENDED);
            case PENDING -> {}
        }
    }

    private void passed(long nowNanos) {
        Optional<Content> returning = Stream.concat(Stream.of(target.content()), drainedBy.stream())
                .filter(version -> programs.has(Follower.Program.AFTER_HEALTHY, version))
                .findFirst();
        if (returning.isPresent()) {
            enter(nowNanos, Step.RETURNING);
            actions.run(Follower.Program.AFTER_HEALTHY, target.of(returning.get()), intent);
        } else {
            enter(nowNanos, Step.ENDED);
        }
    }

    /**
     * Starts a health check or ends a hook if that is due, and returns the next due time.
     *
     * @param isWithdrawn whether the member is to leave this version
     * @param isUrgent whether such a hook is ended without a grace period
     */
    long poll(long nowNanos, boolean isWithdrawn, boolean isUrgent) {
        if (step == Step.CHECKING) {
            return health.poll(nowNanos, target, intent, true);
        }
        if (cancelled || !(isWithdrawn || (step == Step.DRAINING && target.rollback()))) {
            return TreeProtocol.NEVER;
        }
        long dueNanos = stepNanos + (isWithdrawn ? GRACE_NANOS : ROLLBACK_DRAIN_NANOS);
        if (!isUrgent && nowNanos < dueNanos) {
            return dueNanos;
        }
        cancelled = true;
        actions.cancel();
        return TreeProtocol.NEVER;
    }
}
