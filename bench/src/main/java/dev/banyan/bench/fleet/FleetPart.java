package dev.banyan.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.Wire;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** A JVM with embedded nodes. They share threads, as {@code banyan.light} allows, but no protocol state. */
public final class FleetPart implements Part {
    static final String START = "start";
    static final String EXECUTE = "execute";

    /** Starting a node includes waits for the disk, so a few threads are faster than one. */
    private static final int START_THREADS = 4;

    private final NodeSet nodes = new NodeSet();
    private volatile @Nullable BenchException failure;

    /** The details of {@link #START}: the settings of each node, by node name. */
    record Start(Map<String, Map<String, Object>> nodes) {}

    /** Called by the process that hosts the part. */
    public FleetPart() {}

    @Override
    public Object obey(String order, JsonNode details) {
        BenchException failed = failure;
        if (failed != null) {
            throw failed;
        }
        return switch (order) {
            case START -> start(Wire.as(details, Start.class));
            case EXECUTE -> nodes.execute(Wire.as(details, Order.class));
            default -> throw new IllegalArgumentException("unknown command " + order);
        };
    }

    /** Returns at once, so that the nodes can be sampled while others start. */
    private Object start(Start start) {
        ExecutorService threads = Executors.newFixedThreadPool(START_THREADS);
        start.nodes().forEach((name, settings) -> threads.execute(() -> start(name, settings)));
        threads.shutdown();
        return Map.of();
    }

    private void start(String name, Map<String, Object> settings) {
        try {
            nodes.add(
                    name,
                    new EmbeddedNode(settings, why -> failure = new BenchException(name + " stopped: " + why, why)));
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            failure = new BenchException(name + " did not start: " + e, e);
        }
    }

    @Override
    public void close() {
        // The nodes end with the process.
    }
}
