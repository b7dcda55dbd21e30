package dev.banyan.overlay.topic.store;

import org.jspecify.annotations.Nullable;

/**
 * The first messages of a stream that a store has removed on purpose. Subscriptions do not take them from the memory of other nodes, and do not wait for an
 * offline store to supply them.
 *
 * @param purged no store may supply the messages up to this number
 * @param surplus those up to this number precede the last ones that the store keeps of the topic; another store may keep more
 */
record Removed(long purged, long surplus) {
    static final Removed NONE = new Removed(0, 0);

    long upTo() {
        return Math.max(purged, surplus);
    }

    /** Returns null for nothing, which keeps responses small. */
    @Nullable
    Removed ifAny() {
        return upTo() == 0 ? null : this;
    }
}
