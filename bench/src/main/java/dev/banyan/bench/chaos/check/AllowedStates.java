package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Rollout;
import dev.banyan.bench.chaos.history.Observation.Target;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Deployed;
import dev.banyan.bench.chaos.history.Operation.RolledBack;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides in which states a deployment may leave a member. Each state but {@code CURRENT} needs a cause, such as a fault. */
record AllowedStates(History history, Outages outages) {

    /** Returns whether a fault explains why a successful deployment ended before {@code member} was current. */
    boolean mayEndWithout(Event<Deployed> deploy, String member) {
        return outages.mayBeDelayed(deploy.node(), member, deploy.start(), deploy.end())
                || hadFullDisk(member, deploy)
                || history.corrupted(member, deploy.fact().name(), deploy.start(), deploy.end());
    }

    /**
     * Returns whether a member may be in {@code entry}'s state when a command ends. Transient states need a fault.
     *
     * @param version the version that the member reports
     */
    boolean mayBeInStateAfterCommand(Event<Rollout> status, String member, Target entry, int version) {
        boolean mayBeDelayed = outages.mayBeDelayed(status.node(), member, status.start(), status.end());
        return mayStayInState(status, member, entry, version)
                || switch (entry.state()) {
                    case "OFFLINE", "WAITING" -> mayBeDelayed;
                    case "BEHIND" -> mayBeDelayed || hadFullDisk(member, status);
                    case "FAILED" ->
                        hadFullDisk(member, status)
                                || history.corrupted(member, status.fact().name(), status.start(), status.end())
                                || (cannotDownload(entry)
                                        && (mayBeDelayed
                                                || history.nodes().stream()
                                                        .anyMatch(holder -> history.corrupted(
                                                                holder,
                                                                status.fact().name(),
                                                                0,
                                                                status.end()))))
                                // A suspended node's hooks time out.
                                || (!failsHookOrHealthCheck(version)
                                        && outages.directlyAffected(member, member, status.start(), status.end()));
                    default -> false;
                };
    }

    /**
     * Returns whether a member may stay in {@code entry}'s state permanently.
     *
     * @param version the version that the member runs
     */
    boolean mayStayInState(Event<Rollout> status, String member, Target entry, int version) {
        return switch (entry.state()) {
            case "CURRENT" -> !failsHookOrHealthCheck(version);
            case "DRIFTED" ->
                !failsHookOrHealthCheck(version)
                        && history.corrupted(member, status.fact().name(), 0, status.end());
            case "UNCHANGED" -> lacksVersionToRollBackTo(status, member);
            case "WAITING" -> hasNoIntactHolder(status, member);
            case "FAILED" ->
                cannotDownload(entry)
                        ? hasNoIntactHolder(status, member)
                        : failsHookOrHealthCheck(version) && lacksVersionToRollBackTo(status, member);
            default -> false;
        };
    }

    /**
     * Returns whether a rollout may stay unfinished: only if it has failed and no member has a stable version to roll
     * back to. The loss of its driving node is no excuse, because another node must take over.
     */
    boolean mayStayUnfinished(Event<Rollout> status) {
        return status.fact().state().equals("FAILED")
                && status.fact().members().keySet().stream().noneMatch(member -> hasStableVersion(member, status));
    }

    private static boolean cannotDownload(Target entry) {
        return entry.detail().startsWith("cannot download");
    }

    private boolean failsHookOrHealthCheck(int version) {
        return history.any(
                Deployed.class,
                deploy -> deploy.fact().version() == version && deploy.fact().broken());
    }

    private boolean hadFullDisk(String member, Event<?> during) {
        return history.hadFault(FaultKind.DISK_FULL, member, during.start(), during.end());
    }

    private boolean lacksVersionToRollBackTo(Event<Rollout> status, String member) {
        return status.fact().state().equals("ROLLED_BACK") && !hasStableVersion(member, status);
    }

    /**
     * Returns whether a deployment to {@code member} had succeeded by the end of {@code asOf}, with no conflicting command.
     * A rollback never withdraws the only stable version of a selector, but a command from across a partition can replace it.
     */
    private boolean hasStableVersion(String member, Event<?> asOf) {
        return history.any(
                Deployed.class,
                deploy -> deploy.end() <= asOf.end()
                        && deploy.fact().result().succeeded()
                        && deploy.fact().targets().contains(member)
                        && history.last(Operation.class, other -> mayConflict(deploy, other))
                                .isEmpty());
    }

    /**
     * Whether {@code other} is a deployment or rollback from a node that may have been cut off from the node of {@code
     * deploy} during each of the two commands.
     */
    private boolean mayConflict(Event<Deployed> deploy, Event<Operation> other) {
        return (other.fact() instanceof Deployed || other.fact() instanceof RolledBack)
                && !other.node().equals(deploy.node())
                && Stream.<Event<?>>of(deploy, other)
                        .allMatch(command ->
                                outages.directlyAffected(deploy.node(), other.node(), command.start(), command.end()));
    }

    /** Whether a copy was corrupted, and no current member that the same deployments target has an intact one. */
    private boolean hasNoIntactHolder(Event<Rollout> status, String member) {
        Predicate<String> isCorrupted =
                node -> history.corrupted(node, status.fact().name(), 0, status.end());
        return history.nodes().stream().anyMatch(isCorrupted)
                && status.fact().members().entrySet().stream()
                        .filter(peer -> peer.getValue().state().equals("CURRENT"))
                        .map(Map.Entry::getKey)
                        .filter(peer -> history.all(Deployed.class).stream()
                                .map(deploy -> deploy.fact().targets())
                                .allMatch(targets -> targets.contains(peer) == targets.contains(member)))
                        .allMatch(isCorrupted);
    }
}
