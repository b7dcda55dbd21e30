package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.live.core.StreamId;
import dev.banyan.overlay.live.core.TopicFilter;

/**
 * An order to delete the messages of some topics whose stamp in the {@link StoreLog} is at most {@code stamp}. It means the same whenever a store learns of it,
 * and replaces an earlier one with the same key.
 *
 * @param key a topic name, or the key of a pattern
 * @param author the node on which it was requested
 * @param millis when, by that node's clock; only for display
 */
record Purge(String key, long stamp, String author, long millis) {
    /** Whether a record from a peer is usable. */
    boolean isValid() {
        if (key == null || author == null || stamp <= 0) {
            return false;
        }
        try {
            if (TopicFilter.ofKey(key) == null) {
                StreamId.checkedTopic(key);
            }
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
