package dev.banyan.bench.fleet;

import dev.banyan.bench.distribute.HostNetwork;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.ChildProcess;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.RunDirectory;
import dev.banyan.bench.live.ShutdownHook;
import dev.banyan.bench.live.node.Installation;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Starts and kills the JVMs of a fleet, and removes everything when the run or this JVM ends. Thread-safe. */
final class Processes implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(1);

    private final FleetOptions options;
    private final Optional<HostNetwork> network;
    private final RunDirectory directory;
    private final NodeConfigs configs;
    private final PartFleet parts;
    private final @Nullable Installation installation;
    private final Map<Layout.Jvm, FleetProcess> running = new LinkedHashMap<>();
    private final Map<String, Integer> starts = new HashMap<>();
    private final ShutdownHook onExit;
    private boolean ended;

    /** @param network the network to run in; empty for the loopback interface */
    Processes(FleetOptions options, Layout layout, RunDirectory directory, Optional<HostNetwork> network, Ports ports) {
        this.options = options;
        this.network = network;
        this.directory = directory;
        try {
            installation = options.nodes().standalone() ? Installation.present() : null;
        } catch (IOException e) {
            throw new BenchException("cannot run the launcher: " + e, e);
        }
        configs = new NodeConfigs(options, layout, directory, network, ports);
        parts = new PartFleet(directory.directory("logs"));
        onExit = new ShutdownHook("fleet-end", this::end);
    }

    /**
     * Starts a JVM without waiting for its nodes, and returns its pid.
     *
     * @throws BenchException if it cannot be started, or the run has ended
     */
    synchronized long start(Layout.Jvm jvm) {
        requireNotEnded();
        String logName = jvm.name() + "." + starts.merge(jvm.name(), 1, Integer::sum);
        FleetProcess started =
                installation == null ? embedded(jvm, logName) : standalone(installation, jvm.name(), logName);
        running.put(jvm, started);
        directory.usedBy(pids());
        return started.process().pid();
    }

    private FleetProcess embedded(Layout.Jvm jvm, String logName) {
        Map<String, Map<String, Object>> settings = new LinkedHashMap<>();
        jvm.nodes().forEach(node -> settings.put(node, configs.of(node)));
        PartProcess part = parts.start(
                logName,
                FleetPart.class,
                Capacity.heapOptions(jvm.nodes().size(), options.fileBytes()),
                network.map(hosts -> hosts.on(jvm.side())).orElse(List.of()));
        return FleetProcess.embedded(part, new FleetPart.Start(settings));
    }

    private FleetProcess standalone(Installation launcher, String node, String logName) {
        try {
            return new StandaloneProcess(
                    launcher,
                    configs.of(node),
                    NodeConfigs.directoryOf(directory, node),
                    parts.logs().resolve(logName + ".log"));
        } catch (IOException e) {
            throw new BenchException("cannot start " + node + ": " + e, e);
        }
    }

    /** Sends SIGKILL to those of the JVMs that run, and waits until they have ended. */
    synchronized void kill(List<Layout.Jvm> jvms) {
        List<ChildProcess> victims = jvms.stream()
                .filter(running::containsKey)
                .map(jvm -> Objects.requireNonNull(running.remove(jvm)).process())
                .toList();
        if (!ChildProcess.killAll(victims, EXIT_TIMEOUT)) {
            throw new BenchException(
                    Thread.currentThread().isInterrupted()
                            ? "interrupted"
                            : "a JVM did not end within " + Durations.text(EXIT_TIMEOUT) + " of SIGKILL");
        }
    }

    /** Keeps the run from taking its own end, after a signal, for a fault of the fleet. */
    synchronized void requireNotEnded() {
        if (ended) {
            throw new BenchException("interrupted");
        }
    }

    /**
     * Returns the JVMs that were started and not killed.
     *
     * @throws BenchException if the run has ended
     */
    synchronized Map<Layout.Jvm, FleetProcess> running() {
        requireNotEnded();
        return new LinkedHashMap<>(running);
    }

    synchronized List<Long> pids() {
        return running.values().stream().map(jvm -> jvm.process().pid()).toList();
    }

    private synchronized void end() {
        if (!ended) {
            ended = true;
            kill(List.copyOf(running.keySet()));
            directory.close();
        }
    }

    @Override
    public void close() {
        try (parts;
                onExit) {
            end();
        }
    }
}
