package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.overlay.topic.store.DurableSettings;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings in {@code banyan.topic}, and those derived from {@code banyan.live}.
 *
 * @param publishBufferBytes the capacity of a publisher's {@link Outbox}; 4 KiB..1 GiB
 * @param batchBytes the maximum size of a batch of several messages
 * @param gather how long a busy {@link Outbox} delays a batch to collect more messages; 0..100 ms, where 0 turns the delay off
 * @param receiptTimeout the default timeout of a receipt; positive
 * @param subscriberBufferBytes the credit that a subscription grants beyond the bytes that it has consumed; 4 KiB..1
 *     GiB
 * @param slowGrantBytes the smallest credit that a slow subscription grants early, to avoid being demoted as stalled
 * @param slowGrantNanos the minimum interval between such small grants
 * @param unfinishedLimitBytes a subscription's memory for reassembling fragmented messages; at least {@code messageBytesMax}
 * @param reassembledBytesMax the longest message for which this JVM's heap has room; a longer one becomes a gap
 * @param messageBytesMax the length of a message, including its headers, that every member and store accepts
 * @param largeMessageBytesMax likewise, on a topic without stores while no member runs Banyan 0.3.0
 * @param streamLimit the maximum number of this node's open publishers
 * @param receiptLimit the maximum number of pending receipts per publisher
 * @param lostLimit the maximum number of lost publishers, and of ended signed streams, that a subscription remembers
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
        long reassembledBytesMax,
        int messageBytesMax,
        int largeMessageBytesMax,
        int streamLimit,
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
    /** A message of {@link #messageBytesMax} fits this many times in {@code banyan.live.window}, so several can be in flight at once. */
    static final int MESSAGES_PER_WINDOW = 4;

    /** A reader that is just fast enough to avoid demotion grants credit this many times per {@code slow-grace}. */
    private static final int GRANTS_PER_GRACE = 2;

    private static final int UNFINISHED_LIMIT_BYTES = 64 * MIB;

    /** A message is on the heap twice while it is decoded, and the application needs the other half. */
    private static final int MESSAGES_PER_HEAP = 4;

    /** Larger batches wake the event loop less often. */
    private static final int BATCH_BYTES = 64 * KIB;

    /** Reads {@code banyan.topic}; errors name the full key. */
    public static TopicSettings from(Section topic, LiveSettings live) {
        int messageBytesMax = (int) Math.min(live.windowBytes() / MESSAGES_PER_WINDOW, MessageFormat.BODY_BYTES_MAX);
        long largeBytes = topic.bytesBetween(0, MessageFormat.BODY_BYTES_MAX, "message-limit");
        long reassembledBytesMax = Math.clamp(
                Runtime.getRuntime().maxMemory() / MESSAGES_PER_HEAP,
                messageBytesMax,
                2L * MessageFormat.BODY_BYTES_MAX);
        return new TopicSettings(
                (int) topic.bytesBetween(4 * KIB, GIB, "publish-buffer"),
                BATCH_BYTES,
                topic.durationBetween(Duration.ZERO, GATHER_MAX, "gather"),
                topic.positiveDuration("receipt-timeout", Duration.ofSeconds(30)),
                (int) topic.bytesBetween(4 * KIB, GIB, "subscriber-buffer"),
                Math.max(1, live.slowProgressBytes() / GRANTS_PER_GRACE),
                live.slowGrace().toNanos() / (2 * GRANTS_PER_GRACE),
                Math.max(UNFINISHED_LIMIT_BYTES, reassembledBytesMax),
                reassembledBytesMax,
                messageBytesMax,
                Math.clamp(largeBytes, messageBytesMax, MessageFormat.BODY_BYTES_MAX),
                live.streamLimit(),
                live.receiptLimit(),
                live.tombstoneLimit(),
                live.retain(),
                DurableSettings.from(topic, messageBytesMax, live.retain()),
                TopicPermissions.from(topic));
    }
}
