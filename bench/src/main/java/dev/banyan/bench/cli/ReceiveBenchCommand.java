package dev.banyan.bench.cli;

import dev.banyan.bench.distribute.ReceiveBench;
import dev.banyan.bench.distribute.ReceiveOptions;
import dev.banyan.bench.distribute.ReceiveReport;
import dev.banyan.bench.live.Summary;
import dev.banyan.bench.live.Watcher;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench receive}: CPU seconds per GB of a file that is received, kept and passed on. */
@Command(
        name = "receive",
        description = {
            "Measure the CPU cost of receiving and relaying a file.",
            "Measures the CPU seconds per GB that a node uses to receive a file, write it and forward it to"
                    + " one child. The baseline is a plain relay on blocking NIO channels that hashes the file once and"
                    + " writes it.",
            "Traffic uses the loopback interface, and files are written to a memory file system if there is"
                    + " one. In the JSON output, cpuToNio is Banyan's CPU time divided by the baseline's in the same"
                    + " round."
        },
        footer = {"banyan bench receive", "banyan bench receive --size 256MiB --rounds 10"})
final class ReceiveBenchCommand extends BenchmarkCommand<ReceiveOptions, ReceiveReport> {
    private static final int SHOWN_DIGITS = 2;
    private static final int CONTESTANTS = 2;
    private static final int USUAL_WARM_UPS = 50;
    private static final double START_SECONDS = 10;
    /** The time that a turn takes beyond the bytes. */
    private static final double TURN_SECONDS = 0.2;

    private static final double BYTES_PER_SECOND = 200e6;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            defaultValue = "64MiB",
            converter = FileSizeConverter.class,
            description = "File size, in bytes or with a unit such as 64MiB or 2GiB (default: ${DEFAULT-VALUE}).")
    private long sizeBytes;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "25",
            description = "Measurements per system, 1 to 100 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-ups",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of warm-up transfers, 0 to 100; warm-up ends when JIT compilation has"
                    + " settled (default: ${DEFAULT-VALUE}).")
    private int warmUpsMax;

    ReceiveBenchCommand(Console console) {
        super(console);
    }

    @Override
    ReceiveOptions options() {
        return new ReceiveOptions(sizeBytes, rounds, warmUpsMax);
    }

    @Override
    Duration expected(ReceiveOptions options) {
        double turns = CONTESTANTS * (options.rounds() + Math.min(USUAL_WARM_UPS, options.warmUpsMax()));
        return seconds(START_SECONDS + turns * (TURN_SECONDS + options.sizeBytes() / BYTES_PER_SECOND));
    }

    @Override
    ReceiveReport measure(ReceiveOptions options, Watcher watcher) {
        return new ReceiveBench(options, watcher).run();
    }

    @Override
    List<String> table(ReceiveReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("", "CPU s/GB", "min..max", "seconds"));
        rows.add(row("banyan", report.banyan()));
        rows.add(row("nio", report.nio()));
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        lines.add(String.format(
                Locale.ROOT,
                "Banyan's relay uses %.2f times the CPU of the plain NIO relay (%s, %d rounds)",
                report.cpuToNio().median(),
                Format.bytes(report.fileBytes()),
                report.rounds()));
        return lines;
    }

    private static List<String> row(String name, ReceiveReport.Figures figures) {
        Summary cpu = figures.cpuSecondsPerGb();
        return List.of(
                name,
                Format.decimal(cpu.median(), SHOWN_DIGITS),
                Format.decimal(cpu.min(), SHOWN_DIGITS) + ".." + Format.decimal(cpu.max(), SHOWN_DIGITS),
                Format.decimal(figures.seconds().median(), SHOWN_DIGITS));
    }
}
