package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.digest.Sha256;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converges one member on one deployment: downloads the version, switches to it in its wave or with a permit, and runs the health gate.
 *
 * <p>A pure state machine: one thread, time and input in, calls of {@link Actions} out. Call {@link #reconcile} after every input.
 */
public final class Follower {
    /** Executes the effects. Must not call the follower; results arrive later as input. */
    public interface Actions {
        /** Looks for a version, and reads its files if {@code verify} is set. The result is {@link #inspected}. */
        void inspect(long number, Content content, boolean verify);

        /** Asks the group for a version that a generation needs. May be lost. */
        void request(Content content, String generation);

        /** Sends a request to the root's {@link Permits}. May be lost. */
        void permit(Permits.Request request);

        /** Stores the activation before it returns. */
        void save(Installed installed);

        /** Switches atomically and runs the hook, unless that run has a recorded result. The result is {@link #activated}. */
        void activate(Installed installed, Intent intent);

        /** Runs the health check once. The result is {@link #checked}. */
        void check(Installed installed, Intent intent);

        /** Deletes the stored activation, and the versions too if {@code deleteFiles} is set. */
        void forget(boolean deleteFiles);
    }

    /**
     * The programs that the member has.
     *
     * @param hook whether {@code banyan.receive.hook} is set
     * @param healthCheck whether {@code banyan.receive.health-check} is set
     */
    public record Programs(boolean hook, boolean healthCheck) {}

    /**
     * The result of a switch, hook or health check.
     *
     * @param failure the cause; empty on success
     */
    public record Result(String failure, List<String> output) {
        /** A success. */
        public static final Result OK = new Result("", List.of());
    }

    /** After a rollout, a failed member tries again this often, with doubling delays. */
    private static final int RETRIES_MAX = 5;

    private static final long FIRST_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String self;
    private final Programs programs;
    private final Actions actions;
    private final Staging staging;
    private final PermitClient permit;

    private Ledger ledger = Ledger.EMPTY;
    private List<Generation> heads = List.of();
    private Lineage lineage;
    private Predicate<String> matches = selector -> false;
    private boolean isTarget;
    private Optional<Installed> installed;
    private @Nullable Goal goal;

    /** Whether the switch, the hook or a health check is running. */
    private boolean busy;

    /** Null unless the health gate is open. */
    private @Nullable HealthGate gate;

    private long checkNanos;
    private int retries;
    private long retryNanos;

    /** @param stored the last activation that was saved */
    public Follower(
            long nowNanos,
            String self,
            Programs programs,
            Optional<Installed> stored,
            Lineage lineage,
            Actions actions) {
        this.self = self;
        this.programs = programs;
        this.installed = stored;
        this.lineage = lineage;
        this.actions = actions;
        this.staging = new Staging(actions);
        this.permit = new PermitClient(actions::permit);
        this.retryNanos = nowNanos + FIRST_RETRY_NANOS;
    }

    /**
     * Sets the records of the authorised authors.
     *
     * @param next their merged ledger
     * @param authorHeads the last generation of each author
     * @param selects whether a selector matches the member
     */
    public void update(Ledger next, List<Generation> authorHeads, Predicate<String> selects) {
        ledger = next;
        heads = authorHeads;
        matches = selects;
        isTarget = ledger.head()
                .filter(head -> matches.test(head.selector()) || isUndoing(head))
                .isPresent();
        lineage = lineage.at(lineage.generation(), ledger, heads);
    }

    /** Whether the member has to return from a rollout that selected it, although the restored selector does not. */
    private boolean isUndoing(Generation head) {
        return head.reverts()
                && installed
                        .filter(last -> ledger.generations().stream()
                                .anyMatch(one -> one.phase() != Progress.Phase.COMPLETE
                                        && (last.generation().equals(one.id())
                                                || last.generation().equals(head.id()))
                                        && matches.test(one.intent().selector())))
                        .isPresent();
    }

    /** Whether the current generation applies to the member. */
    public boolean isTarget() {
        return isTarget;
    }

    /** The member's position, to be stored after each {@link #reconcile}. */
    public Lineage lineage() {
        return lineage;
    }

    public void inspected(long number, Inspection result) {
        staging.inspected(number, result);
    }

    /** Inspects the member's versions again, to detect drift. */
    public void refresh(boolean verify) {
        if (!busy || gate != null) {
            staging.refresh(verify);
        }
    }

    /** A transfer of a version to this member has started. */
    public void receiving(Content content) {
        staging.receiving(content);
    }

    /** That transfer has ended. */
    public void received(long nowNanos, Content content, String holder, Optional<String> failure) {
        staging.received(nowNanos, content, holder, failure);
    }

    public void permitted(long nowNanos, Permits.Request request, Permits.Reply reply) {
        permit.replied(nowNanos, request, reply);
    }

    public void activated(long nowNanos, Result result) {
        busy = false;
        staging.switched();
        if (!result.failure().isEmpty() || !programs.healthCheck()) {
            finish(nowNanos, result);
        } else if (goal != null) {
            gate = new HealthGate(nowNanos, goal.head().intent().strategy().gate());
            checkNanos = nowNanos;
        }
    }

    public void checked(long nowNanos, Result result) {
        busy = false;
        checkNanos = nowNanos + HealthGate.INTERVAL_NANOS;
        if (gate != null && gate.checked(nowNanos, result.failure().isEmpty()) != Installed.Outcome.PENDING) {
            finish(nowNanos, result);
        }
    }

    private void finish(long nowNanos, Result result) {
        boolean isHealthy = result.failure().isEmpty();
        gate = null;
        save(installed
                .orElseThrow()
                .ended(
                        isHealthy ? Installed.Outcome.HEALTHY : Installed.Outcome.FAILED,
                        result.failure(),
                        result.output()));
        retryNanos = nowNanos + (FIRST_RETRY_NANOS << retries);
        if (isHealthy) {
            permit.release();
        } else {
            permit.failed(nowNanos);
        }
    }

    private void save(Installed next) {
        lineage = lineage.at(next.generation(), ledger, heads);
        installed = Optional.of(next);
        actions.save(next);
    }

    /** Takes the steps that are due, and returns when to call it again at the latest, or {@link TreeProtocol#NEVER}. */
    public long reconcile(long nowNanos) {
        Goal next = ledger.live()
                .filter(head -> isTarget && !lineage.isAheadOf(ledger))
                .map(head -> Goal.of(ledger, head, self, installed, matches.test(head.lastStableSelector())))
                .orElse(null);
        if (next == null) {
            stopFollowing();
            return TreeProtocol.NEVER;
        }
        if (goal == null || !goal.token().equals(next.token())) {
            retries = 0;
            if (permit.isFailed()) {
                permit.release();
            }
        }
        goal = next;
        long wakeNanos = staging.reconcile(nowNanos, next, installed);
        if (!busy) {
            wakeNanos = Math.min(wakeNanos, advance(nowNanos, next));
        }
        return Math.min(wakeNanos, permit.poll(nowNanos));
    }

    private void stopFollowing() {
        goal = null;
        gate = null;
        staging.clear();
        permit.release();
        Intent removal = ledger.head()
                .filter(head -> head.intent().removes() && !lineage.isAheadOf(ledger))
                .map(Generation::intent)
                .orElse(null);
        // A member that has been removed without its files still has to delete them on request.
        if (removal != null && !busy && (installed.isPresent() || lineage.precedes(removal))) {
            lineage = lineage.at(removal.id(), ledger, heads);
            installed = Optional.empty();
            actions.forget(removal.kind() == Intent.Kind.PURGE && isTarget);
        }
    }

    private long advance(long nowNanos, Goal to) {
        Content run = to.run()
                .or(() -> installed
                        .filter(last -> last.outcome() == Installed.Outcome.PENDING)
                        .map(Installed::content))
                .orElse(null);
        Installed last = installed.filter(known -> known.content().equals(run)).orElse(null);
        if (last != null && last.outcome() == Installed.Outcome.PENDING) {
            return resume(nowNanos, to, last);
        }
        gate = null;
        boolean mayRetry = last != null
                && last.outcome() == Installed.Outcome.FAILED
                && to.head().phase().isFinal()
                && retries < RETRIES_MAX;
        boolean isRetry = mayRetry && nowNanos >= retryNanos;
        if (run != null && staging.has(to, run, installed) && (last == null || isRetry || isOutdated(to, last))) {
            if (mayStart(nowNanos, to, isRetry)) {
                start(to, run, isRetry);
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
                && staging.has(to, last.content(), installed)
                && isLinked(last)) {
            save(last.confirmed(to));
        }
        return mayRetry && !isRetry ? retryNanos : TreeProtocol.NEVER;
    }

    /** Continues an activation, also after a restart. */
    private long resume(long nowNanos, Goal to, Installed last) {
        if (gate != null && nowNanos < checkNanos) {
            return checkNanos;
        }
        busy = true;
        if (gate == null) {
            actions.activate(last, to.head().intent());
        } else {
            actions.check(last, to.head().intent());
        }
        return TreeProtocol.NEVER;
    }

    /** Whether the right version has to be activated again, because it failed or was replaced before the current attempt. */
    private boolean isOutdated(Goal to, Installed last) {
        return (to.admitted() || to.head().phase().isFinal())
                && !last.token().equals(to.token())
                && (last.outcome() == Installed.Outcome.FAILED || !isLinked(last));
    }

    private boolean isLinked(Installed last) {
        return staging.inspection(last.content()).filter(Inspection::isCurrent).isPresent();
    }

    private boolean mayStart(long nowNanos, Goal to, boolean isRetry) {
        Generation head = to.head();
        int limit = head.progress().waves().limit();
        boolean isDown = installed
                .filter(last -> last.outcome() != Installed.Outcome.HEALTHY)
                .isPresent();
        if (to.admitted() || limit == 0 || isDown) {
            if (!isRetry) {
                permit.release();
            }
            return true;
        }
        // Failures stop only members that have something to lose, and never a rollback.
        boolean isNew = installed.isEmpty()
                && to.run()
                        .flatMap(staging::inspection)
                        .flatMap(Inspection::sent)
                        .isEmpty();
        int maxFailures = isNew || head.reverts()
                ? Integer.MAX_VALUE
                : head.intent().strategy().gate().maxFailures();
        return permit.acquire(
                nowNanos,
                new Permits.Request(to.token() + (isNew ? "/new" : ""), self, Permits.Use.WAITING, limit, maxFailures));
    }

    private void start(Goal to, Content content, boolean isRetry) {
        Inspection found = staging.inspection(content).orElseThrow();
        Optional<Content> sent = installed.isPresent() ? installed.get().sent() : found.sent();
        boolean adopts = installed.isEmpty() && found.isCurrent() && sent.equals(Optional.of(content));
        // Derived from the previous run, so that it differs from all earlier ones, also across restarts.
        String run = adopts
                ? ""
                : Sha256.hex(to.token()
                        + content.version()
                        + installed.map(Installed::run).orElse(""));
        retries = isRetry ? retries + 1 : retries;
        Installed next = new Installed(
                content,
                to.token(),
                to.head().id(),
                run,
                Installed.Outcome.PENDING,
                "",
                List.of(),
                to.head().lastStable().isEmpty() ? sent : Optional.empty());
        save(next);
        busy = true;
        actions.activate(next, to.head().intent());
    }

    /** The versions that must not be pruned. */
    public List<Content> pinned() {
        Stream<Content> own = ledger.live().stream()
                .flatMap(head -> Stream.of(
                        installed.map(Installed::content),
                        installed
                                .flatMap(Installed::sent)
                                .filter(sent -> head.lastStable().isEmpty())))
                .flatMap(Optional::stream);
        return Stream.concat(ledger.retained().stream(), own).distinct().toList();
    }

    /** The versions that the member accepts from any holder. */
    public List<Content> lacking() {
        Goal to = goal;
        return to == null
                ? List.of()
                : to.needed()
                        .filter(content -> staging.lacks(to, content, installed))
                        .toList();
    }

    /** The member's need for a version. */
    public SupplyPlan.Demand demand(long nowNanos, String version) {
        Goal to = goal;
        Content content = to == null
                ? null
                : to.needed()
                        .filter(needed -> needed.version().equals(version))
                        .findFirst()
                        .orElse(null);
        Copy copy = content == null ? null : staging.get(content).orElse(null);
        if (to == null || content == null || copy == null) {
            return SupplyPlan.Demand.NONE;
        }
        SupplyPlan.Need need = SupplyPlan.Need.NONE;
        if (copy.receiving) {
            need = SupplyPlan.Need.RECEIVING;
        } else if (copy.inspection == null) {
            need = SupplyPlan.Need.UNDECIDED;
        } else if (staging.lacks(to, content, installed) && copy.mayDownload(nowNanos)) {
            need = SupplyPlan.Need.LACKING;
        }
        return new SupplyPlan.Demand(need, copy.failedHolders());
    }

    /** The member's state, as of the last {@link #reconcile}. */
    public Report report(long nowNanos) {
        return new FollowerReport(nowNanos, ledger, installed, staging)
                .of(goal, isTarget, busy || gate != null, permit.blocker())
                .with(Report.Flag.CHECKED, programs.hook() || programs.healthCheck())
                .with(Report.Flag.VERIFYING, staging.isVerifying());
    }
}
