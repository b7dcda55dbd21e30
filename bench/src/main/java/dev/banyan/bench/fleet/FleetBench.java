package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Ports;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.Machine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the phases of {@code bench fleet}. After a failure, the rest run only if the fleet forms one tree. */
public final class FleetBench {
    private final FleetOptions options;
    private final Watcher watcher;
    private final Layout layout;
    private final List<FleetReport.Result> results = new ArrayList<>();
    /** The selected phases that cannot run, with the reasons. */
    private final Map<Phase, String> skipped = new HashMap<>();

    /** Creates a benchmark that can run once. */
    public FleetBench(FleetOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
        this.layout = Layout.of(options.nodes(), options.phases().contains(Phase.DURABLE));
    }

    /**
     * Runs the fleet, and ends all its processes.
     *
     * @throws BenchException if the fleet cannot be set up; failures of phases are in the report
     */
    public FleetReport run() {
        Capacity.neededBy(options, layout).requireWithin(Capacity.available(options.directory()));
        if (!options.nodes().edges()) {
            skipped.put(Phase.CORE, "there are no edge nodes");
        }
        Optional<HostNetwork> network = createNetworkIfNeeded();
        try (Ports ports = new Ports();
                RunDirectory directory = new RunDirectory(
                        options.directory(),
                        "fleet",
                        options.keep(),
                        network.map(HostNetwork::namespaces).orElse(List.of()));
                Harness harness = new Harness(directory, directory.directory("logs"))) {
            Processes processes = new Processes(
                    options, harness, network, new NodeConfigs(options, layout, directory, network, ports));
            watcher.note(
                    "the logs are in " + directory.directory("logs") + (options.keep() ? "" : " until the run ends"));
            Fleet fleet = new Fleet(layout, processes, options.timeout(), watcher, this::showProgress);
            options.phases().forEach(phase -> run(phase, fleet, harness, directory, network));
            watcher.progress(results.size(), results.size(), "stopping the nodes and removing their files");
            return report(fleet, directory, network.isPresent());
        } finally {
            network.ifPresent(HostNetwork::close);
        }
    }

    /**
     * Creates the network namespaces for the partition phase, or marks that phase as skipped if it cannot run. This
     * precedes all phases, because a node cannot change its address later.
     */
    private Optional<HostNetwork> createNetworkIfNeeded() {
        if (!options.phases().contains(Phase.PARTITION)) {
            return Optional.empty();
        }
        if (options.nodes().standalone()) {
            skipped.put(
                    Phase.PARTITION,
                    "the admin API of a standalone node is not reachable from outside its network namespace");
            return Optional.empty();
        }
        try {
            return Optional.of(new HostNetwork(2));
        } catch (BenchException e) {
            skipped.put(Phase.PARTITION, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private void showProgress(String what) {
        watcher.progress(
                results.size(),
                options.phases().size(),
                List.copyOf(options.phases()).get(results.size()) + ": " + what);
    }

    private void run(Phase phase, Fleet fleet, Harness harness, RunDirectory directory, Optional<HostNetwork> network) {
        Findings findings = new Findings();
        double startedAt = fleet.now();
        FleetReport.Status status = FleetReport.Status.SKIPPED;
        String reason = skipped.get(phase);
        if (reason == null) {
            boolean wasOneTree = false;
            try {
                showProgress("starting");
                if (phase != Phase.TREE) {
                    // Restart any JVMs that a failed phase has left stopped.
                    fleet.start(layout.jvms());
                    fleet.awaitOneTree();
                    wasOneTree = true;
                }
                phaseAction(phase, fleet, directory, network).accept(findings);
                status = FleetReport.Status.PASSED;
            } catch (BenchException e) {
                harness.requireNotEnded();
                status = FleetReport.Status.FAILED;
                reason = (wasOneTree || phase == Phase.TREE ? "" : "before the phase: ") + e.getMessage();
                if (!wasOneTree) {
                    options.phases().forEach(later -> skipped.putIfAbsent(later, "the fleet is not one tree"));
                }
            }
        }
        FleetReport.Result result = findings.result(phase, status, startedAt, reason);
        results.add(result);
        watcher.note(phase + " " + status + ": " + String.join("; ", result.lines()));
    }

    private Consumer<Findings> phaseAction(
            Phase phase, Fleet fleet, RunDirectory directory, Optional<HostNetwork> network) {
        FeaturePhases features = new FeaturePhases(fleet, options, directory);
        FaultPhases faults = new FaultPhases(fleet, options, directory);
        return switch (phase) {
            case TREE -> features::runTree;
            case MEMBERS -> features::runMembers;
            case FILE -> features::runFile;
            case TOPIC -> features::runTopic;
            case STATE -> features::runState;
            case DEPLOY -> new DeployPhase(fleet, directory, options.fileBytes())::run;
            case IDLE -> features::runIdle;
            case DURABLE -> new DurablePhase(fleet)::run;
            case KILL -> faults::runKill;
            case CORE -> faults::runCoreOutage;
            case RESTART ->
                findings -> {
                    fleet.kill(layout.jvms());
                    features.runTree(findings);
                };
            case PARTITION -> findings -> faults.runPartition(network.orElseThrow(), findings);
        };
    }

    private FleetReport report(Fleet fleet, RunDirectory directory, boolean usesNamespaces) {
        List<String> seeds = Layout.nodesOf(layout.of(Layout.Kind.SEEDS));
        Timeline timeline = fleet.timeline();
        return new FleetReport(
                Machine.current(),
                new FleetReport.Setup(options.nodes(), layout.jvms().size(), usesNamespaces, options.fileBytes()),
                List.copyOf(results),
                timeline.socketPeak(Snapshot.without(Layout.nodesOf(layout.jvms()), seeds))
                        .orElse(null),
                timeline.socketPeak(seeds).orElse(null),
                LogSummary.of(directory.directory("logs")),
                options.keep() ? directory.root().toString() : null,
                timeline.census(),
                timeline.cpu());
    }
}
