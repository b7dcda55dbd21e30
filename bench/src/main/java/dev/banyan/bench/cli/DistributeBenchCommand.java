package dev.banyan.bench.cli;

import dev.banyan.bench.distribute.Contestant;
import dev.banyan.bench.distribute.DistributeBench;
import dev.banyan.bench.distribute.DistributeOptions;
import dev.banyan.bench.distribute.DistributeReport;
import dev.banyan.bench.live.Watcher;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench distribute}: a file to many over links of a known rate. */
@Command(
        name = "distribute",
        description = {
            "Measure file distribution over rate-limited links.",
            "Sends a file from one host to many and compares the time with the theoretical lower bound. The"
                    + " other systems are a chain of pipes (chain), one copy per recipient (star), the BitTorrent"
                    + " clients that are installed (aria2, libtorrent) and, on request, a chain that also hashes the data (hashing-chain)"
                    + " and Banyan with edge nodes as recipients, without TLS (edge) or with it (edge-tls).",
            "Banyan is measured first with new nodes for each run (fresh), and then after warm-up transfers (warm). These"
                    + " nodes are embedded. To measure new standalone nodes with TLS and default settings, as 'banyan init' and"
                    + " 'banyan join' set them up, select this build (installed) or another (baseline).",
            "The hosts are network namespaces that the command creates and removes. It requires root, ip and tc."
        },
        footer = {
            "sudo banyan bench distribute",
            "sudo banyan bench distribute --members 16 --rate 200mbit --kill 2",
            "sudo banyan bench distribute --members 23 --sites 3 --rate 50mbit --size 64MiB",
            "# Compare edge nodes with core nodes",
            "sudo banyan bench distribute --contestants banyan,edge"
        },
        subcommands = {NetworksBenchCommand.class, RebuiltBenchCommand.class})
final class DistributeBenchCommand extends BenchmarkCommand<DistributeOptions, DistributeReport> {
    /** For the processes of a contestant. */
    private static final double START_SECONDS = 10;
    /** For each standalone node. */
    private static final double INSTALL_SECONDS = 5;
    /** The time that a turn takes beyond the bytes. */
    private static final double TURN_SECONDS = 0.5;

    private static final int USUAL_WARM_UPS = 16;
    private static final int USUAL_WARM_UPS_OF_OTHERS = 2;
    /** Its warm-up included. */
    private static final double KILL_RUN_SECONDS = 60;

