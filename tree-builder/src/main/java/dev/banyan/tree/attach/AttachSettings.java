package dev.banyan.tree.attach;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings in {@code banyan.tree.attach}. The comments in {@link #from} give the reasons for the defaults.
 *
 * @param orphanSlots the child slots kept for orphans and displacements; ignored below a fan-out of 3
 * @param outboundSlots the maximum number of children, in addition to the fan-out, that accept no connections or cannot
 *     reach any member with a free slot
 * @param natSlots the maximum number of children behind NAT in another network, in addition to the fan-out and the
 *     outbound slots
 * @param beaconInterval the time between two root heartbeats
 * @param beaconTimeout the age of the last heartbeat after which a member counts as detached
 * @param depthDelay the extension of the heartbeat timeout for each tree level below the first; all levels together add at most half of
 *     {@code beaconTimeout}
 * @param orphanGrace the time that a member may be without a path to the root before it is evicted from the roster.
 *     Also the time for which the descendants of an orphan wait for it to find a parent
 * @param requestTimeout the timeout of an attach request; the timeout is extended to four round trips if that is longer
 * @param probeTimeout the time to wait for responses to probes; an orphan waits less once it has found a free slot
 * @param claimAfter the search time after which the oldest reachable member may declare itself root. Also the delay
 *     before a node first uses the {@link LastResort}
 * @param improveMargin the fraction of the delay from the root that a voluntary move must save
 * @param improveMinimum the minimum delay that a voluntary move must save
 * @param linkWeight the weight with which the delay of a member's own link is added to its delay from the root when
 *     parents are compared
 * @param leaveTimeout the maximum time that a graceful departure waits for the children to move
 * @param infersSites whether this node, as the root, infers sites from round-trip times if no member has a site label
 * @param idle the settings of links without recent activity
 */
public record AttachSettings(
        int orphanSlots,
        int outboundSlots,
        int natSlots,
        Duration beaconInterval,
        Duration beaconTimeout,
        Duration depthDelay,
        Duration orphanGrace,
        Duration requestTimeout,
        Duration probeTimeout,
        Duration claimAfter,
        double improveMargin,
        Duration improveMinimum,
        double linkWeight,
        Duration leaveTimeout,
        boolean infersSites,
        IdleSettings idle) {

    /** The time in which a node must dial its new or former parent; about six times Earth's longest round trip. */
    public static final Duration RESERVATION_TIME = Duration.ofSeconds(2);

    /** The time in which a displaced child must vacate its slot. About eight times the longest round trip on Earth. */
    static final Duration HANDOVER_TIME = Duration.ofSeconds(3);

    /**
     * The initial time between two searches for a better parent (looks); doubles after each unsuccessful look. In
     * simulations of 128 members under churn (mean of 12 seeds), a message reaches 94.4 % of its receivers with an
     * interval of 3 s, 93.8 % with 5 s and 93.9 % with 1.5 s.
     */
    static final Duration IMPROVE_INTERVAL = Duration.ofSeconds(3);

    /** The maximum number of probes that a parent search has outstanding. */
    static final int PARALLEL_PROBES_MAX = 8;

    /**
     * The maximum number of redirects in one look, which bounds its cost in a large group. Also limits a round of
     * {@link OutboundChoice}, and the redirects of which {@link ParentSearch} follows only one child. In simulations of
     * 2,048 members on a transit-stub graph, a limit of 16 gives a mean delay of 0.929 times that of the Compact Tree
     * algorithm, 2.06 parent changes per member, and 779 bytes of control traffic per member and second. With a limit
     * of 8, these figures are 0.966, 2.37 and 794.
     */
    static final int LOOK_REDIRECTS_MAX = 16;

    /**
     * The number of peers that are remembered as candidate parents. Must cover the peers that one search measures, or a
     * member would evict fresh measurements.
     */
    static final int CANDIDATE_LIMIT = 96;

    /** Zero: each orphan slot lowers the fan-out by one (6 % more delay at fan-out 4) and hardly speeds up repair. */
    private static final int ORPHAN_SLOTS = 0;

    private static final int BEACONS_PER_TIMEOUT_MIN = 4;

    /** Reads the section {@code banyan.tree.attach}. */
    public static AttachSettings from(Section s) {
        AttachSettings settings = new AttachSettings(
                ORPHAN_SLOTS,
                s.intBetween(0, 1024, "outbound-slots"),
                // A child behind NAT usually relays to all other members of its local network, so each such network
                // needs about one slot. With the default, all connections to these children fit within
                // banyan.link.max-connections.
                s.intBetween(0, 4096, "nat-slots", 256),
                // A heartbeat costs about 30 bytes per member.
                s.positiveDuration("beacon-interval", Duration.ofMillis(200)),
                s.positiveDuration("beacon-timeout", Duration.ofSeconds(1)),
                // When heartbeats stop, this delay lets the topmost affected member time out first and notify its
                // descendants, which then keep their parents. When the root of 300 simulated members fails, there are
                // 40 parent changes with this delay and 1,458 without.
                s.duration("depth-patience", Duration.ofMillis(150)),
                s.positiveDuration("orphan-grace", Duration.ofSeconds(2)),
                s.positiveDuration("request-timeout", Duration.ofMillis(600)),
                s.positiveDuration("probe-timeout", Duration.ofMillis(400)),
                s.positiveDuration("claim-after", Duration.ofSeconds(3)),
                // This margin can be small, because MoveMargin.SPREAD_MULTIPLE separately allows for measurement noise.
                s.doubleBetween(0, 1, "improve-margin", 0.025),
                s.duration("improve-minimum", Duration.ofMillis(2)),
                // A larger weight shortens links, so that fewer copies of a message cross each physical link, but it
                // increases the maximum delay from the root. In centrally planned trees of 256 members on a
                // transit-stub graph (a model of the Internet's routers), the mean number of copies per physical link
                // is 2.8 with a weight of 0, 2.1 with 0.2 and 1.9 with 0.5, at the same mean delay. In simulations with
                // members in 242 cities and fan-out 4, the maximum delay is 1.08 times that of the centralized Compact
                // Tree algorithm with a weight of 0.25, and up to 1.36 times with 0.5.
                s.doubleBetween(0, 10, "link-weight", 0.25),
                s.positiveDuration("leave-timeout", Duration.ofSeconds(3)),
                s.flag("infer-sites"),
                IdleSettings.from(s));
        Duration minimumTimeout = settings.beaconInterval.multipliedBy(BEACONS_PER_TIMEOUT_MIN);
        if (settings.beaconTimeout.compareTo(minimumTimeout) < 0) {
            throw s.invalid(
                    "beacon-timeout",
                    "must be at least " + BEACONS_PER_TIMEOUT_MIN + " times beacon-interval ("
                            + Durations.format(settings.beaconInterval) + "), was "
                            + Durations.format(settings.beaconTimeout));
        }
        return settings;
    }

    /**
     * Returns the number of slots that a node with the fan-out {@code slots} reserves for orphans. At least two stay
     * unreserved, because the tree would otherwise degenerate into chains.
     */
    int orphanSlotsOf(int slots) {
        return slots >= 3 ? Math.min(orphanSlots, slots - 2) : 0;
    }
}
