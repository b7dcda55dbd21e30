package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.ChaosBench.Outcome;
import dev.banyan.bench.chaos.check.Checker;
import dev.banyan.bench.chaos.check.Verdict;
import dev.banyan.bench.chaos.cluster.Build;
import dev.banyan.bench.chaos.cluster.Cluster;
import dev.banyan.bench.chaos.cluster.Node;
import dev.banyan.bench.chaos.cluster.Period;
import dev.banyan.bench.chaos.fault.FaultInjector;
import dev.banyan.bench.chaos.fault.FaultPlan;
import dev.banyan.bench.chaos.fault.PlannedFault;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Recorder;
import dev.banyan.bench.chaos.workload.Workloads;
import dev.banyan.bench.fleet.LogSummary;
import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Performs a chaos run: sets up the nodes, injects faults under load, awaits convergence, runs final operations, and checks the history. */
final class ChaosRun {
    private static final Duration FORMATION_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** The elapsed and the planned seconds of fault injection, and a description of the current phase. */
    record Progress(int done, int total, String what) {}

    /**
     * @param pids the process IDs of the nodes
     * @param outcome null until the run has ended
     */
    record Status(
            Progress progress, List<Long> pids, @Nullable Outcome outcome) {}

    private final Assignment assignment;
    private final ChaosOptions options;
    private final Path directory;
    private final Recorder recorder;
    private final Period faultPeriod = new Period();
    private final Cluster cluster;
    private final Workloads workloads;
    private volatile Progress progress;
    private volatile @Nullable Outcome outcome;
    private CompletableFuture<Void> completion = new CompletableFuture<>();

    private ChaosRun(Assignment assignment) throws IOException {
        this.assignment = assignment;
        options = assignment.options();
        directory = Path.of(assignment.directory());
        recorder = new Recorder(new HistoryFile(directory.resolve("history.txt"))::append);
        cluster = new Cluster(assignment.testbed(), assignment.build(), options.steady() > 0, directory, recorder);
        workloads = new Workloads(cluster, recorder, faultPeriod, options.seed());
        progress = new Progress(0, (int) options.seconds(), "setting up the nodes");
    }

    /** Starts a run on its own thread. */
    static ChaosRun start(Assignment assignment) throws IOException {
        ChaosRun run = new ChaosRun(assignment);
        run.completion = Parallel.start("run", () -> run.outcome = run.run());
        return run;
    }

    /** @throws BenchException if the run itself has failed; failures of the nodes are in the report */
    Status status() {
        if (completion.isDone()) {
            Parallel.join(List.of(completion));
        }
        return new Status(
                progress,
                cluster.nodesAndGuest().stream()
                        .flatMap(node -> node.pid().stream())
                        .toList(),
                outcome);
    }

    private Outcome run() throws IOException {
        setUp();
        injectFaultsAndAwaitWorkloads();
        recorder.add("", new Incident.Healed());
        long healedAt = recorder.now();
        Verdict verdict = awaitConvergence();
        Optional<Double> convergenceSeconds =
                verdict.pending() ? Optional.empty() : Optional.of((recorder.now() - healedAt) / 1e3);
        if (!verdict.pending()) {
            showPhase("performing the last operations");
            workloads.finish();
            verdict = awaitConvergence();
        }
        return outcome(verdict, convergenceSeconds);
    }

    private void setUp() throws IOException {
        if (options.restrictsTopics()) {
            cluster.restrictTopics();
        }
        cluster.setUp();
        Await.value(
                FORMATION_TIMEOUT,
                TICK,
                workloads::formationProblem,
                Optional::isEmpty,
                problem -> "the nodes formed no cluster, even without faults; " + problem.orElseThrow());
        List<Node> neverRestarted = FaultPlan.steadyNodes(options.nodes(), options.steady()).stream()
                .map(cluster.nodes()::get)
                .toList();
        workloads.start(neverRestarted);
    }

