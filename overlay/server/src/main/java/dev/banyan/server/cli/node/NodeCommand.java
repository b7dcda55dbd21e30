package dev.banyan.server.cli.node;

import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.CustomLogLevels;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.LeaveOnSignal;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.identity.IdentityReset;
import dev.banyan.server.cli.identity.JoinCommand;
import dev.banyan.server.cli.kubernetes.PodCommand;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.options.RoleConverter;
import dev.banyan.server.daemon.NodeProcess;
import dev.banyan.server.daemon.RunningNode;
import dev.banyan.server.service.Systemd;
import dev.banyan.server.service.Watchdog;
import dev.banyan.tree.config.UnavailableSettingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan node}: runs a node in the foreground. */
@Command(
        name = "node",
        subcommands = PodCommand.class,
        description = {
            "Run a node in the foreground.",
            "The node joins its cluster and group, receives transfers and messages, and relays them to"
                    + " other members.",
            "On SIGTERM, SIGINT (Ctrl-C), SIGHUP or 'banyan leave', the node leaves gracefully, so that"
                    + " its children are not interrupted. A second signal stops it immediately."
        },
        footer = {
            "banyan node --config conf/node-1.conf",
            "# Run it as an edge node",
            "banyan node --config node.conf --edge-seed 10.0.0.7:7360",
            "# Validate a configuration without starting the node",
            "banyan node --config /etc/banyan/node.conf --check"
        })
public final class NodeCommand extends BaseCommand implements Runnable, CustomLogLevels {
    /** How long after a signal a node may keep starting, in order to leave gracefully; then the process halts. */
    private static final Duration START_GRACE = Duration.ofSeconds(10);

