package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a deployer continues an unfinished rollout that it is not driving: after its own restart, or after the driver has stopped.
 *
 * <p>A pure state machine; not thread-safe.
 */
public final class Standby {
    /** A rollout is taken over after it has had no driver for this long. Most restarts and repairs of the tree are shorter. */
    public static final Duration TAKEOVER_DELAY = Duration.ofSeconds(15);

    /** The pause between surveys, and the extra takeover delay per deployer that precedes this one by name. */
    public static final Duration INTERVAL = Duration.ofSeconds(3);

    /** At most this many preceding deployers add delay. Simultaneous takeovers are safe: one fences the others. */
    private static final int RANK_MAX = 5;

    /** The minimum number of surveys before a takeover, so that a stall of this node is not mistaken for the driver's absence. */
    private static final int SURVEYS_MIN = 3;

    private enum Step {
        WAIT,
        TAKE_OVER,
        /** Take over only to abort the rollout. */
        ROLL_BACK
    }

    /** A step that every survey since {@code sinceNanos} has allowed. */
    private record PendingStep(Step step, Optional<Position> position, long sinceNanos, int surveys) {}

    private final String self;
    private final Set<String> deployers;
    private final boolean hasFailedToDrive;
    private @Nullable PendingStep pendingStep;

    /**
     * @param deployers the names in {@code banyan.deploy.from}, in upper or lower case
     * @param hasFailedToDrive whether this node has just failed to record a step; it then waits longer than the others
     */
    public Standby(String self, Set<String> deployers, boolean hasFailedToDrive) {
        this.self = self;
        this.deployers = deployers;
        this.hasFailedToDrive = hasFailedToDrive;
    }

    /**
     * Returns the generation to record and drive (the head, if this node resumes its own rollout); empty to wait.
     *
     * @param head the current generation, whose phase must need a driver
     * @param rawSurvey the responses to a query that named this node as the author and carried the head's {@link
     *     Position}; if the driver is still driving, the driver's report alone suffices
     */
    public Optional<Generation> onSurvey(long nowNanos, Generation head, Survey rawSurvey) {
        Survey survey = rawSurvey.relativeTo(head);
        Step step = allowedStep(head, survey);
        if (step == Step.WAIT) {
            pendingStep = null;
            return Optional.empty();
        }
        Optional<Position> position = Position.of(head);
        PendingStep updated = pendingStep != null
                        && pendingStep.step() == step
                        && pendingStep.position().equals(position)
                ? new PendingStep(step, position, pendingStep.sinceNanos(), pendingStep.surveys() + 1)
                : new PendingStep(step, position, nowNanos, 1);
        pendingStep = updated;
        if (resumesOwnRollout(head)) {
            // Keep the epoch: if another deployer has taken over unnoticed, its higher epoch must still win.
            return Optional.of(head);
        }
        if (updated.surveys() < SURVEYS_MIN
                || nowNanos - updated.sinceNanos()
                        < TAKEOVER_DELAY
                                .plus(INTERVAL.multipliedBy(takeoverRank(head, survey)))
                                .toNanos()) {
            return Optional.empty();
        }
        Progress progress = head.progress().takenOverBy(self);
        return Optional.of(head.with(
                step == Step.TAKE_OVER
                        ? progress
                        : progress.step(
                                Progress.Phase.ABORTED,
                                progress.waves().closed(),
                                progress.targets(),
                                Driver.failuresWithReported(head, failedMembers(head, survey), survey))));
    }

    private boolean resumesOwnRollout(Generation head) {
        return !hasFailedToDrive && head.progress().turn().driver().equals(self);
    }

    private Step allowedStep(Generation head, Survey survey) {
        Strategy.Gate gate = head.intent().strategy().gate();
        Quorum quorum = Quorum.of(head, survey);
        if (survey.hasFlag(head.progress().turn().driver(), Report.Flag.DRIVES)
                || !survey.membersWith(Report.Flag.AHEAD).isEmpty()
                || !quorum.mayDrive()) {
            return Step.WAIT;
        }
        if (resumesOwnRollout(head) || quorum.mayTakeOver()) {
            return Step.TAKE_OVER;
        }
        // The driver might be alive in another partition, but its rollout cannot succeed if too many members failed.
        return gate.rollsBack() && failedMembers(head, survey).size() > gate.maxFailures() ? Step.ROLL_BACK : Step.WAIT;
    }

    private static List<String> failedMembers(Generation head, Survey survey) {
        return survey.membersIn(Report.State.FAILED).stream()
                .filter(member -> head.isInOpenWave(member)
                        || head.progress().targets().switched().contains(member))
                .toList();
    }

    private long takeoverRank(Generation head, Survey survey) {
        return hasFailedToDrive
                ? RANK_MAX + 1
                : survey.reports().keySet().stream()
                        .filter(member -> member.compareTo(self) < 0
                                && !member.equals(head.progress().turn().driver())
                                && deployers.stream().anyMatch(member::equalsIgnoreCase))
                        .limit(RANK_MAX)
                        .count();
    }
}
