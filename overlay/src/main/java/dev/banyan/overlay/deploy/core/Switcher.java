package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides when a member switches to the version of its {@link Goal}, and records the outcome. Part of {@link Follower}. */
final class Switcher {
    /** The number of times that a failed activation is retried after the rollout, with exponential backoff. */
    private static final int RETRIES_MAX = 5;

    private static final long FIRST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The dependencies that the switcher and its activations receive from the {@link Follower}.
     *
     * @param save stores an activation on disk, synchronously
     * @param history finds a generation of the followed ledger by its ID
     */
    record Wiring(
            String self,
            Follower.Programs programs,
            Staging staging,
            Follower.Actions actions,
            Consumer<Installed> save,
            Function<String, Optional<Generation>> history) {}

    final HealthMonitor health;
    final PermitClient permit;

    private final Wiring wiring;
    private final Staging staging;

    private Optional<Installed> installed;
    private @Nullable Activation activation;

    /** The activation that was abandoned because its drain failed. Cleared by the next activation or a new goal. */
    private Optional<Installed> failedToDrain = Optional.empty();

    /** The last version whose {@code BEFORE_SWITCH} hook drained the member. Cleared when an activation succeeds. */
    private Optional<Content> drainedBy;

    /** The last goal; null before the first. */
    private @Nullable Goal goal;

    /** Whether the service was already broken when the current activation began. A failed drain then does not prevent the switch. */
    private boolean wasBroken;

    private int retries;
    private long nextRetryNanos;

    Switcher(long nowNanos, Wiring wiring, Optional<Installed> stored) {
        this.wiring = wiring;
        this.staging = wiring.staging();
        this.installed = stored;
        this.drainedBy = stored.filter(last -> last.outcome() != Installed.Outcome.HEALTHY)
                .map(Installed::content)
                .filter(version -> wiring.programs().has(Follower.Program.BEFORE_SWITCH, version));
        this.health = new HealthMonitor(wiring.programs(), wiring.actions(), () -> installed);
        this.permit = new PermitClient(wiring.actions()::requestPermit);
        this.nextRetryNanos = nowNanos + FIRST_RETRY_NANOS;
    }

    Optional<Installed> installed() {
        return installed;
    }

    Optional<Content> drainedBy() {
        return drainedBy;
    }

    Optional<Installed> failedToDrain() {
        return failedToDrain;
    }

    boolean isActivating() {
        return activation != null;
    }

    boolean isSwitching() {
        return activation != null && activation.step() == Activation.Step.SWITCHING;
    }

    /** Whether the member is activating the version of a superseded rollout. Its hook may hang, so the new rollout must not wait for it. */
    boolean isActivatingSuperseded(Goal currentGoal) {
        return activation != null
                && currentGoal.isRollout()
                && !currentGoal.admitted()
                && !isEitherOf(activation.target.content(), currentGoal.target(), currentGoal.stable());
    }

    private static boolean isEitherOf(Content content, Optional<Content> one, Optional<Content> other) {
        return one.equals(Optional.of(content)) || other.equals(Optional.of(content));
    }

    private boolean hasOutcome(Installed.Outcome outcome) {
        return installed.filter(last -> last.outcome() == outcome).isPresent();
    }

    /** Whether the last activation is pending or has failed, or the service is now in an outage. */
    boolean isDown() {
        return installed.isPresent()
                && (!hasOutcome(Installed.Outcome.HEALTHY) || health.outage().isPresent());
    }

    boolean isSuspect() {
        return activation == null && hasOutcome(Installed.Outcome.HEALTHY) && health.isUndecided();
    }

    boolean wouldReportCheckFailure(long nowNanos) {
        return activation == null
                ? health.isAtMostOneFailureFromOutage()
                : activation.wouldCheckFailureBeFatal(nowNanos);
    }

    void forgetInstalled() {
        installed = Optional.empty();
        drainedBy = Optional.empty();
        health.reset();
    }

    private void save(Installed next) {
        installed = Optional.of(next);
        wiring.save().accept(next);
    }

    void hookEnded(long nowNanos, Follower.Result result) {
        if (isSwitching()) {
            staging.inspectAfterSwitch();
        }
        Objects.requireNonNull(activation).hookEnded(nowNanos, result);
        finishIfEnded(nowNanos, activation);
    }