    private final NodeRunner runner;
    private final Signals signals;
    private final Executor afterStartGrace;
    private final CompletableFuture<String> receivedSignal = new CompletableFuture<>();
    private final ReadinessNotifier readiness =
            new ReadinessNotifier(System.getenv(), Systemd::notifyState, System::nanoTime);
    private volatile boolean starting;
    private boolean usesConfiguredLogLevel;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The configuration file. Relative paths in it are resolved against the working"
                            + " directory (default: the file that 'banyan init' or 'banyan join' has written). If it does not exist and BANYAN_JOIN_TOKEN is set, the node joins first.")
    private Path config = NodeOptions.installedFile();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Override a setting, such as banyan.tree.fan-out=3. Repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            converter = RoleConverter.class,
            description = "The role of the node: core or edge (default: edge with --edge-seed, else banyan.role).")
    private @Nullable NodeRole role;

    @Option(
            names = "--edge-seed",
            paramLabel = "HOST:PORT",
            description = "The link address of a core node, through which this node joins as an edge node. Replaces"
                    + " banyan.edge-seeds. Repeatable.")
    private List<String> edgeSeeds = new ArrayList<>();

    @Option(names = "--check", description = "Validate the configuration and exit.")
    private boolean check;

    NodeCommand() {
        this(
                new NodeRunner(),
                new JvmSignals(),
                CompletableFuture.delayedExecutor(START_GRACE.toSeconds(), TimeUnit.SECONDS));
    }

    /** @param afterStartGrace runs a task after {@link #START_GRACE} */
    NodeCommand(NodeRunner runner, Signals signals, Executor afterStartGrace) {
        this.runner = runner;
        this.signals = signals;
        this.afterStartGrace = afterStartGrace;
    }

    /** Logs at info until {@code banyan.log-level} has been read. Not called if {@code --log-level} was given. */
    @Override
    public void applyLogging() {
        usesConfiguredLogLevel = true;
        LogLevel.info.applyToNode();
    }

    @Command(
            name = "reset",
            description = {
                "Delete the identity of a cloned machine.",
                "Deletes the stopped node's key, certificate, pending hooks and knowledge of the cluster, and clears its name and address, so that the machine can join as a new node. Received files, labels and other settings are kept. The original machine is not affected. The command refuses to reset an issuer."
            },
            footer = {"banyan node reset", "banyan node reset --config /srv/banyan/node.conf"})
    void reset(
            @Option(
                            names = "--config",
                            paramLabel = "FILE",
                            description = "The configuration file (default: the file that 'banyan join' has written).")
                    @Nullable
                    Path file) {
        if (check || !allOverrides().isEmpty()) {
            throw CommandFailedException.usage("'node reset' accepts only --config");
        }
        new IdentityReset(file == null ? config : file).run(console);
    }

    private List<String> allOverrides() {
        List<String> all = new ArrayList<>(overrides);
        if (!edgeSeeds.isEmpty()) {
            all.add("banyan.edge-seeds=["
                    + edgeSeeds.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(",")) + "]");
        }
        if (role != null || !edgeSeeds.isEmpty()) {
            all.add("banyan.role=" + (role == null ? NodeRole.EDGE : role).text());
        }
        return all;
    }

    private final class ReloadCallbacks implements NodeProcess {
        @Override
        public OverlaySettings readSettings() {
            return runner.load(config, allOverrides());
        }

        @Override
        public void setLogLevel(String level) {
            LogLevel.named(level).ifPresent(LogLevel::applyToNode);
        }
    }

    @Override
    public void run() {
        try (Watchdog watchdog = new Watchdog(System.getenv())) {
            runNode(watchdog);
        } catch (RuntimeException e) {
            readiness.reportFailure(e);
            throw e;
        }
    }

    private void runNode(Watchdog watchdog) {
        if (!check
                && Files.notExists(config)
                && !Objects.requireNonNullElse(System.getenv(JoinToken.ENVIRONMENT_VARIABLE), "")
                        .isBlank()) {
            JoinCommand.joinFromEnvironment(console, config, overrides);
        }
        OverlaySettings settings = runner.load(config, allOverrides());
        if (check) {
            runner.check(settings);
            console.print(config + ": ok");
            return;
        }
        NodeProcess process = new ReloadCallbacks();
        if (usesConfiguredLogLevel) {
            process.setLogLevel(settings.config().getString("banyan.log-level"));
        }
        // Install the signal handler before starting. Other nodes can depend on this one before its startup completes,
        // so it must leave gracefully even then.
        starting = true;
        signals.redirect(new LeaveOnSignal(signals, console, System::nanoTime, this::onSignal));
        RunningNode node = startNode(settings, process);
        starting = false;
        watchdog.watch(node::eventLoops);
        console.print(node.summary());
        awaitEnd(node);
    }

    private void onSignal(String signalName) {
        receivedSignal.complete(signalName);
        afterStartGrace.execute(() -> {
            if (starting) {
                signals.halt(ExitCode.ofSignal(signalName));
            }
        });
    }

    private RunningNode startNode(OverlaySettings settings, NodeProcess process) {
        try {
            return runner.start(settings, process);
        } catch (OverlayException | UnavailableSettingException e) {
            // Exit with code 1. After code 2 (invalid configuration), systemd would not restart the node.
            throw new CommandFailedException(e);
        }
    }

    private void awaitEnd(RunningNode node) {
        CompletableFuture<Done> ended = node.ended().toCompletableFuture();
        var _ = receivedSignal.thenRun(() -> closeOnSignal(node, ended)); // a failure is reported through ended
        try {
            readiness.awaitReady(node, ended);
        } catch (CommandFailedException e) {
            node.stop();
            throw e;
        }
        try {
            ended.get();
        } catch (ExecutionException e) {
            Throwable why = e.getCause();
            throw new CommandFailedException(
                    "the node has stopped: " + (why instanceof OverlayException ? why.getMessage() : why), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            node.stop();
            throw new CommandFailedException("interrupted", e);
        }
    }

    /** Usually runs on the signal's thread, so it passes a failure to the main thread through {@code ended}. */
    private static void closeOnSignal(RunningNode node, CompletableFuture<Done> ended) {
        try {
            node.stop();
        } catch (RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }
}
