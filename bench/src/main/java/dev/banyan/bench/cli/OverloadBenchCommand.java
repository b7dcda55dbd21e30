package dev.banyan.bench.cli;

import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.overload.OverloadBench;
import dev.banyan.bench.live.overload.OverloadOptions;
import dev.banyan.bench.live.overload.OverloadReport;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench overload}: the memory of a node whose children do not keep up. */
@Command(
        name = "overload",
        description = {
            "Measure a publisher's memory use with slow subscribers.",
            "Publishes as fast as possible through four phases, in which the children read fast, slowly, not"
                    + " at all, and fast again. Reports the memory use of the publisher's process in each phase.",
            "The children are full cluster members that share two processes. Two CPU cores can run about 40"
                    + " of them, but not 100."
        },
        footer = {"banyan bench overload", "banyan bench overload --children 20 --heap 128m"})
final class OverloadBenchCommand extends BenchmarkCommand<OverloadOptions, OverloadReport> {
    /** Beyond a second for each child, until all have their place. */
    private static final double START_SECONDS = 10;

    private static final int PHASES = 4;

    private static final Pattern HEAP = Pattern.compile("([1-9][0-9]{0,6})([mMgG])");
    private static final int MEGABYTES_PER_GIGABYTE = 1024;

    @Option(
            names = "--children",
            paramLabel = "N",
            defaultValue = "40",
            description = "Number of children of the publisher, 1 to 500 (default: ${DEFAULT-VALUE}).")
    private int children;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "256m",
            description = "Maximum heap of the publisher's process, such as 256m or 1g (default: ${DEFAULT-VALUE}).")
    private String heap = "";

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "1024",
            converter = MessageSizeConverter.class,
            description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--policy",
            paramLabel = "POLICY",
            defaultValue = "demote",
            description = "Policy for slow subscribers: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private SlowPolicy policy = SlowPolicy.DEMOTE;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description = "Duration of each of the four phases in seconds (default: ${DEFAULT-VALUE}).")
    private double seconds;

    OverloadBenchCommand(Console console) {
        super(console);
    }

    @Override
    OverloadOptions options() {
        Matcher matcher = HEAP.matcher(heap);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("--heap must be a size such as 256m or 1g, was " + heap);
        }
        int unit = "gG".contains(matcher.group(2)) ? MEGABYTES_PER_GIGABYTE : 1;
        return new OverloadOptions(
                children, Math.multiplyExact(Integer.parseInt(matcher.group(1)), unit), size, policy, seconds(seconds));
    }

    @Override
    Duration expected(OverloadOptions options) {
        return seconds(
                START_SECONDS + options.children() + PHASES * options.phase().toMillis() / MILLIS);
    }

    @Override
    OverloadReport measure(OverloadOptions options, Watcher watcher) {
        return new OverloadBench(options, watcher).run();
    }

    @Override
    List<String> table(OverloadReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("children", "msg/s", "attached", "max heap", "max live heap", "max direct"));
        for (OverloadReport.Phase phase : report.phases()) {
            rows.add(List.of(
                    phase.name(),
                    Format.decimal(phase.publishedPerSecond(), 0),
                    Integer.toString(phase.childrenLeft()),
                    Format.bytes(phase.heapBytesMax()),
                    Format.bytes(phase.keptBytesMax()),
                    Format.bytes(phase.directBytesMax())));
        }
        return Columns.lines(Columns.figures(rows.get(0).size()), rows);
    }

    @Override
    void judge(OverloadReport report) {
        if (!report.survived()) {
            throw new CommandFailedException("the publisher's process ran out of memory");
        }
    }
}
