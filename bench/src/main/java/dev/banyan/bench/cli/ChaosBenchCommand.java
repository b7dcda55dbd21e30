package dev.banyan.bench.cli;

import dev.banyan.bench.chaos.ChaosBench;
import dev.banyan.bench.chaos.ChaosOptions;
import dev.banyan.bench.chaos.ChaosReport;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.live.Watcher;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench chaos}: the guarantees, checked on real processes under faults. */
@Command(
        name = "chaos",
        description = {
            "Check the guarantees on real nodes under faults.",
            "Sets up 'banyan node' processes in two sites, with TLS and the default timeouts, and uses all features at"
                    + " once while it injects faults. Then checks what the clients saw against the documented"
                    + " guarantees, and prints the events that show each violation. Exits with 1 if there is one.",
            "Network, disk and clock faults require root, nftables, e2fsprogs, xfsprogs and libfaketime. They affect"
                    + " only the run's own nodes. A fault that the machine cannot provide is reported as not run, or is an"
                    + " error if --faults names it. With such faults, some edge nodes also form a site behind NAT."
        },
        footer = {
            "banyan bench chaos --seed 7 --duration 5m --html chaos.html",
            "banyan bench chaos --duration 90m --steady 3",
            "banyan bench chaos --upgrade-from /opt/banyan-old --faults kill,pause"
        })
final class ChaosBenchCommand extends BenchmarkCommand<ChaosOptions, ChaosReport> {
    private static final Duration SETUP_AND_CHECK = Duration.ofSeconds(45);
    private static final Duration SETUP_PER_NODE = Duration.ofSeconds(10);
    private static final int RANDOM_SEED_MAX = 1_000_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Determines the faults and their order, but not the timing of the nodes (default: random).")
    private long seed = ThreadLocalRandom.current().nextInt(RANDOM_SEED_MAX);

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "5m",
            converter = SecondsConverter.class,
            description = "How long faults are injected, 30s to 6h (default: ${DEFAULT-VALUE}).")
    private Duration duration = Duration.ZERO;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "8",
            description = "Number of permanent nodes, 4 to 32 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            description = "Faults to inject: ${COMPLETION-CANDIDATES} (default: all).")
    private List<FaultKind> faults = new ArrayList<>();

    @Option(
            names = "--steady",
            paramLabel = "N",
            defaultValue = "0",
            description = "Never restart N of the nodes, and record their resources. A run of 50 minutes or more checks"
                    + " them for leaks (default: ${DEFAULT-VALUE}).")
    private int steady;

    @Option(
            names = "--settle",
            paramLabel = "TIME",
            defaultValue = "4m",
            converter = SecondsConverter.class,
            description = "How long the nodes may take to converge after the faults (default: ${DEFAULT-VALUE}).")
    private Duration settle = Duration.ZERO;

    @Option(
            names = "--build",
            paramLabel = "DIR",
            description = "Test the build in this checkout or unpacked archive, 0.3.0 or later (default: this build).")
    private @Nullable Path build;

    @Option(
            names = "--upgrade-from",
            paramLabel = "DIR",
            description =
                    "Start the nodes with the build in this directory, and upgrade them one by one during the run.")
    private @Nullable Path upgradeFrom;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write an HTML report with a timeline of faults, operations and latency to this file.")
    private @Nullable Path html;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for the nodes' files and logs (default: the temporary directory).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", description = "Keep the nodes' files, their logs and the whole history after the run.")
    private boolean keep;

    private String page = "";

    ChaosBenchCommand(Console console) {
        super(console);
    }

    @Override
    ChaosOptions options() {
        RunFiles.requireUsable(directory, html);
        if (upgradeFrom != null && steady > 0) {
            throw new IllegalArgumentException(
                    "--upgrade-from restarts every node; omit --steady, which was " + steady);
        }
        return new ChaosOptions(
                seed,
                nodes,
                steady,
                duration.toSeconds(),
                settle.toSeconds(),
                faults.isEmpty() ? EnumSet.allOf(FaultKind.class) : EnumSet.copyOf(faults),
                !faults.isEmpty());
    }

    @Override
    Duration expected(ChaosOptions options) {
        return options.duration().plus(SETUP_AND_CHECK).plus(SETUP_PER_NODE.multipliedBy(options.nodes()));
    }

    @Override
    ChaosReport measure(ChaosOptions options, Watcher watcher) {
        ChaosBench.Places places =
                new ChaosBench.Places(Optional.ofNullable(build), Optional.ofNullable(upgradeFrom), directory, keep);
        ChaosBench.Outcome outcome = new ChaosBench(options, places, watcher).run(commandLine());
        page = outcome.page();
        return outcome.report();
    }

    @Override
    List<String> table(ChaosReport report) {
        return report.lines();
    }

    @Override
    void judge(ChaosReport report) {
        if (html != null) {
            RunFiles.write("--html", html, page);
        }
        if (!report.violations().isEmpty()) {
            throw new CommandFailedException("seed " + report.seed() + " " + report.verdict()
                    + (keep ? "" : "; repeat the run with --keep for the logs and the whole history"));
        }
    }
}
