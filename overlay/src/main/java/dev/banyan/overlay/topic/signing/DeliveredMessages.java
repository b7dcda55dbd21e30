package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The high-water marks of the messages that one subscription has delivered, by which it detects replay attacks. Only
 * authentic messages change them, so forged streams cannot evict a mark. Not thread-safe.
 */
final class DeliveredMessages {
    /** The number and publication time of a stream's last delivered message. */
    private record Latest(long number, long micros) {}

    private final int entriesMax;
    private final long skewMicros;

    /** Least recently used first. */
    private final Map<StreamId, Latest> streams = new LinkedHashMap<>(16, 0.75f, true);

    /** By node, the latest publication time among its evicted streams. Least recently used first. */
    private final Map<String, Long> evicted = new LinkedHashMap<>(16, 0.75f, true);

    /** The latest publication time among the entries evicted from {@link #evicted}, minus the clock skew. */
    private long evictedMicros = Long.MIN_VALUE;

    DeliveredMessages(int entriesMax, Duration clockSkew) {
        this.entriesMax = entriesMax;
        this.skewMicros = TimeUnit.MICROSECONDS.convert(clockSkew);
    }

    /** Whether a message is at or below its stream's mark. Without a mark, compares publication times instead. */
    boolean isReplay(StreamId stream, long number, long micros) {
        Latest latest = streams.get(signedPart(stream));
        return latest == null
                ? micros <= evictedMicros
                        || micros <= evicted.getOrDefault(stream.publisher().name(), Long.MIN_VALUE)
                : number <= latest.number();
    }

    /** @param nowMicros caps an evicted mark's time, because a future time would make new messages look replayed */
    void add(StreamId stream, AuthenticMessages messages, long nowMicros) {
        streams.put(signedPart(stream), new Latest(messages.last(), messages.micros()));
        if (streams.size() > entriesMax) {
            Map.Entry<StreamId, Latest> oldest = removeOldest(streams);
            evicted.merge(
                    oldest.getKey().publisher().name(),
                    Math.min(oldest.getValue().micros(), nowMicros),
                    Math::max);
        }
        if (evicted.size() > entriesMax) {
            evictedMicros = Math.max(evictedMicros, removeOldest(evicted).getValue() - skewMicros);
        }
    }

    /** Omits the publisher's address. It is not signed, so a relay could replay a stream under another address. */
    private static StreamId signedPart(StreamId stream) {
        NodeId node = stream.publisher();
        return new StreamId(stream.topic(), NodeId.outbound(node.name(), node.incarnation()), stream.number());
    }

    private static <K, V> Map.Entry<K, V> removeOldest(Map<K, V> map) {
        Map.Entry<K, V> oldest = Map.Entry.copyOf(map.entrySet().iterator().next());
        map.remove(oldest.getKey());
        return oldest;
    }
}
