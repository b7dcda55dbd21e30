package dev.banyan.bench.cli;

import dev.banyan.bench.chaos.ChaosBench;
import dev.banyan.bench.chaos.ChaosOptions;
import dev.banyan.bench.chaos.ChaosReport;
import dev.banyan.bench.cli.BenchmarkCommand.Reporter;
import dev.banyan.bench.distribute.DistributeBench;
import dev.banyan.bench.distribute.DistributeOptions;
import dev.banyan.bench.distribute.DistributeReport;
import dev.banyan.bench.distribute.NetworksBench;
import dev.banyan.bench.distribute.NetworksChart;
import dev.banyan.bench.distribute.NetworksOptions;
import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport;
import dev.banyan.bench.distribute.RebuiltBench;
import dev.banyan.bench.distribute.RebuiltOptions;
import dev.banyan.bench.distribute.RebuiltReport;
import dev.banyan.bench.distribute.ReceiveBench;
import dev.banyan.bench.distribute.ReceiveOptions;
import dev.banyan.bench.distribute.ReceiveReport;
import dev.banyan.bench.fleet.FleetBench;
import dev.banyan.bench.fleet.FleetOptions;
import dev.banyan.bench.fleet.FleetPlots;
import dev.banyan.bench.fleet.FleetReport;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.live.fanout.FanoutBench;
import dev.banyan.bench.live.fanout.FanoutOptions;
import dev.banyan.bench.live.fanout.FanoutReport;
import dev.banyan.bench.live.fetch.FetchBench;
import dev.banyan.bench.live.fetch.FetchBenchOptions;
import dev.banyan.bench.live.fetch.FetchReport;
import dev.banyan.bench.live.node.NodeBench;
import dev.banyan.bench.live.node.NodeBenchOptions;
import dev.banyan.bench.live.node.NodeReport;
import dev.banyan.bench.live.overload.OverloadBench;
import dev.banyan.bench.live.overload.OverloadOptions;
import dev.banyan.bench.live.overload.OverloadReport;
import dev.banyan.bench.live.relay.RelayBench;
import dev.banyan.bench.live.relay.RelayOptions;
import dev.banyan.bench.live.relay.RelayReport;
import dev.banyan.bench.live.repair.RepairBench;
import dev.banyan.bench.live.repair.RepairOptions;
import dev.banyan.bench.live.repair.RepairReport;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.text.Format;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** {@code banyan bench}: connects the options of each benchmark with its measurement and its report. */
@Command(
        name = "bench",
        description = {
            "Run a benchmark on this machine.",
            "Each benchmark runs its nodes as separate processes, and most measure Banyan next to other"
                    + " systems. Compare the ratios within one run; absolute results vary between runs and machines."
        },
        footer = {"banyan bench fanout", "banyan bench receive --json"})
final class BenchCommand extends BaseCommand implements Runnable {

    @Mixin
    private final CommandSpec benchmarks = CommandSpec.create();

