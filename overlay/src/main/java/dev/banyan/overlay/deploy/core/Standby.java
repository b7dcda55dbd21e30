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

    /** The pause between surveys, and the head start of each deployer over the next in alphabetical order. */
    public static final Duration INTERVAL = Duration.ofSeconds(3);

    /** Bounds the delay that head starts add. Deployers that take over at the same time are safe, because one fences the others. */
    private static final int RANK_MAX = 5;

    /** The minimum number of surveys before a takeover, so that a stall of this node is not mistaken for the driver's absence. */
    private static final int SURVEYS_MIN = 3;

    private enum Step {
        WAIT,
        TAKE_OVER,
        ROLL_BACK
    }

    /** A step that every survey since {@code sinceNanos} has allowed. */
    private record Due(Step step, Optional<Position> position, long sinceNanos, int surveys) {}

    private final String self;
    private final Set<String> deployers;
    private final boolean hasFailed;
    private @Nullable Due due;

    /**
     * @param deployers the names in {@code banyan.deploy.from}, in upper or lower case
     * @param hasFailed whether this node has just been unable to record a step; the other deployers then go first
     */
    public Standby(String self, Set<String> deployers, boolean hasFailed) {
        this.self = self;
        this.deployers = deployers;
        this.hasFailed = hasFailed;
    }

    /**
     * Returns the generation to record and drive, which is the head itself if this node resumes its own rollout; empty if it has to wait.
     *
     * @param head in a phase that needs a driver
     * @param raw taken with this node as the author, and the head's {@link Position}; if the driver is still driving, its report alone suffices
     */
    public Optional<Generation> step(long nowNanos, Generation head, Survey raw) {
        Survey survey = raw.relativeTo(head);
        Step step = allowedStep(head, survey);
        if (step == Step.WAIT) {
            due = null;
            return Optional.empty();
        }
        Optional<Position> position = Position.of(head);
        Due now = due != null && due.step() == step && due.position().equals(position)
                ? new Due(step, position, due.sinceNanos(), due.surveys() + 1)
                : new Due(step, position, nowNanos, 1);
        due = now;
        if (resumes(head)) {
            // Keep the epoch, so that a successor of which this node has not yet learned stays in charge.
            return Optional.of(head);
        }
        if (now.surveys() < SURVEYS_MIN
                || nowNanos - now.sinceNanos()
                        < TAKEOVER_DELAY
                                .plus(INTERVAL.multipliedBy(rank(head, survey)))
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
                                Driver.withReported(head, failed(head, survey), survey))));
    }

    private boolean resumes(Generation head) {
        return !hasFailed && head.progress().turn().driver().equals(self);
    }

    private Step allowedStep(Generation head, Survey survey) {
        Strategy.Gate gate = head.intent().strategy().gate();
        Quorum quorum = Quorum.of(head, survey);
        if (survey.is(head.progress().turn().driver(), Report.Flag.DRIVES)
                || !survey.with(Report.Flag.AHEAD).isEmpty()
                || !quorum.mayDrive()) {
            return Step.WAIT;
        }
        if (resumes(head) || quorum.mayTakeOver()) {
            return Step.TAKE_OVER;
        }
        // The driver may be running in another partition, but it cannot succeed without these members.
        return gate.rollsBack() && failed(head, survey).size() > gate.maxFailures() ? Step.ROLL_BACK : Step.WAIT;
    }

    private static List<String> failed(Generation head, Survey survey) {
        return survey.in(Report.State.FAILED).stream()
                .filter(member -> head.admits(member)
                        || head.progress().targets().switched().contains(member))
                .toList();
    }

    private long rank(Generation head, Survey survey) {
        return hasFailed
                ? RANK_MAX + 1
                : survey.reports().keySet().stream()
                        .filter(member -> member.compareTo(self) < 0
                                && !member.equals(head.progress().turn().driver())
                                && deployers.stream().anyMatch(member::equalsIgnoreCase))
                        .limit(RANK_MAX)
                        .count();
    }
}
