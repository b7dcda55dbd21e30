package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.group.status.DurableReport;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;

/**
 * Caches the lag (the number of unprocessed messages) of each durable subscription of this node, for its metrics. Only the stores know the
 * lags, so they are measured on request, one subscription at a time.
 */
final class MeasuredLags {
    /** The time between the end of one round of measurements and the start of the next. */
    static final Duration PAUSE = Duration.ofMinutes(1);

    private final StoreHost host;
    private final DurableNames names;
    private final BiFunction<String, ReadPosition, CompletableFuture<DurableReport.DurableSubscriber>> measureLag;

    /** The lags by durable name. The limit on the number of durable names bounds this map. */
    private final Map<String, Long> lags = new ConcurrentSkipListMap<>();

    private boolean measuring;
    private long endedNanos;

    MeasuredLags(
            StoreHost host,
            DurableNames names,
            BiFunction<String, ReadPosition, CompletableFuture<DurableReport.DurableSubscriber>> measureLag) {
        this.host = host;
        this.names = names;
        this.measureLag = measureLag;
        this.endedNanos = host.nanos() - PAUSE.toNanos();
    }

    /** Returns the last measured lag of each durable name. Any thread. */
    Map<String, Long> latest() {
        return new TreeMap<>(lags);
    }

    void measureIfDue() {
        lags.keySet().retainAll(names.positions().keySet());
        if (!measuring && !names.positions().isEmpty() && host.hasElapsed(PAUSE, endedNanos)) {
            measuring = true;
            measureNext(names.positions().keySet().stream().toList().iterator());
        }
    }

    private void measureNext(Iterator<String> remaining) {
        while (remaining.hasNext()) {
            String name = remaining.next();
            ReadPosition position = names.positions().get(name);
            if (position != null) {
                var _ = measureLag
                        .apply(name, position)
                        .whenCompleteAsync(
                                (subscriber, _) -> {
                                    if (subscriber != null) {
                                        lags.put(name, subscriber.lag());
                                    }
                                    measureNext(remaining);
                                },
                                host.loop());
                return;
            }
        }
        measuring = false;
        endedNanos = host.nanos();
    }
}
