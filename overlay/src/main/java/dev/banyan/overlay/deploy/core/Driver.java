package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from surveys of the members when a rollout starts its next wave, completes or stops. An instance serves one epoch of one
 * rollout. It needs only the ledger to begin, so any deployer can take over. "The record" is the signed record in which
 * a driver publishes the rollout's {@link Progress}.
 *
 * <p>A pure state machine; not thread-safe.
 */
public final class Driver {
    /**
     * The time after which a member that does not activate or respond counts as failed. It exceeds the time to repair
     * the tree, so status queries and verifications wait as long for late members.
     */
    public static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

    /** The highest number of failures that a rollout may tolerate. The limit exists because the record names each failed member. */
    public static final int FAILURES_MAX = 200;

    /** Besides the timeout, a failure needs this many missed surveys, so that a stalled driver fails no member. */
    private static final int MISSED_SURVEYS_MIN = 3;

    /** The number of failures whose cause is stored in the record. For the others, the record only names the member. */
    private static final int DETAILED_FAILURES_MAX = 3;

    /** A placeholder for the silent members of a wave that a former driver opened, if their names did not fit into the record. */
    private static final String UNNAMED = "(unnamed member)";

    /** The maximum size of {@link #targetSets}. The first set and the most recent sets are kept. */
    private static final int TARGET_SETS_MAX = 32;

    private record Silence(long sinceNanos, int surveys) {
        Silence continued() {
            return new Silence(sinceNanos, surveys + 1);
        }

        boolean hasTimedOut(long nowNanos) {
            return surveys >= MISSED_SURVEYS_MIN && nowNanos - sinceNanos >= SILENCE_TIMEOUT.toNanos();
        }
    }

    private final Set<String> deployers;
    private final Map<String, Silence> silences = new TreeMap<>();

    /** The target set of each record seen so far. A successor might base its quorum on any one of these sets. */
    private final List<Set<String>> targetSets = new ArrayList<>();

    private final Set<String> waveMembers = new TreeSet<>();

    private final Set<String> unfinishedInWave = new TreeSet<>();
    /** The members that have passed their health gate. */
    private final Set<String> switched = new TreeSet<>();

    /** The members whose undecided health delays the rollout. Valid only in the step that directly follows {@link #awaitingHealthStep}. */
    private Set<String> awaitingHealth = new TreeSet<>();

    private long awaitingHealthStep;
    private long stepCount;

    private @Nullable Silence migratorSilence;
    private OptionalLong bakeStartNanos = OptionalLong.empty();
    private int waveNumber;
    private OptionalLong waveEndNanos = OptionalLong.empty();

    /** Whether there was no takeover, or so many targets know of it that the former driver can start no wave. */
    private boolean hasFencedFormerDriver;

    /** @param deployers the names in {@code banyan.deploy.from}, in upper or lower case */
    public Driver(Set<String> deployers) {
        this.deployers = deployers;
    }