    @Option(
            names = "--members",
            paramLabel = "N",
            defaultValue = "8",
            description = "Number of receiving hosts, 1 to 64 (default: ${DEFAULT-VALUE}).")
    private int members;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            defaultValue = "100mbit",
            description = "Upload and download rate of each host, 1mbit to 10gbit (default: ${DEFAULT-VALUE}).")
    private String rate = "";

    @Option(
            names = "--kill",
            paramLabel = "N",
            defaultValue = "0",
            description = "Repeat the runs with N recipients killed in mid-transfer and restarted after the"
                    + " others have finished (default: ${DEFAULT-VALUE}).")
    private int killed;

    @Option(
            names = "--slow-quarter",
            description = "Limit a quarter of the recipients to a quarter of the rate, and report fast and slow"
                    + " recipients separately.")
    private boolean slowQuarter;

    @Option(
            names = "--sites",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Spread the hosts over N labelled sites, and count the copies that cross between them. --rate and --delay then"
                            + " apply to each site's link (default: ${DEFAULT-VALUE}).")
    private int sites;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            defaultValue = "0s",
            converter = DurationConverter.class,
            description = "One-way delay between any two hosts, 0s to 1s; requires netem (default: ${DEFAULT-VALUE}).")
    private Duration delay = Duration.ZERO;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            defaultValue = "32MiB",
            converter = FileSizeConverter.class,
            description = "File size, in bytes or with a unit such as 64MiB or 2GiB (default: ${DEFAULT-VALUE}).")
    private long sizeBytes;

    @Option(
            names = "--runs",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "Measured transfers per system, 1 to 100; the median is reported (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(
            names = "--warm-ups",
            paramLabel = "N",
            defaultValue = "16",
            description = "Maximum number of warm-up transfers, 0 to 100; warm-up ends when JIT compilation has"
                    + " settled. With 0, only fresh nodes are measured (default: ${DEFAULT-VALUE}).")
    private int warmUpsMax;

    @Option(
            names = "--contestants",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Systems to measure, in this order (default: banyan,chain,star and, if present, aria2,libtorrent).")
    private List<String> contestants = List.of();

    @Option(
            names = "--baseline",
            paramLabel = "DIR",
            description = "Checkout or unpacked archive for the contestant baseline, 0.3.0 or later.")
    private @Nullable Path baseline;

    DistributeBenchCommand(Console console) {
        super(console);
    }

    @Override
    DistributeOptions options() {
        return new DistributeOptions(
                contestants.isEmpty()
                        ? Contestant.usual()
                        : contestants.stream().map(Contestant::of).toList(),
                members,
                BitRate.parse(rate),
                killed,
                slowQuarter,
                delay,
                sizeBytes,
                runs,
                warmUpsMax,
                sites,
                Optional.ofNullable(baseline));
    }

    @Override
    Duration expected(DistributeOptions options) {
        double all = 0;
        for (Contestant contestant : options.contestants()) {
            double turn =
                    options.boundSeconds() * (contestant == Contestant.STAR ? options.members() : 1) + TURN_SECONDS;
            if (contestant.isStandalone()) {
                all += (INSTALL_SECONDS * (options.members() + 1) + turn) * options.runs();
                continue;
            }
            int warmUps =
                    Math.min(contestant.isBanyan() ? USUAL_WARM_UPS : USUAL_WARM_UPS_OF_OTHERS, options.warmUpsMax());
            all += START_SECONDS + turn * (warmUps + options.runs());
            if (contestant.isBanyan()) {
                all += START_SECONDS * (options.runs() - 1) + (warmUps == 0 ? 0 : turn * options.runs());
            }
            if (contestant.runsWithKills() && options.killed() > 0) {
                all += options.runs() * KILL_RUN_SECONDS;
            }
        }
        return seconds(all);
    }

    @Override
    DistributeReport measure(DistributeOptions options, Watcher watcher) {
        return new DistributeBench(options, watcher).run();
    }

    @Override
    List<String> table(DistributeReport report) {
        Map<String, DistributeReport.Figures> all = new LinkedHashMap<>();
        if (report.own() != null) {
            all.putAll(byRow("banyan", report.own(), report));
        }
        report.peers().forEach((name, figures) -> all.putAll(byRow(name, figures, report)));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("", "last s", "min..max", "half s", "to bound", "source copies", "CPU s/GB"));
        all.forEach((name, figures) -> rows.add(row(name, figures)));
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        all.forEach((name, figures) -> parts(name, figures).ifPresent(lines::add));
        all.forEach((name, figures) -> Optional.ofNullable(figures.crossings())
                .ifPresent(crossings -> lines.add(crossingsLine(name, crossings))));
        Optional.ofNullable(report.killed()).ifPresent(deaths -> lines.add(killedLine("banyan", deaths)));
        Optional.ofNullable(report.edgeKilled()).ifPresent(deaths -> lines.add(killedLine("edge", deaths)));
        Optional.ofNullable(report.edgeToCore())
                .ifPresent(ratio ->
                        lines.add("edge nodes took " + Format.decimal(ratio, 3) + " times as long as core nodes"));
        lines.add("the lower bound is " + Format.decimal(report.boundSeconds(), 2) + " s: "
                + Format.bytes(report.fileBytes()) + " to " + report.members() + " recipients at "
                + new BitRate(report.rateBitsPerSecond()) + " per second");
        return lines;
    }

    private static Map<String, DistributeReport.Figures> byRow(
            String name, DistributeReport.Figures figures, DistributeReport report) {
        DistributeReport.Figures fresh = figures.fresh();
        if (fresh == null) {
            return Map.of(name, figures);
        }
        Map<String, DistributeReport.Figures> rows = new LinkedHashMap<>();
        rows.put(name + ", fresh", fresh);
        if (report.warmUpsMax() > 0) {
            rows.put(name + ", warm", figures);
        }
        return rows;
    }

    private static String crossingsLine(String name, DistributeReport.Crossings crossings) {
        return name + ": " + Format.decimal(crossings.copies(), 2) + " copies crossed between sites (at most "
                + Format.decimal(crossings.intoSiteMax(), 2) + " into one, "
                + Format.decimal(crossings.backToSource(), 2)
                + " back); the minimum is " + crossings.minimum() + ", unicast needs " + crossings.unicast();
    }

    private static String killedLine(String name, DistributeReport.Killed deaths) {
        return name + " with " + deaths.members() + " killed in mid-transfer: the others took "
                + Format.decimal(deaths.seconds(), 2) + " s (" + Format.decimal(deaths.secondsMin(), 2)
                + ".." + Format.decimal(deaths.secondsMax(), 2) + "), "
                + Format.decimal(deaths.ratioToUndisturbed(), 3)
                + " times the undisturbed time; restarted nodes received at most "
                + Format.decimal(deaths.refetchedMost(), 3) + " times their missing bytes";
    }

    private static Optional<String> parts(String name, DistributeReport.Figures figures) {
        DistributeReport.Part fast = figures.fast();
        DistributeReport.Part slow = figures.slow();
        return fast == null || slow == null
                ? Optional.empty()
                : Optional.of(name + ": fast recipients " + part(fast) + "; slow recipients " + part(slow));
    }

    private static String part(DistributeReport.Part part) {
        return Format.decimal(part.seconds(), 2) + " s, " + Format.decimal(part.ratioToBound(), 3)
                + " times their lower bound";
    }

    private static List<String> row(String name, DistributeReport.Figures figures) {
        return List.of(
                name,
                Format.decimal(figures.seconds(), 2),
                Format.decimal(figures.secondsMin(), 2) + ".." + Format.decimal(figures.secondsMax(), 2),
                Format.decimal(figures.secondsP50(), 2),
                Format.decimal(figures.ratioToBound(), 3),
                Format.decimal(figures.sourceCopies(), 3),
                Format.decimal(figures.cpuSecondsPerGB(), 2));
    }
}