    BenchCommand() {
        CommandSpec distribute = addBenchmark(
                benchmarks,
                DistributeOptions.class,
                (options, watcher) -> new DistributeBench(options, watcher).run(),
                textReporter(DistributeReport::lines));
        addBenchmark(
                distribute,
                NetworksOptions.class,
                (options, watcher) -> new NetworksBench(options, watcher).run(),
                BenchCommand::reportNetworks);
        addBenchmark(distribute, RebuiltOptions.class, RebuiltBench::run, textReporter(RebuiltReport::lines));
        addBenchmark(
                benchmarks,
                ReceiveOptions.class,
                (options, watcher) -> new ReceiveBench(options, watcher).run(),
                textReporter(ReceiveReport::lines));
        addBenchmark(benchmarks, FetchBenchOptions.class, FetchBench::run, textReporter(FetchReport::lines));
        addBenchmark(
                benchmarks,
                RelayOptions.class,
                (options, watcher) -> new RelayBench(options, watcher).run(),
                textReporter(RelayReport::lines));
        addBenchmark(
                benchmarks,
                FanoutOptions.class,
                (options, watcher) -> new FanoutBench(options, watcher).run(),
                textReporter(FanoutReport::lines));
        addBenchmark(
                benchmarks,
                NodeBenchOptions.class,
                (options, watcher) -> new NodeBench(options, watcher).run(),
                BenchCommand::reportNode);
        addBenchmark(
                benchmarks,
                FleetOptions.class,
                (options, watcher) -> new FleetBench(options, watcher).run(),
                BenchCommand::reportFleet);
        new BenchmarkCommand<>(ChaosOptions.class, BenchCommand::runChaos, BenchCommand::reportChaos).addTo(benchmarks);
        addBenchmark(benchmarks, RepairOptions.class, RepairBench::run, textReporter(RepairReport::lines));
        addBenchmark(
                benchmarks,
                OverloadOptions.class,
                (options, watcher) -> new OverloadBench(options, watcher).run(),
                BenchCommand::reportOverload);
    }

    /** Runs only if no benchmark was named. */
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "missing benchmark; choose one of "
                        + String.join(", ", spec.subcommands().keySet()));
    }

    private <O extends BenchOptions, R> CommandSpec addBenchmark(
            CommandSpec parent, Class<O> type, BiFunction<O, Watcher, R> measure, Reporter<O, R> reporter) {
        return new BenchmarkCommand<>(type, (options, watcher, _) -> measure.apply(options, watcher), reporter)
                .addTo(parent);
    }

    private static <O, R> Reporter<O, R> textReporter(Function<R, List<String>> lines) {
        return (_, report, output) -> output.print(report, lines);
    }

    private static void reportNetworks(NetworksOptions options, NetworksReport report, ReportCommand output) {
        output.print(report, NetworksReport::lines);
        ReportCommand.writeFile("--chart", options.chart(), () -> NetworksChart.svg(report));
        for (Tool tool : List.of(Tool.BANYAN, Tool.MIXED)) {
            NetworksReport.Overall overall = report.summary().get(tool.label());
            if (overall != null && overall.overCount() > 0) {
                throw new CommandFailedException(tool.label() + " did not finish on "
                        + Format.count(overall.overCount(), "network", "networks"));
            }
        }
    }

    private static void reportNode(NodeBenchOptions options, NodeReport report, ReportCommand output) {
        output.print(report, printed -> printed.lines(options.threads()));
    }

    private static void reportFleet(FleetOptions options, FleetReport report, ReportCommand output) {
        output.print(report, FleetReport::lines);
        ReportCommand.writeFile("--html", options.html(), () -> FleetPlots.page(report, output.commandLine()));
        if (!report.failures().isEmpty()) {
            throw new CommandFailedException(report.failures().stream()
                    .map(failure -> "the phase " + failure.phase() + " failed: " + failure.reason())
                    .collect(Collectors.joining("; ")));
        }
    }

    private static ChaosBench.Outcome runChaos(ChaosOptions options, Watcher watcher, String commandLine) {
        return new ChaosBench(options, watcher).run(commandLine);
    }

    private static void reportChaos(ChaosOptions options, ChaosBench.Outcome outcome, ReportCommand output) {
        ChaosReport report = outcome.report();
        output.print(report, printed -> printed.lines(outcome.diagnosis()));
        ReportCommand.writeFile("--html", options.html(), outcome::page);
        if (!report.violations().isEmpty()) {
            throw new CommandFailedException("seed " + report.seed() + " " + report.verdict()
                    + (options.keep() ? "" : "; repeat the run with --keep for the logs and the whole history"));
        }
    }

    private static void reportOverload(OverloadOptions options, OverloadReport report, ReportCommand output) {
        output.print(report, OverloadReport::lines);
        if (!report.survived()) {
            throw new CommandFailedException("the publisher's process ran out of memory");
        }
    }
}
