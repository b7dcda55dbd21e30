package dev.banyan.overlay.group.events;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.SlowReceiver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts how often each receiver was too slow for each topic. At the limit on counters, new pairs share one per policy.
 * Not thread-safe.
 */
final class SlowReceivers {
    private record Key(String topic, String receiver, SlowPolicy policy) {}

    private final String self;
    private final int countersMax;
    private final Map<Key, Long> counts = new LinkedHashMap<>();

    /** @param self this node's name, under which local subscribers that were cut off for being slow are counted */
    SlowReceivers(String self, int countersMax) {
        this.self = self;
        this.countersMax = countersMax;
    }

    void countIfSlow(OverlayEvent event) {
        if (event instanceof OverlayEvent.ReceiverDemoted e) {
            count(new Key(e.topic(), e.receiver(), SlowPolicy.DEMOTE));
        } else if (event instanceof OverlayEvent.ReceiverBlocks e) {
            count(new Key(e.topic(), e.receiver(), SlowPolicy.BLOCK));
        } else if (event instanceof OverlayEvent.SubscriberCut e) {
            count(new Key(e.topic(), self, SlowPolicy.DISCONNECT));
        }
    }

    private void count(Key key) {
        boolean hasRoom = counts.containsKey(key) || counts.size() < countersMax;
        counts.merge(hasRoom ? key : new Key(SlowReceiver.OTHERS, SlowReceiver.OTHERS, key.policy()), 1L, Long::sum);
    }

    /** In the order of their first occurrence. */
    List<SlowReceiver> all() {
        return counts.entrySet().stream()
                .map(entry -> new SlowReceiver(
                        entry.getKey().topic(),
                        entry.getKey().receiver(),
                        entry.getKey().policy(),
                        entry.getValue()))
                .toList();
    }
}
