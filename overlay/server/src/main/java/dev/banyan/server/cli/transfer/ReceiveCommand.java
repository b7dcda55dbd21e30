package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.LeaveOnSignal;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.service.ServiceFiles;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan receive}: receives one file with a temporary node. */
@Command(
        name = "receive",
        description = {
            "Receive one file with a temporary node.",
            "Starts a node, joins GROUP, receives one file, prints its path and leaves. While it runs,"
                    + " the node relays data like any other member.",
            "It receives the newest available file, or else the next one that is sent. A completed"
                    + " transfer remains available for the source's banyan.bulk.keep, so use --file to wait for a"
                    + " specific file.",
            "On SIGINT (Ctrl-C), SIGTERM or SIGHUP, the node leaves gracefully without the file. A"
                    + " second signal stops it immediately, which can leave a .banyan-receive-* directory in DIR."
        },
        footer = {
            "banyan receive main --into /tmp/in --seed 10.0.0.7:7350 --host 10.0.0.20",
            "banyan receive main --into . --edge-seed 10.0.0.7:7360 --host 10.0.0.20",
            "banyan receive main --into . --seed 127.0.0.1:7351 --file app.tar"
        })
public final class ReceiveCommand extends BaseCommand implements Runnable {
    private static final int NAME_SUFFIX_BOUND = 0x10000;

    private final Function<OverlaySettings, Overlay> starter;
    private final Signals signals;
    private final CompletableFuture<String> receivedSignal = new CompletableFuture<>();

    @Parameters(paramLabel = "GROUP", description = "The group to join.")
    private String group = "";

    @Option(
            names = "--file",
            paramLabel = "NAME",
            description = "Wait for the file with this name (without a path) and ignore others.")
    private @Nullable String file;

    @Option(
            names = "--into",
            required = true,
            paramLabel = "DIR",
            description =
                    "The target directory, created if necessary. An existing file is replaced only if --file names it.")
    private Path into = Path.of("");

    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            description = "The control address of a node in the cluster, as shown by 'banyan status'." + " Repeatable.")
    private List<String> seeds = new ArrayList<>();

    @Option(
            names = "--edge-seed",
            paramLabel = "HOST:PORT",
            description =
                    "The link address of a core node, to join as an edge node instead of with --seed. Repeatable.")
    private List<String> edgeSeeds = new ArrayList<>();

    @Option(names = "--cluster", paramLabel = "NAME", description = "The cluster name (default: banyan.cluster).")
    private @Nullable String cluster;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name of this node, unique in the cluster (default: receive-PID-RANDOM).")
    private @Nullable String name;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "The address at which other nodes can reach this machine (default:"
                    + " banyan.control.host and banyan.link.host, which are loopback).")
    private @Nullable String host;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10m",
            converter = DurationConverter.class,
            description = "Fail after this time, such as 90s or 20m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Override a setting of the node. Repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    ReceiveCommand() {
        this(Overlay::start, new JvmSignals());
    }

    /** @param starter starts a node, as {@link Overlay#start} does */
    ReceiveCommand(Function<OverlaySettings, Overlay> starter, Signals signals) {
        this.starter = starter;
        this.signals = signals;
    }

    @Override
    public void run() {
        FileNames.requireValid("--file", file);
        if (into.toString().isEmpty()) {
            throw new UsageException(
                    "--into is empty, as after an unset variable; for the current directory, pass --into .");
        }
        if (seeds.isEmpty() == edgeSeeds.isEmpty()) {
            throw new UsageException(
                    "give either --seed=HOST:PORT to join as a core node, or --edge-seed=HOST:PORT to join as an edge node");
        }
        Path directory = createTargetDirectory();
        // Nodes may leave during the wait, and Pekko warns of each one that it cannot reach.
        LogLevel.suppressWarningsOf("org.apache.pekko");
        signals.redirect(new LeaveOnSignal(signals, console, System::nanoTime, receivedSignal::complete));
        Path staging = createStaging(directory);
        FileReception.Result result;
        try {
            result = receive(settings(staging), staging, directory);
        } catch (OverlayException e) {
            throw new CommandFailedException(e);
        } finally {
            removeStaging(staging);
        }
        console.printResult(json, result, () -> List.of(result.path()));
    }

    private FileReception.Result receive(OverlaySettings settings, Path staging, Path directory) {
        FileReception.Request request =
                new FileReception.Request(group, Optional.ofNullable(file), directory, timeout, !edgeSeeds.isEmpty());
        Section.at(settings.config(), "banyan").optionalPath("state-directory").ifPresent(ServiceFiles::refuseRoot);
        try (Overlay node = starter.apply(settings)) {
            console.notice(node.name() + " is joining group " + group + " through "
                    + String.join(", ", seeds.isEmpty() ? edgeSeeds : seeds));
            return new FileReception(console, node, request, staging, receivedSignal).receive();
        }
    }

    private Path createTargetDirectory() {
        Path directory = into.toAbsolutePath().normalize();
        try {
            AtomicFile.at(directory).createDirectories();
        } catch (IOException e) {
            throw new CommandFailedException("cannot create the directory " + directory + " (--into): " + e, e);
        }
        if (!Files.isWritable(directory)) {
            throw new CommandFailedException("cannot write to " + directory + " (--into); make it writable");
        }
        return directory;
    }

    /** Creates the staging directory inside the target directory, so that the file can be moved atomically. */
    private static Path createStaging(Path directory) {
        try {
            return Scratch.createStagingDirectory(directory, ".banyan-receive-");
        } catch (IOException e) {
            throw new CommandFailedException("cannot write to " + directory + " (--into): " + e, e);
        }
    }

    private void removeStaging(Path staging) {
        try {
            RecursiveDelete.delete(staging);
        } catch (IOException e) {
            console.notice("cannot remove " + staging + ": " + e);
        }
    }

    private OverlaySettings settings(Path staging) {
        OverlaySettings settings = NodeConfig.load(overrides)
                .withName(name == null ? generatedName() : name)
                .withSeeds(seeds)
                .with("banyan.bulk.receive-directory", staging.toString());
        if (!edgeSeeds.isEmpty()) {
            settings = settings.withEdgeSeeds(edgeSeeds);
        }
        if (cluster != null) {
            settings = settings.with("banyan.cluster", cluster);
        }
        if (host != null) {
            settings = settings.with("banyan.control.host", host).with("banyan.link.host", host);
        }
        return settings;
    }

    private static String generatedName() {
        int suffix = ThreadLocalRandom.current().nextInt(NAME_SUFFIX_BOUND);
        return "receive-" + ProcessHandle.current().pid() + "-" + Integer.toHexString(suffix);
    }
}
