package dev.banyan.overlay.deploy;

import dev.banyan.overlay.RolloutTakeover;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.common.DeployMessages;
import dev.banyan.overlay.deploy.common.DeployThread;
import dev.banyan.overlay.deploy.common.MemberSurveys;
import dev.banyan.overlay.deploy.core.Driver;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Position;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Standby;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs a {@link Driver} for each unfinished rollout that this node drives and, on a deployer, a {@link Standby} for every other
 * unfinished rollout. Confined to the {@link DeployThread}, unless a method states otherwise.
 */
final class Rollouts {
    private static final Logger LOG = LoggerFactory.getLogger(Rollouts.class);

    /** Multiplies the survey interval while a rollout is held or paused, which can last for days. */
    private static final int AWAITING_OPERATOR_SLOWDOWN = 5;

    /** The number of takeovers that are kept for the event log. */
    private static final int TAKEOVERS_MAX = 64;

    /** The number of generations for which the members' waves are kept. */
    private static final int WAVE_HISTORIES_MAX = 256;

    private record DrivenRollout(DeploymentKey key, Generation initialGeneration, Driver driver) {}

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Map<DeploymentKey, DrivenRollout> drivenRollouts = new ConcurrentHashMap<>();
    private final Map<DeploymentKey, Standby> standbys = new HashMap<>();
    private final Map<String, Map<String, Integer>> wavesByGeneration =
            Collections.synchronizedMap(new BoundedMap<>(WAVE_HISTORIES_MAX));

    private final Consumer<String> recordsListener = this::recordsChanged;
    private volatile boolean isWatching;
    private volatile List<RolloutTakeover> takeovers = List.of();

    Rollouts(DeployContext context, MemberSurveys surveys) {
        this.context = context;
        this.surveys = surveys;
    }

    /**
     * Starts to watch for rollouts without a driver, once this node has attached to the tree and any damaged records on
     * its disk have been replaced (or the wait for that has timed out). May be called on any thread.
     */
    void watch(CompletionStage<?> attached) {
        context.records().listen(context.group(), recordsListener);
        attached.runAfterBoth(context.records().damageRepaired(), () -> {
            isWatching = true;
            context.records().trustedNames(context.group()).forEach(this::recordsChanged);
        });
    }

    /** May be called on any thread. */
    void stop() {
        context.records().unlisten(context.group(), recordsListener);
    }

    /** May be called on any thread. */
    boolean drives(DeploymentKey key) {
        return drivenRollouts.containsKey(key);
    }

    /** The last takeovers in which this node took part, oldest first. May be called on any thread. */
    List<RolloutTakeover> takeovers() {
        return takeovers;
    }

    /** See {@link MemberWaves#byMember}. May be called on any thread. */
    Map<String, Integer> waves(String generationId) {
        return wavesByGeneration.getOrDefault(generationId, Map.of());
    }

    private void writeStep(DeploymentKey key, Generation head, Generation next, Survey survey) {
        int wave = next.progress().waves().count();
        if (wave > head.progress().waves().count()) {
            Map<String, Integer> waves = new TreeMap<>(waves(next.id()));
            survey.relativeTo(head).targets().forEach((member, report) -> {
                if (!report.state().hasPassedGate() && next.isInOpenWave(member)) {
                    waves.putIfAbsent(member, wave);
                }
            });
            wavesByGeneration.put(next.id(), Collections.unmodifiableMap(waves));
        }
        writeGeneration(key, next);
    }

    /** Writes a generation to this node's record, and starts to drive its rollout if the rollout needs a driver. */
    void writeAndDrive(DeploymentKey key, Generation generation) {
        DrivenRollout previous = drivenRollouts.get(key);
        // Start driving before the record is written, so that no survey finds the rollout without a driver.
        Optional<DrivenRollout> rollout =
                generation.phase().needsDriver() ? Optional.of(startDriving(key, generation)) : Optional.empty();
        try {
            writeGeneration(key, generation);
        } catch (RuntimeException e) {
            // The generation was not recorded, so the rollout that it would have superseded, if any, continues.
            rollout.ifPresent(_ -> drivenRollouts.compute(key, (_, _) -> previous));
            throw e;
        }
    }

    private DrivenRollout startDriving(DeploymentKey key, Generation generation) {
        DrivenRollout rollout = new DrivenRollout(key, generation, new Driver(deployers()));
        drivenRollouts.put(key, rollout);
        standbys.remove(key);
        context.thread().execute(() -> poll(rollout));
        return rollout;
    }

    private Set<String> deployers() {
        return Set.copyOf(context.settings().from());
    }

    private void writeGeneration(DeploymentKey key, Generation generation) {
        context.records().write(context.group(), key, context.trusted(key).with(generation));
        Progress progress = generation.progress();
        int failed = progress.failures().size();
        boolean isRoutineStep =
                progress.phase() == Progress.Phase.RUNNING && progress.turn().step() > 0 && failed == 0;
        LOG.atLevel(isRoutineStep ? Level.DEBUG : Level.INFO)
                .log(
                        "generation {} of {}: {}{}",
                        generation.intent().number(),
                        key,
                        progress.phase(),
                        failed == 0
                                ? ""
                                : ", " + failed + " failed by wave "
                                        + progress.waves().count());
    }

    private Optional<Generation> headIfStillDriven(DrivenRollout rollout) {
        return context.trusted(rollout.key())
                .head()
                .filter(head -> rollout.equals(drivenRollouts.get(rollout.key()))
                        && head.hasSameDriverAs(rollout.initialGeneration()));
    }

