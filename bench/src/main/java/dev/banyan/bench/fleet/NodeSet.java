package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.Worker;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The nodes of one JVM. Any thread may add nodes; the other methods are called one at a time. */
final class NodeSet {
    /** A node that takes longer to report its tree position counts as not attached in that sample. */
    private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(10);

    /** Starting a node includes waits for the disk, so a few threads are faster than one. */
    private static final int START_THREADS = 4;

    private final Map<String, FleetMember> members = new ConcurrentHashMap<>();
    private volatile @Nullable BenchException failure;

    /** Starts embedded nodes, given their settings by name. Returns at once, so that nodes can be sampled while others start. */
    static NodeSet embedded(Map<String, Map<String, Object>> settingsByNode) {
        NodeSet nodes = new NodeSet();
        ExecutorService threads = Executors.newFixedThreadPool(START_THREADS);
        settingsByNode.forEach((name, settings) -> threads.execute(() -> nodes.start(name, settings)));
        threads.shutdown();
        return nodes;
    }

    private void start(String name, Map<String, Object> settings) {
        try {
            EmbeddedNode node = new EmbeddedNode(name, settings);
            node.joinMainGroup();
            node.onFailure(why -> failure = new BenchException(name + " stopped: " + why, why));
            add(name, node);
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            failure = new BenchException(name + " did not start: " + e, e);
        }
    }

    void add(String name, NodeHandle node) {
        members.put(name, new FleetMember(name, node));
    }

    /** Returns the nodes that have started, or throws a {@link BenchException} if any node has failed. */
    private Map<String, FleetMember> started() {
        BenchException failed = failure;
        if (failed != null) {
            throw failed;
        }
        return new TreeMap<>(members);
    }

    FleetMember member(String name) {
        return Objects.requireNonNull(started().get(name), name + " has not started");
    }

    /** Runs a query on every node, and returns the results by node name. */
    <R> Map<String, R> query(Worker.Query<FleetMember, R> query) throws Exception {
        Map<String, R> results = new TreeMap<>();
        for (FleetMember member : started().values()) {
            results.put(member.name, query.apply(member));
        }
        return results;
    }

    /** Starts a step on every node, and returns a future that completes when all steps have. */
    CompletableFuture<Void> startOnAll(Worker.Query<FleetMember, CompletableFuture<?>> step) throws Exception {
        return CompletableFuture.allOf(query(step).values().toArray(CompletableFuture<?>[]::new));
    }

    Map<String, NodeSample> sample() throws Exception {
        startOnAll(FleetMember::refreshPosition)
                .completeOnTimeout(null, POSITION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        return query(FleetMember::sample);
    }
}
