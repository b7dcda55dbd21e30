package dev.banyan.bench.fleet;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.tree.config.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench fleet}. */
@Command(
        name = "fleet",
        description = {
            "Run and verify a fleet of real nodes.",
            "Starts core and edge nodes with the default settings, each with its own actor system, sockets and"
                    + " directories. Measures the time to one tree, a member listing, a file, a topic, a state change,"
                    + " a deployment and the idle cost. Then, in separate phases, kills a quarter of the nodes, the core"
                    + " nodes and all nodes, and partitions the network. With the phase durable, up to half of the nodes"
                    + " also catch up on a durable topic. Exits with 1 if a phase fails.",
            "The phase partition is skipped unless the command runs as the root user."
        },
        footer = {
            "banyan bench fleet --nodes 1000 --html fleet.html",
            "banyan bench fleet --nodes 250 --tls --phases file,idle",
            "banyan bench fleet --nodes 48 --nodes-per-jvm 1 --phases file"
        })
public record FleetOptions(
        @Option(
                names = "--nodes",
                defaultValue = "200",
                description = "Number of nodes, including the core nodes, 4 to 5000 (default: ${DEFAULT-VALUE}).")
        int nodeCount,

        @Option(
                names = "--core-nodes",
                defaultValue = "3",
                description =
                        "Number of core nodes that are the seeds of the others, 1 to 20 and less than three quarters of --nodes, rounded down (default: ${DEFAULT-VALUE}).")
        int coreNodes,

        @Option(
                names = "--role",
                paramLabel = "ROLE",
                defaultValue = "edge",
                description = "Role of the other nodes: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
        Role role,

        @Option(
                names = "--nodes-per-jvm",
                defaultValue = "250",
                description =
                        "Maximum number of nodes in one JVM, 1 to 1000. With 1, each node is a 'banyan node' process (default: ${DEFAULT-VALUE}).")
        int nodesPerJvm,

        @Option(names = "--tls", description = "Give each node a certificate, and encrypt all connections.")
        boolean tls,

        @Option(
                names = "--phases",
                paramLabel = "PHASE",
                split = ",",
                description =
                        "Phases to run: ${COMPLETION-CANDIDATES}. They run in this order, and tree always runs (default: all but durable).")
        List<Phase> phases,

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                defaultValue = "4MiB",
                description = "Size of each file, such as 64MiB (default: ${DEFAULT-VALUE}).")
        long fileBytes,

        @Option(
                names = "--timeout",
                paramLabel = "TIME",
                defaultValue = "5m",
                description = "Timeout for each step of a phase (default: ${DEFAULT-VALUE}).")
        Duration timeout,

        @Option(
                names = "--settle",
                paramLabel = "TIME",
                description = "Wait before the idle fleet is measured (default: 60s; 120s above "
                        + FleetOptions.SMALL_FLEET_NODES + " nodes).")
        @Nullable
        Duration givenSettle,

        @Option(
                names = "--idle",
                paramLabel = "TIME",
                defaultValue = "30s",
                description = "Duration of the idle measurement (default: ${DEFAULT-VALUE}).")
        Duration idle,

        @Option(
                names = "--partition",
                paramLabel = "TIME",
                defaultValue = "30s",
                description = "Minimum duration of the partition (default: ${DEFAULT-VALUE}).")
        Duration partition,

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description = "Also write an HTML report with plots of members, CPU and sockets to this file.")
        @Nullable
        Path html,

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "${sys:java.io.tmpdir}",
                description = "Directory for the nodes' files and logs (default: the temporary directory).")
        Path directory,

        @Option(names = "--keep", description = "Keep the nodes' files and logs after the run.")
        boolean keep)
        implements BenchOptions {
    /** A smaller file has too few chunks for its transfer to be interrupted reliably. */
    private static final long KILL_PHASE_FILE_BYTES_MIN = 1 << 20;

    private static final int SMALL_FLEET_NODES = 250;
    private static final Duration TIME_MAX = Duration.ofDays(1);
    private static final double EXPECTED_PHASE_SECONDS = 8;
    private static final double EXPECTED_SECONDS_PER_NODE = 0.04;
    private static final double EXPECTED_SECONDS_PER_PROCESS = 1;

    /** The role of the nodes that are not seeds. */
    public enum Role {
        edge,
        core
    }

    /**
     * The nodes of the fleet.
     *
     * @param count all nodes, including the seeds
     * @param seeds the core nodes through which the others join
     * @param edges whether the others are edge nodes; otherwise they are core nodes too
     * @param perJvm the maximum number of nodes in one JVM; with 1, each node is a {@code banyan node} process
     */
    public record Nodes(int count, int seeds, boolean edges, int perJvm, boolean tls) {
        /** Returns whether each node is a {@code banyan node} process. */
        public boolean standalone() {
            return perJvm == 1;
        }

        static int quarterOf(int count) {
            return (count + 3) / 4;
        }
    }

    /** Validates the options, puts the phases into their order of execution, and adds {@link Phase#TREE}. */
    public FleetOptions {
        Require.workingDirectory(directory);
        Require.writable("--html", html);
        Require.between("--nodes", 4, 5000, nodeCount);
        // Enough nodes other than the seeds must remain for the source, and for the quarter that Phase.KILL kills.
        Require.between("--core-nodes", 1, Math.min(20, nodeCount - Nodes.quarterOf(nodeCount) - 1), coreNodes);
        Require.between("--nodes-per-jvm", 1, 1000, nodesPerJvm);
        requireTime("--timeout", Duration.ofSeconds(1), timeout);
        requireTime("--settle", Duration.ZERO, givenSettle);
        requireTime("--idle", Duration.ofSeconds(1), idle);
        requireTime("--partition", Duration.ZERO, partition);
        Set<Phase> selected =
                phases.isEmpty() ? EnumSet.complementOf(EnumSet.of(Phase.DURABLE)) : EnumSet.copyOf(phases);
        selected.add(Phase.TREE);
        phases = List.copyOf(selected);
        Require.between("--size", 1, 1L << 36, fileBytes);
        if (phases.contains(Phase.KILL) && fileBytes < KILL_PHASE_FILE_BYTES_MIN) {
            throw new IllegalArgumentException("--size must be at least 1MiB for the phase kill, was " + fileBytes
                    + "; use a larger file or other --phases");
        }
    }

    private static void requireTime(String option, Duration min, @Nullable Duration value) {
        if (value != null && (value.compareTo(min) < 0 || value.compareTo(TIME_MAX) > 0)) {
            throw new IllegalArgumentException(option + " must be " + Durations.format(min) + " to "
                    + Durations.format(TIME_MAX) + ", was " + Durations.format(value));
        }
    }

    Nodes nodes() {
        return new Nodes(nodeCount, coreNodes, role == Role.edge, nodesPerJvm, tls);
    }

    /** The wait before the idle measurement. A large fleet's nodes stay short of CPU for up to 80 s after the preceding phases. */
    Duration settle() {
        return givenSettle != null ? givenSettle : Duration.ofSeconds(nodeCount > SMALL_FLEET_NODES ? 120 : 60);
    }

    @Override
    public Duration expectedTime() {
        double perNode = nodes().standalone() ? EXPECTED_SECONDS_PER_PROCESS : EXPECTED_SECONDS_PER_NODE;
        return BenchOptions.ofSeconds(phases.size() * (EXPECTED_PHASE_SECONDS + perNode * nodeCount))
                .plus(phases.contains(Phase.IDLE) ? settle().plus(idle) : Duration.ZERO)
                .plus(phases.contains(Phase.PARTITION) ? partition : Duration.ZERO);
    }
}
