package dev.banyan.overlay;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The progress of a purge, which deletes the stored messages of a topic; see {@link Topic#purge}. Immutable.
 *
 * @param topic a name or a pattern
 * @param author the node on which the purge was requested
 * @param matched false if no store (a node that records topics) knows a matching topic, which suggests a mistyped name
 * @param purged the stores whose files no longer contain the messages
 * @param pending the other stores of the topic, each with the reason for its delay. They complete the purge without a further request
 */
public record PurgeResult(
        String topic,
        String author,
        Instant requestedAt,
        boolean matched,
        List<String> purged,
        Map<String, String> pending) {
    public PurgeResult {
        purged = List.copyOf(purged);
        pending = Collections.unmodifiableMap(new TreeMap<>(pending));
    }
}
