package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The parameters of a subscription to stored topics, which may start in the past.
 *
 * @param key a topic name, or a topic pattern encoded by {@code TopicFilter.key}
 * @param bufferBytes the limit on the live messages that the subscription buffers while it replays stored ones
 * @param listener is called serially, but not on the event loop
 */
public record ReplayRequest(
        String key,
        ListenOptions options,
        StartAt start,
        SlowPolicy policy,
        int bufferBytes,
        SubscriberListener listener) {
    /** Returns whether the subscription requires a store, because it has a durable name or starts with the last message. */
    public boolean needsStore() {
        return options.durableName().isPresent() || options.startsWithLast();
    }

    /**
     * Returns the cursor to continue from.
     *
     * @throws OverlayException if it is malformed
     */
    Optional<ReplayCursor> cursor() {
        return options.cursor()
                .map(text -> ReplayCursor.parse(text)
                        .orElseThrow(() -> new OverlayException(
                                "'" + text + "' is not a cursor; pass a result of Subscription.cursor")));
    }

    /** Returns whether the subscription starts with new messages, and needs a cursor for that point. */
    boolean needsInitialCursor() {
        return options.tracksCursor() && start.isLatest() && options.cursor().isEmpty() && !needsStore();
    }

    ReadPosition newPosition() {
        long sinceMicros = options.startTime()
                .map(time -> TimeUnit.MICROSECONDS.convert(
                        Duration.between(Instant.EPOCH, time).plusNanos(999)))
                .orElse(StoreMessage.ANY_TIME);
        return new ReadPosition(key, sinceMicros, options.processed());
    }
}
