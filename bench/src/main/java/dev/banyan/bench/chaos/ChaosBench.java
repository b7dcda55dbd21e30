package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.cluster.Build;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Testbed;
import dev.banyan.bench.harness.AdminClient;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.harness.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs {@code bench chaos}: prepares the machine, starts a {@link ChaosRun} in a worker process, awaits it, and cleans up. */
public final class ChaosBench {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(5);

    /**
     * The result of a run.
     *
     * @param diagnosis the lines that the text report adds after a violation
     * @param page the report in HTML, with a timeline
     */
    public record Outcome(ChaosReport report, List<String> diagnosis, String page) {}

    private final ChaosOptions options;
    private final Watcher watcher;

    /** Creates a benchmark that can run once. */
    public ChaosBench(ChaosOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /**
     * Runs the nodes, and ends all their processes.
     *
     * @param commandLine the command that started the run, shown in the HTML report
     * @throws BenchException if the run cannot be set up; violations are in the report
     */
    public Outcome run(String commandLine) {
        // Open the nodes' mirrors to all users: a mirror cannot identify the user of a client in another network
        // namespace. The build to upgrade from gets no such option: 0.3.0 lacks the setting, and serves everyone.
        Build testedBuild = build(options.build(), List.of("--set", "banyan.mirror.users=[\"*\"]"));
        Build initialBuild = options.upgradeFrom() != null ? build(options.upgradeFrom(), List.of()) : testedBuild;
        try (Facilities facilities = new Facilities(options.nodes() + 1, options.faults());
                RunDirectory directory =
                        new RunDirectory(options.directory(), "chaos", options.keep(), facilities.namespaces());
                Harness harness = new Harness(directory, directory.root())) {
            Testbed testbed = facilities.probeTestbed(directory.directory("probe"));
            options.requireFaults(facilities.unavailable());
            facilities
                    .unavailable()
                    .forEach((kind, reason) -> watcher.note("the fault " + kind + " cannot run: " + reason));
            Cluster.whyNoNat(testbed).ifPresent(reason -> watcher.note("no site is behind NAT: " + reason));
            watcher.note("seed " + options.seed() + "; the logs are in " + directory.directory("logs")
                    + (options.keep() ? "" : " until the run ends"));
            Assignment assignment = new Assignment(
                    options,
                    testbed,
                    facilities.unavailable(),
                    initialBuild,
                    options.upgradeFrom() != null ? testedBuild : null,
                    directory.root().toString(),
                    commandLine);
            // The run needs a separate process, which can enter the namespaces of the nodes' network.
            Jvm jvm = Jvm.plain(
                    Jvm.C1_ONLY, "-XX:+UseSerialGC", "-Xmx2g", AdminClient.HOST_OPTION, AdminClient.KEEP_ALIVE_OPTION);
            return awaitOutcome(
                    harness.startWorker("run", jvm.on(facilities.commandPrefix()), () -> ChaosRun.start(assignment)),
                    directory);
        }
    }

    private Outcome awaitOutcome(Worker<ChaosRun> run, RunDirectory directory) {
        while (true) {
            ChaosRun.Status status =
                    run.measure(ChaosRun::status, STATUS_TIMEOUT).value();
            List<Long> pids = new ArrayList<>(status.pids());
            pids.add(run.process().pid());
            directory.setProcesses(pids);
            Outcome outcome = status.outcome();
            if (outcome != null) {
                return outcome;
            }
            ChaosRun.Progress progress = status.progress();
            watcher.progress(progress.done(), progress.total(), progress.what());
            Pause.of(POLL);
        }
    }

    private static Build build(@Nullable Path directory, List<String> nodeOptions) {
        return new Build(directory == null ? Installation.current() : Installation.in(directory), nodeOptions);
    }
}
