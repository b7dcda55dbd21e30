package dev.banyan.bench.cli;

import dev.banyan.bench.demo.Demo;
import dev.banyan.bench.demo.DemoException;
import dev.banyan.bench.demo.DemoOptions;
import dev.banyan.bench.demo.DemoOutcome;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.tree.member.BuilderProtocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code banyan demo}: a real file reaches every node of an emulated world while nodes die. */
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
final class DemoCommand implements Runnable {
    private static final int DEFAULT_KILLS = 2;

    private final Console console;
    private final Function<OverlaySettings, Overlay> starter;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "16",
            description = "Number of nodes, including the source, 2 to 250 (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--kill",
            paramLabel = "K",
            description = "Number of interior nodes to kill between 20 %% and 80 %% of the transfer, less than"
                    + " N-1 (default: 2 if there are enough nodes).")
    private @Nullable Integer kills;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description =
                    "File to send (default: lib/modules of the running JDK; 8 MiB of random data for more than 64 nodes).")
    private @Nullable Path file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for the received copies (default: the system's temporary directory).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir", "."));

    @Option(
            names = "--seed",
            paramLabel = "S",
            defaultValue = "1",
            description = "Random seed that selects the cities and the nodes to kill (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--fan-out",
            paramLabel = "F",
            defaultValue = "4",
            description = "Maximum number of children per node, 1 to 16 (default: ${DEFAULT-VALUE}).")
    private int fanOut;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "nice",
            converter = ProtocolConverter.class,
            completionCandidates = ProtocolConverter.Names.class,
            description = "Protocol that finds nearby nodes: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private BuilderProtocol protocol = BuilderProtocol.NICE;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "Timeout in seconds, 1 to 3600 (default: continue while there is progress, for at most one hour).")
    private @Nullable Long timeoutSeconds;

    @Option(names = "--keep", description = "Do not delete the received copies.")
    private boolean keep;

    @Option(names = "--json", description = "Print the results as one JSON object, and all other output to stderr.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    DemoCommand(Console console) {
        this(console, Overlay::start);
    }

    /** @param starter starts a node, as {@link Overlay#start} does */
    DemoCommand(Console console, Function<OverlaySettings, Overlay> starter) {
        this.console = console;
        this.starter = starter;
    }

    @Override
    public void run() {
        DemoOptions options = options();
        // Nodes are killed here, and their peers' ActorSystems warn of it.
        LogLevel.expectWarningsOf("org.apache.pekko");
        DemoOutcome outcome = play(options);
        if (json) {
            console.printJson(outcome.report());
        }
        if (!outcome.problems().isEmpty()) {
            throw new CommandFailedException("the demo failed: " + String.join("; ", outcome.problems()));
        }
    }

    private DemoOptions options() {
        try {
            return new DemoOptions(
                    nodes,
                    kills == null ? Math.max(0, Math.min(DEFAULT_KILLS, nodes - 2)) : kills,
                    Optional.ofNullable(file),
                    directory,
                    seed,
                    fanOut,
                    protocol.settingName(),
                    timeoutSeconds == null ? DemoOptions.TIMEOUT_MAX : Duration.ofSeconds(timeoutSeconds),
                    keep);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private DemoOutcome play(DemoOptions options) {
        try {
            return new Demo(options, starter, OverlaySettings.load(), new ConsoleScreen(console, json)).run();
        } catch (DemoException | OverlayException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
    }
}
