package dev.banyan.overlay.deploy;

import dev.banyan.overlay.deploy.core.Driver;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Progress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link Driver} for each rollout that this node has started or resumed since it joined the group. On the {@link DeployThread}. */
final class Rollouts {
    private static final Logger LOG = LoggerFactory.getLogger(Rollouts.class);

    /** A rollout can be held for days, so its members are queried less often then. */
    private static final int HELD_SLOWDOWN = 5;

    private record Run(DeploymentKey key, Generation started, Driver driver) {}

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Map<DeploymentKey, Run> runs = new ConcurrentHashMap<>();

    Rollouts(DeployContext context, MemberSurveys surveys) {
        this.context = context;
        this.surveys = surveys;
    }

    /** Any thread. */
    boolean drives(DeploymentKey key) {
        return runs.containsKey(key);
    }

    /** Records the result of a command, and drives it if necessary. */
    void start(DeploymentKey key, Generation generation) {
        Run run = new Run(key, generation, new Driver());
        Run previous = runs.get(key);
        if (generation.phase().isWatched()) {
            // Before the record is written, so that no survey finds the rollout without a driver.
            runs.put(key, run);
            context.thread().execute(() -> poll(run));
        }
        try {
            write(key, generation);
        } catch (RuntimeException e) {
            // The command has failed, so the rollout that it would have superseded continues.
            if (previous != null) {
                runs.replace(key, run, previous);
            }
            throw e;
        }
    }

    private void write(DeploymentKey key, Generation generation) {
        context.records()
                .write(context.host().group(), key, context.trusted(key).with(generation));
        Progress progress = generation.progress();
        LOG.info(
                "generation {} of {}: {}, wave {}, {} failed",
                generation.intent().number(),
                key,
                progress.phase(),
                progress.waves().count(),
                progress.failures().size());
    }

    private Optional<Generation> driven(Run run) {
        return context.trusted(run.key())
                .head()
                .filter(head -> run.equals(runs.get(run.key())) && head.isDrivenAs(run.started()));
    }

    private void poll(Run run) {
        Generation head = driven(run).orElse(null);
        if (head == null) {
            runs.remove(run.key(), run);
            return;
        }
        var unused = surveys.ask(MemberSurveys.probe(run.key(), head, false))
                .thenAcceptAsync(
                        survey -> driven(run)
                                .ifPresent(now -> run.driver()
                                        .step(context.host().nowNanos(), now, survey)
                                        .ifPresent(next -> write(run.key(), now.with(next)))),
                        context.thread())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        context.thread()
                                .later(
                                        MemberSurveys.interval(context.host()).toNanos()
                                                * (head.phase().isDriven() ? 1 : HELD_SLOWDOWN),
                                        () -> poll(run));
                    } else if (runs.remove(run.key(), run) && !context.thread().isStopped()) {
                        LOG.error(
                                "the rollout of {} has paused; resume it on this or another node", run.key(), failure);
                    }
                });
    }
}
