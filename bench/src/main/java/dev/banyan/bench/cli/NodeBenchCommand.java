package dev.banyan.bench.cli;

import dev.banyan.bench.live.Summary;
import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.node.Contestant;
import dev.banyan.bench.live.node.NodeBench;
import dev.banyan.bench.live.node.NodeBenchOptions;
import dev.banyan.bench.live.node.NodeCosts;
import dev.banyan.bench.live.node.NodeReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench node}: what a node costs the machine that it runs on. */
@Command(
        name = "node",
        description = {
            "Measure the start time, CPU and memory of an idle node.",
            "Measures the start time, the CPU time and wake-ups while idle, the memory use, and the cost of"
                    + " a status request. The systems run one at a time: a standalone core node (banyan), a standalone"
                    + " edge node (edge), an embedded core node (embedded), a JGroups member (jgroups) and a plain"
                    + " Pekko Cluster node (pekko)."
        },
        footer = {"banyan bench node", "banyan bench node --contestants banyan,edge --threads"})
final class NodeBenchCommand extends BenchmarkCommand<NodeBenchOptions, NodeReport> {
    /** Of one node; each starts alone. */
    private static final double START_SECONDS = 5;
    /** What the JVM tells of one node, by four commands. */
    private static final double MEMORY_SECONDS = 2;
    /** Of one {@code banyan status}. */
    private static final double COMMAND_SECONDS = 1.5;

    private static final double MEGABYTE = 1e6;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of node processes per system, 1 to 32 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "10s",
            converter = SecondsConverter.class,
            description = "Time to wait between the last start and the idle measurement (default: ${DEFAULT-VALUE}).")
    private Duration settling = Duration.ZERO;

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            defaultValue = "15s",
            converter = SecondsConverter.class,
            description = "Duration of the idle measurement (default: ${DEFAULT-VALUE}).")
    private Duration window = Duration.ZERO;

    @Option(
            names = "--commands",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "Number of status requests by 'banyan status' and by curl, 1 to 20 (default: ${DEFAULT-VALUE}).")
    private int commands;

    @Option(
            names = "--threads",
            description = "Also list the threads of an idle node that wake up most often; --json always includes them.")
    private boolean threads;

    @Option(
            names = "--contestants",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "banyan,edge,embedded,jgroups,pekko",
            description = "Systems to measure, in this order (default: ${DEFAULT-VALUE}).")
    private List<String> contestants = List.of();

    NodeBenchCommand(Console console) {
        super(console);
    }

    @Override
    NodeBenchOptions options() {
        return new NodeBenchOptions(
                contestants.stream().map(Contestant::of).toList(), nodes, settling, window, commands);
    }

    @Override
    Duration expected(NodeBenchOptions options) {
        double turn = options.nodes() * (START_SECONDS + MEMORY_SECONDS)
                + options.settling().plus(options.window()).toMillis() / MILLIS;
        double asking = options.contestants().contains(Contestant.BANYAN) ? options.commands() * COMMAND_SECONDS : 0;
        double seed = options.contestants().contains(Contestant.EDGE) ? START_SECONDS : 0;
        return seconds(options.contestants().size() * turn + asking + seed);
    }

    @Override
    NodeReport measure(NodeBenchOptions options, Watcher watcher) {
        return new NodeBench(options, watcher).run();
    }

    @Override
    List<String> table(NodeReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "",
                "first start s",
                "start s",
                "start CPU s",
                "idle CPU %",
                "wake-ups/s",
                "resident MB",
                "live heap MB",
                "classes",
                "of cluster",
                "threads"));
        report.contestants()
                .forEach((name, figures) -> rows.add(List.of(
                        name,
                        figures.firstStartSeconds() == null ? "" : Format.decimal(figures.firstStartSeconds(), 1),
                        median(figures.startSeconds(), 1, 1),
                        median(figures.startCpuSeconds(), 1, 1),
                        median(figures.idleCpuPercent(), 1, 2),
                        median(figures.wakeUpsPerSecond(), 1, 1),
                        median(figures.residentBytes(), MEGABYTE, 0),
                        median(figures.liveHeapBytes(), MEGABYTE, 1),
                        median(figures.loadedClasses(), 1, 0),
                        median(figures.clusterClasses(), 1, 0),
                        median(figures.threads(), 1, 0))));
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        report.contestants()
                .forEach((name, figures) -> figures.failures().forEach(failure -> lines.add(name + ": " + failure)));
        if (!report.commands().isEmpty()) {
            lines.add("");
            lines.addAll(commandLines(report));
        }
        if (threads) {
            report.contestants().forEach((name, figures) -> lines.addAll(threadLines(name, figures)));
        }
        return lines;
    }

    private static List<String> commandLines(NodeReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("status request", "ms", "CPU ms"));
        report.commands()
                .forEach((name, cost) -> rows.add(
                        List.of(name, Format.decimal(cost.wallMillis(), 0), Format.decimal(cost.cpuMillis(), 0))));
        return Columns.lines(Columns.figures(3), rows);
    }

    private static List<String> threadLines(String name, NodeCosts figures) {
        if (figures.busiestThreads().isEmpty()) {
            return List.of();
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("threads of " + name, "count", "wake-ups/s", "CPU %"));
        figures.busiestThreads()
                .forEach(kind -> rows.add(List.of(
                        kind.name(),
                        Integer.toString(kind.count()),
                        Format.decimal(kind.wakeUpsPerSecond(), 1),
                        Format.decimal(kind.cpuPercent(), 2))));
        List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(Columns.lines(Columns.figures(4), rows));
        return lines;
    }

    private static String median(@Nullable Summary summary, double unit, int digits) {
        return summary == null ? "" : Format.decimal(summary.median() / unit, digits);
    }
}
