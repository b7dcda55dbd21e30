package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.text.NameList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An operator's commands on one deployment. Each returns a new generation or the updated head, for the caller to
 * record, or throws {@link CommandRefusedException}.
 *
 * @param survey taken just before the command, with the selector that applies after the command
 */
public record Commands(String name, String self, Ledger ledger, Survey survey) {
    private static final int LISTED_MEMBERS_MAX = 5;

    /**
     * The parts of an intent that do not follow from the ledger.
     *
     * @param id the unique ID of the new generation
     * @param createdMillis wall clock; it does not affect the order of generations
     */
    public record Stamp(String id, long createdMillis, String message) {}

    /** Checks that most targets follow a generation that this node knows. Otherwise they would ignore the command or lose their stable version. */
    public void requireUpToDate() {
        List<String> generationTokens = survey.targets().values().stream()
                .map(Report::token)
                .filter(token -> !token.isEmpty())
                .toList();
        if (2
                        * generationTokens.stream()
                                .filter(token ->
                                        ledger.generations().stream().noneMatch(one -> token.startsWith(one.id())))
                                .count()
                > generationTokens.size()) {
            throw new CommandRefusedException("the members follow a deployment of " + name + " that " + self
                    + " does not know; list all deployers in banyan.deploy.from on " + self
                    + " or, if it has just started, try again");
        }
    }

    /** Checks that the members that refuse this node's commands do not outnumber the responding targets. */
    public void requireAuthorised() {
        List<String> refusing = survey.membersWhere(Commands::refusesToFollow);
        if (refusing.size() > survey.targets().size()) {
            throw refusedBy(refusing, "run the command on a node that they follow");
        }
    }

    private static boolean refusesToFollow(Report report) {
        return report.state() == Report.State.REFUSED && !report.is(Report.Flag.OVERLAP);
    }

    private CommandRefusedException refusedBy(List<String> members, String alternative) {
        return new CommandRefusedException(abbreviatedList(members) + " refused the command for " + name + ": "
                + Objects.requireNonNull(survey.reports().get(members.getFirst()))
                        .detail() + ", or " + alternative);
    }

    /** Checks that a deployment may start, before its content is read. */
    public void requireDeployable(String selector, Strategy strategy, boolean supersede) {
        Strategy.Gate gate = strategy.gate();
        int responding = survey.targets().size();
        int known = nextTargets().knownCount();
        Generation unfinished =
                ledger.liveHead().filter(head -> !head.phase().isFinal()).orElse(null);
        if (unfinished != null) {
            requireNoRunningMigration(unfinished.progress().migration());
        }
        if (unfinished != null && !supersede) {
            throw new CommandRefusedException(
                    "generation " + unfinished.intent().number() + " of " + name + " " + describeUnfinished(unfinished)
                            + "resume it, roll it back, or deploy with --supersede");
        }
        // A cut-off node is allowed only one new generation. A second generation would have a higher number than a
        // rollback on the other side of the partition, and would override it.
        if (!gate.enoughRespond(responding, known)
                && !ledger.head().map(Commands::isKnownToBeReplicated).orElse(true)) {
            throw new CommandRefusedException("cannot deploy " + name + ": only " + responding + " of " + known
                    + " known targets respond; restore the connection, or lower --min-reachable");
        }
        List<String> refusing = survey.membersIn(Report.State.REFUSED);
        if (refusing.size() > gate.maxFailures() || (!refusing.isEmpty() && known == 0)) {
            throw refusedBy(refusing, "select other members with --where");
        }
        if (known == 0 && gate.minReachable() > 0) {
            throw new CommandRefusedException((selector.isEmpty()
                            ? "this node knows no member that follows its deployments"
                            : "no member matches " + selector)
                    + "; check 'banyan member list', or wait for the first target with --min-reachable 0");
        }
    }

    /** Describes an unfinished rollout for an error message. The text advises waiting only if the rollout can end without an operator. */
    private String describeUnfinished(Generation unfinished) {
        String driver = unfinished.progress().turn().driver();
        if (survey.hasFlag(driver, Report.Flag.DRIVES)) {
            return "is still being rolled out by " + driver + "; wait for it, ";
        }
        if (!unfinished.phase().isAdvancing()) {
            return "is paused; ";
        }
        return "has lost its driver " + driver
                + (Quorum.of(unfinished, survey).mayTakeOver()
                        ? "; try again when another deployer has finished it, or "
                        : ", and too few targets respond for a takeover; ");
    }

    /** Fails if a migration's outcome is unknown or it runs on a silent member, because the next could overlap it. */
    private void requireNoRunningMigration(Migration migration) {
        if (migration.state() == Migration.State.UNKNOWN
                || (migration.state() == Migration.State.RUNNING
                        && !survey.targets().containsKey(migration.member()))) {
            throw new CommandRefusedException("the migration of " + name + " may still be running on "
                    + migration.member() + "; check it, and then resume the rollout or roll it back");
        }
    }

