package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Derives a member's {@link Report} from the state of its {@link Follower}. */
record FollowerReporter(long nowNanos, Ledger ledger, Switcher switcher, Staging staging) {
    /** The report of a member that does not follow the ledger's head: FAILED if a reason is given, else BEHIND. */
    Report reportWithoutGoal(Optional<String> reasonNotToFollow) {
        return reasonNotToFollow
                .map(cause -> report(Report.State.FAILED, cause))
                .orElseGet(() -> report(Report.State.BEHIND, ""));
    }

    Report reportForGoal(Goal goal) {
        if (switcher.isActivating() && !switcher.isActivatingSuperseded(goal)) {
            return report(Report.State.ACTIVATING, "");
        }
        Optional<Installed> installed = switcher.installed();
        String blockingMember = switcher.permit.blocker();
        Content target = goal.target().orElse(null);
        if (target == null) {
            return installed.map(this::reportWithoutTarget).orElseGet(() -> report(Report.State.UNCHANGED, ""));
        }
        Installed lastInstall = switcher.failedToDrain()
                .or(() -> installed)
                .filter(known -> known.content().equals(target) && known.token().equals(goal.token()))
                .orElse(null);
        if (lastInstall != null && lastInstall.outcome() == Installed.Outcome.FAILED) {
            return failureReport(lastInstall);
        }
        Inspection inspection = staging.inspection(target).orElse(null);
        if (inspection == null) {
            return report(lastInstall == null ? Report.State.FETCHING : Report.State.ACTIVATING, "");
        }
        if (lastInstall != null && lastInstall.outcome() == Installed.Outcome.HEALTHY) {
            return reportAfterActivation(goal, inspection);
        }
        if (inspection.presence() == Inspection.Presence.BLOCKED) {
            return report(Report.State.FAILED, inspection.detail());
        }
        if (inspection.presence() == Inspection.Presence.AWAITS_IMAGE) {
            return report(Report.State.FETCHING, "");
        }
        if (staging.canActivate(goal, target, installed)) {
            return blockingMember.isEmpty()
                    ? report(Report.State.STAGED, "")
                    : report(Report.State.STAGED, "not activated, because the version has failed on " + blockingMember)
                            .withFlagIf(Report.Flag.STALLED, goal.head().phase().isFinal());
        }
        return reportForDownload(staging.downloads, target);
    }

    private Report reportWithoutTarget(Installed lastInstall) {
        if (lastInstall.outcome() == Installed.Outcome.FAILED) {
            return failureReport(lastInstall).withFlagIf(Report.Flag.STRANDED, true);
        }
        // A member with a version from another environment has not taken part in the rollout that is being reverted.
        boolean tookPart = ledger.find(lastInstall.generation()).isPresent();
        return report(
                        Report.State.UNCHANGED,
                        tookPart ? "it keeps this version, because no earlier one was deployed to it" : "")
                .withFlagIf(Report.Flag.STRANDED, tookPart);
    }

    private Report reportAfterActivation(Goal goal, Inspection inspection) {
        Follower.Result healthFailure = switcher.health.outage().orElse(null);
        if (healthFailure != null) {
            return report(Report.State.FAILED, healthFailure.failure(), healthFailure.output())
                    .withFlagIf(Report.Flag.UNHEALTHY, true);
        }
        if (inspection.presence() != Inspection.Presence.INTACT) {
            return report(
                    Report.State.DRIFTED,
                    inspection.detail().isEmpty() ? "the version has been deleted" : inspection.detail());
        }
        boolean runsSentVersion = !goal.isRollout() && goal.stable().isEmpty();
        return inspection.isCurrent()
                ? report(runsSentVersion ? Report.State.UNCHANGED : Report.State.CURRENT, "")
                : report(Report.State.DRIFTED, "a link or a shared directory has been changed or deleted");
    }

    private Report reportForDownload(Downloads downloads, Content target) {
        Optional<String> failure = downloads.failure(target);
        if (failure.isPresent()) {
            return report(Report.State.FAILED, "cannot download the version: " + failure.get());
        }
        if (downloads.isReceiving(target)) {
            return report(Report.State.FETCHING, "");
        }
        boolean isStalled = downloads
                .propertyOf(target, download -> download.isStalled(nowNanos))
                .orElse(false);
        return report(
                        Report.State.WAITING,
                        isStalled
                                ? "no member that responds has an intact copy; start one that has, or deploy the version again"
                                : "")
                .withFlagIf(Report.Flag.STALLED, isStalled);
    }

    private Report failureReport(Installed lastInstall) {
        return report(Report.State.FAILED, lastInstall.detail(), lastInstall.output());
    }

    private Report report(Report.State state, String detail) {
        return report(state, detail, List.of());
    }

    private Report report(Report.State state, String detail, List<String> output) {
        String token = ledger.head().map(Generation::token).orElse("");
        return new Report(
                state,
                token,
                switcher.installed()
                        .map(lastInstall -> lastInstall.content().version())
                        .orElse(""),
                detail,
                output,
                new TreeSet<>());
    }
}