    /** Returns the progress to record; empty if the rollout has to wait. The generation must be in a phase that needs a driver. */
    public Optional<Progress> step(long nowNanos, Generation head, Survey rawSurvey) {
        stepCount++;
        Survey survey = rawSurvey.relativeTo(head);
        if (survey.isOutdated()) {
            return Optional.empty();
        }
        Progress progress = head.progress();
        Strategy.Gate gate = head.intent().strategy().gate();
        Quorum quorum = Quorum.of(head, survey);
        hasFencedFormerDriver |= !progress.turn().isTakeover()
                || quorum.withSilent(obeyingFormerDriver(survey).size()).mayTakeOver();
        trackWave(head, survey);
        trackSwitched(progress, survey);
        Targets targets = progress.targets().updated(survey).withSwitched(switched);
        rememberTargets(progress.targets().countedNames());
        // A successor might compute its quorum from any earlier set of targets, so enough of every set must respond.
        boolean lacksQuorum = isAnyDeployerSilent(survey)
                && !targetSets.stream().allMatch(set -> Quorum.haveEnoughResponded(gate, set, survey));
        if (isDriverCutOff(gate, targets, survey) || lacksQuorum || mayHaveSuccessor(quorum, survey)) {
            silences.clear();
            bakeStartNanos = OptionalLong.empty();
        }
        List<Failure> failures = detectFailures(nowNanos, head, survey);
        for (Failure failure : failures) {
            unfinishedInWave.remove(failure.member());
            switched.remove(failure.member());
        }
        if (failures.size() > gate.maxFailures()) {
            return Optional.of(stopAfterFailure(head, targets, failures));
        }
        if (!progress.phase().isAdvancing()) {
            return failures.equals(progress.failures())
                    ? Optional.empty()
                    : Optional.of(progress.step(progress.phase(), progress.waves(), progress.targets(), failures));
        }
        if (progress.migration().state() == Migration.State.RUNNING) {
            return awaitMigration(nowNanos, head, survey, failures);
        }
        boolean reachesEnoughTargets = !survey.targets().isEmpty()
                && gate.enoughRespond(survey.targets().size(), targets.knownCount())
                && !lacksQuorum
                && (hasFencedFormerDriver || quorum.mayTakeOver());
        if (reachesEnoughTargets && hasFencedFormerDriver && unfinishedInWave.isEmpty()) {
            Optional<Progress> next = advance(nowNanos, head, survey, targets, failures);
            if (next.isPresent()) {
                return next;
            }
        }
        Progress.Phase phase = reachesEnoughTargets ? Progress.Phase.RUNNING : Progress.Phase.UNREACHABLE;
        // Keep the recorded targets while a wave is open, because a successor derives the wave's members from them.
        return phase == progress.phase() && failures.equals(progress.failures())
                ? Optional.empty()
                : Optional.of(progress.step(
                        phase,
                        progress.waves(),
                        unfinishedInWave.isEmpty() && !lacksQuorum ? targets : progress.targets(),
                        failures));
    }

    private void rememberTargets(Set<String> targets) {
        if (!targetSets.contains(targets)) {
            targetSets.add(targets);
        }
        if (targetSets.size() > TARGET_SETS_MAX) {
            targetSets.remove(1);
        }
    }

    private void trackWave(Generation head, Survey survey) {
        Waves waves = head.progress().waves();
        if (waves.count() != waveNumber) {
            openWave(
                    waves.count(),
                    head.progress().targets().missed().entrySet().stream()
                            .filter(target -> head.isInOpenWave(target.getKey())
                                    && (target.getValue() == 0 || !waves.forEveryone()))
                            .map(Map.Entry::getKey)
                            .toList());
            if (waveMembers.size() < waves.open().hashes().size()) {
                unfinishedInWave.add(UNNAMED);
            }
        }
        if (waves.forEveryone() || unfinishedInWave.contains(UNNAMED)) {
            for (String member : survey.targets().keySet()) {
                if (head.isInOpenWave(member) && waveMembers.add(member)) {
                    unfinishedInWave.add(member);
                }
            }
            if (waveMembers.size() >= waves.open().hashes().size()) {
                unfinishedInWave.remove(UNNAMED);
            }
        }
        unfinishedInWave.removeIf(member -> Optional.ofNullable(survey.reports().get(member))
                .filter(report -> report.state().hasPassedGate() || report.state() == Report.State.OTHER)
                .isPresent());
    }

    private void trackSwitched(Progress progress, Survey survey) {
        switched.addAll(progress.targets().switched());
        survey.reports().forEach((member, report) -> {
            if (report.state().hasPassedGate()) {
                switched.add(member);
            } else if (!report.state().isTarget()) {
                switched.remove(member);
            }
        });
    }