    /** Whether the rollout of a generation has finished, and got far enough to prove that enough targets have its record. */
    private static boolean isKnownToBeReplicated(Generation head) {
        return head.intent().kind() == Intent.Kind.DEPLOY
                && (head.phase() == Progress.Phase.COMPLETE
                        || (head.phase() == Progress.Phase.ABORTED
                                && head.progress().waves().count() > 0));
    }

    public SelectorCheck selectorCheck(String selector) {
        return new SelectorCheck(name, ledger, survey, selector);
    }

    /** The shared paths after a deployment that adds the paths in {@code share} and removes those in {@code unshare}. */
    public Sharing sharing(List<String> share, List<String> unshare) {
        Sharing before = ledger.sharing();
        for (String path : Sharing.minus(unshare, before.shared())) {
            before.shared().stream()
                    .filter(other -> Sharing.isSameOrAncestor(other, path) || Sharing.isSameOrAncestor(path, other))
                    .findFirst()
                    .ifPresent(other -> {
                        throw new CommandRefusedException(
                                "cannot unshare " + path + ", because the shared path is " + other + "; name that one");
                    });
        }
        Sharing next = before.unshare(unshare).share(share);
        if (next.shared().size() > Sharing.PATHS_MAX) {
            throw new CommandRefusedException(
                    name + " would have " + next.shared().size() + " shared paths, and the limit is "
                            + Sharing.PATHS_MAX + "; share their parent directory, or --unshare some");
        }
        return next;
    }

    /**
     * Returns the generation of a new rollout, which this node drives.
     *
     * @param unshare the paths that stop being shared; all other shared paths stay shared, along with those of {@code
     *     version}
     */
    public Generation deploy(
            Stamp stamp, Assignment version, List<String> unshare, Strategy strategy, boolean supersede) {
        String selector = version.selector();
        requireDeployable(selector, strategy, supersede);
        Sharing sharing = sharing(version.content().shared(), unshare);
        Content content =
                version.content().file().isEmpty() ? version.content().withShared(sharing.shared()) : version.content();
        StableVersions stable = ledger.stable();
        Optional<Assignment> current = ledger.head()
                .flatMap(head -> head.lastStable().map(last -> Assignment.of(head.lastStableSelector(), last, "")));
        Optional<Assignment> fallback = current.filter(one -> survey.appliesInScope(one, selector))
                .or(() -> stable.first(one -> survey.appliesInScope(one, selector)))
                .or(() -> current);
        Intent intent = intent(
                stamp,
                Intent.Kind.DEPLOY,
                Assignment.of(selector, content, version.fingerprint()),
                fallback,
                strategy,
                new Intent.Details(stable, version.fingerprint(), selector, false, sharing));
        return newGeneration(
                intent,
                Progress.Phase.RUNNING,
                strategy.waveSize(survey.targets().size()));
    }

    /**
     * Makes each member revert to a version that was stable for it, or only aborts an unfinished rollout that has no
     * stable version. No driver is needed: members switch on their own.
     */
    public Generation rollback(Stamp stamp, Rollback.Request request) {
        Generation head = requireLiveHead();
        Progress progress = head.progress();
        if (!head.phase().isFinal()
                && head.lastStable().isEmpty()
                && request.version().isEmpty()
                && request.scope().isEmpty()) {
            Waves waves = request.immediate() ? progress.waves().withoutLimit() : progress.waves();
            return head.with(progress.commandedBy(self, Progress.Phase.ABORTED, waves.closed(), progress.targets()));
        }
        Rollback.Plan plan = new Rollback(name, ledger, head, survey.relativeTo(head), request).plan();
        Intent undone = head.intent();
        if (plan.continues()
                && undone.kind() == Intent.Kind.ROLLBACK
                && (head.isImmediate() || !request.immediate())
                && survey.membersWith(Report.Flag.STRANDED).containsAll(survey.membersIn(Report.State.FAILED))) {
            return head;
        }
        // After a partial rollback, the members outside its scope remain targets.
        boolean isPartial = request.scope()
                .filter(scope -> head.phase() == Progress.Phase.COMPLETE
                        && !Selectors.implies(head.selector(), scope)
                        && !Selectors.areDisjoint(head.selector(), scope))
                .isPresent();
        Assignment target = Assignment.of(
                isPartial ? head.selector() : plan.target().selector(),
                plan.target().content(),
                "");
        Intent intent = intent(
                stamp,
                Intent.Kind.ROLLBACK,
                target,
                plan.nextEarlierVersion(),
                undone.strategy(),
                new Intent.Details(
                        plan.stable(),
                        plan.target().fingerprint(),
                        plan.scope(),
                        request.immediate() || (plan.continues() && head.isImmediate()),
                        sharingRestoredFor(plan.target())));
        return newGeneration(intent, Progress.Phase.COMPLETE, progress.waves().limit());
    }

