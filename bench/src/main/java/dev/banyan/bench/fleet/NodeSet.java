package dev.banyan.bench.fleet;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Executes orders on the nodes of one JVM. Nodes may be added by any thread; orders come one at a time. */
final class NodeSet {
    /** A node that takes longer counts as not attached in that sample. */
    private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(10);

    private final Map<String, Entry> nodes = new ConcurrentHashMap<>();

    private static final class Entry {
        final FleetNode node;
        final MessageCheck messages = new MessageCheck();
        CompletableFuture<FleetNode.Position> position = CompletableFuture.completedFuture(FleetNode.Position.UNKNOWN);

        final DurableCheck durable;

        Entry(FleetNode node) {
            this.durable = new DurableCheck(node);
            this.node = node;
        }
    }

    void add(String name, FleetNode node) {
        nodes.put(name, new Entry(node));
    }

    /** Returns the response to an order, as an object that can be written as JSON. */
    Object execute(Order order) {
        Duration timeout = Duration.ofMillis(order.timeoutMillis());
        return switch (order.kind()) {
            case SAMPLE -> sample();
            case VALUES -> byName(entry -> entry.node.valueOf(order.source()));
            case SUBSCRIBE ->
                onAll(
                        order,
                        (name, entry) -> name.equals(order.source())
                                ? CompletableFuture.allOf()
                                : entry.node.subscribe(FleetNode.CHANNEL, Optional.empty(), entry.messages));
            case CORES ->
                byName(entry ->
                        entry.node.names().stream().filter(Layout::isSeed).toList());
            case NAME -> onAll(order, (name, entry) -> entry.durable.name());
            case LISTEN -> onAll(order, (name, entry) -> entry.durable.listen());
            case PROGRESS -> byName(entry -> entry.durable.progress());
            case STORE -> done(() -> entry(order).durable.store((int) order.number(), timeout));
            case START_TICKS -> done(() -> entry(order).durable.startTicks(timeout));
            case STOP_TICKS -> entry(order).durable.stopTicks();
            case MEMBERS -> source(order).members();
            case NAMES -> new Fleet.Names(source(order).names());
            case SURVEY -> new Fleet.Names(source(order).survey());
            case SEND -> done(() -> source(order).send(Path.of(order.text()), order.number()));
            case DEPLOY -> done(() -> source(order).deploy(Path.of(order.text()), DeployPhase.OPTIONS));
            case DEPLOYMENT -> source(order).deployment();
            case UNLIMIT -> done(source(order)::unlimit);
            case SENDING -> source(order).sending();
            case PUBLISH -> source(order).publish((int) order.number(), timeout);
            case PUT -> done(() -> source(order).put(order.text()));
        };
    }

    private static Object done(Runnable action) {
        action.run();
        return Map.of();
    }

    private FleetNode source(Order order) {
        return entry(order).node;
    }

    private Entry entry(Order order) {
        return Objects.requireNonNull(nodes.get(order.source()), order.source() + " has not started");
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

    private <T> Map<String, T> byName(Function<Entry, T> value) {
        Map<String, T> values = new TreeMap<>();
        nodes.forEach((name, entry) -> values.put(name, value.apply(entry)));
        return values;
    }

    /** Starts a step on all nodes, and waits for all. */
    private Object onAll(Order order, BiFunction<String, Entry, CompletableFuture<?>> step) {
        List<CompletableFuture<?>> ready = new ArrayList<>();
        nodes.forEach((name, entry) -> ready.add(step.apply(name, entry)));
        return done(() -> CompletableFuture.allOf(ready.toArray(CompletableFuture<?>[]::new))
                .orTimeout(order.timeoutMillis(), TimeUnit.MILLISECONDS)
                .join());
    }
}
