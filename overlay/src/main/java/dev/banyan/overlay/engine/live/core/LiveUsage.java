package dev.banyan.overlay.engine.live.core;

/**
 * The current resource usage and the counters of a {@link LiveCore}.
 *
 * @param topics the number of known topics, including wildcard patterns
 * @param streams the number of streams in the stream table, including those that are only relayed
 * @param publishers the number of those streams that are published by this node
 * @param subscriptions the number of local subscriptions
 * @param sharedBytes the memory that streams occupy or have reserved for incoming bytes, beyond the minimum that each
 *     is guaranteed ({@code banyan.live.minimum-window})
 * @param sharedBytesMax the limit of {@code sharedBytes}
 * @param totals the counters since the {@code LiveCore} was created
 */
public record LiveUsage(
        int topics,
        int streams,
        int publishers,
        int subscriptions,
        long sharedBytes,
        long sharedBytesMax,
        LiveStats totals) {
    /** Returns the usage of a node on which no topic has been used yet. */
    public static LiveUsage none(LiveSettings settings) {
        return new LiveUsage(0, 0, 0, 0, 0, settings.sharedBytes(), new LiveStats(0, 0, 0, 0, 0, 0));
    }
}
