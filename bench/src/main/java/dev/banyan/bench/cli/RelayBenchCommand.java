package dev.banyan.bench.cli;

import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.relay.RelayBench;
import dev.banyan.bench.live.relay.RelayOptions;
import dev.banyan.bench.live.relay.RelayReport;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench relay}: CPU seconds per GB that a relay passes on. */
@Command(
        name = "relay",
        description = {
            "Measure the CPU cost of relaying messages.",
            "Measures the CPU seconds per GB received of three relays in turn: Banyan, a plain relay on"
                    + " blocking NIO channels (nio), and a plain relay on Netty (netty).",
            "In the JSON output, cpuToNio is the median ratio of Banyan's CPU time to that of nio in the"
                    + " same round, for the worst combination of message size and fan-out."
        },
        footer = {"banyan bench relay", "banyan bench relay --size 1KiB --fan-out 2,4"})
final class RelayBenchCommand extends BenchmarkCommand<RelayOptions, RelayReport> {
    /** The time that a turn takes beyond its window. */
    private static final double TURN_SECONDS = 0.8;
    /** In the mean of the contestants; Banyan's nodes take most of it. */
    private static final double FIRST_WARM_UP_SECONDS = 45;

    private static final double NEXT_WARM_UP_SECONDS = 8;

    private static final int SHOWN_DIGITS = 2;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per system and combination (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "2",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--contestants",
            paramLabel = "NAME",
            split = ",",
            description = "Systems to measure, in this order (default: banyan,nio,netty; --full adds banyan-tls,"
                    + " which uses TLS links).")
    private List<String> contestants = List.of();

    @Option(
            names = "--full",
            description = "Measure all combinations of 64 KiB, 1 KiB and 100 bytes with fan-out 1, 2 and 4.")
    private boolean full;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            split = ",",
            converter = MessageSizeConverter.class,
            description = "Message sizes to measure, 16 to 1MiB.")
    private List<Integer> sizes = List.of();

    @Option(
            names = "--fan-out",
            paramLabel = "N",
            split = ",",
            description = "Fan-outs to measure, 1 to 16; with --size, all combinations are measured.")
    private List<Integer> fanOuts = List.of();

    RelayBenchCommand(Console console) {
        super(console);
    }

    @Override
    RelayOptions options() {
        return new RelayOptions(
                RelayOptions.contestants(full, contestants),
                RelayOptions.cells(full, sizes, fanOuts),
                rounds,
                seconds(seconds));
    }

    @Override
    Duration expected(RelayOptions options) {
        int contestants = options.contestants().size();
        int cells = options.cells().size();
        double turns =
                contestants * cells * options.rounds() * (options.window().toMillis() / MILLIS + TURN_SECONDS);
        return seconds(turns + contestants * (FIRST_WARM_UP_SECONDS + (cells - 1) * NEXT_WARM_UP_SECONDS));
    }

    @Override
    RelayReport measure(RelayOptions options, Watcher watcher) {
        return new RelayBench(options, watcher).run();
    }

    @Override
    List<String> table(RelayReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("message", "fan-out", "relay", "CPU s/GB", "min..max", "MB/s", "CPU to nio"));
        for (RelayReport.Cell cell : report.cells()) {
            for (Map.Entry<String, RelayReport.Figures> each :
                    cell.contestants().entrySet()) {
                RelayReport.Figures figures = each.getValue();
                rows.add(List.of(
                        cell.sizeBytes() + " bytes",
                        Integer.toString(cell.fanOut()),
                        each.getKey(),
                        Format.decimal(figures.cpuSecondsPerGb().median(), SHOWN_DIGITS),
                        Format.decimal(figures.cpuSecondsPerGb().min(), SHOWN_DIGITS) + ".."
                                + Format.decimal(figures.cpuSecondsPerGb().max(), SHOWN_DIGITS),
                        Format.decimal(figures.megabytesPerSecond().median(), 0),
                        figures.cpuToNio() == null
                                ? ""
                                : Format.decimal(figures.cpuToNio().median(), SHOWN_DIGITS)));
            }
        }
        List<Columns.Align> aligns = List.of(
                Columns.Align.RIGHT,
                Columns.Align.RIGHT,
                Columns.Align.LEFT,
                Columns.Align.RIGHT,
                Columns.Align.RIGHT,
                Columns.Align.RIGHT,
                Columns.Align.RIGHT);
        List<String> lines = new ArrayList<>(Columns.lines(aligns, rows));
        if (report.cpuToNio() != null) {
            lines.add(String.format(
                    Locale.ROOT,
                    "Banyan's relay uses %.2f times the CPU of the plain NIO relay in the worst combination",
                    report.cpuToNio()));
        }
        return lines;
    }
}
