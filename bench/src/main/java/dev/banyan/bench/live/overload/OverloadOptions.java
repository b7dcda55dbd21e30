package dev.banyan.bench.live.overload;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.overlay.SlowPolicy;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench overload}. */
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
public record OverloadOptions(
        @Option(
                names = "--children",
                defaultValue = "40",
                description = "Number of children of the publisher, 1 to 500 (default: ${DEFAULT-VALUE}).")
        int children,

        @Option(
                names = "--heap",
                paramLabel = "SIZE",
                defaultValue = "256m",
                description =
                        "Maximum heap of the publisher's process, such as 256m or 1g (default: ${DEFAULT-VALUE}).")
        String heap,

        @Option(
                names = "--size",
                paramLabel = "BYTES",
                defaultValue = "1024",
                description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
        int sizeBytes,

        @Option(
                names = "--policy",
                paramLabel = "POLICY",
                defaultValue = "demote",
                description = "Policy for slow subscribers: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
        SlowPolicy policy,

        @Option(
                names = "--seconds",
                paramLabel = "S",
                defaultValue = "10",
                description = "Duration of each of the four phases in seconds (default: ${DEFAULT-VALUE}).")
        double seconds)
        implements BenchOptions {
    /** The estimated time to form the tree, in addition to one second per child. */
    private static final double START_SECONDS = 10;

    private static final int PHASES = 4;
    private static final Pattern HEAP = Pattern.compile("([1-9][0-9]{0,6})([mMgG])");

    public OverloadOptions {
        Require.between("--children", 1, 500, children);
        Require.between("--heap", 64, 16_384, megabytes(heap));
        Require.messageSize(sizeBytes);
        Require.measurementSeconds(seconds);
    }

    private static int megabytes(String heap) {
        Matcher matcher = HEAP.matcher(heap);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("--heap must be a size such as 256m or 1g, was " + heap);
        }
        return Math.multiplyExact(Integer.parseInt(matcher.group(1)), "gG".contains(matcher.group(2)) ? 1024 : 1);
    }

    int heapMegabytes() {
        return megabytes(heap);
    }

    Duration phaseDuration() {
        return BenchOptions.ofSeconds(seconds);
    }

    @Override
    public Duration expectedTime() {
        return BenchOptions.ofSeconds(START_SECONDS + children + PHASES * seconds);
    }
}