    void healthCheckEnded(long nowNanos, long number, Follower.Result result) {
        if (!health.recordResult(nowNanos, number, result)) {
            return;
        }
        if (activation != null) {
            activation.healthCheckEnded(nowNanos, result);
            finishIfEnded(nowNanos, activation);
        } else if (goal != null && goal.isRollout() && health.outage().isPresent() && hasPassedGate(goal)) {
            // Store the outage as a failure, so that it counts even if it ends before a driver has seen it.
            recordOutcome(nowNanos, new Follower.Result("became unhealthy: " + result.failure(), result.output()));
        }
    }

    private boolean hasPassedGate(Goal currentGoal) {
        return installed
                .filter(last -> last.token().equals(currentGoal.token())
                        && last.matches(currentGoal.head().intent().desired(), Installed.Outcome.HEALTHY))
                .isPresent();
    }

    private void finishIfEnded(long nowNanos, Activation running) {
        if (running.step() == Activation.Step.ENDED) {
            activation = null;
            recordOutcome(nowNanos, running.result());
        }
    }

    private void recordOutcome(long nowNanos, Follower.Result result) {
        boolean isHealthy = result.failure().isEmpty();
        save(installed
                .orElseThrow()
                .withOutcome(
                        isHealthy ? Installed.Outcome.HEALTHY : Installed.Outcome.FAILED,
                        result.failure(),
                        result.output()));
        drainedBy = drainedBy.filter(_ -> !isHealthy);
        if (isHealthy && failedToDrain.isEmpty()) {
            permit.release();
        } else {
            scheduleRetryAndReportFailure(nowNanos);
        }
    }

    private void scheduleRetryAndReportFailure(long nowNanos) {
        nextRetryNanos = nowNanos + Backoff.doubled(FIRST_RETRY_NANOS, retries);
        permit.reportFailure(nowNanos);
    }

    /** Takes the steps that are due, and returns the time at which the next step is due. */
    long reconcile(long nowNanos, Goal currentGoal) {
        if (goal == null || !goal.token().equals(currentGoal.token())) {
            retries = 0;
            failedToDrain = Optional.empty();
            health.makeCheckDue();
            if (permit.isFailed()) {
                permit.release();
            }
        }
        goal = currentGoal;
        if (activation != null) {
            switchOrAbandon(
                    nowNanos,
                    activation,
                    currentGoal.run(),
                    isWithdrawn(activation, currentGoal) && currentGoal.run().isPresent());
        }
        long wakeNanos = activation == null ? startActivationIfDue(nowNanos, currentGoal) : TreeProtocol.NEVER;
        Intent intent = currentGoal.head().intent();
        if (activation != null) {
            // Cancelling the hook early gains nothing if the member has no version to return to.
            boolean isUrgent =
                    currentGoal.head().isImmediate() && currentGoal.run().isPresent();
            wakeNanos = activation.poll(nowNanos, isWithdrawn(activation, currentGoal), isUrgent);
        } else if (hasOutcome(Installed.Outcome.HEALTHY)) {
            wakeNanos = Math.min(
                    wakeNanos,
                    health.poll(
                            nowNanos,
                            installed.orElseThrow(),
                            intent,
                            currentGoal.isRollout() || !needsNoSwitch(currentGoal)));
        }
        return Math.min(wakeNanos, permit.poll(nowNanos));
    }

    private boolean needsNoSwitch(Goal currentGoal) {
        return currentGoal.run().isEmpty() || currentGoal.run().equals(installed.map(Installed::content));
    }

    /**
     * Replaces {@link #reconcile} when there is no goal. Completes the last activation, even after a restart, so that the member does not stay drained.
     *
     * @param head the head of the ledger that the member last followed
     */
    long windDown(long nowNanos, Optional<Generation> head, boolean deletesFiles) {
        permit.release();
        if (activation != null) {
            switchOrAbandon(nowNanos, activation, Optional.empty(), deletesFiles);
        }
        if (activation == null) {
            health.reset();
            Optional.ofNullable(goal)
                    .map(Goal::head)
                    .or(() -> installed.map(Installed::generation).flatMap(wiring.history()))
                    .or(() -> head)
                    .filter(_ -> !deletesFiles && hasOutcome(Installed.Outcome.PENDING))
                    .ifPresent(known ->
                            newActivation(installed.orElseThrow(), known).switchVersion(nowNanos));
        }
        return activation == null ? TreeProtocol.NEVER : activation.poll(nowNanos, deletesFiles, false);
    }

