package dev.banyan.bench.cli;

import dev.banyan.bench.options.ProtocolConverter;
import dev.banyan.bench.simulate.Scenario;
import dev.banyan.bench.simulate.SimulationMetrics;
import dev.banyan.bench.simulate.SimulationPlan;
import dev.banyan.bench.simulate.SimulationRun;
import dev.banyan.bench.simulate.SimulationWorld;
import dev.banyan.bench.simulate.TreeScenario;
import dev.banyan.bench.simulate.report.Comparison;
import dev.banyan.bench.simulate.report.FlatMetrics;
import dev.banyan.bench.simulate.report.HtmlReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Progress;
import dev.banyan.tree.config.TextFile;
import dev.banyan.tree.latency.LatencyMatrix;
import dev.banyan.tree.member.BuilderProtocol;
import dev.banyan.tree.sim.SimViolation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan simulate}: runs the tree protocol on a simulated network. The output on stdout is deterministic. */
@Command(
        name = "simulate",
        description = {
            "Simulate the tree protocol with many members.",
            "Runs the tree protocol on a simulated network and prints the results. Delays are derived from"
                    + " the great-circle distances between cities or from a generated router topology (--topology), or"
                    + " read from a matrix of measured round-trip times (--rtt). The output is deterministic.",
            "The source is the root. The other members join during the first fifth of the run, within at"
                    + " most 200 s. The metrics are:",
            "  stretch   delay from the root along the tree / direct delay, at the end",
            "  compact   delay from the source along the tree / delay in a Compact Tree",
            "            planned with all delays known; up to 5000 members",
            "  stress    copies of a packet per physical link (--topology transit-stub),",
            "            otherwise copies sent per relaying member",
            "  control   bytes sent per member and virtual second, before any faults",
            "  peers     members known to the protocol, and in total, at the end",
            "  join      time from a member's start until its first parent link is open",
            "  changes   parent changes per member after the first attachment",
            "  predict   relative error of round-trip times predicted from coordinates",
            "  plain     results of NICE's published forwarding over the same clusters",
            "  mesh      results of Narada's published forwarding, over all sources",
            "  delivery  fraction of the members that receive a packet without replay",
            "  recovery  time from a parent's failure until its child has a new parent"
        },
        footer = {
            "banyan simulate --members 1000",
            "# Count the copies of a file between 3 regions of 3 zones",
            "banyan simulate --sites 3x3 --members 500",
            "# Compare the protocols at several sizes and plot the results",
            "banyan simulate --sweep 8..512 --html report.html"
        })
final class SimulateCommand extends ReportCommand implements Runnable {
    /** The generated topologies. */
    enum TopologyKind {
        /** World cities, with delays derived from great-circle distances. */
        CITIES,
        /** A generated router network in the transit-stub model of the Internet. */
        TRANSIT_STUB;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final int DEFAULT_MEMBERS = 100;
    private static final int DEFAULT_ROUTERS = 10_000;
    /** Narada is designed for small groups: its control traffic is quadratic in the number of members. */
    private static final int SWEEP_NARADA_MEMBERS_MAX = 128;

    private static final int COMPARE_FILE_BYTES_MAX = 256 << 20;

