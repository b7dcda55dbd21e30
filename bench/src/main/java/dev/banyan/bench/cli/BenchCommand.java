package dev.banyan.bench.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code banyan bench}: how Banyan compares, on this machine, side by side. */
@Command(
        name = "bench",
        description = {
            "Run a benchmark on this machine.",
            "Each benchmark runs its nodes as separate processes, and most measure Banyan next to other"
                    + " systems. Compare the ratios within one run; absolute results vary between runs and machines."
        },
        footer = {"banyan bench fanout", "banyan bench receive --json"},
        subcommands = {
            DistributeBenchCommand.class,
            ReceiveBenchCommand.class,
            FetchBenchCommand.class,
            RelayBenchCommand.class,
            FanoutBenchCommand.class,
            NodeBenchCommand.class,
            FleetBenchCommand.class,
            ChaosBenchCommand.class,
            RepairBenchCommand.class,
            OverloadBenchCommand.class
        })
final class BenchCommand implements Runnable {
    @Spec
    private @Nullable CommandSpec spec;

    BenchCommand() {}

    /** Without a benchmark there is nothing to do. */
    @Override
    public void run() {
        CommandSpec own = java.util.Objects.requireNonNull(spec);
        throw new ParameterException(
                own.commandLine(),
                "missing benchmark; choose one of "
                        + String.join(", ", own.subcommands().keySet()));
    }
}
