package dev.banyan.bench.cli;

import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.repair.Fault;
import dev.banyan.bench.live.repair.RepairBench;
import dev.banyan.bench.live.repair.RepairComparison;
import dev.banyan.bench.live.repair.RepairOptions;
import dev.banyan.bench.live.repair.RepairReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench repair}: what subscribers notice of a fault in the middle of the tree. */
@Command(
        name = "repair",
        description = {
            "Measure message delivery while a relay fails.",
            "Kills, freezes or disconnects an interior node while messages are being published. Each node is"
                    + " a separate process. Reports lost, duplicated and reordered messages, false acknowledgements,"
                    + " and the longest time without a message."
        },
        footer = {
            "banyan bench repair",
            "banyan bench repair --runs 10 --rate 5000",
            "# Compare edge nodes with core nodes",
            "banyan bench repair --edges"
        })
final class RepairBenchCommand extends BenchmarkCommand<RepairOptions, RepairComparison> {
    /** Until the tree stands and the compilers of its nodes rest. */
    private static final double START_SECONDS = 160;

    private static final double RUN_SECONDS = 27;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            defaultValue = "kill",
            description = "Fault to inject: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Fault fault = Fault.KILL;

    @Option(
            names = "--runs",
            paramLabel = "N",
            defaultValue = "4",
            description = "Number of faults, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "8",
            description = "Number of nodes, including the publisher, 4 to 64 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--fan-out",
            paramLabel = "F",
            defaultValue = "2",
            description = "Maximum number of children per node, 1 to 16 (default: ${DEFAULT-VALUE}).")
    private int fanOut;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "20000",
            description = "Messages per second (default: ${DEFAULT-VALUE}).")
    private long rate;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "1024",
            converter = MessageSizeConverter.class,
            description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(names = "--edges", description = "Repeat the runs with edge nodes as subscribers, and compare the stalls.")
    private boolean edges;

    RepairBenchCommand(Console console) {
        super(console);
    }

    @Override
    RepairOptions options() {
        return new RepairOptions(fault, runs, nodes, fanOut, size, rate, edges);
    }

    @Override
    Duration expected(RepairOptions options) {
        return seconds((options.compareEdges() ? 2 : 1) * (START_SECONDS + options.runs() * RUN_SECONDS));
    }

    @Override
    RepairComparison measure(RepairOptions options, Watcher watcher) {
        return RepairBench.run(options, watcher);
    }

    @Override
    List<String> table(RepairComparison comparison) {
        RepairReport edge = comparison.edge();
        if (edge == null) {
            return linesOf(comparison.core());
        }
        List<String> lines = new ArrayList<>(List.of("core nodes:"));
        lines.addAll(linesOf(comparison.core()));
        lines.addAll(List.of("", "edge nodes:"));
        lines.addAll(linesOf(edge));
        Double ratio = comparison.edgeToCore();
        if (ratio != null) {
            lines.addAll(List.of(
                    "", "edge nodes stalled " + Format.decimal(ratio, 3) + " times as long as core nodes (medians)"));
        }
        return lines;
    }

    private static List<String> linesOf(RepairReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "victim",
                "orphans",
                "published",
                "lost",
                "duplicated",
                "reordered",
                "acks",
                "false",
                "missing",
                "detected",
                "attached",
                "stall"));
        for (RepairReport.Run run : report.runs()) {
            rows.add(List.of(
                    run.victim(),
                    Integer.toString(run.orphans()),
                    Long.toString(run.published()),
                    Long.toString(run.lost()),
                    Long.toString(run.repeated()),
                    Long.toString(run.reordered()),
                    Long.toString(run.receipts()),
                    Long.toString(run.falseReceipts()),
                    Long.toString(run.missingReceipts()),
                    Format.millis(run.noticedMillis()),
                    Format.millis(run.attachedMillis()),
                    Format.millis(run.longestStallMillis())));
        }
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        lines.add("longest stall per run: "
                + Format.millis(report.longestStallMillis().median()) + " (median), "
                + Format.millis(report.stallMillisOf9In10()) + " (p90), "
                + Format.millis(report.longestStallMillis().max()) + " (max)");
        return lines;
    }
}
