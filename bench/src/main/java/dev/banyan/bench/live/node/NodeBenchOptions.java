package dev.banyan.bench.live.node;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench node}. */
@Command(
        name = "node",
        description = {
            "Measure the start time, CPU and memory of an idle node.",
            "Measures the start time, the CPU time and wake-ups while idle, the memory use, and the cost of"
                    + " a status request. The systems run one at a time: a standalone core node (banyan), a standalone"
                    + " edge node (edge), an embedded core node (embedded), a JGroups member (jgroups) and a plain"
                    + " Pekko Cluster node (pekko)."
        },
        footer = {"banyan bench node", "banyan bench node --contestants banyan,edge --threads"})
public record NodeBenchOptions(
        @Option(
                names = "--nodes",
                defaultValue = "3",
                description = "Number of node processes per system, 1 to 32 (default: ${DEFAULT-VALUE}).")
        int nodes,

        @Option(
                names = "--settle",
                paramLabel = "TIME",
                defaultValue = "10s",
                description =
                        "Time to wait between the last start and the idle measurement (default: ${DEFAULT-VALUE}).")
        Duration settling,

        @Option(
                names = "--idle",
                paramLabel = "TIME",
                defaultValue = "15s",
                description = "Duration of the idle measurement (default: ${DEFAULT-VALUE}).")
        Duration idleTime,

        @Option(
                names = "--commands",
                defaultValue = "5",
                description =
                        "Number of status requests by 'banyan status' and by curl, 1 to 20 (default: ${DEFAULT-VALUE}).")
        int commands,

        @Option(
                names = "--threads",
                description =
                        "Also list the threads of an idle node that wake up most often; --json always includes them.")
        boolean threads,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                defaultValue = "banyan,edge,embedded,jgroups,pekko",
                description = "Systems to measure, in this order (default: ${DEFAULT-VALUE}).")
        List<String> contestantLabels)
        implements BenchOptions {
    /** The estimated start time of one node; nodes start one at a time. */
    private static final double START_SECONDS = 5;

    /** The estimated time of the {@code jcmd} commands that inspect one JVM. */
    private static final double JCMD_SECONDS = 2;

    /** The estimated time of one run of {@code banyan status}. */
    private static final double COMMAND_SECONDS = 1.5;

    public NodeBenchOptions {
        Require.distinctContestants(
                contestantLabels.stream().map(Contestant::of).toList());
        Require.between("--nodes", 1, 32, nodes);
        Require.between("--commands", 1, 20, commands);
        if (idleTime.toMillis() < 100) {
            throw new IllegalArgumentException("--idle must be at least 100ms, was " + idleTime.toMillis() + "ms");
        }
    }

    List<Contestant> contestants() {
        return contestantLabels.stream().map(Contestant::of).toList();
    }

    @Override
    public Duration expectedTime() {
        double secondsPerSystem =
                nodes * (START_SECONDS + JCMD_SECONDS) + settling.plus(idleTime).toMillis() / 1e3;
        double requestSeconds = contestants().contains(Contestant.BANYAN) ? commands * COMMAND_SECONDS : 0;
        double seedStartSeconds = contestants().contains(Contestant.EDGE) ? START_SECONDS : 0;
        return BenchOptions.ofSeconds(contestants().size() * secondsPerSystem + requestSeconds + seedStartSeconds);
    }
}