    private void poll(DrivenRollout rollout) {
        Generation head = headIfStillDriven(rollout).orElse(null);
        if (head == null) {
            if (drivenRollouts.remove(rollout.key(), rollout)) {
                reportIfTakenOver(rollout);
            }
            startStandbyIfNeeded(rollout.key(), false);
            return;
        }
        long askedNanos = System.nanoTime();
        var _ = surveys.ask(MemberSurveys.probe(rollout.key(), head, false))
                .thenAcceptAsync(
                        survey -> headIfStillDriven(rollout)
                                .filter(_ -> isFresh(askedNanos))
                                .ifPresent(currentHead -> rollout.driver()
                                        .step(context.nowNanos(), currentHead, survey)
                                        .ifPresent(next ->
                                                writeStep(rollout.key(), currentHead, currentHead.with(next), survey))),
                        context.thread())
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure == null) {
                                context.thread()
                                        .schedule(
                                                MemberSurveys.interval(context.host())
                                                                .toNanos()
                                                        * (head.phase().isAdvancing() ? 1 : AWAITING_OPERATOR_SLOWDOWN),
                                                () -> poll(rollout));
                            } else if (drivenRollouts.remove(rollout.key(), rollout)) {
                                LOG.error(
                                        "cannot drive the rollout of {}; another deployer takes over, or this node tries again",
                                        rollout.key(),
                                        failure);
                                startStandbyIfNeeded(rollout.key(), true);
                            }
                        },
                        context.thread());
    }

    /**
     * Whether a survey is recent enough to act on: after a pause of this process, it may predate a takeover. Uses
     * {@link System#nanoTime}, because {@code context.nowNanos()} does not advance during such pauses.
     */
    private static boolean isFresh(long askedNanos) {
        return System.nanoTime() - askedNanos < Standby.TAKEOVER_DELAY.toNanos();
    }

    private void reportIfTakenOver(DrivenRollout rollout) {
        context.trusted(rollout.key())
                .find(rollout.initialGeneration().id())
                .filter(recorded -> recorded.progress().turn().isTakeover()
                        && !recorded.progress().turn().driver().equals(context.self()))
                .ifPresent(recorded -> reportTakeover(rollout.key(), recorded, context.self()));
    }

    private void reportTakeover(DeploymentKey key, Generation generation, String formerDriver) {
        String driver = generation.progress().turn().driver();
        long number = generation.intent().number();
        if (driver.equals(formerDriver)) {
            LOG.info("{} has resumed generation {} of {}", driver, number, key);
        } else {
            LOG.warn("{} has taken over generation {} of {} from {}", driver, number, key, formerDriver);
        }
        takeovers = Stream.concat(
                        takeovers.stream(),
                        Stream.of(new RolloutTakeover(Instant.now(), key.encoded(), number, formerDriver, driver)))
                .skip(takeovers.size() == TAKEOVERS_MAX ? 1 : 0)
                .toList();
    }

    private void recordsChanged(String name) {
        if (isWatching && context.records().isDeployer()) {
            context.thread()
                    .coalesce(
                            List.of(this, name),
                            Duration.ZERO,
                            () -> context.trusted(name)
                                    .keySet()
                                    .forEach(environment ->
                                            startStandbyIfNeeded(new DeploymentKey(name, environment), false)));
        }
    }

    private Optional<Generation> headNeedingDriver(DeploymentKey key) {
        return context.trusted(key).liveHead().filter(head -> head.phase().needsDriver());
    }

    private void startStandbyIfNeeded(DeploymentKey key, boolean hasFailedToDrive) {
        Generation head = headNeedingDriver(key).orElse(null);
        if (head != null && !drives(key) && !standbys.containsKey(key)) {
            Standby standby = new Standby(context.self(), deployers(), hasFailedToDrive);
            standbys.put(key, standby);
            boolean isOwn = head.progress().turn().driver().equals(context.self());
            context.thread().schedule(isOwn ? 0 : Standby.INTERVAL.toNanos(), () -> poll(key, standby));
        }
    }

    private void poll(DeploymentKey key, Standby standby) {
        Generation head = headNeedingDriver(key).orElse(null);
        if (head == null || !standby.equals(standbys.get(key))) {
            standbys.remove(key, standby);
            return;
        }
        long askedNanos = System.nanoTime();
        var _ = survey(key, head)
                .thenAcceptAsync(
                        survey -> headNeedingDriver(key)
                                .filter(currentHead -> standby.equals(standbys.get(key))
                                        && Position.of(currentHead).equals(Position.of(head))
                                        && isFresh(askedNanos))
                                .flatMap(currentHead -> standby.onSurvey(context.nowNanos(), currentHead, survey))
                                .ifPresent(next -> takeOver(key, head, next)),
                        context.thread())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        LOG.debug("cannot survey the members about {}", key, failure);
                    }
                    context.thread().schedule(Standby.INTERVAL.toNanos(), () -> poll(key, standby));
                });
    }

    /** Queries the driver first, and all members only if the driver does not confirm that it drives. */
    private CompletableFuture<Survey> survey(DeploymentKey key, Generation head) {
        String driver = head.progress().turn().driver();
        DeployMessages.Probe probe = MemberSurveys.probe(key, head, false).withAuthor(context.self());
        return surveys.askOnly(List.of(driver), probe)
                .thenCompose(answer -> answer.filter(survey -> survey.hasFlag(driver, Report.Flag.DRIVES))
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> surveys.ask(probe)));
    }

    private void takeOver(DeploymentKey key, Generation head, Generation next) {
        try {
            if (next.equals(head)) {
                startDriving(key, head);
            } else {
                writeAndDrive(key, next);
            }
            reportTakeover(key, next, head.progress().turn().driver());
        } catch (RuntimeException e) {
            LOG.error("cannot take over the rollout of {}; another deployer does, or this node tries again", key, e);
            standbys.remove(key);
            startStandbyIfNeeded(key, true);
        }
    }
}