    private Sharing sharingRestoredFor(Assignment target) {
        Sharing all = ledger.sharing().share(target.content().shared());
        // Paths beyond the limit can be omitted, because each member remembers the paths that it shares.
        return new Sharing(all.shared().stream().limit(Sharing.PATHS_MAX).toList(), all.unshared());
    }

    /**
     * The version to deploy when this deployment is promoted to another environment.
     *
     * @param idPrefix the beginning of the ID of a version that was stable; empty for the current version, whose rollout must have succeeded
     */
    public Assignment versionToPromote(Optional<String> idPrefix) {
        Generation head = requireLiveHead();
        if (idPrefix.isPresent()) {
            return Rollback.findByIdPrefix(name, ledger, idPrefix.get()).getFirst();
        }
        Optional<String> reasonNotToPromote = reasonNotToPromote(head);
        if (reasonNotToPromote.isPresent()) {
            throw new CommandRefusedException(
                    "cannot promote " + name + ": " + reasonNotToPromote.get()
                            + "; to promote a stable version regardless, choose it from 'banyan deployment history' with --version-id");
        }
        return head.intent().assignment();
    }

    private Optional<String> reasonNotToPromote(Generation head) {
        if (head.phase() != Progress.Phase.COMPLETE) {
            return Optional.of(
                    head.phase().needsDriver() ? "its rollout has not ended" : "its last rollout has failed");
        }
        if (survey.targets().isEmpty()) {
            return Optional.of("none of its members reports its health to " + self);
        }
        return Optional.of(survey.membersWith(Report.Flag.UNHEALTHY))
                .filter(members -> !members.isEmpty())
                .map(members -> "it is unhealthy on " + abbreviatedList(members));
    }

    public Generation remove(Stamp stamp, boolean deleteFiles) {
        List<String> refusingWithVersion = survey.membersWhere(
                report -> refusesToFollow(report) && !report.version().isEmpty());
        if (!refusingWithVersion.isEmpty()) {
            throw refusedBy(refusingWithVersion, "run the command on a node that they follow");
        }
        Generation last = (deleteFiles
                        ? ledger.head().filter(head -> head.intent().kind() != Intent.Kind.PURGE)
                        : ledger.liveHead())
                .orElseGet(this::requireLiveHead);
        Intent.Kind kind = deleteFiles ? Intent.Kind.PURGE : Intent.Kind.REMOVE;
        Intent intent = intent(
                stamp,
                kind,
                Assignment.of(last.selector(), last.intent().desired(), ""),
                Optional.empty(),
                last.intent().strategy(),
                new Intent.Details(
                        StableVersions.NONE,
                        "",
                        last.selector(),
                        false,
                        sharingRestoredFor(last.intent().assignment())));
        return new Generation(intent, initialProgress(Progress.Phase.COMPLETE, 0, Targets.NONE));
    }

    /** Lets the open wave finish, and starts no other. */
    public Generation pause() {
        Generation head = requireUnfinished("pause");
        Progress progress = head.progress();
        return head.phase().isAdvancing()
                ? head.with(progress.commandedBy(self, Progress.Phase.PAUSED, progress.waves(), progress.targets()))
                : head;
    }

    /**
     * Continues an unfinished rollout, with this node as its driver. Promotes a rollout that is held after its
     * canaries, and retries the failed members of a failed rollout.
     *
     * @param forgetOffline whether the targets that do not respond stop counting towards {@code --min-reachable}
     */
    public Generation resume(boolean forgetOffline, Migration.Decision decision) {
        Generation head = requireUnfinished("resume");
        Progress progress = head.phase() == Progress.Phase.FAILED || decision == Migration.Decision.RETRY
                ? head.progress().nextAttempt()
                : head.progress();
        Waves waves = head.phase() == Progress.Phase.HELD ? progress.waves().afterPromotion() : progress.waves();
        Targets targets = forgetOffline
                ? new Targets(
                        progress.targets()
                                .updated(survey)
                                .withMissedIncremented()
                                .missed(),
                        0)
                : progress.targets();
        Set<String> switched = new TreeSet<>(targets.switched());
        head.progress().failures().forEach(failure -> switched.remove(failure.member()));
        return head.with(progress.commandedBy(self, Progress.Phase.RUNNING, waves, targets.withSwitched(switched))
                .with(migrationAfterResume(progress, decision)));
    }

