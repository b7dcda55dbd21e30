package dev.banyan.tree.narada;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of {@link Narada}, from {@code banyan.tree.narada}.
 *
 * @param memberLimit the maximum number of live members that a member tracks; 2..1024
 * @param refreshInterval the mean interval between a member's refreshes, with 10% jitter
 * @param queryTimeout the timeout for the response to a probe or a link request
 * @param probeInterval the mean interval between the rounds in which a member probes others to find useful new links
 */
public record NaradaSettings(int memberLimit, Duration refreshInterval, Duration queryTimeout, Duration probeInterval) {
    /** The number of mesh links below which a member searches for more. */
    static final int MIN_DEGREE = 3;

    /**
     * The maximum number of mesh links of one member. In simulations of 128 members on a transit-stub graph of 1,000
     * routers (seeds 1 to 3), a physical link carried at most 9 copies of a packet with a maximum degree of 5, and 10
     * copies with 6.
     */
    public static final int MAX_DEGREE = 5;

    /** The number of refresh intervals for which a neighbour may be silent before it is probed. */
    private static final int NEIGHBOUR_TIMEOUT_REFRESHES = 3;

    /** The number of unanswered probes, or of unanswered REPAIR requests, after which a member is declared dead. */
    static final int PROBE_ATTEMPTS = 3;

    /**
     * The number of refresh intervals without an update about a member after which it is suspected to be dead or cut
     * off by a partition. An update advances at least one hop per refresh, and this value exceeds the number of hops of
     * the longest route in a mesh of 128 members. A smaller value heals partitions sooner, but mistakes slow updates
     * for a partition.
     */
    private static final int MEMBER_TIMEOUT_REFRESHES = 6;

    /**
     * The power to which a link's delay is raised to obtain its cost. A larger exponent favours many short links over a
     * long one. The simulation described at {@link #MAX_DEGREE} was repeated with a maximum degree of 6 and no near
     * links. An exponent of 1 put 22 copies of a packet on the busiest physical link, and the mesh delay of 90% of the
     * member pairs was at most 1.80 times their direct delay. With an exponent of 2, these figures were 13 and 2.13.
     */
    private static final double COST_EXPONENT = 2.0;

    /**
     * Multiplied by the number of live members, the utility that a link must exceed to be requested. {@link
     * Improvement} raises this threshold as the degree grows.
     */
    static final double ADD_THRESHOLD = 0.04;

    /** The length of a new link's trial, in refresh intervals. During its trial, a link is not dropped to improve the mesh. */
    static final int TRIAL_REFRESHES = 4;

    /**
     * The time for which a leaving member keeps running, and may be used by routes that have no alternative. A small
     * multiple of {@code MeshState.EARLY_REFRESH_DELAY}, so that the neighbours have time to find other routes.
     */
    static final Duration LEAVE_LINGER = Duration.ofSeconds(2);

    /** The number of recent samples whose minimum is taken as the round-trip time. */
    static final int RTT_SAMPLES = 8;

    private static final double COST_UNIT_MICROS = 10_000;
    /**
     * The maximum cost of one link, which keeps ordinary routes below the penalty for a route through a leaving member
     * ({@link MeshMessage#LEAVING_PENALTY}). With an exponent of 2, this is the cost of a delay of one second.
     */
    private static final double LINK_COST_MAX = 100_000_000;

    /** Reads and checks the section {@code banyan.tree.narada}. */
    public static NaradaSettings from(Section section) {
        return new NaradaSettings(
                section.intBetween(2, 1024, "member-limit"),
                section.positiveDuration("refresh-interval", Duration.ofSeconds(5)),
                section.positiveDuration("query-timeout", Duration.ofSeconds(1)),
                section.positiveDuration("probe-interval", Duration.ofSeconds(4)));
    }

    /** Returns the cost of a link, at least 1. The scale is such that a one-way delay of 10 ms costs 10,000. */
    int linkCost(int oneWayMicros) {
        double cost = COST_UNIT_MICROS * StrictMath.pow(oneWayMicros / COST_UNIT_MICROS, COST_EXPONENT);
        return (int) Math.max(1, Math.min(LINK_COST_MAX, cost));
    }

    long refreshNanos() {
        return refreshInterval.toNanos();
    }

    /** Returns how long a neighbour may be silent before it is probed, including half an interval for jitter. */
    long neighbourTimeoutNanos() {
        return refreshNanos() * NEIGHBOUR_TIMEOUT_REFRESHES + refreshNanos() / 2;
    }

    /** Returns the time without news of a member after which it is suspected (T_m in Chu et al. 2000). */
    long memberTimeoutNanos() {
        return refreshNanos() * MEMBER_TIMEOUT_REFRESHES;
    }
}
