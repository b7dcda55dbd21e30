package dev.banyan.overlay.deploy.core;

import java.util.List;

/**
 * The state of a rollout's migration: the hook {@code before-rollout}, which runs on one member before the first wave.
 * If possible, that member is chosen when the operator's command is executed, so that all drivers agree on it.
 *
 * @param member the member that runs the hook; empty while no target is known to have the hook
 * @param run incremented when an operator repeats the migration
 */
public record Migration(State state, String member, int run) {
    /** The value for a rollout whose driver runs an earlier release of Banyan, which has no migrations. */
    public static final Migration UNSUPPORTED = new Migration(State.UNSUPPORTED, "", 0);

    /** The progress of the migration. The names are part of the stored format. */
    public enum State {
        UNSUPPORTED,
        PLANNED,
        RUNNING,
        /** The migration has succeeded, has been skipped, or is not needed. */
        DONE,
        FAILED,
        /** The migration may or may not have taken effect. */
        UNKNOWN
    }

    /** An operator's decision about a migration that has failed or whose outcome is unknown. */
    public enum Decision {
        NONE,
        RETRY,
        SKIP
    }

    Migration withState(State next) {
        return new Migration(next, member, run);
    }

    /**
     * Plans a run on a target that has the hook. To keep migrations from overlapping, the previous member is chosen
     * again if it is still such a target. The previous member is also kept if it is offline and no other target with
     * the hook responds.
     */
    Migration withPlannedRun(Survey survey, Targets targets, int nextRun) {
        List<String> candidates =
                survey.membersWhere(report -> report.state().isTarget() && report.is(Report.Flag.MIGRATES));
        boolean isOffline =
                targets.missed().containsKey(member) && !survey.reports().containsKey(member);
        return new Migration(
                State.PLANNED,
                candidates.contains(member)
                        ? member
                        : candidates.stream().findFirst().orElse(isOffline ? member : ""),
                nextRun);
    }
}
