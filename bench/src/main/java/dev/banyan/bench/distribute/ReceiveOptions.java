package dev.banyan.bench.distribute;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench receive}. */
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
public record ReceiveOptions(
        @Option(
                names = "--size",
                paramLabel = "SIZE",
                defaultValue = "64MiB",
                description = "File size, in bytes or with a unit such as 64MiB or 2GiB (default: ${DEFAULT-VALUE}).")
        long sizeBytes,

        @Option(
                names = "--rounds",
                defaultValue = "25",
                description = "Measurements per system, 1 to 100 (default: ${DEFAULT-VALUE}).")
        int rounds,

        @Option(
                names = "--warm-ups",
                defaultValue = "100",
                description = "Maximum number of warm-up transfers, 0 to 100; warm-up ends when JIT compilation has"
                        + " settled (default: ${DEFAULT-VALUE}).")
        int warmUpsMax)
        implements BenchOptions {
    private static final int MEASURED_SYSTEMS = 2;
    private static final int USUAL_WARM_UPS = 50;
    private static final double START_SECONDS = 10;
    private static final double TRANSFER_OVERHEAD_SECONDS = 0.2;
    private static final double ASSUMED_BYTES_PER_SECOND = 200e6;

    public ReceiveOptions {
        Require.between("--size", 1, DistributeOptions.SIZE_MAX, sizeBytes);
        Require.between("--rounds", 1, DistributeOptions.RUNS_MAX, rounds);
        Require.between("--warm-ups", 0, DistributeOptions.RUNS_MAX, warmUpsMax);
    }

    @Override
    public Duration expectedTime() {
        double transfers = MEASURED_SYSTEMS * (rounds + Math.min(USUAL_WARM_UPS, warmUpsMax));
        return BenchOptions.ofSeconds(
                START_SECONDS + transfers * (TRANSFER_OVERHEAD_SECONDS + sizeBytes / ASSUMED_BYTES_PER_SECOND));
    }
}