    private Optional<Progress> awaitMigration(long nowNanos, Generation head, Survey survey, List<Failure> failures) {
        Progress progress = head.progress();
        Migration migration = progress.migration();
        Report report = Optional.ofNullable(survey.targets().get(migration.member()))
                .filter(known -> known.state() != Report.State.BEHIND)
                .orElseGet(() -> Report.of(Report.State.BEHIND, ""));
        if (report.is(Report.Flag.MIGRATION_FAILED)) {
            // All members depend on the migration, so its failure is never tolerated.
            Failure failure = new Failure(migration.member(), 0, report.detail(), report.output());
            return Optional.of(stopAfterFailure(
                            head,
                            progress.targets(),
                            Stream.concat(Stream.of(failure), failures.stream()).toList())
                    .with(migration.withState(Migration.State.FAILED)));
        }
        boolean isBusy = report.is(Report.Flag.MIGRATING) || report.state() == Report.State.FETCHING;
        migratorSilence = migratorSilence == null || isBusy ? new Silence(nowNanos, 0) : migratorSilence.continued();
        boolean isDone = report.is(Report.Flag.MIGRATED);
        if (!isDone && !report.is(Report.Flag.MIGRATION_UNKNOWN) && !migratorSilence.hasTimedOut(nowNanos)) {
            return Optional.empty();
        }
        return Optional.of(progress.step(
                        isDone ? Progress.Phase.RUNNING : Progress.Phase.PAUSED,
                        progress.waves(),
                        progress.targets(),
                        failures)
                .with(migration.withState(isDone ? Migration.State.DONE : Migration.State.UNKNOWN)));
    }

    /**
     * Updates {@link #awaitingHealth}, and returns whether all members whose health was undecided when the next wave or
     * the completion became due have recovered or failed. Members that later fail a check or miss one survey are not
     * waited for, because a large fleet always has some such members.
     */
    private boolean isHealthDecided(Survey survey) {
        Set<String> undecided = new TreeSet<>(switched);
        survey.targets().forEach((member, report) -> {
            if (report.is(Report.Flag.SUSPECT)) {
                undecided.add(member);
            } else if (report.state().hasPassedGate() || report.state() == Report.State.STAGED) {
                undecided.remove(member);
            }
        });
        if (!awaitingHealth.isEmpty() && awaitingHealthStep == stepCount - 1) {
            undecided.removeIf(member -> !awaitingHealth.contains(member) && !hasMissedSeveralSurveys(member));
        }
        awaitingHealth = undecided;
        awaitingHealthStep = stepCount;
        return undecided.isEmpty();
    }

    private boolean hasMissedSeveralSurveys(String member) {
        Silence silence = silences.get(member);
        return silence != null && silence.surveys() > 1;
    }

    private void openWave(int number, List<String> members) {
        waveNumber = number;
        waveEndNanos = OptionalLong.empty();
        waveMembers.clear();
        waveMembers.addAll(members);
        unfinishedInWave.clear();
        unfinishedInWave.addAll(members);
    }

    /** Whether too few members outside the wave respond. A member's silence is then no evidence against the version. */
    private boolean isDriverCutOff(Strategy.Gate gate, Targets targets, Survey survey) {
        int responding = (int) survey.targets().keySet().stream()
                .filter(member -> !unfinishedInWave.contains(member))
                .count();
        return !gate.enoughRespond(responding, targets.knownCount() - unfinishedInWave.size());
    }

    /**
     * Whether a silent deployer might have taken over, with the silent targets as its quorum. Their silence must then
     * not count as a failure, because an abort would undo that deployer's rollout.
     */
    private boolean mayHaveSuccessor(Quorum quorum, Survey survey) {
        return isAnyDeployerSilent(survey) && quorum.ofOtherPartition().mayTakeOver();
    }

    private boolean isAnyDeployerSilent(Survey survey) {
        return deployers.stream()
                .anyMatch(deployer -> survey.reports().keySet().stream().noneMatch(deployer::equalsIgnoreCase));
    }