    /**
     * Whether the version being activated is no longer wanted, and its replacement is staged. If there is no
     * replacement, the goal must be a revert.
     */
    private boolean isWithdrawn(Activation running, Goal currentGoal) {
        return failedToDrain.isEmpty()
                && !isEitherOf(running.target.content(), currentGoal.run(), currentGoal.stable())
                && currentGoal
                        .run()
                        .map(versionToRun -> staging.canActivate(currentGoal, versionToRun, installed))
                        .orElse(currentGoal.reverts());
    }

    /** Switches once the drain has ended, or abandons an unwanted activation while none of its hooks is running. */
    private void switchOrAbandon(long nowNanos, Activation running, Optional<Content> wanted, boolean isReplaced) {
        if (running.step() == Activation.Step.CHECKING && isReplaced) {
            activation = null;
            health.reset();
        } else if (running.step() == Activation.Step.DRAINED) {
            Follower.Result drain = running.result();
            if (!wanted.equals(Optional.of(running.target.content()))) {
                activation = null;
            } else if (drain.failure().isEmpty() || running.target.rollback() || wasBroken) {
                save(running.target);
                running.switchVersion(nowNanos);
            } else {
                activation = null;
                failedToDrain = Optional.of(
                        running.target.withOutcome(Installed.Outcome.FAILED, drain.failure(), drain.output()));
                scheduleRetryAndReportFailure(nowNanos);
            }
        }
    }

    private long startActivationIfDue(long nowNanos, Goal currentGoal) {
        Content versionToRun = currentGoal.run().orElse(null);
        failedToDrain =
                failedToDrain.filter(known -> isEitherOf(known.content(), currentGoal.run(), currentGoal.target()));
        Installed last = failedToDrain
                .filter(known -> known.content().equals(versionToRun))
                .or(() -> installed.filter(known -> known.content().equals(versionToRun)))
                .orElse(null);
        if (hasOutcome(Installed.Outcome.PENDING)
                && (versionToRun == null || last != null || isDrainedButUnready(currentGoal, versionToRun))) {
            // Complete the activation that was left pending by a restart, or by a drain that no switch followed.
            newActivation(installed.orElseThrow(), currentGoal.head()).switchVersion(nowNanos);
            return TreeProtocol.NEVER;
        }
        boolean mayRetry = last != null
                && last.outcome() == Installed.Outcome.FAILED
                && !currentGoal.isRollout()
                && retries < RETRIES_MAX;
        boolean isRetry = mayRetry && nowNanos >= nextRetryNanos;
        boolean isStaged = versionToRun != null && staging.canActivate(currentGoal, versionToRun, installed);
        if (versionToRun != null && isStaged && (last == null || isRetry || needsReactivation(currentGoal, last))) {
            if (mayStart(nowNanos, currentGoal, isRetry)) {
                retries += isRetry ? 1 : 0;
                startActivation(nowNanos, currentGoal, versionToRun);
            }
            return TreeProtocol.NEVER;
        }
        if (!permit.isFailed()) {
            permit.release();
        }
        if (last != null
                && last.outcome() == Installed.Outcome.HEALTHY
                && !last.token().equals(currentGoal.token())
                && currentGoal.target().equals(currentGoal.run())
                && isStaged
                && isSymlinkTarget(last)
                && !health.isUndecided()
                && !(currentGoal.isRollout() && isDown())) {
            save(last.confirmedFor(currentGoal));
        }
        return mayRetry && !isRetry ? nextRetryNanos : TreeProtocol.NEVER;
    }

    /** Whether the member has been drained, but the version to run cannot be activated yet. */
    private boolean isDrainedButUnready(Goal currentGoal, Content versionToRun) {
        return installed.orElseThrow().run().isEmpty()
                && staging.inspection(versionToRun).isPresent()
                && !staging.canActivate(currentGoal, versionToRun, installed);
    }

