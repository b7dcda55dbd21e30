package dev.banyan.bench.chaos;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.bench.options.SecondsConverter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench chaos}. */
@Command(
        name = "chaos",
        description = {
            "Check the guarantees on real nodes under faults.",
            "Sets up 'banyan node' processes in two sites, with TLS and the default timeouts, and uses all features at"
                    + " once while it injects faults. Then checks what the clients saw against the documented"
                    + " guarantees, and prints the events that show each violation. Exits with 1 if there is one.",
            "Network, disk and clock faults require root, nftables, e2fsprogs, xfsprogs and libfaketime. They affect"
                    + " only the run's own nodes. With such faults, some edge nodes also form a site behind NAT. A fault"
                    + " that the machine cannot provide is reported as not run, or is an error if --faults names it."
        },
        footer = {
            "banyan bench chaos --seed 7 --duration 5m --html chaos.html",
            "banyan bench chaos --duration 90m --steady 3",
            "banyan bench chaos --upgrade-from /opt/banyan-old --faults kill,pause"
        })
public record ChaosOptions(
        @Option(
                names = "--seed",
                description =
                        "Determines the faults and their order, but not the timing of the nodes (default: random).")
        @Nullable
        Long chosenSeed,

        @Option(
                names = "--duration",
                paramLabel = "TIME",
                defaultValue = "5m",
                converter = WholeSeconds.class,
                description = "How long faults are injected, 30s to 6h (default: ${DEFAULT-VALUE}).")
        long seconds,

        @Option(
                names = "--nodes",
                defaultValue = "8",
                description = "Number of permanent nodes, 4 to 32 (default: ${DEFAULT-VALUE}).")
        int nodes,

        @Option(
                names = "--faults",
                paramLabel = "FAULT",
                split = ",",
                description = "Faults to inject: ${COMPLETION-CANDIDATES} (default: all).")
        List<FaultKind> namedFaults,

        @Option(
                names = "--steady",
                defaultValue = "0",
                description =
                        "Never restart N of the nodes, and record their resources. A run of 50 minutes or more checks"
                                + " them for leaks (default: ${DEFAULT-VALUE}).")
        int steady,

        @Option(
                names = "--settle",
                paramLabel = "TIME",
                defaultValue = "4m",
                converter = WholeSeconds.class,
                description = "How long the nodes may take to converge after the faults (default: ${DEFAULT-VALUE}).")
        long settleSeconds,

        @Option(
                names = "--build",
                paramLabel = "DIR",
                description =
                        "Test the build in this checkout or unpacked archive, 0.3.0 or later (default: this build).")
        @Nullable
        Path build,

        @Option(
                names = "--upgrade-from",
                paramLabel = "DIR",
                description =
                        "Start the nodes with the build in this directory, and upgrade them one by one during the run.")
        @Nullable
        Path upgradeFrom,

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description =
                        "Also write an HTML report with a timeline of faults, operations and latency to this file.")
        @Nullable
        Path html,

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "${sys:java.io.tmpdir}",
                description = "Directory for the nodes' files and logs (default: the temporary directory).")
        Path directory,

        @Option(
                names = "--keep",
                description = "Keep the nodes' files, their logs and the whole history after the run.")
        boolean keep)
        implements BenchOptions {
    /** In a shorter time, not every workload can make progress. */
    private static final Duration DURATION_MIN = Duration.ofSeconds(30);
    /** Limited because all events of a run are held in memory. */
    private static final Duration DURATION_MAX = Duration.ofHours(6);

    private static final Duration SETUP_AND_CHECK_TIME = Duration.ofSeconds(45);
    private static final Duration SETUP_TIME_PER_NODE = Duration.ofSeconds(10);
    private static final int RANDOM_SEED_MAX = 1_000_000;

    /** Parses a duration, and rounds it down to seconds. */
    public static final class WholeSeconds implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return new SecondsConverter().convert(text).toSeconds();
        }
    }

    /** Validates the options, and chooses a random seed if none was given. */
    public ChaosOptions {
        Require.workingDirectory(directory);
        Require.writable("--html", html);
        if (upgradeFrom != null && steady > 0) {
            throw new IllegalArgumentException(
                    "--upgrade-from restarts every node; omit --steady, which was " + steady);
        }
        Require.between("--nodes", 4, 32, nodes);
        Require.between("--steady", 0, nodes - 1, steady);
        Require.between("--duration, in seconds,", DURATION_MIN.toSeconds(), DURATION_MAX.toSeconds(), seconds);
        Require.between("--settle, in seconds,", 1, DURATION_MAX.toSeconds(), settleSeconds);
        if (chosenSeed == null) {
            chosenSeed = ThreadLocalRandom.current().nextLong(RANDOM_SEED_MAX);
        }
    }

    long seed() {
        return Objects.requireNonNull(chosenSeed);
    }

    /** Returns the kinds of fault to inject. */
    Set<FaultKind> faults() {
        return faultsRequired() ? EnumSet.copyOf(namedFaults) : EnumSet.allOf(FaultKind.class);
    }

    /** Returns whether the run is refused if the machine cannot provide one of the faults. */
    boolean faultsRequired() {
        return !namedFaults.isEmpty();
    }

    /**
     * Refuses the run if a requested fault cannot be injected, because the run could then pass without testing it.
     *
     * @param unavailable the selected faults that the machine cannot provide, with the reasons
     * @throws BenchException if {@code --faults} names an unavailable fault
     */
    void requireFaults(Map<FaultKind, String> unavailable) {
        if (faultsRequired() && !unavailable.isEmpty()) {
            Map.Entry<FaultKind, String> first =
                    unavailable.entrySet().iterator().next();
            throw new BenchException("the fault " + first.getKey() + " cannot run: " + first.getValue()
                    + "; correct that, or remove "
                    + unavailable.keySet().stream().map(FaultKind::toString).collect(Collectors.joining(", "))
                    + " from --faults");
        }
    }

    public Duration duration() {
        return Duration.ofSeconds(seconds);
    }

    /** Whether only listed nodes may publish to and store the topics. True for odd seeds, so that runs cover both cases. */
    boolean restrictsTopics() {
        return seed() % 2 != 0;
    }

    @Override
    public Duration expectedTime() {
        return duration().plus(SETUP_AND_CHECK_TIME).plus(SETUP_TIME_PER_NODE.multipliedBy(nodes));
    }
}
