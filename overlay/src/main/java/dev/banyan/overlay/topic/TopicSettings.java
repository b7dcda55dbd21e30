package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.overlay.topic.store.DurableSettings;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of a node's topics; {@code banyan.topic}, and what follows from {@code banyan.live}.
 *
 * @param publishBufferBytes most encoded bytes of a publisher that wait for the log; 4 KiB..1 GiB
 * @param batchBytes most bytes of small messages that go to the log at a time
 * @param gather how long messages are gathered once they come faster than singly; 0..100 ms, 0: only while others are on their way
 * @param receiptTimeout how long a receipt is waited for unless the publisher says otherwise; positive
 * @param subscriberBufferBytes what a subscription takes ahead of its demand; 4 KiB..1 GiB
 * @param slowGrantBytes so much of that at least is worked off before a subscription takes more
 * @param slowGrantNanos how long ago it must have taken more before, if it has worked off little
 * @param unfinishedLimitBytes most bytes of messages that a subscription has in part; at least the longest message of this node
 * @param messageBytesMax longest message of this node, with what stands before its body
 * @param receiptLimit most receipts that a publisher waits for
 * @param lostLimit lost publishers that a subscription remembers
 * @param retain how long a closed publisher's messages remain available
 */
public record TopicSettings(
        int publishBufferBytes,
        int batchBytes,
        Duration gather,
        Duration receiptTimeout,
        int subscriberBufferBytes,
        long slowGrantBytes,
        long slowGrantNanos,
        long unfinishedLimitBytes,
        int messageBytesMax,
        int receiptLimit,
        int lostLimit,
        Duration retain,
        DurableSettings durable,
        TopicPermissions permissions) {
    /** The default of {@code banyan.admin.subscriber-limit}. */
    public static final int HTTP_SUBSCRIBER_LIMIT = 1000;

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int GIB = 1 << 30;
    private static final Duration GATHER_MAX = Duration.ofMillis(100);
    /** The longest message is that part of the window, so that others go on while one is under way (architecture 5.2). */
    static final int MESSAGES_PER_WINDOW = 4;

    /** So often at least a subscription takes more that reads as slowly as it may before it counts as one that stands still. */
    private static final int GRANTS_PER_GRACE = 2;

    private static final int UNFINISHED_LIMIT_BYTES = 64 * MIB;

    /** Larger batches wake the event loop less often. */
    private static final int BATCH_BYTES = 64 * KIB;

    /** Reads {@code banyan.topic}; errors name the full key. */
    public static TopicSettings from(Section topic, LiveSettings live) {
        int message = (int) Math.min(live.windowBytes() / MESSAGES_PER_WINDOW, MessageFormat.BODY_BYTES_MAX);
        return new TopicSettings(
                (int) topic.bytesBetween(4 * KIB, GIB, "publish-buffer"),
                BATCH_BYTES,
                topic.durationBetween(Duration.ZERO, GATHER_MAX, "gather"),
                topic.positiveDuration("receipt-timeout", Duration.ofSeconds(30)),
                (int) topic.bytesBetween(4 * KIB, GIB, "subscriber-buffer"),
                Math.max(1, live.slowProgressBytes() / GRANTS_PER_GRACE),
                live.slowGrace().toNanos() / (2 * GRANTS_PER_GRACE),
                Math.max(UNFINISHED_LIMIT_BYTES, message),
                message,
                live.receiptLimit(),
                live.tombstoneLimit(),
                live.retain(),
                DurableSettings.from(topic, message, live.retain()),
                TopicPermissions.from(topic));
    }
}
