package dev.banyan.overlay.group.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of one node's store of durable topics, and of its durable subscribers.
 *
 * @param store null if the node stores no topics
 * @param lags for each durable subscriber's name, its number of unprocessed messages, as last measured; a request for
 *     metrics starts a new measurement
 */
public record DurableStatus(@Nullable Store store, Map<String, Long> lags) {
    /** The status of a node that does not use durable topics. */
    public static final DurableStatus UNUSED = new DurableStatus(null, Map.of());

    /**
     * The node's store.
     *
     * @param failure why it is failing; empty if it works
     * @param failures the number of failed reads and writes
     * @param damagedCopy the path of a damaged database that was set aside; empty if there is none
     */
    public record Store(String failure, long failures, String damagedCopy) {}
}
