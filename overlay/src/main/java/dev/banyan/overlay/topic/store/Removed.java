package dev.banyan.overlay.topic.store;

import org.jspecify.annotations.Nullable;

/**
 * The prefix of a stream that a store has deliberately removed. Subscriptions do not take these messages from the
 * memory of other nodes, and do not wait for an offline store to supply them.
 *
 * @param purged the number of the last purged message, or 0; no store may supply it or earlier ones
 * @param surplus the number of the last message dropped to stay within {@code max-messages}; other stores may have it
 */
record Removed(long purged, long surplus) {
    static final Removed NONE = new Removed(0, 0);

    long lastRemoved() {
        return Math.max(purged, surplus);
    }

    /** Returns null if no message is removed, which keeps responses small. */
    @Nullable
    Removed nullIfNone() {
        return lastRemoved() == 0 ? null : this;
    }
}