    /** The targets that would still obey a former driver. */
    private static List<String> obeyingFormerDriver(Survey survey) {
        return survey.membersWhere(report -> report.state().isTarget() && report.is(Report.Flag.FORMER_DRIVER));
    }

    /** The recorded failures, plus the failures that {@code members} report in the survey. */
    static List<Failure> failuresWithReported(Generation head, List<String> members, Survey survey) {
        Map<String, Failure> failures = recordedFailures(head);
        survey.reports().forEach((member, report) -> {
            if (members.contains(member)) {
                addFailure(
                        failures,
                        new Failure(member, head.progress().waves().count(), report.detail(), report.output()));
            }
        });
        return List.copyOf(failures.values());
    }

    private static Map<String, Failure> recordedFailures(Generation head) {
        Map<String, Failure> failures = new LinkedHashMap<>();
        head.progress().failures().forEach(failure -> failures.put(failure.member(), failure));
        return failures;
    }

    private List<Failure> detectFailures(long nowNanos, Generation head, Survey survey) {
        Map<String, Failure> failures = recordedFailures(head);
        Set<String> silent = new TreeSet<>(unfinishedInWave);
        silent.addAll(survey.membersIn(Report.State.BEHIND));
        silent.addAll(obeyingFormerDriver(survey));
        switched.stream()
                .filter(member -> !survey.reports().containsKey(member))
                .forEach(silent::add);
        survey.reports().forEach((member, report) -> {
            Report.State state = report.state();
            if (state == Report.State.FAILED
                    || report.is(Report.Flag.STALLED)
                    || (state == Report.State.REFUSED && unfinishedInWave.contains(member))) {
                addFailure(failures, member, report.detail(), report.output());
            } else if (state == Report.State.ACTIVATING
                    || state == Report.State.FETCHING
                    || state == Report.State.WAITING) {
                silent.remove(member);
            }
        });
        silences.keySet().retainAll(silent);
        for (String member : silent) {
            Silence silence = silences.merge(member, new Silence(nowNanos, 1), (old, _) -> old.continued());
            if (silence.hasTimedOut(nowNanos)) {
                addFailure(
                        failures,
                        member,
                        survey.reports().containsKey(member)
                                ? "did not receive the deployment's record within " + SILENCE_TIMEOUT.toSeconds() + " s"
                                : "stopped responding after it "
                                        + (switched.contains(member) ? "had switched" : "was told to activate"),
                        List.of());
            }
        }
        return List.copyOf(failures.values());
    }

    private void addFailure(Map<String, Failure> failures, String member, String detail, List<String> output) {
        addFailure(failures, new Failure(member, waveNumber, detail, output));
    }

    private static void addFailure(Map<String, Failure> failures, Failure failure) {
        if (failures.size() <= FAILURES_MAX) {
            failures.putIfAbsent(
                    failure.member(),
                    failures.size() < DETAILED_FAILURES_MAX
                            ? failure
                            : new Failure(failure.member(), failure.wave(), "", List.of()));
        }
    }

    private static Progress stopAfterFailure(Generation head, Targets targets, List<Failure> failures) {
        Progress.Phase phase =
                head.intent().strategy().gate().rollsBack() ? Progress.Phase.ABORTED : Progress.Phase.FAILED;
        return head.progress().step(phase, head.progress().waves().closed(), targets, failures);
    }

