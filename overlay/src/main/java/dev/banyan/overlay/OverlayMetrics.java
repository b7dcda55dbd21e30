package dev.banyan.overlay;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Exports a node's {@linkplain Overlay#metrics metrics} to Micrometer. In a Prometheus registry, they have the same
 * names as in {@code GET /metrics} of a standalone node. In Spring Boot, it is enough to declare a bean of this type.
 * Requires {@code io.micrometer:micrometer-core}. Thread-safe.
 *
 * <p>The meters of a group that the node joins later are registered at the next scrape. All meters are removed when the
 * node stops.
 */
public final class OverlayMetrics implements MeterBinder {
    /** A registry reads meters one by one; reads within this time share one snapshot. */
    private static final Duration SNAPSHOT_TTL = Duration.ofMillis(500);

    /** The timeout for a snapshot. If the node is too busy to respond, the previous snapshot is used. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    /** The timeout for the first snapshot, without which the registry has no meters yet. */
    private static final Duration BIND_TIMEOUT = Duration.ofSeconds(30);

    /** Micrometer expects the unit separately from the name. */
    private static final List<String> UNITS = List.of("bytes", "seconds");

    private record Key(String metric, SortedMap<String, String> labels) {}

    /** The meters of this node in one registry; guarded by the lock of the enclosing object. */
    private record Registration(MeterRegistry registry, Map<Key, Meter> meters) {}

    private final Overlay node;
    private final Tags tags;
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final Object refreshLock = new Object();
    private CompletableFuture<?> lastRefresh = CompletableFuture.completedFuture(null);

    /** When the last refresh ended. */
    private volatile long refreshedNanos = System.nanoTime() - SNAPSHOT_TTL.toNanos();

    private volatile Map<Key, Double> values = Map.of();

    private boolean nodeStopped;

    /** Creates a binder for the metrics of a node. */
    public OverlayMetrics(Overlay node) {
        this(node, Tags.empty());
    }

    /**
     * Creates a binder that adds tags to all meters.
     *
     * @param tags additional tags, for example to distinguish several nodes in one application
     */
    public OverlayMetrics(Overlay node, Iterable<Tag> tags) {
        this.node = node;
        this.tags = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        registrations.add(new Registration(registry, new HashMap<>()));
        refreshedNanos = System.nanoTime() - SNAPSHOT_TTL.toNanos();
        refresh(BIND_TIMEOUT);
        node.ended().whenComplete((_, _) -> removeAllMeters());
    }

    private double value(Key key) {
        refresh(REFRESH_TIMEOUT);
        return values.getOrDefault(key, Double.NaN);
    }

    /** Starts a refresh and waits for it; returns at once if the snapshot is recent or a refresh is running. */
    private void refresh(Duration timeout) {
        CompletableFuture<?> snapshotApplied;
        synchronized (refreshLock) {
            if (!lastRefresh.isDone() || System.nanoTime() - refreshedNanos < SNAPSHOT_TTL.toNanos()) {
                return;
            }
            snapshotApplied = node.metrics().thenAccept(this::applySnapshot).toCompletableFuture();
            lastRefresh = snapshotApplied.whenComplete((_, _) -> refreshedNanos = System.nanoTime());
        }
        try {
            snapshotApplied.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The previous snapshot remains valid.
        }
    }

    /** Registers the snapshot's new meters, and removes the meters that the snapshot lacks. */
    private synchronized void applySnapshot(List<Metric> metrics) {
        if (nodeStopped) {
            return;
        }
        Map<Key, Double> latest = new HashMap<>();
        for (Metric metric : metrics) {
            for (Metric.Value value : metric.values()) {
                Key key = new Key(metric.name(), value.labels());
                latest.put(key, value.value());
                registrations.forEach(registration ->
                        registration.meters().computeIfAbsent(key, added -> register(registration, metric, added)));
            }
        }
        values = latest;
        registrations.forEach(registration -> removeAbsentMeters(registration, latest));
    }

    private synchronized void removeAllMeters() {
        nodeStopped = true;
        registrations.forEach(registration -> removeAbsentMeters(registration, Map.of()));
    }

    private static void removeAbsentMeters(Registration registration, Map<Key, Double> present) {
        Iterator<Map.Entry<Key, Meter>> meters =
                registration.meters().entrySet().iterator();
        while (meters.hasNext()) {
            Map.Entry<Key, Meter> meter = meters.next();
            if (!present.containsKey(meter.getKey())) {
                registration.registry().remove(meter.getValue());
                meters.remove();
            }
        }
    }

    private Meter register(Registration registration, Metric metric, Key key) {
        String unit = UNITS.stream()
                .filter(known -> metric.name().endsWith("_" + known))
                .findFirst()
                .orElse("");
        String name = metric.name().substring(0, metric.name().length() - (unit.isEmpty() ? 0 : unit.length() + 1));
        String dotted = name.replace('_', '.');
        Tags all = tags;
        for (Map.Entry<String, String> label : key.labels().entrySet()) {
            all = all.and(label.getKey(), label.getValue());
        }
        return switch (metric.kind()) {
            // A counter refers to this binder only weakly; the gauges' strong references keep the binder
            // from being garbage collected.
            case COUNTER ->
                FunctionCounter.builder(dotted, this, self -> self.value(key))
                        .description(metric.help())
                        .baseUnit(unit.isEmpty() ? null : unit)
                        .tags(all)
                        .register(registration.registry());
            case GAUGE, INFO ->
                Gauge.builder(
                                metric.kind() == Metric.Kind.INFO ? dotted + ".info" : dotted,
                                this,
                                self -> self.value(key))
                        .description(metric.help())
                        .baseUnit(unit.isEmpty() ? null : unit)
                        .tags(all)
                        .strongReference(true)
                        .register(registration.registry());
        };
    }
}
