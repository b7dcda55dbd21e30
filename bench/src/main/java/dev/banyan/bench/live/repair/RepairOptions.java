package dev.banyan.bench.live.repair;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench repair}. */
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
public record RepairOptions(
        @Option(
                names = "--fault",
                paramLabel = "FAULT",
                defaultValue = "kill",
                description = "Fault to inject: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
        Fault fault,

        @Option(
                names = "--runs",
                defaultValue = "4",
                description = "Number of faults, 1 to 1000 (default: ${DEFAULT-VALUE}).")
        int runs,

        @Option(
                names = "--nodes",
                defaultValue = "8",
                description = "Number of nodes, including the publisher, 4 to 64 (default: ${DEFAULT-VALUE}).")
        int nodes,

        @Option(
                names = "--fan-out",
                paramLabel = "F",
                defaultValue = "2",
                description =
                        "Maximum number of children per node, 1 to 16 and at most --nodes minus 2 (default: ${DEFAULT-VALUE}).")
        int fanOut,

        @Option(
                names = "--rate",
                defaultValue = "20000",
                description = "Messages per second (default: ${DEFAULT-VALUE}).")
        long perSecond,

        @Option(
                names = "--size",
                paramLabel = "BYTES",
                defaultValue = "1024",
                description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
        int sizeBytes,

        @Option(
                names = "--edges",
                description = "Repeat the runs with edge nodes as subscribers, and compare the stalls.")
        boolean compareEdges)
        implements BenchOptions {
    /** The estimated time until the tree has formed and JIT compilation has settled. */
    private static final double WARM_UP_SECONDS = 160;

    private static final double RUN_SECONDS = 27;

    public RepairOptions {
        Require.between("--runs", 1, 1000, runs);
        Require.between("--nodes", 4, 64, nodes);
        // The subscribers must not all fit directly below the root, or there would be no relay to fail.
        Require.between("--fan-out", 1, Math.min(16, nodes - 2), fanOut);
        Require.messageSize(sizeBytes);
        Require.between("--rate", 1, 1_000_000, perSecond);
    }

    @Override
    public Duration expectedTime() {
        return BenchOptions.ofSeconds((compareEdges ? 2 : 1) * (WARM_UP_SECONDS + runs * RUN_SECONDS));
    }
}
