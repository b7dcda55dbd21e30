package dev.banyan.tree.attach;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings of idle tree links. The settings of a member apply to the links to its children. While the whole tree is
 * idle, all links use the root's {@code beaconInterval} instead. The link to a metered member, which pays for its
 * traffic, is an exception: see {@link #METERED_INTERVAL}.
 *
 * @param after the time without data, joins and repairs after which a link is idle; zero for never, otherwise at least
 *     5 s
 * @param beaconInterval the time between two root heartbeats on an idle link; at most {@link #INTERVAL_MAX}
 */
public record IdleSettings(Duration after, Duration beaconInterval) {
    /** The longest heartbeat interval that a member accepts from its parent. */
    public static final Duration INTERVAL_MAX = Duration.ofMinutes(1);

    /**
     * The minimum heartbeat interval on the link to a metered member, idle or not. Keep-alives are sent twice as often,
     * every 25 s, which is below the usual timeouts of NAT routers.
     */
    static final Duration METERED_INTERVAL = Duration.ofSeconds(50);

    /**
     * The minimum of {@link #after}. Members report activity at most once a second, so with a much shorter time an
     * active link could become idle between two reports.
     */
    private static final Duration AFTER_MIN = Duration.ofSeconds(5);

    /** Reads the section {@code banyan.tree.attach}. */
    static IdleSettings from(Section attach) {
        // The NICE tree builder pauses while the tree is idle. The default lets it converge after the last join.
        Duration after = attach.duration("idle-after", Duration.ofSeconds(20));
        if (!after.isZero() && after.compareTo(AFTER_MIN) < 0) {
            throw attach.invalid(
                    "idle-after",
                    "must be 0 (never idle) or at least " + Durations.format(AFTER_MIN) + ", was "
                            + Durations.format(after));
        }
        // An idle link carries keep-alives at half of this interval. A child regards its parent as unresponsive when a
        // keep-alive is 750 ms overdue.
        Duration interval = attach.durationBetween(
                Duration.ofMillis(1), INTERVAL_MAX, "idle-beacon-interval", Duration.ofSeconds(2));
        return new IdleSettings(after, interval);
    }
}
