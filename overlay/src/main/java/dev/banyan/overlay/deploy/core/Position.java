package dev.banyan.overlay.deploy.core;

import java.util.Optional;

/**
 * The state of an unfinished rollout as the sender of a survey knows it. Each member compares this position with its own ledger and
 * reports the result, so that the sender can detect that its records are stale before acting on them.
 *
 * @param number the number of the generation that has this {@code id}
 * @param turn the logical timestamp of that generation's progress
 */
public record Position(long number, String id, Progress.Turn turn) {
    /** Returns the position of a generation; empty if the generation needs no driver. */
    public static Optional<Position> of(Generation head) {
        return head.phase().needsDriver()
                ? Optional.of(new Position(
                        head.intent().number(), head.id(), head.progress().turn()))
                : Optional.empty();
    }

    /** Flags a member's report if its ledger is ahead of this position, or still has an earlier driver. */
    public Report addComparisonTo(Report report, Ledger ledger) {
        Generation head = ledger.head().orElse(null);
        if (head == null) {
            return report;
        }
        if (!head.id().equals(id)) {
            return report.withFlagIf(
                    Report.Flag.AHEAD,
                    head.intent().number() > number || ledger.find(id).isPresent());
        }
        Progress.Turn own = head.progress().turn();
        int order = Progress.Turn.DRIVER_ORDER.compare(own, turn);
        boolean isAhead =
                head.phase() == Progress.Phase.ABORTED || order > 0 || (order == 0 && own.step() > turn.step());
        return report.withFlagIf(isAhead ? Report.Flag.AHEAD : Report.Flag.FORMER_DRIVER, isAhead || order < 0);
    }
}
