package dev.banyan.bench.cli;

import dev.banyan.bench.distribute.NetworksBench;
import dev.banyan.bench.distribute.NetworksChart;
import dev.banyan.bench.distribute.NetworksOptions;
import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport;
import dev.banyan.bench.live.Bounds;
import dev.banyan.bench.live.Watcher;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import dev.banyan.sim.NetworkShape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench distribute networks}: a file to many over unequal, long and lossy links. */
@Command(
        name = "networks",
        description = {
            "Measure file distribution over unequal links.",
            "Sends a file on emulated networks, and compares the time with the lower bound. The systems are new Banyan nodes"
                    + " (banyan), BitTorrent (aria2) and one copy per recipient (star). With --baseline, another build runs on"
                    + " all hosts (baseline) and on every second host (mixed).",
            "Requires root, ip, curl and a kernel with VXLAN and CUBIC. Exits with 1 if a copy is wrong or Banyan does not finish."
        },
        footer = {
            "sudo banyan bench distribute networks",
            "sudo banyan bench distribute networks --random 20 --seed 100 --concurrent",
            "sudo banyan bench distribute networks --shapes equal --baseline /opt/banyan"
        })
final class NetworksBenchCommand extends BenchmarkCommand<NetworksOptions, NetworksReport> {
    private static final int RANDOM_COUNT_MAX = 1000;
    private static final long FILE_BYTES_MAX = 256 << 20;
    private static final List<Integer> RANDOM_HOST_COUNTS = List.of(6, 7, 8);
    private static final double START_SECONDS = 8;
    private static final double USUAL_RATIO = 2;

    @Option(
            names = "--shapes",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Named networks: equal, asymmetric, slow-member, becomes-slow, long-lossy (default: all, or none with --random).")
    private List<String> shapes = List.of();

    @Option(
            names = "--random",
            paramLabel = "N",
            defaultValue = "0",
            description = "Number of random networks of 6 to 8 hosts, 0 to 1000 (default: ${DEFAULT-VALUE}).")
    private int randomCount;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Seed of the first random network; the others have the following seeds (default: ${DEFAULT-VALUE}).")
    private long firstSeed;

    @Option(names = "--changing", description = "Change some rates of the random networks in mid-transfer.")
    private boolean changing;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            converter = FileSizeConverter.class,
            description = "File size, up to 256MiB (default: depends on the network).")
    private @Nullable Long sizeBytes;

    @Option(
            names = "--contestants",
            paramLabel = "NAME",
            split = ",",
            description = "Systems to measure: banyan, mixed, baseline, aria2, star (default: all that are available).")
    private List<String> contestants = List.of();

    @Option(
            names = "--build",
            paramLabel = "DIR",
            description = "Checkout or unpacked archive to measure (default: this one).")
    private @Nullable Path build;

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Checkout or unpacked archive to compare with, 0.3.0 or later.")
    private @Nullable Path baseline;

    @Option(
            names = "--peer-limit",
            paramLabel = "FACTOR",
            defaultValue = "2",
            description =
                    "Stop aria2 and star at this multiple of the bound, 1 to 100, but not before Banyan's time (default: ${DEFAULT-VALUE}).")
    private double peerLimit;

    @Option(
            names = "--concurrent",
            description =
                    "Run the systems at the same time, each on its own copy of the network. They then share the CPU.")
    private boolean concurrent;

    @Option(
            names = "--chart",
            paramLabel = "FILE",
            description = "Also write the times as an SVG bar chart to this file.")
    private @Nullable Path chart;

    NetworksBenchCommand(Console console) {
        super(console);
    }

    @Override
    NetworksOptions options() {
        rejectOptionsOfParent();
        RunFiles.requireWritable("--chart", chart);
        return new NetworksOptions(
                networks(),
                contestants.isEmpty()
                        ? Tool.available(baseline != null)
                        : contestants.stream().map(Tool::of).toList(),
                Optional.ofNullable(build),
                Optional.ofNullable(baseline),
                peerLimit,
                concurrent);
    }

