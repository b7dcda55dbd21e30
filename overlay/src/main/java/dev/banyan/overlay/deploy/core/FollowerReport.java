package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Derives a member's {@link Report} from the state of its {@link Follower}. */
record FollowerReport(long nowNanos, Ledger ledger, Optional<Installed> installed, Staging staging) {
    /**
     * Returns the report.
     *
     * @param goal null if the member does not follow the head of the ledger
     * @param blocker the failed member that keeps this one from catching up; may be empty
     */
    Report of(@Nullable Goal goal, boolean isTarget, boolean isActivating, String blocker) {
        if (goal == null) {
            return isTarget && ledger.live().isPresent()
                    ? report(Report.State.FAILED, "runs a generation whose record is no longer valid; deploy again")
                    : report(Report.State.BEHIND, "");
        }
        if (isActivating) {
            return report(Report.State.ACTIVATING, "");
        }
        Content target = goal.target().orElse(null);
        if (target == null) {
            return installed
                    .map(last -> last.outcome() == Installed.Outcome.FAILED
                            ? failed(last)
                            : report(Report.State.CURRENT, ""))
                    .orElseGet(() -> report(Report.State.UNCHANGED, ""));
        }
        Installed last = installed
                .filter(known -> known.content().equals(target) && known.token().equals(goal.token()))
                .orElse(null);
        if (last != null && last.outcome() == Installed.Outcome.FAILED) {
            return failed(last);
        }
        Copy copy = staging.get(target).orElseThrow();
        Inspection found = copy.inspection;
        if (found == null) {
            return report(last == null ? Report.State.FETCHING : Report.State.ACTIVATING, "");
        }
        if (last != null && last.outcome() == Installed.Outcome.HEALTHY) {
            return running(found);
        }
        if (found.presence() == Inspection.Presence.BLOCKED) {
            return report(Report.State.FAILED, found.detail());
        }
        if (staging.has(goal, target, installed)) {
            return blocker.isEmpty()
                    ? report(Report.State.STAGED, "")
                    : report(Report.State.STAGED, "not activated, because the version has failed on " + blocker)
                            .with(Report.Flag.STALLED, goal.head().phase().isFinal());
        }
        return downloading(copy);
    }

    private Report running(Inspection found) {
        if (found.presence() != Inspection.Presence.INTACT) {
            return report(
                    Report.State.DRIFTED, found.detail().isEmpty() ? "the version has been deleted" : found.detail());
        }
        boolean isSent = ledger.head()
                .filter(head -> head.phase().isFinal() && head.lastStable().isEmpty())
                .isPresent();
        return found.isCurrent()
                ? report(isSent ? Report.State.UNCHANGED : Report.State.CURRENT, "")
                : report(Report.State.DRIFTED, "a link or a shared directory has been changed or deleted");
    }

    private Report downloading(Copy copy) {
        if (copy.hasFailed()) {
            return report(Report.State.FAILED, "cannot download the version: " + copy.error());
        }
        if (copy.receiving) {
            return report(Report.State.FETCHING, "");
        }
        boolean isStalled = copy.isStalled(nowNanos);
        return report(
                        Report.State.WAITING,
                        isStalled
                                ? "no member that responds has an intact copy; start one that has, or deploy the version again"
                                : "")
                .with(Report.Flag.STALLED, isStalled);
    }

    private Report failed(Installed last) {
        return report(Report.State.FAILED, last.detail(), last.output());
    }

    private Report report(Report.State state, String detail) {
        return report(state, detail, List.of());
    }

    private Report report(Report.State state, String detail, List<String> output) {
        String token = ledger.head().map(Generation::token).orElse("");
        return new Report(
                state,
                token,
                installed.map(last -> last.content().version()).orElse(""),
                detail,
                output,
                new TreeSet<>());
    }
}
