package dev.banyan.overlay.deploy.core;

/**
 * The targets that a node reaches, and the roles that they allow it in a rollout.
 *
 * @param responding the targets that respond and follow the node
 * @param refusing the recorded targets that respond, but do not follow the node
 * @param known all targets, including the refusing ones
 */
record Quorum(Strategy.Gate gate, int responding, int refusing, int known) {
    static Quorum of(Generation head, Survey survey) {
        Targets recorded = head.progress().targets();
        int refusing = (int) survey.in(Report.State.REFUSED).stream()
                .filter(member -> recorded.missed().containsKey(member) && !survey.is(member, Report.Flag.OVERLAP))
                .count();
        return new Quorum(
                head.intent().strategy().gate(),
                survey.targets().size(),
                refusing,
                recorded.updated(survey).known() + refusing);
    }

    /** Whether a driver may start waves. */
    boolean mayDrive() {
        return responding > 0 && gate.isReachable(responding, known);
    }

    /** Whether the node may start waves, and the former driver cannot do so with the other targets. */
    boolean mayTakeOver() {
        return mayDrive() && refusing <= gate.maxFailures() && !others().mayDrive();
    }

    /** The most that a node in another partition can reach. */
    Quorum others() {
        return new Quorum(gate, known - responding, 0, known);
    }

    Quorum without(int targets) {
        return new Quorum(gate, responding - targets, refusing, known);
    }
}