    private void injectFaultsAndAwaitWorkloads() {
        Set<FaultKind> kinds = EnumSet.allOf(FaultKind.class);
        kinds.retainAll(options.faults());
        kinds.removeAll(assignment.unavailable().keySet());
        FaultInjector injector = new FaultInjector(cluster, recorder, faultPeriod, kinds);
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        AtomicInteger essentialFaultsLeft = new AtomicInteger();
        for (List<PlannedFault> sequence :
                FaultPlan.of(options.seed(), options.nodes(), options.steady(), options.duration(), kinds)) {
            int essentialFaultCount = FaultPlan.essentialCount(sequence);
            essentialFaultsLeft.addAndGet(essentialFaultCount);
            tasks.add(Parallel.start("faults", () -> {
                injector.run(sequence.subList(0, essentialFaultCount));
                essentialFaultsLeft.addAndGet(-essentialFaultCount);
                injector.run(sequence.subList(essentialFaultCount, sequence.size()));
            }));
        }
        Build upgrade = assignment.upgrade();
        if (upgrade != null) {
            tasks.add(Parallel.start("upgrade", () -> upgrade(upgrade)));
        }
        long start = recorder.now();
        for (long seconds = 0;
                seconds < options.seconds() || essentialFaultsLeft.get() > 0;
                seconds = (recorder.now() - start) / 1000) {
            progress = new Progress(Math.min((int) seconds, progress.total()), progress.total(), "injecting faults");
            superviseAndPause(tasks);
        }
        progress = new Progress(progress.total(), progress.total(), "ending the faults");
        faultPeriod.end();
        Parallel.join(tasks);
        while (workloads.anyRunning()) {
            showPhase(describeUnfinishedWork());
            superviseAndPause(List.of());
        }
        workloads.throwIfFailed();
        restartExited();
    }

    private String describeUnfinishedWork() {
        String featuresWithoutSuccess = Stream.of(Feature.values())
                .filter(feature -> !recorder.hasSucceeded(feature))
                .map(Feature::toString)
                .collect(Collectors.joining(", "));
        return featuresWithoutSuccess.isEmpty()
                ? "waiting for the running operations"
                : "waiting for a first success of " + featuresWithoutSuccess;
    }

    private void superviseAndPause(List<CompletableFuture<Void>> tasks) {
        Parallel.join(tasks.stream().filter(CompletableFuture::isDone).toList());
        workloads.throwIfFailed();
        restartExited();
        Pause.of(TICK);
    }

    /** Restarts the nodes that have exited, as a service manager would. The exit still counts as a violation. */
    private void restartExited() {
        for (Node node : cluster.nodes()) {
            if (node.processLock().tryLock()) {
                try {
                    node.start();
                } finally {
                    node.processLock().unlock();
                }
            }
        }
    }

    /** Upgrades the nodes one by one, from 25% to 75% of the run's duration, or later on a slow machine. */
    private void upgrade(Build next) {
        faultPeriod.sleepUnlessEnded(options.duration().dividedBy(4));
        for (Node node : cluster.nodes()) {
            long due = recorder.now() + options.duration().toMillis() / 2 / options.nodes();
            node.processLock().lock();
            try {
                node.upgrade(next);
            } finally {
                node.processLock().unlock();
            }
            cluster.setGuestBuild(next);
            faultPeriod.sleepUnlessEnded(Duration.ofMillis(due - recorder.now()));
        }
    }

    private Verdict awaitConvergence() throws IOException {
        showPhase("waiting for the nodes to converge");
        long deadline = recorder.now() + options.settleSeconds() * 1000;
        while (true) {
            workloads.observe();
            workloads.throwIfFailed();
            restartExited();
            Pause.of(TICK);
            long start = recorder.now();
            Verdict verdict = Checker.check(history(), EnumSet.allOf(Feature.class));
            if (!verdict.pending() || recorder.now() > deadline) {
                return verdict;
            }
            // Pause longer after a slow check, because the nodes need the processors more than the checker does.
            Pause.of(TICK.plusMillis(2 * (recorder.now() - start)));
        }
    }

    private void showPhase(String what) {
        progress = new Progress(progress.done(), progress.total(), what);
    }

    private History history() {
        return new History(cluster.nodes().stream().map(Node::name).toList(), recorder.events());
    }

    private Outcome outcome(Verdict verdict, Optional<Double> convergenceSeconds) {
        History history = history();
        ChaosReport report = new ChaosReport(
                options.seed(),
                options.nodes(),
                options.seconds(),
                history.all(Operation.class).size(),
                verdict.violations(),
                verdict.promises(),
                RunStatistics.workloads(history),
                RunStatistics.faults(history, options.faults(), assignment.unavailable()),
                assignment.upgrade() == null
                        ? null
                        : history.all(Incident.Upgraded.class).size(),
                RunStatistics.usage(history),
                convergenceSeconds.orElse(null),
                LogSummary.of(directory.resolve("logs")),
                options.keep() ? directory.toString() : null);
        List<String> diagnosis =
                report.violations().isEmpty() ? List.of() : RunStatistics.diagnosis(history, directory.resolve("logs"));
        return new Outcome(report, diagnosis, Timeline.page(history, report, assignment.commandLine()));
    }
}
