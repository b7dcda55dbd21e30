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
    private record HighWaterMark(long number, long publishedMicros) {}

    private final int entriesMax;
    private final long skewMicros;

    /** Least recently used first. */
    private final Map<StreamId, HighWaterMark> marks = new LinkedHashMap<>(16, 0.75f, true);

    /** By node, the latest publication time among its evicted streams. Least recently used first. */
    private final Map<String, Long> evictedMicrosByNode = new LinkedHashMap<>(16, 0.75f, true);

    /** The latest publication time among the entries evicted from {@link #evictedMicrosByNode}, minus the clock skew. */
    private long forgottenNodesMicros = Long.MIN_VALUE;

    DeliveredMessages(int entriesMax, Duration clockSkew) {
        this.entriesMax = entriesMax;
        this.skewMicros = TimeUnit.MICROSECONDS.convert(clockSkew);
    }

    /** Whether a message is at or below its stream's mark or, if there is no mark, no newer than the evicted marks. */
    boolean isReplay(StreamId stream, long number, long publishedMicros) {
        HighWaterMark mark = marks.get(withoutAddress(stream));
        return mark == null
                ? publishedMicros <= forgottenNodesMicros
                        || publishedMicros
                                <= evictedMicrosByNode.getOrDefault(
                                        stream.publisher().name(), Long.MIN_VALUE)
                : number <= mark.number();
    }

    /** @param nowMicros caps an evicted mark's time, because a future time would make new messages look replayed */
    void add(StreamId stream, AuthenticMessages messages, long nowMicros) {
        marks.put(withoutAddress(stream), new HighWaterMark(messages.last(), messages.micros()));
        if (marks.size() > entriesMax) {
            Map.Entry<StreamId, HighWaterMark> oldest = removeOldest(marks);
            evictedMicrosByNode.merge(
                    oldest.getKey().publisher().name(),
                    Math.min(oldest.getValue().publishedMicros(), nowMicros),
                    Math::max);
        }
        if (evictedMicrosByNode.size() > entriesMax) {
            forgottenNodesMicros = Math.max(
                    forgottenNodesMicros, removeOldest(evictedMicrosByNode).getValue() - skewMicros);
        }
    }

    /** Omits the publisher's address. It is not signed, so a relay could replay a stream under another address. */
    private static StreamId withoutAddress(StreamId stream) {
        NodeId node = stream.publisher();
        return new StreamId(stream.topic(), NodeId.outbound(node.name(), node.incarnation()), stream.number());
    }

    private static <K, V> Map.Entry<K, V> removeOldest(Map<K, V> map) {
        Map.Entry<K, V> oldest = Map.Entry.copyOf(map.entrySet().iterator().next());
        map.remove(oldest.getKey());
        return oldest;
    }
}