    /**
     * Starts the migration or the next wave, or holds or ends the rollout, if due. Call only if no member of the wave
     * is unfinished, and enough targets respond.
     */
    private Optional<Progress> advance(
            long nowNanos, Generation head, Survey survey, Targets targets, List<Failure> failures) {
        Progress progress = head.progress();
        Strategy strategy = head.intent().strategy();
        Map<String, Report> unfinished = survey.targets();
        failures.forEach(failure -> unfinished.remove(failure.member()));
        List<Report> passed = unfinished.values().stream()
                .filter(report -> report.state().hasPassedGate())
                .toList();
        unfinished.values().removeIf(report -> report.state().hasPassedGate());
        if (unfinished.isEmpty()) {
            // Even if the canaries were the only targets, a manual rollout waits for its promotion.
            if (!passed.isEmpty()
                    && waveNumber > 0
                    && strategy.manual()
                    && !progress.waves().promoted()) {
                return Optional.of(
                        progress.step(Progress.Phase.HELD, progress.waves().closed(), targets, failures));
            }
            if (bakeStartNanos.isEmpty()) {
                bakeStartNanos = OptionalLong.of(nowNanos);
            }
            if ((!passed.isEmpty()
                            && nowNanos - bakeStartNanos.getAsLong()
                                    < strategy.bake().toNanos())
                    || !isHealthDecided(survey)) {
                return Optional.empty();
            }
            return Optional.of(
                    passed.isEmpty()
                            ? stopAfterFailure(head, targets, failures)
                            : progress.step(
                                    Progress.Phase.COMPLETE, progress.waves().closed(), targets, failures));
        }
        if (waveEndNanos.isEmpty()) {
            waveEndNanos = OptionalLong.of(nowNanos);
        }
        List<String> staged = survey.membersIn(Report.State.STAGED).stream()
                .filter(unfinished::containsKey)
                .toList();
        boolean isStaging = waveNumber == 0 && staged.size() < unfinished.size();
        if (staged.isEmpty()
                || isStaging
                || !survey.membersIn(Report.State.ACTIVATING).isEmpty()
                || obeyingFormerDriver(survey).stream().anyMatch(unfinished::containsKey)) {
            return Optional.empty();
        }
        boolean anyChecked = survey.targets().values().stream().anyMatch(report -> report.is(Report.Flag.CHECKED));
        int canariesNeeded = progress.waves().promoted()
                ? 0
                : strategy.canary()
                        - (int) passed.stream()
                                .filter(report -> !anyChecked || report.is(Report.Flag.CHECKED))
                                .count();
        if (canariesNeeded <= 0 && strategy.manual() && !progress.waves().promoted()) {
            return Optional.of(
                    progress.step(Progress.Phase.HELD, progress.waves().closed(), targets, failures));
        }
        if (waveNumber > 0
                && nowNanos - waveEndNanos.getAsLong() < strategy.interval().toNanos()) {
            return Optional.empty();
        }
        if (!isHealthDecided(survey)) {
            return Optional.empty();
        }
        Migration migration = progress.migration();
        if (migration.state() == Migration.State.PLANNED) {
            migration = migration.member().isEmpty()
                    ? migration.withPlannedRun(survey, targets, migration.run())
                    : migration;
            if (!migration.member().isEmpty()) {
                return Optional.of(progress.step(Progress.Phase.RUNNING, progress.waves(), targets, failures)
                        .with(migration.withState(Migration.State.RUNNING)));
            }
        }
        return Optional.of(progress.step(
                        Progress.Phase.RUNNING, startWave(head, survey, staged, canariesNeeded), targets, failures)
                .with(migration.withState(Migration.State.DONE)));
    }

    private Waves startWave(Generation head, Survey survey, List<String> staged, int canariesNeeded) {
        Strategy strategy = head.intent().strategy();
        Waves waves = canariesNeeded > 0
                ? head.progress().waves()
                : head.progress().waves().afterPromotion();
        int size = strategy.waveSize(survey.targets().size());
        List<String> members = canariesNeeded > 0
                ? WavePlanner.canaries(staged, canariesNeeded, strategy, survey)
                : WavePlanner.nextWave(staged, size, strategy, survey);
        openWave(waves.count() + 1, members);
        int limit = size == 0 && strategy.bySite() ? Math.max(waves.limit(), members.size()) : size;
        return waves.withNextWave(head.id(), members, canariesNeeded <= 0 && limit == 0, limit);
    }
}
