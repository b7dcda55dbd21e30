package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one member follow one deployment: downloads the version, switches to it in its wave or with a permit, and watches its health.
 *
 * <p>A pure state machine, whose effects are calls of {@link Actions}; not thread-safe. Call {@link #reconcile} after every input.
 */
public final class Follower {
    /** Executes the effects. Must not change the follower; results arrive later as input. */
    public interface Actions {
        /** Looks for a version on disk; {@code verify} also reads its files. Reports to {@link #inspectionEnded}. */
        void inspect(long requestNumber, Content content, boolean verify);

        /** Requests a version that a generation needs. The request may be lost. */
        void request(Content content, String generation);

        /** Sends a request to the root's {@link Permits}. May be lost. */
        void requestPermit(Permits.Request request);

        /** Stores the activation on disk, synchronously. */
        void save(Installed installed);

        /**
         * Switches atomically. Then runs the hook, unless {@link Installed#run} is empty or already has a result. The
         * result arrives as {@link #activationStepEnded}.
         */
        void activate(Installed installed, Intent intent);

        /** Runs the hook {@code before-switch} or {@code after-healthy}. The result arrives as {@link #activationStepEnded}. */
        void run(Program hook, Installed installed, Intent intent);

        /** Ends the hook that {@link #activate} or {@link #run} has started, and its child processes. The hook's result still arrives. */
        void cancelHook();

        /** Stores {@link #stored} and, only if that succeeds, runs the migration. The result arrives as {@link #migrationEnded}. */
        void migrate(Intent intent, String previousVersion);

        /** Runs the health check once. The result arrives as {@link #healthCheckEnded}. */
        void checkHealth(long requestNumber, Installed installed, Intent intent);

        /** Deletes the stored activation, and the versions too if {@code deleteFiles} is set. */
        void forgetDeployment(boolean deleteFiles);
    }

    /** The hooks and the health check, from {@code banyan.receive} or a version. {@code HOOK} runs after the switch. */
    public enum Program {
        BEFORE_ROLLOUT,
        BEFORE_SWITCH,
        HOOK,
        HEALTH_CHECK,
        AFTER_HEALTHY;

        public String key() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The hooks and the health check that the member has configured.
     *
     * @param checkInterval the pause between health checks outside a rollout
     * @param checkThreshold the consecutive failed checks that make the member unhealthy
     * @param runsApplicationHooks whether the member also runs the hooks that a version defines in its {@link Application}
     */
    public record Programs(
            Set<Program> configured, Duration checkInterval, int checkThreshold, boolean runsApplicationHooks) {
        private boolean has(Program program) {
            return configured.contains(program);
        }

        /** Whether the member runs a program for a version, because either the member's settings or the version define it. */
        public boolean has(Program program, Content version) {
            return has(program)
                    || (runsApplicationHooks && version.application().definesHook(program));
        }

        /**
         * The hooks of a version that the member would skip. The member's own programs are no substitute, because they may belong to
         * another application.
         *
         * @param isFallback whether the member already runs the version, or must return to it; its own programs are
         *     then accepted as substitutes
         */
        public List<Program> skippedHooks(Content version, boolean isFallback) {
            return Stream.of(Program.values())
                    .filter(program -> version.application().definesHook(program)
                            && !runsApplicationHooks
                            && !(isFallback && has(program)))
                    .toList();
        }

        /** Adds the flags that tell which programs the member has. */
        public Report addFlagsTo(Report report) {
            return report.withFlagIf(Report.Flag.CHECKED, has(Program.HOOK) || has(Program.HEALTH_CHECK))
                    .withFlagIf(Report.Flag.MIGRATES, has(Program.BEFORE_ROLLOUT))
                    .withFlagIf(Report.Flag.APPLICATION_HOOKS, runsApplicationHooks);
        }
    }

    /**
     * The state that survives a restart.
     *
     * @param environment the environment that the member follows or has last followed
     */
    public record Stored(
            Optional<Installed> installed, Lineage lineage, String environment, List<Migrator.Run> migrations) {
        /** The state of a member that has never followed the deployment. */
        public static final Stored NONE = new Stored(Optional.empty(), Lineage.NONE, "", List.of());

        /**
         * Reconstructs a stored state that was lost. The last deployment of the running version counts as an interrupted activation, so
         * that an abort or a rollback still applies to the member after the selector has changed.
         *
         * @return {@link #NONE}, so that no hook runs, unless exactly one environment still has such a deployment
         */
        public static Stored inferred(String self, Environments followed, Predicate<Content> isRunning) {
            List<Stored> candidates = new ArrayList<>();
            followed.ledgers().forEach((environment, ledger) -> {
                Optional<Installed> last = ledger.generations().stream()
                        .filter(one -> one.intent().kind() == Intent.Kind.DEPLOY
                                && isRunning.test(one.intent().desired())
                                && followed.matches().test(one.intent().selector()))
                        .findFirst()
                        .map(Installed::interrupted);
                if (last.isPresent()
                        && Goal.of(ledger, self, last, followed.matches()).isPresent()) {
                    candidates.add(new Stored(last, Lineage.NONE, environment, List.of()));
                }
            });
            return candidates.size() == 1 ? candidates.getFirst() : NONE;
        }
    }

    /**
     * The result of a switch, hook or health check.
     *
     * @param failure the cause; empty on success
     */
    public record Result(String failure, List<String> output) {
        public static final Result OK = new Result("", List.of());
    }

    private final String self;
    private final Programs programs;
    private final Actions actions;
    private final Staging staging;
    private final Switcher switcher;
    private final Migrator migrator;

    private Environments environments = Environments.NONE;
    private String environment;
    private List<Generation> lastGenerationsOfAuthors = List.of();
    private Lineage lineage;
    private boolean isTarget;
    private @Nullable Goal goal;

    /** The stored state from which the goal was computed; null if the records or labels have changed since. */
    private @Nullable Stored stateAtGoalUpdate;

    public Follower(long nowNanos, String self, Programs programs, Stored stored, Actions actions) {
        this.self = self;
        this.programs = programs;
        this.environment = stored.environment();
        this.lineage = stored.lineage();
        this.actions = actions;
        this.staging = new Staging(actions);
        this.switcher = new Switcher(
                nowNanos,
                new Switcher.Wiring(self, programs, staging, actions, this::save, id -> ledger().find(id)),
                stored.installed());
        this.migrator = new Migrator(stored.migrations(), actions);
    }

    /**
     * Sets the records of the authorised authors, and the member's labels.
     *
     * @param next the authors' merged ledgers, and the test of selectors against the member's labels
     * @param authorHeads the last generation of each author, by environment
     */
    public void update(Environments next, Function<String, List<Generation>> authorHeads) {
        environments = next;
        List<String> selecting = next.selecting();
        environment = selecting.size() == 1 ? selecting.getFirst() : environment;
        lastGenerationsOfAuthors = authorHeads.apply(environment);
        lineage = lineage.movedTo(lineage.generation(), ledger(), lastGenerationsOfAuthors);
        stateAtGoalUpdate = null;
    }

    private Ledger ledger() {
        return environments.ledger(environment);
    }

    /** Returns the state from which surveys are answered, as of the last {@link #reconcile}. */
    public FollowerSnapshot snapshot(long nowNanos) {
        return new FollowerSnapshot(environments, environment, isTarget, report(nowNanos));
    }

    /** Whether the member is not a target, and none of its hooks is running. */
    public boolean isIdle() {
        return !isTarget && !switcher.isActivating() && !migrator.isRunning();
    }

    /** The state to be stored after each {@link #reconcile}. */
    public Stored stored() {
        return new Stored(switcher.installed(), lineage, environment, migrator.runs());
    }

    public void inspectionEnded(long requestNumber, Inspection result) {
        staging.inspectionEnded(requestNumber, result);
    }

    /** Inspects the versions again to detect drift. {@code verify} also reads their files and runs the health check. */
    public void inspectAgain(boolean verify) {
        if (!switcher.isSwitching()) {
            staging.inspectAgain(verify);
        }
        if (verify) {
            switcher.health.requestVerification();
        }
    }

    /** The versions that the member accepts from any holder, as of the last {@link #reconcile}. Thread-safe. */
    public Downloads downloads() {
        return staging.downloads;
    }

    /** Records the end of a transfer that {@link #downloads} has accepted. */
    public void transferEnded(long nowNanos, Content content, String holder, Optional<String> failure) {
        staging.transferEnded(nowNanos, content, holder, failure);
    }

    public void permitReplied(long nowNanos, Permits.Request request, Permits.Reply reply) {
        switcher.permit.replyReceived(nowNanos, request, reply);
    }

    public void activationStepEnded(long nowNanos, Result result) {
        switcher.hookEnded(nowNanos, result);
    }

    public void healthCheckEnded(long nowNanos, long requestNumber, Result result) {
        switcher.healthCheckEnded(nowNanos, requestNumber, result);
    }

    /** Whether a failure of the running health check would be reported, rather than only counted. */
    public boolean wouldReportCheckFailure(long nowNanos) {
        return switcher.wouldReportCheckFailure(nowNanos);
    }

    /** Records the end of the migration. {@code isOutcomeKnown} is false if the hook was killed, so that its outcome is unknown. */
    public void migrationEnded(Result result, boolean isOutcomeKnown) {
        migrator.migrationEnded(result, isOutcomeKnown);
    }

    private void save(Installed next) {
        lineage = lineage.movedTo(next.generation(), ledger(), lastGenerationsOfAuthors);
        actions.save(next);
    }

    /** Takes the steps that are due, and returns the latest time for the next call, or {@link TreeProtocol#NEVER}. */
    public long reconcile(long nowNanos) {
        if (!stored().equals(stateAtGoalUpdate)) {
            updateGoal();
        }
        Goal currentGoal = goal;
        if (currentGoal == null) {
            return stopFollowing(nowNanos);
        }
        long wakeNanos = staging.reconcile(nowNanos, currentGoal, switcher.installed());
        Migration migration = currentGoal.head().progress().migration();
        if (currentGoal.isRollout()
                && migration.state() == Migration.State.RUNNING
                && migration.member().equals(self)
                && programs.has(
                        Program.BEFORE_ROLLOUT, currentGoal.head().intent().desired())
                && staging.canActivate(currentGoal, currentGoal.head().intent().desired(), switcher.installed())) {
            migrator.start(
                    currentGoal.head(),
                    switcher.installed().map(last -> last.content().version()).orElse(""));
        }
        return Math.min(wakeNanos, switcher.reconcile(nowNanos, currentGoal));
    }

    private void updateGoal() {
        stateAtGoalUpdate = stored();
        Optional<Installed> installed = switcher.installed();
        // If several environments select the member, it switches only to undo a deployment of the one it follows.
        Optional<Goal> next = Goal.of(ledger(), self, installed, environments.matches())
                .filter(currentGoal -> environments.selecting().size() < 2
                        || (currentGoal.head().reverts()
                                && installed
                                        .filter(last -> currentGoal.mustUndo(ledger(), last, environments.matches()))
                                        .isPresent()));
        isTarget = next.isPresent();
        goal = next.filter(_ -> reasonNotToFollow().isEmpty()).orElse(null);
    }

    /** The reason why a target must not follow the head of the ledger. */
    private Optional<String> reasonNotToFollow() {
        if (lineage.isAheadOf(ledger())) {
            return Optional.of("runs a generation whose record is no longer valid; deploy again");
        }
        return ledger().head()
                .filter(head -> !head.phase().isFinal()
                        && programs.has(Program.BEFORE_ROLLOUT)
                        && head.progress().migration().state() == Migration.State.UNSUPPORTED)
                .map(head -> head.progress().turn().driver()
                        + " runs an earlier release, which would skip banyan.receive.before-rollout; upgrade it");
    }

    private long stopFollowing(long nowNanos) {
        staging.clear(nowNanos);
        Intent removal = ledger().head()
                .filter(head -> head.intent().removes() && !lineage.isAheadOf(ledger()))
                .map(Generation::intent)
                .orElse(null);
        boolean deleteFiles = removal != null
                && removal.kind() == Intent.Kind.PURGE
                && environments.matches().test(removal.selector())
                && environments.selecting().isEmpty();
        long wakeNanos = switcher.windDown(nowNanos, ledger().head(), deleteFiles);
        // A member that kept its files in an earlier removal must still delete them in a later purge.
        if (removal != null && isIdle() && (switcher.installed().isPresent() || lineage.hasYetToActOn(removal))) {
            lineage = lineage.movedTo(removal.id(), ledger(), lastGenerationsOfAuthors);
            switcher.forgetInstalled();
            actions.forgetDeployment(deleteFiles);
        }
        return wakeNanos;
    }

    /** The versions that must not be pruned, besides those of {@link Ledger#retainedVersions}. */
    public List<Content> pinnedVersions() {
        Stream<Content> own = switcher
                .installed()
                .filter(_ -> ledger().liveHead().isPresent())
                .stream()
                .flatMap(last -> Stream.of(
                        Optional.of(last.content()),
                        last.sent(),
                        switcher.drainedBy()
                                .filter(version ->
                                        !version.application().hooks().isEmpty())))
                .flatMap(Optional::stream);
        return Stream.concat(own, Stream.ofNullable(goal).flatMap(Goal::neededVersions))
                .distinct()
                .toList();
    }

    /** The member's state, as of the last {@link #reconcile}. */
    public Report report(long nowNanos) {
        FollowerReporter reporter = new FollowerReporter(nowNanos, ledger(), switcher, staging);
        Report report = goal == null
                ? reporter.reportWithoutGoal(reasonNotToFollow().filter(_ -> isTarget))
                : migrator.addStateTo(reporter.reportForGoal(goal), goal.head());
        return programs.addFlagsTo(report)
                .withFlagIf(Report.Flag.DOWN, switcher.isDown())
                .withFlagIf(Report.Flag.SUSPECT, goal != null && switcher.isSuspect())
                .withFlagIf(
                        Report.Flag.VERIFYING,
                        staging.isVerifying()
                                || (goal != null && switcher.isSuspect() && switcher.health.isVerifying()));
    }
}
