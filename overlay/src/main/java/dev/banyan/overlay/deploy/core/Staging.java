package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the condition of the versions that a member needs, and tells its {@link Downloads} which of them are missing. Part of {@link Follower}. */
final class Staging {
    private static final class Copy {
        /** Null until an inspection has ended: at first, and again after a switch or a successful download. */
        @Nullable
        Inspection inspection;

        /** The number of the inspection that is running; 0 if there is none. */
        long runningInspection;

        boolean verifying;
    }

    final Downloads downloads = new Downloads();

    private final Follower.Actions actions;
    private final Map<Content, Copy> copies = new LinkedHashMap<>();
    private long lastInspectionNumber;
    private String lastGoalToken = "";

    Staging(Follower.Actions actions) {
        this.actions = actions;
    }

    void clear(long nowNanos) {
        copies.clear();
        downloads.setWanted(nowNanos, List.of(), _ -> SupplyPlan.Need.NONE);
    }

    /** Starts the inspections and requests that are due, and returns the time at which the next request is due. */
    long reconcile(long nowNanos, Goal goal, Optional<Installed> installed) {
        if (!lastGoalToken.equals(goal.token())) {
            lastGoalToken = goal.token();
            copies.clear();
            downloads.resetAttempts(nowNanos, _ -> true);
        }
        List<Content> needed = goal.neededVersions().toList();
        copies.keySet().retainAll(needed);
        long wakeNanos = TreeProtocol.NEVER;
        for (Content content : needed) {
            Copy copy = copies.computeIfAbsent(content, _ -> new Copy());
            if (downloads.isReceiving(content)) {
                continue;
            }
            if (copy.inspection == null && copy.runningInspection == 0) {
                inspect(
                        content,
                        copy,
                        goal.verifiesCopy()
                                && isGoalTarget(goal, content)
                                && !isInstalledInThisAttempt(goal, content, installed));
            } else if (mustDownload(goal, content, installed)) {
                if (downloads.takeDueRequest(nowNanos, content)) {
                    actions.request(content, goal.head().id());
                }
                wakeNanos = Math.min(
                        wakeNanos,
                        downloads
                                .propertyOf(content, download -> download.nextRequestNanos)
                                .orElseThrow());
            }
        }
        downloads.setWanted(nowNanos, needed, content -> need(goal, content, installed));
        return wakeNanos;
    }

    private SupplyPlan.Need need(Goal goal, Content content, Optional<Installed> installed) {
        if (inspection(content).isEmpty()) {
            return SupplyPlan.Need.UNDECIDED;
        }
        return mustDownload(goal, content, installed) ? SupplyPlan.Need.LACKING : SupplyPlan.Need.NONE;
    }

    private static boolean isGoalTarget(Goal goal, Content content) {
        return goal.target().filter(content::equals).isPresent();
    }

    private static boolean isInstalledInThisAttempt(Goal goal, Content content, Optional<Installed> installed) {
        return installed
                .filter(last -> last.content().equals(content) && last.token().equals(goal.token()))
                .isPresent();
    }

    private void inspect(Content content, Copy copy, boolean verify) {
        copy.runningInspection = ++lastInspectionNumber;
        copy.verifying = verify;
        actions.inspect(copy.runningInspection, content, verify);
    }

    /** Inspects the copies again. Their last known condition applies meanwhile. */
    void inspectAgain(boolean verify) {
        copies.forEach((content, copy) -> {
            if (copy.inspection != null
                    && !downloads.isReceiving(content)
                    && (copy.runningInspection == 0 || (verify && !copy.verifying))) {
                inspect(content, copy, verify);
            }
        });
    }

    void inspectionEnded(long number, Inspection result) {
        for (Copy copy : copies.values()) {
            if (copy.runningInspection == number) {
                copy.inspection = result;
                copy.runningInspection = 0;
                copy.verifying = false;
            }
        }
    }

    /**
     * Inspects the copies anew after a switch and its hook, because the link to the current version may have changed.
     */
    void inspectAfterSwitch() {
        copies.forEach((content, copy) -> {
            if (!downloads.isReceiving(content)) {
                copy.inspection = null;
                inspect(content, copy, copy.verifying);
            }
        });
    }

    void transferEnded(long nowNanos, Content content, String holder, Optional<String> failure) {
        downloads.transferEnded(nowNanos, content, holder, failure);
        copies.forEach((version, copy) -> {
            if (failure.isEmpty() && Downloads.key(version).equals(Downloads.key(content))) {
                copy.inspection = null;
                inspect(version, copy, false);
            }
        });
    }

    Optional<Inspection> inspection(Content content) {
        return Optional.ofNullable(copies.get(content)).map(copy -> copy.inspection);
    }

    /** Whether to download the version. A running copy with modified files is kept until a repair or deployment. */
    private boolean mustDownload(Goal goal, Content content, Optional<Installed> installed) {
        boolean isRunning = isInstalledInThisAttempt(goal, content, installed)
                && installed.orElseThrow().outcome() == Installed.Outcome.HEALTHY;
        return !isRunning
                && inspection(content)
                        .filter(found -> found.presence() == Inspection.Presence.MISSING
                                || (found.presence() == Inspection.Presence.MODIFIED
                                        && goal.replacesModifiedCopy(downloads
                                                .propertyOf(content, Download::isExpected)
                                                .orElse(true))
                                        && isGoalTarget(goal, content)
                                        && !isInstalledInThisAttempt(goal, content, installed)))
                        .isPresent();
    }

    boolean canActivate(Goal goal, Content content, Optional<Installed> installed) {
        return inspection(content)
                .filter(found -> found.presence() == Inspection.Presence.INTACT
                        || (found.presence() == Inspection.Presence.MODIFIED
                                && !mustDownload(goal, content, installed)))
                .isPresent();
    }

    boolean isVerifying() {
        return copies.values().stream().anyMatch(copy -> copy.verifying);
    }
}
