package dev.banyan.bench.fleet;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Executes orders on the nodes of one JVM. Nodes may be added by any thread; orders come one at a time. */
final class NodeSet {
    /** A node that takes longer counts as not attached in that sample. */
    private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Entry> nodes = new ConcurrentHashMap<>();

    private static final class Entry {
        final FleetNode node;
        final MessageCheck messages = new MessageCheck();
        CompletableFuture<FleetNode.Position> position = CompletableFuture.completedFuture(FleetNode.Position.UNKNOWN);

        Entry(FleetNode node) {
            this.node = node;
        }
    }

    void add(String name, FleetNode node) {
        nodes.put(name, new Entry(node));
    }

    /** Returns the response to an order, as an object that can be written as JSON. */
    Object execute(Order order) {
        return switch (order.kind()) {
            case SAMPLE -> sample();
            case VALUES -> values(order.source());
            case SUBSCRIBE -> done(() -> subscribe(order.source(), order.timeoutMillis()));
            case MEMBERS -> source(order).members();
            case NAMES -> new Fleet.Names(source(order).names());
            case SURVEY -> new Fleet.Names(source(order).survey());
            case SEND -> done(() -> source(order).send(Path.of(order.text()), order.number()));
            case DEPLOY -> done(() -> source(order).deploy(Path.of(order.text()), DeployPhase.OPTIONS));
            case DEPLOYMENT -> source(order).deployment();
            case UNLIMIT -> done(source(order)::unlimit);
            case SENDING -> source(order).sending();
            case PUBLISH -> source(order).publish((int) order.number(), Duration.ofMillis(order.timeoutMillis()));
            case PUT -> done(() -> source(order).put(order.text()));
        };
    }

    private static Object done(Runnable action) {
        action.run();
        return Map.of();
    }

    private FleetNode source(Order order) {
        return Objects.requireNonNull(nodes.get(order.source()), order.source() + " has not started").node;
    }

    private List<NodeSample> sample() {
        Map<String, Entry> started = new TreeMap<>(nodes);
        for (Entry entry : started.values()) {
            // Requests must not pile up at an overloaded node.
            if (entry.position.isDone()) {
                entry.position = entry.node.position().exceptionally(failure -> FleetNode.Position.UNKNOWN);
            }
        }
        CompletableFuture.allOf(
                        started.values().stream().map(entry -> entry.position).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, POSITION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        List<NodeSample> samples = new ArrayList<>();
        started.forEach((name, entry) -> samples.add(new NodeSample(
                name,
                entry.position.getNow(FleetNode.Position.UNKNOWN),
                entry.node.sockets(),
                entry.messages.count(),
                entry.messages.violation())));
        return samples;
    }

    private Map<String, String> values(String source) {
        Map<String, String> values = new TreeMap<>();
        nodes.forEach((name, entry) -> values.put(name, entry.node.valueOf(source)));
        return values;
    }

    private void subscribe(String source, long timeoutMillis) {
        List<CompletableFuture<?>> ready = new ArrayList<>();
        nodes.forEach((name, entry) -> {
            if (!name.equals(source)) {
                ready.add(entry.node.subscribe(entry.messages));
            }
        });
        CompletableFuture.allOf(ready.toArray(CompletableFuture<?>[]::new))
                .orTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .join();
    }
}
