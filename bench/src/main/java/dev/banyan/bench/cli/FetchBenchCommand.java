package dev.banyan.bench.cli;

import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.fetch.FetchBench;
import dev.banyan.bench.live.fetch.FetchBenchOptions;
import dev.banyan.bench.live.fetch.FetchReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench fetch}: downloads and sends on a fast link, next to their baselines. */
@Command(
        name = "fetch",
        description = {
            "Measure downloads, sends and image pulls on a fast link.",
            "Runs standalone nodes and the real commands on loopback, each next to a baseline, after one warm-up."
                    + " 'get' and 'ranges' need nginx, curl and openssl; 'image' needs docker-registry and skopeo."
                    + " A case whose programs are missing is skipped.",
            "Files are written to a memory file system if there is one, which needs room for five times SIZE."
        },
        footer = {"banyan bench fetch", "banyan bench fetch --cases get,send --size 512MiB"})
final class FetchBenchCommand extends BenchmarkCommand<FetchBenchOptions, FetchReport> {
    private static final int SHOWN_DIGITS = 2;
    private static final double START_SECONDS = 30;
    private static final double BYTES_PER_SECOND = 80e6;

    @Option(
            names = "--cases",
            paramLabel = "CASE",
            split = ",",
            defaultValue = "get,send,ranges,image",
            description = "The cases to measure (default: ${DEFAULT-VALUE}).")
    private List<FetchBenchOptions.Case> cases = new ArrayList<>();

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            defaultValue = "2000000000",
            converter = FileSizeConverter.class,
            description = "File size, 1MiB to 16GiB; 'ranges' uses half of it (default: ${DEFAULT-VALUE}).")
    private long sizeBytes;

    @Option(
            names = "--layers",
            paramLabel = "N",
            defaultValue = "120",
            description = "Layers of 100 kB in the image, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    private int layers;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per case, 1 to 100 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    FetchBenchCommand(Console console) {
        super(console);
    }

    @Override
    FetchBenchOptions options() {
        return new FetchBenchOptions(cases, sizeBytes, layers, rounds);
    }

    @Override
    Duration expected(FetchBenchOptions options) {
        return seconds(options.cases().size()
                * (START_SECONDS + (options.rounds() + 1) * options.sizeBytes() / BYTES_PER_SECOND));
    }

    @Override
    FetchReport measure(FetchBenchOptions options, Watcher watcher) {
        return FetchBench.run(options, watcher);
    }

    @Override
    List<String> table(FetchReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("", "banyan", "baseline", "ratio", "min..max", "compared with"));
        for (FetchReport.Row row : report.results()) {
            rows.add(List.of(
                    row.name(),
                    shown(row.banyan().median()),
                    shown(row.baseline().median()),
                    shown(row.ratio().median()),
                    shown(row.ratio().min()) + ".." + shown(row.ratio().max()),
                    row.baselineName()));
        }
        return Columns.lines(Columns.figures(rows.get(0).size()), rows);
    }

    private static String shown(double value) {
        return Format.decimal(value, SHOWN_DIGITS);
    }
}
