package dev.banyan.overlay.deploy.core;

import java.util.Comparator;
import java.util.List;

/**
 * The state of one generation's rollout.
 *
 * @param attempt raised to make failed members try again
 * @param repairs whether the attempt was raised by a repair, so that members also restore modified files
 * @param failures the members that have failed in this attempt
 */
public record Progress(
        Turn turn,
        Phase phase,
        int attempt,
        boolean repairs,
        Waves waves,
        Targets targets,
        List<Failure> failures,
        Migration migration) {
    /** Orders a rollout's updates. An abort beats any other update, and a later epoch beats an earlier one. */
    static final Comparator<Progress> ORDER = Comparator.comparing(
                    (Progress progress) -> progress.phase == Phase.ABORTED)
            .thenComparing(Progress::turn, Turn.DRIVER_ORDER)
            .thenComparingLong(progress -> progress.turn.step())
            // An earlier release of Banyan drops unknown fields, so prefer the more complete copy.
            .thenComparing(progress -> progress.migration.state() != Migration.State.UNSUPPORTED)
            .thenComparingInt(progress -> progress.targets.missed().size());

    /**
     * The logical timestamp of a progress update.
     *
     * @param epoch raised by each command of an operator, and by each takeover
     * @param driver the node that executed that command or took over
     * @param step raised by each update that the driver records
     */
    public record Turn(int epoch, String driver, long step) {
        /** Orders by epoch, so that a later driver fences an earlier one. The driver's name breaks ties. */
        static final Comparator<Turn> DRIVER_ORDER =
                Comparator.comparingInt(Turn::epoch).thenComparing(Turn::driver);

        /**
         * A command raises the epoch to the next multiple of this number, plus one. A takeover raises it by only one,
         * and so cannot override a concurrent command, such as a pause.
         */
        private static final int EPOCHS_PER_COMMAND = 64;

        /** Whether the driver has taken over without a command. Also true after a command executed by Banyan 0.2.0 or earlier. */
        public boolean isTakeover() {
            return epoch % EPOCHS_PER_COMMAND != 1;
        }

        private Turn commandedBy(String node) {
            return new Turn((epoch / EPOCHS_PER_COMMAND + 1) * EPOCHS_PER_COMMAND + 1, node, 0);
        }
    }

    /** The stage of a rollout. The names are part of the stored format. */
    public enum Phase {
        /** The driver stages the version and starts waves. */
        RUNNING,
        /** Too few targets respond. The driver continues when enough do. */
        UNREACHABLE,
        /** The canaries are healthy, and the rollout waits for an operator to resume it. */
        HELD,
        /** An operator has paused the rollout, or the outcome of its migration is unknown. */
        PAUSED,
        /** The rollout has stopped because the migration or too many members have failed. No member is reverted. */
        FAILED,
        /** The rollout has succeeded. A rollback or removal starts in this phase, before any member has acted. */
        COMPLETE,
        /** The rollout has failed, or an operator has ended it. All members return to their stable versions. */
        ABORTED;

        /** Whether the rollout proceeds without an operator, as soon as enough targets respond. */
        public boolean isAdvancing() {
            return this == RUNNING || this == UNREACHABLE;
        }

        /** Whether a driver must run, if only to stop the rollout when members fail. */
        public boolean needsDriver() {
            return isAdvancing() || this == HELD || this == PAUSED;
        }

        /** Whether no wave can follow. */
        public boolean isFinal() {
            return this == COMPLETE || this == ABORTED;
        }
    }

    public Progress {
        failures = List.copyOf(failures);
    }

    /** The next update of the same driver. */
    Progress step(Phase next, Waves nextWaves, Targets nextTargets, List<Failure> nextFailures) {
        return new Progress(
                new Turn(turn.epoch(), turn.driver(), turn.step() + 1),
                next,
                attempt,
                repairs,
                nextWaves,
                nextTargets,
                nextFailures,
                migration);
    }

    /** The update by which a {@link Standby} takes over. It changes only the {@link Turn}. */
    Progress takenOverBy(String node) {
        return new Progress(
                new Turn(turn.epoch() + 1, node, 0), phase, attempt, repairs, waves, targets, failures, migration);
    }

    /** The update by which a node executes a command, and becomes the driver. */
    Progress commandedBy(String node, Phase next, Waves nextWaves, Targets nextTargets) {
        return new Progress(
                turn.commandedBy(node), next, attempt, repairs, nextWaves, nextTargets, failures, migration);
    }

    /** Starts a new attempt. In a final phase, this is a repair and keeps the failures that explain the outcome. */
    Progress nextAttempt() {
        return new Progress(
                turn,
                phase,
                attempt + 1,
                phase.isFinal(),
                waves,
                targets,
                phase.isFinal() ? failures : List.of(),
                migration);
    }

    /** Drops the details that only the head needs: the open wave, the targets, and all failures but the first. */
    Progress archived() {
        return new Progress(
                turn,
                phase,
                attempt,
                repairs,
                waves.closed(),
                Targets.NONE,
                failures.stream().limit(1).toList(),
                migration);
    }

    public Progress with(Migration next) {
        return new Progress(turn, phase, attempt, repairs, waves, targets, failures, next);
    }

    public Progress with(Targets next) {
        return new Progress(turn, phase, attempt, repairs, waves, next, failures, migration);
    }
}
