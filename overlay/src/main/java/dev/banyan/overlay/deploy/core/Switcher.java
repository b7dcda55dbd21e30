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

    /** The activation that was abandoned because its drain failed. Cleared when the goal's {@link Generation#token} changes. */
    private Optional<Installed> refused = Optional.empty();

    /** The last version whose hook drained the member. Cleared when an activation succeeds. */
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
        this.permit = new PermitClient(wiring.actions()::permit);
        this.nextRetryNanos = nowNanos + FIRST_RETRY_NANOS;
    }

    Optional<Installed> installed() {
        return installed;
    }

    Optional<Content> drainedBy() {
        return drainedBy;
    }

    Optional<Installed> refused() {
        return refused;
    }

    boolean isActivating() {
        return activation != null;
    }

    boolean isSwitching() {
        return activation != null && activation.step() == Activation.Step.SWITCHING;
    }

    /** Whether the member is activating the version of a superseded rollout. Its hook may hang, so the new rollout must not wait for it. */
    boolean isSuperseded(Goal to) {
        return activation != null
                && to.isRollout()
                && !to.admitted()
                && !isEitherOf(activation.target.content(), to.target(), to.stable());
    }

    private static boolean isEitherOf(Content content, Optional<Content> one, Optional<Content> other) {
        return one.equals(Optional.of(content)) || other.equals(Optional.of(content));
    }

    private boolean hasOutcome(Installed.Outcome outcome) {
        return installed.filter(last -> last.outcome() == outcome).isPresent();
    }

    boolean isDown() {
        return installed.isPresent()
                && (!hasOutcome(Installed.Outcome.HEALTHY) || health.outage().isPresent());
    }

    boolean isSuspect() {
        return activation == null && hasOutcome(Installed.Outcome.HEALTHY) && health.isSuspect();
    }

    boolean isCheckDecisive(long nowNanos) {
        return activation == null ? health.isLastChance() : activation.isCheckDecisive(nowNanos);
    }

    void forget() {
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
            staging.switched();
        }
        Objects.requireNonNull(activation).hookEnded(nowNanos, result);
        finishIfEnded(nowNanos, activation);
    }

    void checked(long nowNanos, long number, Follower.Result result) {
        if (!health.checked(nowNanos, number, result)) {
            return;
        }
        if (activation != null) {
            activation.checked(nowNanos, result);
            finishIfEnded(nowNanos, activation);
        } else if (goal != null && goal.isRollout() && health.outage().isPresent() && hasPassed(goal)) {
            // Stored, so that the outage counts even if it ends before a driver has seen it.
            finish(nowNanos, new Follower.Result("became unhealthy: " + result.failure(), result.output()));
        }
    }

    private boolean hasPassed(Goal to) {
        return installed
                .filter(last -> last.token().equals(to.token())
                        && last.is(to.head().intent().desired(), Installed.Outcome.HEALTHY))
                .isPresent();
    }

    private void finishIfEnded(long nowNanos, Activation running) {
        if (running.step() == Activation.Step.ENDED) {
            activation = null;
            finish(nowNanos, running.result());
        }
    }

    private void finish(long nowNanos, Follower.Result result) {
        boolean isHealthy = result.failure().isEmpty();
        save(installed
                .orElseThrow()
                .ended(
                        isHealthy ? Installed.Outcome.HEALTHY : Installed.Outcome.FAILED,
                        result.failure(),
                        result.output()));
        drainedBy = drainedBy.filter(any -> !isHealthy);
        if (isHealthy && refused.isEmpty()) {
            permit.release();
        } else {
            failed(nowNanos);
        }
    }

    private void failed(long nowNanos) {
        nextRetryNanos = nowNanos + Backoff.doubled(FIRST_RETRY_NANOS, retries);
        permit.failed(nowNanos);
    }

    /** Takes the steps that are due, and returns the time at which the next step is due. */
    long reconcile(long nowNanos, Goal to) {
        if (goal == null || !goal.token().equals(to.token())) {
            retries = 0;
            refused = Optional.empty();
            health.makeCheckDue();
            if (permit.isFailed()) {
                permit.release();
            }
        }
        goal = to;
        if (activation != null) {
            proceed(
                    nowNanos,
                    activation,
                    to.run(),
                    isWithdrawn(activation, to) && to.run().isPresent());
        }
        long wakeNanos = activation == null ? advance(nowNanos, to) : TreeProtocol.NEVER;
        Intent intent = to.head().intent();
        if (activation != null) {
            // Cancelling the hook early gains nothing if the member has no version to return to.
            boolean isUrgent = to.head().isImmediate() && to.run().isPresent();
            wakeNanos = activation.poll(nowNanos, isWithdrawn(activation, to), isUrgent);
        } else if (hasOutcome(Installed.Outcome.HEALTHY)) {
            wakeNanos = Math.min(
                    wakeNanos,
                    health.poll(nowNanos, installed.orElseThrow(), intent, to.isRollout() || !isOnRunVersion(to)));
        }
        return Math.min(wakeNanos, permit.poll(nowNanos));
    }

    private boolean isOnRunVersion(Goal to) {
        return to.run().isEmpty() || to.run().equals(installed.map(Installed::content));
    }

    /**
     * Replaces {@link #reconcile} when there is no goal. Completes the last activation, even after a restart, so that the member does not stay drained.
     *
     * @param head of the ledger that the member has last followed
     */
    long windDown(long nowNanos, Optional<Generation> head, boolean isDeleted) {
        permit.release();
        if (activation != null) {
            proceed(nowNanos, activation, Optional.empty(), isDeleted);
        }
        if (activation == null) {
            health.reset();
            Optional.ofNullable(goal)
                    .map(Goal::head)
                    .or(() -> installed.map(Installed::generation).flatMap(wiring.history()))
                    .or(() -> head)
                    .filter(any -> !isDeleted && hasOutcome(Installed.Outcome.PENDING))
                    .ifPresent(known -> begin(installed.orElseThrow(), known).switchOver(nowNanos));
        }
        return activation == null ? TreeProtocol.NEVER : activation.poll(nowNanos, isDeleted, false);
    }

    /** Whether the member is to leave the version that it is activating, and has staged the replacement if there is one. */
    private boolean isWithdrawn(Activation running, Goal to) {
        return refused.isEmpty()
                && !isEitherOf(running.target.content(), to.run(), to.stable())
                && to.run().map(run -> staging.has(to, run, installed)).orElse(to.reverts());
    }

    /** Switches once the drain has ended, or abandons an unwanted activation while none of its hooks is running. */
    private void proceed(long nowNanos, Activation running, Optional<Content> wanted, boolean isReplaced) {
        if (running.step() == Activation.Step.CHECKING && isReplaced) {
            activation = null;
            health.reset();
        } else if (running.step() == Activation.Step.DRAINED) {
            Follower.Result drain = running.result();
            if (!wanted.equals(Optional.of(running.target.content()))) {
                activation = null;
            } else if (drain.failure().isEmpty() || running.target.rollback() || wasBroken) {
                save(running.target);
                running.switchOver(nowNanos);
            } else {
                activation = null;
                refused = Optional.of(running.target.ended(Installed.Outcome.FAILED, drain.failure(), drain.output()));
                failed(nowNanos);
            }
        }
    }

    private long advance(long nowNanos, Goal to) {
        Content run = to.run().orElse(null);
        refused = refused.filter(known -> isEitherOf(known.content(), to.run(), to.target()));
        Installed last = refused.filter(known -> known.content().equals(run))
                .or(() -> installed.filter(known -> known.content().equals(run)))
                .orElse(null);
        if (hasOutcome(Installed.Outcome.PENDING) && (run == null || last != null || isDrainedButUnready(to, run))) {
            // After a restart, or a drain that no switch has followed.
            begin(installed.orElseThrow(), to.head()).switchOver(nowNanos);
            return TreeProtocol.NEVER;
        }
        boolean mayRetry =
                last != null && last.outcome() == Installed.Outcome.FAILED && !to.isRollout() && retries < RETRIES_MAX;
        boolean isRetry = mayRetry && nowNanos >= nextRetryNanos;
        boolean isStaged = run != null && staging.has(to, run, installed);
        if (run != null && isStaged && (last == null || isRetry || needsReactivation(to, last))) {
            if (mayStart(nowNanos, to, isRetry)) {
                retries += isRetry ? 1 : 0;
                start(nowNanos, to, run);
            }
            return TreeProtocol.NEVER;
        }
        if (!permit.isFailed()) {
            permit.release();
        }
        if (last != null
                && last.outcome() == Installed.Outcome.HEALTHY
                && !last.token().equals(to.token())
                && to.target().equals(to.run())
                && isStaged
                && isLinked(last)
                && !health.isSuspect()
                && !(to.isRollout() && isDown())) {
            save(last.confirmed(to));
        }
        return mayRetry && !isRetry ? nextRetryNanos : TreeProtocol.NEVER;
    }

    /** Whether the member has been drained, and cannot switch now. */
    private boolean isDrainedButUnready(Goal to, Content run) {
        return installed.orElseThrow().run().isEmpty()
                && staging.inspection(run).isPresent()
                && !staging.has(to, run, installed);
    }

    /** Whether the installed version must be activated again, as it failed, is not linked or is unhealthy. False until the token changes. */
    private boolean needsReactivation(Goal to, Installed last) {
        boolean restarts = (to.admitted() || to.head().progress().repairs()) && isDown() && !health.isSuspect();
        return (to.admitted() || !to.isRollout())
                && !last.token().equals(to.token())
                && (last.outcome() == Installed.Outcome.FAILED || !isLinked(last) || restarts);
    }

    private boolean isLinked(Installed last) {
        return staging.inspection(last.content()).filter(Inspection::isCurrent).isPresent();
    }

    private boolean mayStart(long nowNanos, Goal to, boolean isRetry) {
        Generation head = to.head();
        int limit = head.progress().waves().limit();
        if (to.admitted() || limit == 0 || isDown() || head.isImmediate()) {
            if (!isRetry) {
                permit.release();
            }
            return true;
        }
        if (permit.isFailed()) {
            permit.release();
        }
        // Other members' failures block only a member that runs a version, and never a rollback.
        boolean isNew = installed.isEmpty()
                && to.run()
                        .flatMap(staging::inspection)
                        .flatMap(Inspection::sent)
                        .isEmpty();
        int maxFailures = isNew || to.reverts()
                ? Integer.MAX_VALUE
                : head.intent().strategy().gate().maxFailures();
        return permit.acquire(
                nowNanos,
                new Permits.Request(
                        to.token() + (isNew ? "/new" : ""), wiring.self(), Permits.Use.WAITING, limit, maxFailures));
    }

    private void start(long nowNanos, Goal to, Content content) {
        Inspection found = staging.inspection(content).orElseThrow();
        Optional<Installed> before = installed.or(() -> found.sent().map(Installed::ofSent));
        boolean adopts =
                installed.isEmpty() && found.isCurrent() && found.sent().equals(Optional.of(content));
        // The ID of the hook's run is derived from the previous ID, so that it is unique even across restarts.
        String run = adopts
                ? ""
                : Sha256.hex(to.token()
                        + content.version()
                        + installed.map(Installed::run).orElse(""));
        Installed next = new Installed(
                content,
                to.token(),
                to.head().id(),
                run,
                Installed.Outcome.PENDING,
                "",
                List.of(),
                before.filter(last -> to.stable().isEmpty()).flatMap(this::beforeDeployment),
                before.map(last -> last.content().equals(content) && last.outcome() == Installed.Outcome.FAILED
                                ? last.previous()
                                : last.content().version())
                        .orElse(""),
                to.reverts() && installed.isPresent());
        wasBroken = hasOutcome(Installed.Outcome.FAILED) || health.outage().isPresent();
        boolean drains = wiring.programs().has(Follower.Program.BEFORE_SWITCH, content)
                && !adopts
                && !(next.rollback() && (isDown() || to.head().isImmediate()));
        refused = Optional.empty();
        if (drains) {
            drainedBy = Optional.of(content);
            before.filter(last -> last.outcome() == Installed.Outcome.HEALTHY)
                    .ifPresent(last -> save(last.drained(next.sent())));
            begin(next, to.head()).drain(nowNanos);
        } else {
            save(next);
            begin(next, to.head()).switchOver(nowNanos);
        }
    }

    /** The version that ran before this deployment: a sent version, or a version from another environment or an earlier cluster. */
    private Optional<Content> beforeDeployment(Installed last) {
        return last.outcome() == Installed.Outcome.HEALTHY
                        && wiring.history().apply(last.generation()).isEmpty()
                ? Optional.of(last.content())
                : last.sent();
    }

    private Activation begin(Installed next, Generation head) {
        activation = new Activation(next, drainedBy, head.intent(), health, wiring);
        return activation;
    }
}
