package dev.banyan.bench.demo;

import com.typesafe.config.ConfigFactory;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ShutdownHook;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.latency.CityTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;

/** One run of {@code banyan demo}, which sends a file to nodes in this JVM while killing some. Used once, by one thread. */
public final class Demo {
    /** The size of the random file that is sent if the running JDK has no {@code lib/modules}. */
    private static final long GENERATED_BYTES = 64L * 1024 * 1024;

    /** The most nodes that are sent the JDK's {@code lib/modules} by default; more copies would exceed 8 GB. */
    private static final int MODULES_NODES_MAX = 64;

    /**
     * The size of the random file that is sent to more than {@link #MODULES_NODES_MAX} nodes. 250 copies of it take as
     * much space as 16 copies of {@code lib/modules}.
     */
    private static final long GENERATED_BYTES_MANY_NODES = 8L * 1024 * 1024;

    private static final Duration QUIET_PERIOD = Duration.ofSeconds(6);

    private final DemoOptions options;
    private final Function<OverlaySettings, Overlay> starter;
    private final OverlaySettings settings;
    private final Screen screen;
    private final Duration quietPeriod;
    private final Waits waits;

    /**
     * @param starter starts a node, as {@link Overlay#start} does
     * @param settings the base settings of all nodes, which the demo's own settings override
     */
    public Demo(
            DemoOptions options, Function<OverlaySettings, Overlay> starter, OverlaySettings settings, Screen screen) {
        this(options, starter, settings, screen, QUIET_PERIOD, Waits.STALL_TIMEOUT);
    }

    /**
     * @param quietPeriod the time without a parent change after which the tree counts as stable
     * @param stallTimeout the time without progress after which a wait fails
     */
    Demo(
            DemoOptions options,
            Function<OverlaySettings, Overlay> starter,
            OverlaySettings settings,
            Screen screen,
            Duration quietPeriod,
            Duration stallTimeout) {
        this.options = options;
        this.starter = starter;
        this.settings = settings;
        this.screen = screen;
        this.quietPeriod = quietPeriod;
        waits = new Waits(Deadline.after(options.timeout()), stallTimeout, screen);
    }

    /**
     * Starts the nodes, sends the file while killing some nodes, and verifies the copies. Cleans up even if the
     * JVM shuts down during the run.
     *
     * @throws BenchException if the transfer cannot start, because disk space is short, the file is unreadable, or a
     *     node does not start or attach
     */
    public DemoOutcome run() {
        long fileBytes = sizeToSend();
        Workspace.requireSpace(options.directory(), options.nodes(), fileBytes);
        Workspace workspace = Workspace.create(options.directory(), options.keep());
        Fleet fleet = new Fleet(starter);
        Thread runner = Thread.currentThread();
        ShutdownHook onExit = new ShutdownHook("demo-exit", () -> cleanUpOnShutdown(runner, workspace, fleet));
        try (onExit;
                workspace;
                fleet) {
            return runWithStreams(fleet, workspace);
        }
    }

    private DemoOutcome runWithStreams(Fleet fleet, Workspace workspace) {
        ActorSystem streams = createStreamSystem();
        try {
            return runScenario(fleet, workspace, SystemMaterializer.get(streams).materializer());
        } finally {
            streams.terminate();
        }
    }

    private DemoOutcome runScenario(Fleet fleet, Workspace workspace, Materializer materializer) {
        Path file = fileToSend(workspace);
        long fileBytes = sizeOf(file);
        CompletableFuture<String> sha256 = CompletableFuture.supplyAsync(() -> digestOf(file));
        List<Location> locations = Location.choose(CityTable.builtIn(), options.nodes(), options.seed());
        TreeHistory history = new TreeHistory(locations, screen);
        printIntroduction(file, fileBytes, locations.getFirst());
        DemoSettings nodeSettings = new DemoSettings(settings, locations, options);
        List<DemoNode> nodes = fleet.start(
                locations,
                nodeSettings,
                workspace,
                waits,
                screen,
                node -> recordTreeEvents(node, history, materializer));
        nodes.subList(1, nodes.size()).forEach(node -> node.group().receiveInto(node.directory()));
        Formation formation = new Formation(history, quietPeriod, waits);
        formation.awaitWholeTree(nodes);
        nodes.forEach(node -> node.group().tree().thenAccept(history::addSnapshot));
        showTree("Tree, with the measured round-trip time to each parent:", nodes);
        String digest = awaitDigest(sha256);
        KillPlan kills = new KillPlan(options.kills(), options.seed());
        DemoTransfer.Outcome delivery = new DemoTransfer(nodes, kills, history, screen, waits).run(file, fileBytes);
        List<DemoNode> survivors = nodes.stream().filter(DemoNode::alive).toList();
        List<String> unrepaired = formation.awaitRepair(survivors);
        showTree("Tree after the transfer:", survivors);
        DemoOutcome outcome = new Verdict(options, nodes, history, screen)
                .verifyAndPrint(delivery, unrepaired, file, fileBytes, digest);
        if (options.keep()) {
            screen.note("the received copies are in " + workspace.root());
        }
        return outcome;
    }

