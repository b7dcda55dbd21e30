package dev.banyan.tree.planned;

/**
 * The counters of one {@link Planned} member since its start.
 *
 * @param malformed messages ignored because they contain an invalid value or size
 * @param outdated messages ignored as stale: those from a planner other than this member's current one, positions that
 *     are not newer than this member's current position, and responses that match no pending round-trip measurement
 * @param implausible round-trip times and network coordinates of peers that were rejected as implausible
 * @param beyondLimit heartbeats that this member refused because its roster had reached the member limit
 * @param unplaced members left out of the last plan because no parent had room for them
 * @param plans plans that this member computed
 * @param placesSent tree positions that this member sent to others as the planner, including retransmissions
 */
public record PlannedStats(
        long malformed, long outdated, long implausible, long beyondLimit, int unplaced, long plans, long placesSent) {}
