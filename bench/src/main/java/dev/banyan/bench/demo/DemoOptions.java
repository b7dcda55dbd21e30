package dev.banyan.bench.demo;

import dev.banyan.bench.options.ProtocolConverter;
import dev.banyan.tree.member.BuilderProtocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan demo}. */
@Command(
        name = "demo",
        description = {
            "Send a file through local nodes while some are killed.",
            "Starts one core node and edge nodes in this JVM, each with its own loopback sockets, and emulates"
                    + " the delays and bandwidth between cities. The core node sends a file to all others. During the"
                    + " transfer some"
                    + " interior nodes are killed, the tree repairs itself, and every surviving copy is verified.",
            "The demo needs no configuration and deletes its files when it ends."
        },
        footer = {
            "banyan demo",
            "# Send your own file to 24 nodes and kill 4 of them",
            "banyan demo --nodes 24 --kill 4 --file image.iso"
        })
public record DemoOptions(
        @Option(
                names = "--nodes",
                defaultValue = "16",
                description = "Number of nodes, including the source, 2 to 250 (default: ${DEFAULT-VALUE}).")
        int nodes,

        @Option(
                names = "--kill",
                paramLabel = "K",
                description = "Number of interior nodes to kill between 20 %% and 80 %% of the transfer, less than"
                        + " N-1 (default: 2 if there are enough nodes).")
        @Nullable
        Integer givenKills,

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description =
                        "File to send (default: lib/modules of the running JDK; 8 MiB of random data for more than 64 nodes).")
        Optional<Path> file,

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = "${sys:java.io.tmpdir}",
                description = "Directory for the received copies (default: the system's temporary directory).")
        Path directory,

        @Option(
                names = "--seed",
                paramLabel = "S",
                defaultValue = "1",
                description = "Random seed that selects the cities and the nodes to kill (default: ${DEFAULT-VALUE}).")
        long seed,

        @Option(
                names = "--fan-out",
                paramLabel = "F",
                defaultValue = "4",
                description = "Maximum number of children per node, 1 to 16 (default: ${DEFAULT-VALUE}).")
        int fanOut,

        @Option(
                names = "--protocol",
                paramLabel = "NAME",
                defaultValue = "nice",
                converter = ProtocolConverter.class,
                completionCandidates = ProtocolConverter.Names.class,
                description = "Protocol that finds nearby nodes: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
        BuilderProtocol protocol,

        @Option(
                names = "--timeout",
                paramLabel = "SECONDS",
                description =
                        "Timeout in seconds, 1 to 3600 (default: continue while there is progress, for at most one hour).")
        @Nullable
        Long timeoutSeconds,

        @Option(names = "--keep", description = "Do not delete the received copies.")
        boolean keep,

        @Option(names = "--json", description = "Print the results as one JSON object, and all other output to stderr.")
        boolean json) {
    static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    private static final int DEFAULT_KILLS = 2;

    public DemoOptions {
        requireBetween("--nodes", 2, 250, nodes);
        // At least one recipient survives.
        requireBetween("--kill", 0, nodes - 2, givenKills);
        requireBetween("--fan-out", 1, 16, fanOut);
        requireBetween("--timeout", 1, TIMEOUT_MAX.toSeconds(), timeoutSeconds);
    }

    private static void requireBetween(String option, long min, long max, @Nullable Number value) {
        if (value != null && (value.longValue() < min || value.longValue() > max)) {
            throw new IllegalArgumentException(option + " must be between " + min + " and " + max + ", was " + value);
        }
    }

    int kills() {
        return givenKills != null ? givenKills : Math.min(DEFAULT_KILLS, nodes - 2);
    }

    Duration timeout() {
        return timeoutSeconds != null ? Duration.ofSeconds(timeoutSeconds) : TIMEOUT_MAX;
    }
}
