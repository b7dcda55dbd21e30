package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.NodeLauncher;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.StandaloneNode;
import dev.banyan.bench.harness.Worker;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts and kills the JVMs of a fleet, and sends requests to their nodes. Not thread-safe. */
final class Processes {
    /** A running JVM: a worker with embedded nodes, or one standalone node. */
    interface Running {
        ChildProcess process();

        /** Runs a query on the JVM's nodes. The future fails if the query does, or if the process has exited. */
        <R> CompletableFuture<R> submit(Worker.Query<NodeSet, R> query);
    }

    private record Embedded(Worker<NodeSet> worker) implements Running {
        @Override
        public ChildProcess process() {
            return worker.process();
        }

        @Override
        public <R> CompletableFuture<R> submit(Worker.Query<NodeSet, R> query) {
            return worker.<R>submit(query).thenApply(Reading::value);
        }
    }

    /** @param executor a thread for this process alone, because admin API calls are blocking */
    private record Standalone(ChildProcess process, NodeSet nodes, Executor executor) implements Running {
        @Override
        public <R> CompletableFuture<R> submit(Worker.Query<NodeSet, R> query) {
            if (!process.isAlive()) {
                return CompletableFuture.failedFuture(process.exitError());
            }
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return query.apply(nodes);
                        } catch (Exception e) {
                            throw e instanceof CompletionException wrapped ? wrapped : new CompletionException(e);
                        }
                    },
                    executor);
        }
    }

    private final FleetOptions options;
    private final Optional<HostNetwork> network;
    private final Harness harness;
    private final NodeConfigs configs;
    private final @Nullable Installation installation;
    private final Map<Layout.Jvm, Running> running = new LinkedHashMap<>();
    private final Map<String, Integer> startCounts = new HashMap<>();

    /** @param network the network to run in; empty for the loopback interface */
    Processes(FleetOptions options, Harness harness, Optional<HostNetwork> network, NodeConfigs configs) {
        this.options = options;
        this.harness = harness;
        this.network = network;
        this.configs = configs;
        installation = options.nodes().standalone() ? Installation.current() : null;
    }

    /** Starts a JVM without waiting for its nodes, and returns its pid. Throws a {@link BenchException} if the run has ended. */
    long start(Layout.Jvm jvm) {
        harness.requireNotEnded();
        String logName = jvm.name() + "." + startCounts.merge(jvm.name(), 1, Integer::sum);
        Running started =
                installation == null ? startEmbedded(jvm, logName) : startStandalone(installation, jvm.name(), logName);
        running.put(jvm, started);
        return started.process().pid();
    }

    private Running startEmbedded(Layout.Jvm jvm, String logName) {
        Map<String, Map<String, Object>> settings = new LinkedHashMap<>();
        jvm.nodes().forEach(node -> settings.put(node, configs.settingsOf(node)));
        List<String> commandPrefix =
                network.map(hosts -> hosts.runner(jvm.side())).orElse(List.of());
        Jvm launchOptions = Capacity.sharedJvmOptions(jvm.nodes().size(), options.fileBytes());
        return new Embedded(
                harness.startWorker(logName, launchOptions.on(commandPrefix), () -> NodeSet.embedded(settings)));
    }

    private Running startStandalone(Installation build, String name, String logName) {
        NodeLauncher launcher =
                new NodeLauncher(name, build, List.of(), configs.directoryOf(name)).configure(configs.settingsOf(name));
        StandaloneNode node = new StandaloneNode(launcher, harness.log(logName), "--log-level", "warn");
        NodeSet nodes = new NodeSet();
        nodes.add(name, node);
        return new Standalone(harness.adopt(node.process()), nodes, Parallel.serialExecutor("fleet-admin-client"));
    }

    /** Sends SIGKILL to each of these JVMs that is running, and waits until they have ended. */
    void kill(List<Layout.Jvm> jvms) {
        harness.kill(jvms.stream()
                .flatMap(jvm -> Stream.ofNullable(running.remove(jvm)))
                .map(Running::process)
                .toList());
    }

    /** Returns the JVMs that were started and not killed. Throws a {@link BenchException} if the run has ended. */
    Map<Layout.Jvm, Running> running() {
        harness.requireNotEnded();
        return new LinkedHashMap<>(running);
    }

    List<Long> pids() {
        return running.values().stream().map(jvm -> jvm.process().pid()).toList();
    }
}
