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
 * lags, so this node asks the stores when metrics or status are requested, for one subscription at a time.
 */
final class MeasuredLags {
    /** The minimum time between the end of one round of measurements and the start of the next. */
    static final Duration PAUSE = Duration.ofMinutes(1);

    private final StoreHost host;
    private final DurableNames durableNames;
    private final BiFunction<String, ReadPosition, CompletableFuture<DurableReport.DurableSubscriber>> measureLag;

    /** The lags by durable name. The limit on the number of durable names bounds this map. */
    private final Map<String, Long> lags = new ConcurrentSkipListMap<>();

    private boolean measuring;
    private long lastRoundEndNanos;

    MeasuredLags(
            StoreHost host,
            DurableNames durableNames,
            BiFunction<String, ReadPosition, CompletableFuture<DurableReport.DurableSubscriber>> measureLag) {
        this.host = host;
        this.durableNames = durableNames;
        this.measureLag = measureLag;
        this.lastRoundEndNanos = host.nanos() - PAUSE.toNanos();
    }

    /** Returns the last measured lag of each durable name. Any thread. */
    Map<String, Long> latest() {
        return new TreeMap<>(lags);
    }

    void pruneAndMeasureIfDue() {
        lags.keySet().retainAll(durableNames.positions().keySet());
        if (!measuring && !durableNames.positions().isEmpty() && host.hasElapsed(PAUSE, lastRoundEndNanos)) {
            measuring = true;
            measureNext(durableNames.positions().keySet().stream().toList().iterator());
        }
    }

    private void measureNext(Iterator<String> remaining) {
        while (remaining.hasNext()) {
            String name = remaining.next();
            ReadPosition position = durableNames.positions().get(name);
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
        lastRoundEndNanos = host.nanos();
    }
}
