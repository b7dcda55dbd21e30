package dev.banyan.overlay.topic.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The updates of one stream within a transaction.
 *
 * @param stamps a {@link StoreClock} stamp for each run of updates that no other stream's update interrupts, keyed by
 *     the run's last message number. The stamps preserve the order of arrival across streams
 */
record StreamBatch(StreamKey stream, List<StoreUpdate> updates, NavigableMap<Long, Long> stamps) {

    static Collection<StreamBatch> groupByStream(List<StoreUpdate> updates, StoreClock clock) {
        Map<StreamKey, StreamBatch> batches = new LinkedHashMap<>();
        StreamKey previous = null;
        for (StoreUpdate update : updates) {
            if (update.last() == 0) {
                continue;
            }
            StreamBatch batch = batches.computeIfAbsent(
                    update.stream(), key -> new StreamBatch(key, new ArrayList<>(), new TreeMap<>()));
            batch.updates.add(update);
            if (batch.stamps.ceilingKey(update.last()) == null) {
                if (update.stream().equals(previous)) {
                    batch.stamps.pollLastEntry();
                }
                batch.stamps.put(update.last(), clock.next());
                previous = update.stream();
            }
        }
        return batches.values();
    }
}
