package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The settings of live (publish/subscribe) streams at one node, from {@code banyan.live}.
 *
 * @param windowBytes the maximum window of a stream; 64 KiB..1 GiB
 * @param frozenWindowBytes the window that applies while the low watermark is frozen; at least {@code windowBytes}, at
 *     most 1 GiB
 * @param minimumWindowBytes the bytes that every stream may keep even if memory is short; 4 KiB..1 MiB
 * @param replayBytes the additional bytes of a stream that are kept for late members and subscribers; 0..1 GiB
 * @param memoryBytes the maximum bytes of all streams; at least {@code 2 * streamLimit * minimumWindowBytes}
 * @param streamLimit the maximum number of this node's open streams; 1..100000
 * @param topicMemoryBytes the maximum estimated heap of topics and local subscriptions; at least 1 MiB
 * @param topicLimit the maximum number of topics, 1..100000; empty if {@code topicMemoryBytes} bounds them
 * @param subscriptionLimit likewise, for local subscriptions
 * @param receiptLimit the maximum number of acknowledgements that one publisher may await; 1..1000000
 * @param rosterLimit the maximum number of members that a node tracks in its subtree; positive
 * @param departedLimit the maximum number of departed members that are remembered; 1..10000
 * @param tombstoneLimit the maximum number of ended streams that are remembered; 1..1000000
 * @param retain how long an archived stream is offered; positive
 * @param slowGrace how long a slow reader may stall a stream; positive. For a child, the time is multiplied by one plus
 *     the height of its subtree
 * @param slowProgressBytes a reader that is behind and reads fewer bytes than this within {@code slowGrace} counts as
 *     slow; 1..1 GiB
 * @param orphanGrace how long the root waits for a member that has no path to the root; positive
 * @param reportInterval the minimum time between two reports; positive
 * @param reportIntervalFlow the minimum time between two reports under steady traffic; at least {@code reportInterval}
 * @param reportBytesPerSecond the maximum rate of reports on a link; positive
 * @param reportIntervalMax the maximum delay of a report due to {@code reportBytesPerSecond}; at least
 *     {@code reportInterval}
 * @param unsentLimitBytes the number of unsent bytes at which a link is given no more data; positive
 */