    private void printIntroduction(Path file, long fileBytes, Location source) {
        screen.print("Starting " + options.nodes() + " nodes in this JVM, in cities around the world: 1 core node and "
                + Format.count(options.nodes() - 1, "edge node", "edge nodes") + ".");
        screen.print("Network delays and " + DemoSettings.UPLINK_BITS_PER_SECOND / 1_000_000
                + " Mbit/s uplinks are emulated.");
        screen.print(
                source.city().name() + " sends " + file + " (" + Format.bytes(fileBytes) + ") to all other nodes.");
    }

    private static void recordTreeEvents(DemoNode node, TreeHistory history, Materializer materializer) {
        node.group()
                .events()
                .runForeach(event -> history.addEvent(node.name(), event), materializer)
                .exceptionally(_ -> {
                    history.streamFailed(node.name());
                    return Done.getInstance();
                });
        node.group().tree().thenAccept(history::addSnapshot);
    }

    private void showTree(String title, List<DemoNode> living) {
        screen.print("");
        screen.print(title);
        TreePicture.draw(ObservedTree.query(living, waits.deadline()), living, screen.supportsUnicode())
                .forEach(screen::print);
        screen.print("");
    }

    private long sizeToSend() {
        return existingFile().map(Demo::sizeOf).orElse(generatedBytes());
    }

    private boolean hasManyNodes() {
        return options.nodes() > MODULES_NODES_MAX;
    }

    private Optional<Path> existingFile() {
        return options.file().or(() -> hasManyNodes() ? Optional.empty() : jdkModulesFile());
    }

    private long generatedBytes() {
        return hasManyNodes() ? GENERATED_BYTES_MANY_NODES : GENERATED_BYTES;
    }

    private Path fileToSend(Workspace workspace) {
        return existingFile().orElseGet(() -> {
            String why = hasManyNodes()
                    ? "to save disk space with more than " + MODULES_NODES_MAX + " nodes"
                    : "because this JDK has no lib/modules";
            screen.note("sending " + Format.bytes(generatedBytes()) + " of random data " + why
                    + "; choose a file with --file");
            return workspace.createRandomFile(generatedBytes(), options.seed());
        });
    }

    private static Optional<Path> jdkModulesFile() {
        return Optional.of(Path.of(System.getProperty("java.home"), "lib", "modules"))
                .filter(Files::isReadable);
    }

    private static long sizeOf(Path file) {
        try {
            if (!Files.isRegularFile(file)) {
                throw new BenchException("cannot send " + file + ": not a regular file; specify another with --file");
            }
            if (!Files.isReadable(file)) {
                throw new BenchException(
                        "cannot send " + file + ": the file is not readable; specify another with --file");
            }
            return Files.size(file);
        } catch (IOException e) {
            throw new BenchException("cannot send " + file + " (" + e + "); specify another with --file", e);
        }
    }

    private static String digestOf(Path file) {
        try {
            return CopyVerifier.sha256(file);
        } catch (IOException e) {
            throw new BenchException("cannot read " + file + " (" + e + "); specify another with --file", e);
        }
    }

    private static String awaitDigest(CompletableFuture<String> digest) {
        try {
            return digest.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof BenchException known ? known : e;
        }
    }

    /** Creates the actor system that runs the nodes' event streams; the API expects the application to supply one. */
    private static ActorSystem createStreamSystem() {
        return ActorSystem.create(
                "banyan-demo",
                ConfigFactory.parseString("pekko { actor { provider = local, default-dispatcher.fork-join-executor"
                                + " { parallelism-min = 1, parallelism-max = 1 } }, daemonic = on"
                                + ", jvm-shutdown-hooks = off, coordinated-shutdown.run-by-jvm-shutdown-hook = off }")
                        .withFallback(ConfigFactory.load()));
    }

    /** Deletes the workspace at once, in case a second Ctrl-C kills the JVM, and again once the nodes have stopped. */
    private static void cleanUpOnShutdown(Thread runner, Workspace workspace, Fleet fleet) {
        runner.interrupt();
        removeQuietly(workspace);
        fleet.close();
        removeQuietly(workspace);
    }

    private static void removeQuietly(Workspace workspace) {
        try {
            workspace.close();
        } catch (BenchException e) {
            return;
        }
    }
}