    private List<NetworkShape> networks() {
        Bounds.requireBetween("--random", 0, RANDOM_COUNT_MAX, randomCount);
        if (randomCount == 0 && (changing || firstSeed != 1)) {
            throw new IllegalArgumentException("--seed and --changing require --random");
        }
        List<NetworkShape> networks = new ArrayList<>(
                shapes.isEmpty() && randomCount == 0
                        ? NetworkShape.named()
                        : shapes.stream().map(NetworksBenchCommand::named).toList());
        for (int i = 0; i < randomCount; i++) {
            long seed = firstSeed + i;
            int hostCount = RANDOM_HOST_COUNTS.get(Math.floorMod(seed, RANDOM_HOST_COUNTS.size()));
            networks.add(
                    changing ? NetworkShape.randomChanging(seed, hostCount) : NetworkShape.random(seed, hostCount));
        }
        if (sizeBytes != null) {
            long bytes = sizeBytes;
            Bounds.requireBetween("--size", 1, FILE_BYTES_MAX, bytes);
            networks.replaceAll(shape -> shape.withFileBytes(bytes));
        }
        return networks;
    }

    private static NetworkShape named(String name) {
        List<String> names =
                NetworkShape.named().stream().map(NetworkShape::name).toList();
        if (!names.contains(name)) {
            throw new IllegalArgumentException(
                    "--shapes must be chosen from " + String.join(", ", names) + ", was " + name);
        }
        return NetworkShape.named().get(names.indexOf(name));
    }

    @Override
    Duration expected(NetworksOptions options) {
        int tools = options.tools().size();
        return seconds(options.shapes().stream()
                .mapToDouble(shape ->
                        START_SECONDS * tools + USUAL_RATIO * shape.boundSeconds() * (options.concurrent() ? 1 : tools))
                .sum());
    }

    @Override
    NetworksReport measure(NetworksOptions options, Watcher watcher) {
        return new NetworksBench(options, watcher).run();
    }

    @Override
    List<String> table(NetworksReport report) {
        List<List<String>> rows = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        rows.add(List.of("", "bound s", "last s", "to bound", "source copies", "duplicates", "CPU busy"));
        for (NetworksReport.Network network : report.networks()) {
            network.results().forEach((tool, result) -> {
                String name = network.name() + ", " + tool;
                String over = result.over() ? "over " : "";
                rows.add(List.of(
                        name,
                        Format.decimal(network.boundSeconds(), 1),
                        over + Format.decimal(result.seconds(), 1),
                        over + Format.decimal(result.ratioToBound(), 2),
                        over + Format.decimal(result.sourceCopies(), 2),
                        Optional.ofNullable(result.duplicateShare())
                                .map(NetworksBenchCommand::percent)
                                .orElse("-"),
                        percent(result.cpuBusyShare())));
                if (result.unreliable()) {
                    notes.add(name + " is unreliable: the emulated network stalled for up to "
                            + result.routerStallMillis() + " ms and missed " + result.routerOverrunPackets()
                            + " packets");
                }
            });
        }
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        report.summary().forEach((tool, overall) -> lines.add(tool + ": " + summary(overall)));
        lines.addAll(notes);
        return lines;
    }

    private static String summary(NetworksReport.Overall overall) {
        List<String> parts = new ArrayList<>();
        parts.add("median " + Format.decimal(overall.ratioToBound().median(), 2) + " and worst "
                + Format.decimal(overall.ratioToBound().max(), 2) + " times the bound"
                + (overall.overCount() == 0 ? "" : ", or more (" + overall.overCount() + " stopped)"));
        if (overall.overCount() == 0) {
            overall.worstRatioTo()
                    .forEach((other, ratio) -> parts.add("at most " + Format.decimal(ratio, 2) + " times " + other));
        }
        Optional.ofNullable(overall.duplicateShareMax())
                .ifPresent(share -> parts.add("at most " + percent(share) + " duplicates"));
        return String.join("; ", parts);
    }

    private static String percent(double share) {
        return Format.decimal(100 * share, 1) + " %";
    }

    @Override
    void judge(NetworksReport report) {
        if (chart != null) {
            RunFiles.write("--chart", chart, NetworksChart.svg(report));
        }
        for (Tool tool : List.of(Tool.BANYAN, Tool.MIXED)) {
            NetworksReport.Overall overall = report.summary().get(tool.label());
            if (overall != null && overall.overCount() > 0) {
                throw new CommandFailedException(tool.label() + " did not finish on "
                        + Format.count(overall.overCount(), "network", "networks"));
            }
        }
    }
}