    private Migration migrationAfterResume(Progress progress, Migration.Decision decision) {
        Migration migration = progress.migration();
        String member = migration.member();
        boolean isUnknown = migration.state() == Migration.State.UNKNOWN;
        if (!isUnknown && migration.state() != Migration.State.FAILED) {
            if (decision != Migration.Decision.NONE) {
                throw new CommandRefusedException(
                        "no migration of " + name + " has failed or has an unknown outcome; omit --migration");
            }
            return migration.state() != Migration.State.UNSUPPORTED
                    ? migration
                    : progress.waves().count() > 0
                            ? migration.withState(Migration.State.DONE)
                            : migration.withPlannedRun(survey, progress.targets(), 0);
        }
        // The member responds again, and its migration is running or has succeeded.
        if (isUnknown
                && (survey.hasFlag(member, Report.Flag.MIGRATING) || survey.hasFlag(member, Report.Flag.MIGRATED))) {
            return migration.withState(Migration.State.RUNNING);
        }
        if (decision == Migration.Decision.SKIP) {
            return migration.withState(Migration.State.DONE);
        }
        if (decision == Migration.Decision.RETRY || !isUnknown) {
            return migration.withPlannedRun(
                    survey.withHookFlagsOf(requireLiveHead().intent().desired()),
                    progress.targets(),
                    migration.run() + 1);
        }
        if (!survey.targets().containsKey(member) || survey.hasFlag(member, Report.Flag.MIGRATION_UNKNOWN)) {
            throw new CommandRefusedException("the outcome of the migration of " + name + " on " + member
                    + " is unknown; check it, and resume with --migration retry or --migration skip");
        }
        return migration.withState(Migration.State.RUNNING);
    }

    /** Makes the members verify their files, restore modified ones, and retry a failed activation. */
    public Generation repair() {
        Generation head = requireLiveHead();
        if (!head.phase().isFinal()) {
            throw new CommandRefusedException(
                    "cannot repair " + name + " during a rollout; wait for it, resume it, or roll it back");
        }
        Progress progress = head.progress().nextAttempt();
        return head.with(progress.commandedBy(
                self, head.phase(), progress.waves(), progress.targets().updated(survey)));
    }

    private Generation requireLiveHead() {
        return ledger.liveHead()
                .orElseThrow(() -> new CommandRefusedException(
                        name + " is not deployed; 'banyan deployment list' lists the deployments"));
    }

    private Generation requireUnfinished(String verb) {
        Generation head = requireLiveHead();
        if (head.phase().isFinal()) {
            throw new CommandRefusedException(
                    "cannot " + verb + " " + name + ": its rollout has ended; start another with 'banyan deploy'");
        }
        return head;
    }

    private Intent intent(
            Stamp stamp,
            Intent.Kind kind,
            Assignment desired,
            Optional<Assignment> stable,
            Strategy strategy,
            Intent.Details details) {
        long number = ledger.head().map(head -> head.intent().number()).orElse(0L) + 1;
        if (number > Intent.NUMBER_MAX) {
            throw new CommandRefusedException("the generation number of " + name
                    + " has reached its limit, which only a forged record can cause; remove "
                    + ledger.head().orElseThrow().intent().author() + " from banyan.deploy.from on all nodes");
        }
        return new Intent(
                number,
                stamp.id(),
                kind,
                self,
                stamp.createdMillis(),
                stamp.message(),
                desired.selector(),
                desired.content(),
                stable.map(Assignment::content),
                stable.orElse(desired).selector(),
                strategy,
                Optional.of(details));
    }

    private Generation newGeneration(Intent intent, Progress.Phase phase, int switchLimit) {
        return new Generation(
                intent,
                new Commands(name, self, ledger, survey.withHookFlagsOf(intent.desired()))
                        .initialProgress(phase, switchLimit, nextTargets()));
    }

    private Progress initialProgress(Progress.Phase phase, int switchLimit, Targets targets) {
        Migration last = ledger.head().map(head -> head.progress().migration()).orElse(Migration.UNSUPPORTED);
        return new Progress(
                new Progress.Turn(1, self, 0),
                phase,
                0,
                false,
                Waves.none(switchLimit),
                targets.withSwitched(List.of()),
                List.of(),
                phase.isFinal() ? last.withState(Migration.State.DONE) : last.withPlannedRun(survey, targets, 0));
    }

    /**
     * The targets of a new generation. A silent member counts as having missed the last rollout only if that rollout
     * succeeded. Otherwise this node might be the one that is cut off by a partition.
     */
    private Targets nextTargets() {
        return ledger.head()
                .map(head ->
                        head.phase() == Progress.Phase.COMPLETE && head.intent().kind() == Intent.Kind.DEPLOY
                                ? head.progress().targets().withMissedIncremented()
                                : head.progress().targets())
                .orElse(Targets.NONE)
                .updated(survey);
    }

    public static String abbreviatedList(List<String> members) {
        return NameList.abbreviated(members, LISTED_MEMBERS_MAX);
    }
}
