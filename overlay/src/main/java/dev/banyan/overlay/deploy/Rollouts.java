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

    private record Run(String name, Generation started, Driver driver) {}

    private final DeployContext context;
    private final MemberSurveys surveys;
    private final Map<String, Run> runs = new ConcurrentHashMap<>();

    Rollouts(DeployContext context, MemberSurveys surveys) {
        this.context = context;
        this.surveys = surveys;
    }

    /** Any thread. */
    boolean drives(String name) {
        return runs.containsKey(name);
    }

    /** Records the result of a command, and drives it if necessary. */
    void start(String name, Generation generation) {
        Run run = new Run(name, generation, new Driver());
        if (generation.phase().isDriven()) {
            // Before the record is written, so that no survey finds the rollout without a driver.
            runs.put(name, run);
            context.thread().execute(() -> poll(run));
        }
        write(name, generation);
    }

    private void write(String name, Generation generation) {
        context.records()
                .write(context.host().group(), name, context.trusted(name).with(generation));
        Progress progress = generation.progress();
        LOG.info(
                "generation {} of {}: {}, wave {}, {} failed",
                generation.intent().number(),
                name,
                progress.phase(),
                progress.waves().count(),
                progress.failures().size());
    }

    private Optional<Generation> driven(Run run) {
        return context.trusted(run.name())
                .head()
                .filter(head -> run.equals(runs.get(run.name())) && head.isDrivenAs(run.started()));
    }

    private void poll(Run run) {
        Generation head = driven(run).orElse(null);
        if (head == null) {
            runs.remove(run.name(), run);
            return;
        }
        var unused = surveys.ask(MemberSurveys.probe(run.name(), head, false))
                .thenAcceptAsync(
                        survey -> driven(run)
                                .ifPresent(now -> run.driver()
                                        .step(context.host().nowNanos(), now, survey)
                                        .ifPresent(next -> write(run.name(), now.with(next)))),
                        context.thread())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        context.thread()
                                .later(MemberSurveys.interval(context.host()).toNanos(), () -> poll(run));
                    } else if (runs.remove(run.name(), run) && !context.thread().isStopped()) {
                        LOG.error(
                                "the rollout of {} has paused; resume it on this or another node", run.name(), failure);
                    }
                });
    }
}