    /**
     * Whether the installed version must be activated again, because it has failed, is unhealthy, or is not the target
     * of the symbolic link. False while the goal has the same {@link Generation#token} as the last activation.
     */
    private boolean needsReactivation(Goal currentGoal, Installed last) {
        boolean needsRestart =
                (currentGoal.admitted() || currentGoal.head().progress().repairs())
                        && isDown()
                        && !health.isUndecided();
        return (currentGoal.admitted() || !currentGoal.isRollout())
                && !last.token().equals(currentGoal.token())
                && (last.outcome() == Installed.Outcome.FAILED || !isSymlinkTarget(last) || needsRestart);
    }

    private boolean isSymlinkTarget(Installed last) {
        return staging.inspection(last.content()).filter(Inspection::isCurrent).isPresent();
    }

    /** Whether an activation may start now. Requests a permit if one is needed, or releases an obsolete one. */
    private boolean mayStart(long nowNanos, Goal currentGoal, boolean isRetry) {
        Generation head = currentGoal.head();
        int limit = head.progress().waves().limit();
        if (currentGoal.admitted() || limit == 0 || isDown() || head.isImmediate()) {
            if (!isRetry) {
                permit.release();
            }
            return true;
        }
        if (permit.isFailed()) {
            permit.release();
        }
        // Other members' failures never block a first installation or a rollback.
        boolean isFirstInstallation = installed.isEmpty()
                && currentGoal
                        .run()
                        .flatMap(staging::inspection)
                        .flatMap(Inspection::sent)
                        .isEmpty();
        int maxFailures = isFirstInstallation || currentGoal.reverts()
                ? Integer.MAX_VALUE
                : head.intent().strategy().gate().maxFailures();
        return permit.tryAcquire(
                nowNanos,
                new Permits.Request(
                        currentGoal.token() + (isFirstInstallation ? "/new" : ""),
                        wiring.self(),
                        Permits.Use.WAITING,
                        limit,
                        maxFailures));
    }

    private void startActivation(long nowNanos, Goal currentGoal, Content content) {
        Inspection found = staging.inspection(content).orElseThrow();
        Optional<Installed> before = installed.or(() -> found.sent().map(Installed::ofSent));
        boolean adoptsSentVersion =
                installed.isEmpty() && found.isCurrent() && found.sent().equals(Optional.of(content));
        // Include the stored ID of the previous hook run, so that the new ID is unique even across restarts.
        String hookRunId = adoptsSentVersion
                ? ""
                : Sha256.hex(currentGoal.token()
                        + content.version()
                        + installed.map(Installed::run).orElse(""));
        Installed next = new Installed(
                content,
                currentGoal.token(),
                currentGoal.head().id(),
                hookRunId,
                Installed.Outcome.PENDING,
                "",
                List.of(),
                before.filter(_ -> currentGoal.stable().isEmpty()).flatMap(this::versionBeforeDeployment),
                before.map(last -> last.content().equals(content) && last.outcome() == Installed.Outcome.FAILED
                                ? last.previous()
                                : last.content().version())
                        .orElse(""),
                currentGoal.reverts() && installed.isPresent());
        wasBroken = hasOutcome(Installed.Outcome.FAILED) || health.outage().isPresent();
        boolean drains = wiring.programs().has(Follower.Program.BEFORE_SWITCH, content)
                && !adoptsSentVersion
                && !(next.rollback() && (isDown() || currentGoal.head().isImmediate()));
        failedToDrain = Optional.empty();
        if (drains) {
            drainedBy = Optional.of(content);
            before.filter(last -> last.outcome() == Installed.Outcome.HEALTHY)
                    .ifPresent(last -> save(last.whileDrained(next.sent())));
            newActivation(next, currentGoal.head()).drain(nowNanos);
        } else {
            save(next);
            newActivation(next, currentGoal.head()).switchVersion(nowNanos);
        }
    }

    /** The version that ran before this deployment: a sent version, or a version from another environment or an earlier cluster. */
    private Optional<Content> versionBeforeDeployment(Installed last) {
        return last.outcome() == Installed.Outcome.HEALTHY
                        && wiring.history().apply(last.generation()).isEmpty()
                ? Optional.of(last.content())
                : last.sent();
    }

    private Activation newActivation(Installed next, Generation head) {
        activation = new Activation(next, drainedBy, head.intent(), health, wiring);
        return activation;
    }
}
