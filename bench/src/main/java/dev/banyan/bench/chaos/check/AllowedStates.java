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
final class AllowedStates {
    private final History history;
    private final Outages outages;

    AllowedStates(History history, Outages outages) {
        this.history = history;
        this.outages = outages;
    }

    /** Returns whether a fault explains why a successful deployment ended before {@code member} was current. */
    boolean mayMiss(Event<Deployed> deploy, String member) {
        return outages.mayBeDelayed(deploy.node(), member, deploy.start(), deploy.end())
                || hadFullDisk(member, deploy)
                || history.corrupted(member, deploy.fact().name(), deploy.start(), deploy.end());
    }

    /**
     * Returns whether a member may be in {@code entry}'s state when a command ends. Transient states need a fault.
     *
     * @param version the version that the member reports
     */
    boolean mayBeAfterCommand(Event<Rollout> report, String member, Target target, int version) {
        boolean disturbed = outages.mayBeDelayed(report.node(), member, report.start(), report.end());
        return mayStayInState(report, member, target, version)
                || switch (target.state()) {
                    case "OFFLINE", "WAITING" -> disturbed;
                    case "BEHIND" -> disturbed || hadFullDisk(member, report);
                    case "FAILED" ->
                        hadFullDisk(member, report)
                                || history.corrupted(member, report.fact().name(), report.start(), report.end())
                                || (cannotDownload(target)
                                        && (disturbed
                                                || history.nodes().stream()
                                                        .anyMatch(holder -> history.corrupted(
                                                                holder,
                                                                report.fact().name(),
                                                                0,
                                                                report.end()))))
                                // A suspended node's hooks time out.
                                || (!isBroken(version)
                                        && outages.directlyAffected(member, member, report.start(), report.end()));
                    default -> false;
                };
    }

    /**
     * Returns whether a member may stay in {@code entry}'s state permanently.
     *
     * @param version the version that the member runs
     */
    boolean mayStayInState(Event<Rollout> view, String member, Target target, int version) {
        return switch (target.state()) {
            case "CURRENT" -> !isBroken(version);
            case "DRIFTED" ->
                !isBroken(version) && history.corrupted(member, view.fact().name(), 0, view.end());
            case "UNCHANGED" -> lacksRollbackTarget(view, member);
            case "WAITING" -> hasNoIntactHolder(view, member);
            case "FAILED" ->
                cannotDownload(target)
                        ? hasNoIntactHolder(view, member)
                        : isBroken(version) && lacksRollbackTarget(view, member);
            default -> false;
        };
    }

    /** Returns whether a rollout may await an operator. If its driving node is lost, another must take over. */
    boolean mayStayUnfinished(Event<Rollout> view) {
        return view.fact().state().equals("FAILED")
                && view.fact().members().keySet().stream().noneMatch(member -> hasStableVersion(member, view));
    }

    private static boolean cannotDownload(Target target) {
        return target.detail().startsWith("cannot download");
    }

    private boolean isBroken(int version) {
        return history.any(
                Deployed.class,
                deploy -> deploy.fact().version() == version && deploy.fact().broken());
    }

    private boolean hadFullDisk(String member, Event<?> during) {
        return history.hadFault(FaultKind.DISK_FULL, member, during.start(), during.end());
    }

    private boolean lacksRollbackTarget(Event<Rollout> view, String member) {
        return view.fact().state().equals("ROLLED_BACK") && !hasStableVersion(member, view);
    }

    /**
     * Returns whether a deployment to {@code member} had succeeded by the end of {@code at}, with no conflicting command.
     * A rollback never withdraws the only stable version of a selector, but a command from across a partition can replace it.
     */
    private boolean hasStableVersion(String member, Event<?> at) {
        return history.any(
                Deployed.class,
                deploy -> deploy.end() <= at.end()
                        && deploy.fact().result().succeeded()
                        && deploy.fact().targets().contains(member)
                        && history.last(Operation.class, other -> mayConflict(deploy, other))
                                .isEmpty());
    }

    /** Whether {@code other} deploys or rolls back on a node that may have been cut off during both commands. */
    private boolean mayConflict(Event<Deployed> deploy, Event<Operation> other) {
        return (other.fact() instanceof Deployed || other.fact() instanceof RolledBack)
                && !other.node().equals(deploy.node())
                && Stream.<Event<?>>of(deploy, other)
                        .allMatch(command ->
                                outages.directlyAffected(deploy.node(), other.node(), command.start(), command.end()));
    }

    /** Whether a copy was corrupted, and no {@code CURRENT} member with the same deployments has an intact one. */
    private boolean hasNoIntactHolder(Event<Rollout> view, String member) {
        Predicate<String> damaged = node -> history.corrupted(node, view.fact().name(), 0, view.end());
        return history.nodes().stream().anyMatch(damaged)
                && view.fact().members().entrySet().stream()
                        .filter(peer -> peer.getValue().state().equals("CURRENT"))
                        .map(Map.Entry::getKey)
                        .filter(peer -> history.all(Deployed.class).stream()
                                .map(deploy -> deploy.fact().targets())
                                .allMatch(targets -> targets.contains(peer) == targets.contains(member)))
                        .allMatch(damaged);
    }
}
