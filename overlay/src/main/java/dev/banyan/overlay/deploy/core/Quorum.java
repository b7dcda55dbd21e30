package dev.banyan.overlay.deploy.core;

import java.util.Set;

/**
 * Decides from the number of targets that a node reaches whether it may drive a rollout or take it over.
 *
 * @param responding the number of targets that respond and follow the node, that is, list it as a deployer
 * @param refusing the number of recorded targets that respond, but do not follow the node
 * @param known the number of all targets, including the refusing ones
 * @param recorded the number of counted targets in the rollout's record, or 0 if it does not name them all; a node in
 *     another partition might know of no others
 * @param recordedSilent the number of recorded targets that do not respond
 */
record Quorum(Strategy.Gate gate, int responding, int refusing, int known, int recorded, int recordedSilent) {
    static Quorum of(Generation head, Survey survey) {
        Targets recorded = head.progress().targets();
        int refusing = (int) survey.membersIn(Report.State.REFUSED).stream()
                .filter(member -> recorded.missed().containsKey(member) && !survey.hasFlag(member, Report.Flag.OVERLAP))
                .count();
        Set<String> named = recorded.countedNames();
        return new Quorum(
                head.intent().strategy().gate(),
                survey.targets().size(),
                refusing,
                recorded.updated(survey).knownCount() + refusing,
                named.size(),
                named.size() - responding(named, survey));
    }

    /** Whether enough of these targets respond for a driver to continue. */
    static boolean haveEnoughResponded(Strategy.Gate gate, Set<String> targets, Survey survey) {
        return gate.enoughRespond(responding(targets, survey), targets.size());
    }

    private static int responding(Set<String> targets, Survey survey) {
        return (int) targets.stream()
                .filter(member -> survey.reports().containsKey(member))
                .count();
    }

    /** Whether a driver may start waves. */
    boolean mayDrive() {
        return responding > 0 && gate.enoughRespond(responding, known);
    }

    /** Whether the node may start waves, and the former driver cannot do so with the other targets. */
    boolean mayTakeOver() {
        return mayDrive()
                && refusing <= gate.maxFailures()
                && !ofOtherPartition().mayDrive()
                && (recordedSilent == 0 || !gate.enoughRespond(recordedSilent, recorded));
    }

    /** The largest quorum that a node in another partition can have. */
    Quorum ofOtherPartition() {
        return new Quorum(gate, known - responding, 0, known, recorded, recorded - recordedSilent);
    }

    /** The quorum if this many of the responding targets were silent. */
    Quorum withSilent(int count) {
        return new Quorum(
                gate, responding - count, refusing, known, recorded, Math.min(recorded, recordedSilent + count));
    }
}