public record LiveSettings(
        long windowBytes,
        long frozenWindowBytes,
        long minimumWindowBytes,
        long replayBytes,
        long memoryBytes,
        int streamLimit,
        long topicMemoryBytes,
        OptionalInt topicLimit,
        OptionalInt subscriptionLimit,
        int receiptLimit,
        int rosterLimit,
        int departedLimit,
        int tombstoneLimit,
        Duration retain,
        Duration slowGrace,
        long slowProgressBytes,
        Duration orphanGrace,
        Duration reportInterval,
        // A shorter reportIntervalFlow speeds up acknowledgements; a longer one spends less CPU on small frames.
        Duration reportIntervalFlow,
        long reportBytesPerSecond,
        Duration reportIntervalMax,
        int unsentLimitBytes) {
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private static final int SLOTS_PER_OPEN_STREAM = 4;
    /** How long an ended stream is remembered. */
    static final Duration TOMBSTONE_KEEP = Duration.ofHours(24);
    /** How long the root waits for further reports before it ends the stream of a publisher that is gone. The time starts when the root stops waiting for disconnected members. It is also how long a former root delays leaving, so that its archived streams can be fetched. */
    static final Duration END_SETTLE = Duration.ofSeconds(1);
    /** How long a node batches its {@link LiveFrame.Positions} updates. */
    static final Duration POSITION_INTERVAL = Duration.ofMillis(100);
    /** How long an upstream may be idle before a neighbour with more data replaces it; also the interval at which memory is redistributed while it is short. */
    static final Duration UPSTREAM_IDLE = Duration.ofMillis(200);
    /** The bytes of one stream that a link or subscription takes before it serves the next stream. */
    static final int QUANTUM_BYTES = 16 << 10;

    /** The maximum stream bytes in one frame. Equals the default of banyan.link.unsent-limit, so that a single frame can fill a link's send queue. */
    static final int DATA_FRAME_BYTES = 128 << 10;

    /** The rate limit delays a report by at most this time at each hop on its path to the root. */
    private static final Duration REPORT_INTERVAL_MAX = Duration.ofMillis(200);

    /**
     * Reads {@code banyan.live}; errors name the full key.
     *
     * @param orphanGrace {@code banyan.tree.attach.orphan-grace}, the default for {@code banyan.live.orphan-grace}
     * @param unsentLimitBytes {@code banyan.link.unsent-limit}
     */
    public static LiveSettings from(Section live, Duration orphanGrace, int unsentLimitBytes) {
        long window = live.bytesBetween(64 * KIB, GIB, "window");
        Duration reportInterval = live.positiveDuration("report-interval", Duration.ofMillis(5));
        Duration reportIntervalFlow = live.positiveDuration("report-interval-flow", Duration.ofMillis(20));
        if (reportIntervalFlow.compareTo(reportInterval) < 0) {
            throw live.invalid(
                    "report-interval-flow",
                    "must not be less than report-interval, " + Durations.format(reportInterval));
        }
        return new LiveSettings(
                window,
                live.bytesBetween(window, GIB, "frozen-window", Math.max(window, 64 * MIB)),
                minimumWindow(live),
                live.bytesBetween(0, GIB, "replay"),
                live.bytesBetween(minimumMemoryBytes(live), Long.MAX_VALUE / 2, "memory"),
                streamLimit(live),
                live.bytesBetween(MIB, Long.MAX_VALUE / 2, "topic-memory"),
                countLimit(live, "topic-limit"),
                countLimit(live, "subscription-limit"),
                live.intBetween(1, 1_000_000, "receipt-limit"),
                live.intBetween(1, Integer.MAX_VALUE, "roster-limit", 100_000),
                live.intBetween(1, 10_000, "departed-limit", 256),
                live.intBetween(1, 1_000_000, "tombstone-limit", 10_000),
                live.positiveDuration("retain", Duration.ofMinutes(3)),
                live.positiveDuration("slow-grace"),
                live.bytesBetween(1, GIB, "slow-progress", 64 * KIB),
                live.positiveDuration("orphan-grace", orphanGrace),
                reportInterval,
                reportIntervalFlow,
                live.bytesBetween(KIB, GIB, "report-bytes-per-second", 64 * KIB),
                reportInterval.compareTo(REPORT_INTERVAL_MAX) > 0 ? reportInterval : REPORT_INTERVAL_MAX,
                unsentLimitBytes);
    }

    /**
     * Returns the minimum of {@code banyan.live.memory}, in bytes: twice the stream limit times the minimum window.
     */
    public static long minimumMemoryBytes(Section live) {
        return 2L * streamLimit(live) * minimumWindow(live);
    }

    private static int streamLimit(Section live) {
        return live.intBetween(1, 100_000, "stream-limit");
    }

    private static OptionalInt countLimit(Section live, String key) {
        return live.text(key).equals("auto") ? OptionalInt.empty() : OptionalInt.of(live.intBetween(1, 100_000, key));
    }

    private static long minimumWindow(Section live) {
        return live.bytesBetween(4 * KIB, MIB, "minimum-window", 16 * KIB);
    }

    /**
     * Returns the size of the stream table, which also holds ended streams. The slots beyond {@link #streamLimit} take
     * their minimum windows from at most half of the shared memory.
     */
    int streamSlots() {
        return (int) Math.min(
                (long) SLOTS_PER_OPEN_STREAM * streamLimit, streamLimit + sharedBytes() / 2 / minimumWindowBytes);
    }

    /** Returns the memory, in bytes, that all streams share beyond their minimum windows. */
    public long sharedBytes() {
        return memoryBytes - streamLimit * minimumWindowBytes;
    }
}
