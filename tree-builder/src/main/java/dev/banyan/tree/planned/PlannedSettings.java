package dev.banyan.tree.planned;

import dev.banyan.tree.config.Section;
import dev.banyan.tree.forest.ForestSettings;
import java.time.Duration;

/**
 * Settings of {@link Planned}, from {@code banyan.tree.planned}.
 *
 * @param hereInterval the mean interval between a member's heartbeats ({@code Here}) to the planner, with 10% jitter
 * @param memberLimit the maximum number of members in a plan, including the planner; 2..20,000
 */
public record PlannedSettings(Duration hereInterval, int memberLimit) {

    /**
     * The time after which the planner removes a silent member, and after which a member discards its position if the
     * planner is silent. With the default {@code hereInterval}, this timeout expires after three lost heartbeats.
     */
    static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(16);

    /** The maximum number of rounds that optimise a plan. Each takes time quadratic in the number of members. */
    private static final int IMPROVEMENT_ROUNDS = 5;

    /** The fraction of the tree's edges that an incremental plan may change for optimisation. */
    private static final double CHANGED_FRACTION_MAX = 0.02;

    /** The maximum number of alternative parents sent to a member. */
    static final int ALTERNATIVE_LIMIT = 8;

    /** Reads and checks the section {@code banyan.tree.planned}. */
    public static PlannedSettings from(Section s) {
        // Each heartbeat costs two messages, about 200 bytes in total.
        return new PlannedSettings(
                s.durationBetween(
                        Duration.ofMillis(1), HEARTBEAT_TIMEOUT.dividedBy(2), "here-interval", Duration.ofSeconds(5)),
                s.intBetween(2, 20_000, "member-limit"));
    }

    /** Returns the settings with which {@code Forest}, which can plan several trees, plans a single tree. */
    ForestSettings forestSettings() {
        return new ForestSettings(1, IMPROVEMENT_ROUNDS, CHANGED_FRACTION_MAX);
    }
}