    private static final int CHURN_MEMBERS = 128;
    private static final Duration CHURN_HEARTBEAT = Duration.ofSeconds(5);
    private static final int JOIN_STORM_MEMBERS = 10_000;
    private static final Duration JOIN_STORM_DURATION = Duration.ofSeconds(60);
    private static final Duration DEFAULT_DURATION = Duration.ofSeconds(1000);
    private static final double SECOND_NANOS = 1e9;
    private static final int MEBI_SHIFT = 20;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            converter = ProtocolConverter.class,
            completionCandidates = ProtocolConverter.Names.class,
            description = "Protocol that finds nearby members: ${COMPLETION-CANDIDATES} (default: nice; with"
                    + " --sweep: nice and, up to 128 members, narada).")
    private @Nullable BuilderProtocol protocol;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Number of members (default: 100; with --rtt: one per name in the matrix). Fewer"
                    + " members use the first names; more members share locations and get an access delay"
                    + " (log-normal, median round trip 4 ms).")
    private @Nullable Integer members;

    @Mixin
    private RttOption rtt = new RttOption();

    @Option(
            names = "--source",
            paramLabel = "NAME",
            description = "Location of the source (default: that of member 0; with --rtt: the location with the"
                    + " median mean round-trip time).")
    private @Nullable String source;

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Random seed (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--fan-out",
            paramLabel = "N",
            defaultValue = "4",
            description = "Maximum number of children per member (default: ${DEFAULT-VALUE}).")
    private int fanOut;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Virtual time before any faults start, such as 90s or 20m (default: 1000s).")
    private @Nullable Duration duration;

    @Option(
            names = "--heartbeat",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Mean interval between heartbeats in NICE or refreshes in Narada, 100ms to 60s"
                    + " (default: 1s in NICE, 5s in Narada).")
    private @Nullable Duration heartbeat;

    @Option(
            names = "--topology",
            paramLabel = "NAME",
            defaultValue = "cities",
            description = "Network topology: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). Cannot be"
                    + " combined with --rtt.")
    private TopologyKind topology = TopologyKind.CITIES;

    @Option(
            names = "--routers",
            paramLabel = "N",
            description = "Number of routers for --topology transit-stub, 100 to 100000 (default: 10000).")
    private @Nullable Integer routers;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            defaultValue = "none",
            description = {
                "Fault scenario to run after --duration: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).",
                "churn: five rounds, 100 s apart, in each of which 16 members stop responding within 10 s"
                        + " (default: 128 members, heartbeat 5s). crash-N: N %% of the members crash at once."
                        + " join-storm: all members join within 10 s (default: 10000 members, duration 60s)."
                        + " partition: half of the members cannot reach the others for 60 s."
            })
    private Scenario scenario = Scenario.NONE;

    @Option(
            names = "--sweep",
            paramLabel = "N..M",
            converter = SweepConverter.class,
            description = "Run each protocol with N members, doubling the number up to M. Cannot be combined"
                    + " with --members.")
    private SweepConverter.@Nullable Sweep sweep;

    @Option(
            names = "--sites",
            paramLabel = "N[xZONES]",
            description =
                    "Instead, place the members in N labelled sites of unequal sizes, or in N regions of so many zones, send a file, and"
                            + " count the copies that cross between them.")
    private @Nullable String sites;

    @Option(
            names = "--csv",
            description = "Print the results as CSV, one line per run. Cannot be combined with --json.")
    private boolean csv;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write an HTML report with plots and all results to this file.")
    private @Nullable Path htmlFile;

    @Option(
            names = "--compare",
            paramLabel = "FILE",
            description = "Also print the differences from this earlier --json output (to stderr with --json or"
                    + " --csv). Differences do not affect the exit code.")
    private @Nullable Path compareFile;

    @Override
    public void run() {
        requireCompatibleOptions();
        if (sites != null) {
            siteSimulation(sites).run(this);
            return;
        }
        Optional<Comparison> comparison = Optional.ofNullable(compareFile).map(this::loadComparison);
        List<SimulationRun> runs = new ArrayList<>();
        for (SimulationPlan plan : validated(this::plans)) {
            runs.add(simulate(plan));
        }
        List<SimulationMetrics> metrics =
                runs.stream().map(SimulationRun::figures).toList();
        print(metrics);
        comparison.ifPresent(c -> c.lines(metrics).forEach(json || csv ? console::note : console::print));
        writeFile("--html", htmlFile, () -> HtmlReport.of(runs, "./" + commandLine()));
        runs.stream().flatMap(run -> run.violation().stream()).findFirst().ifPresent(why -> {
            throw new CommandFailedException(why);
        });
    }

    private SiteSimulation siteSimulation(String layout) {
        spec.commandLine().getParseResult().matchedOptions().stream()
                .filter(option -> !option.inherited() && !SiteSimulation.ALLOWED_OPTIONS.contains(option.longestName()))
                .findFirst()
                .ifPresent(option -> {
                    throw usageError("--sites and " + option.longestName() + " cannot be combined; omit one of them");
                });
        return validated(() -> new SiteSimulation(layout, plans().getFirst()));
    }

    private void requireCompatibleOptions() {
        if (rtt.file().isPresent() && topology != TopologyKind.CITIES) {
            throw usageError("--topology and --rtt cannot be combined; omit one of them");
        }
        if (routers != null && topology != TopologyKind.TRANSIT_STUB) {
            throw usageError("--routers requires --topology transit-stub");
        }
        if (sweep != null && members != null) {
            throw usageError("--sweep and --members cannot be combined; omit one of them");
        }
        if (json && csv) {
            throw usageError("--json and --csv cannot be combined; omit one of them");
        }
    }

    private void print(List<SimulationMetrics> metrics) {
        if (csv) {
            FlatMetrics.csv(metrics).forEach(console::print);
        } else if (json) {
            console.printJson(sweep == null ? metrics.getFirst() : Map.of("runs", metrics));
            metrics.stream()
                    .filter(f -> f.meanDelayToCompactTree() == null)
                    .forEach(f -> console.note("Compact Tree " + SimulationText.delayComparison(f)));
        } else if (sweep == null) {
            SimulationText.lines(metrics.getFirst()).forEach(console::print);
        } else {
            SimulationText.table(metrics).forEach(console::print);
        }
    }

    private SimulationRun simulate(SimulationPlan plan) {
        TreeScenario treeScenario = validated(() -> new TreeScenario(plan, world(plan)));
        long startNanos = System.nanoTime();
        String planDescription =
                plan.members() + " members with " + plan.protocol().settingName();
        String progressLabel = sweep == null ? "simulating" : "simulating " + planDescription;
        SimulationRun run;
        try (Progress progress = console.virtualTimeProgress(progressLabel, plan.endSeconds())) {
            run = treeScenario.run(progress::advanceTo);
        } catch (SimViolation violation) {
            throw new CommandFailedException(String.valueOf(violation.getMessage()), violation);
        } catch (OutOfMemoryError e) {
            throw new CommandFailedException(
                    plan.members() + " members do not fit into the heap of "
                            + (Runtime.getRuntime().maxMemory() >> MEBI_SHIFT)
                            + " MiB; simulate fewer (--members) or raise the heap (BANYAN_JAVA_OPTS=-Xmx12g)",
                    e);
        }
        String finishedLabel = sweep == null ? "simulated" : planDescription + " simulated";
        console.note(String.format(
                Locale.ROOT, finishedLabel + " in %.1f s", (System.nanoTime() - startNanos) / SECOND_NANOS));
        return run;
    }

    private List<SimulationPlan> plans() {
        List<Integer> memberCounts = sweep != null ? sweep.members() : List.of(memberCount());
        Duration runDuration =
                duration != null ? duration : scenario == Scenario.JOIN_STORM ? JOIN_STORM_DURATION : DEFAULT_DURATION;
        Duration heartbeatInterval =
                heartbeat != null ? heartbeat : scenario == Scenario.CHURN ? CHURN_HEARTBEAT : null;
        return memberCounts.stream()
                .flatMap(count -> protocols(count).stream()
                        .map(runProtocol -> new SimulationPlan(
                                runProtocol,
                                count,
                                seed,
                                fanOut,
                                runDuration,
                                Optional.ofNullable(heartbeatInterval),
                                scenario)))
                .toList();
    }

    private List<BuilderProtocol> protocols(int count) {
        if (protocol != null) {
            return List.of(protocol);
        }
        return sweep != null && count <= SWEEP_NARADA_MEMBERS_MAX
                ? List.of(BuilderProtocol.NICE, BuilderProtocol.NARADA)
                : List.of(BuilderProtocol.NICE);
    }

    private int memberCount() {
        if (members != null) {
            return members;
        }
        Optional<LatencyMatrix> matrix = rtt.matrix();
        return switch (scenario) {
            case CHURN -> CHURN_MEMBERS;
            case JOIN_STORM -> JOIN_STORM_MEMBERS;
            default -> matrix.map(LatencyMatrix::size).orElse(DEFAULT_MEMBERS);
        };
    }

    private SimulationWorld world(SimulationPlan plan) {
        Optional<LatencyMatrix> matrix = rtt.matrix();
        Optional<String> sourceLocation = Optional.ofNullable(source);
        if (matrix.isPresent()) {
            return SimulationWorld.ofMatrix(plan, matrix.get(), rtt.file().orElseThrow(), sourceLocation);
        }
        return topology == TopologyKind.TRANSIT_STUB
                ? SimulationWorld.ofTransitStub(plan, routers != null ? routers : DEFAULT_ROUTERS, sourceLocation)
                : SimulationWorld.ofCities(plan, sourceLocation);
    }

    private Comparison loadComparison(Path file) {
        try {
            return Comparison.withEarlier(TextFile.read(file, COMPARE_FILE_BYTES_MAX));
        } catch (IOException | IllegalArgumentException e) {
            throw usageError("--compare must be a file written with --json, was " + file + ": " + reason(e));
        }
    }
}
