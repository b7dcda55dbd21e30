package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.ChildProcess;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Installation;
import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.NodeLauncher;
import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.StandaloneNode;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The standalone nodes, servers and files of one case of {@code bench fetch}. {@link #close} stops the processes and deletes the files. */
final class Testbed implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Installation installation;
    private final Harness harness = new Harness();
    private final List<StandaloneNode> nodes = new ArrayList<>();
    private List<String> seeds = List.of();

    Testbed(Installation installation) {
        this.installation = installation;
    }

    Harness harness() {
        return harness;
    }

    /** Returns a path in the scratch directory, which is in memory if possible. */
    Path path(String name) {
        return harness.scratch().resolve(name);
    }

    Path writeRandomFile(long bytes) {
        RandomFile.write(path("file"), bytes);
        return path("file");
    }

    /** Starts a node, and waits until it has joined the tree of the earlier nodes. */
    StandaloneNode startNode(String name, Map<String, Object> moreSettings) {
        Map<String, Object> settings = new TreeMap<>(moreSettings);
        settings.putAll(Map.of("banyan.seed-nodes", seeds, "banyan.origin.proxy", "none", "banyan.admin.port", 0));
        StandaloneNode node =
                harness.startNode(new NodeLauncher(name, installation, List.of(), path(name)).configure(settings));
        nodes.add(node);
        seeds = List.of(node.process().await("did not join", START_TIMEOUT, POLL_INTERVAL, node::controlAddress));
        node.process()
                .awaitReady(START_TIMEOUT, POLL_INTERVAL, () -> nodes.getFirst().treeSize() >= nodes.size());
        return node;
    }

    /** Runs a Banyan command at a node, and returns its wall-clock time in seconds. */
    double timeCommand(StandaloneNode node, Object... arguments) {
        return Rounds.timeCommand(node.launcher().command(arguments));
    }

    /** Returns the CPU time that all nodes have used, in seconds. */
    double cpuSeconds() {
        return nodes.stream()
                .mapToDouble(node -> node.process()
                                .cpuTime()
                                .orElseThrow(() -> new BenchException("cannot read the CPU time of process "
                                        + node.process().pid()))
                                .toNanos()
                        / 1e9)
                .sum();
    }

    /** Starts a server, and waits until it accepts connections on the port. */
    void startServer(int port, String program, String... arguments) {
        ChildProcess server =
                harness.start(program, Shell.words(Programs.find(program).orElseThrow(), List.of(arguments)));
        server.awaitReady(START_TIMEOUT, POLL_INTERVAL, () -> {
            try {
                Loopback.connect(port).close();
                return true;
            } catch (ConnectException e) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        harness.close();
    }
}
