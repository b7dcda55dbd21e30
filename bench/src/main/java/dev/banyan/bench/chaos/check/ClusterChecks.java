package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation.Read;
import dev.banyan.bench.chaos.history.Observation.ReportedGone;
import dev.banyan.bench.chaos.history.Observation.View;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Asked;
import dev.banyan.bench.chaos.history.Operation.Deployed;
import dev.banyan.bench.chaos.history.Operation.Downloaded;
import dev.banyan.bench.chaos.history.Operation.Revoked;
import dev.banyan.bench.chaos.history.Operation.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the {@link Promise}s about membership (M1 to M4) and about the progress of each feature (L1). */
record ClusterChecks(History history, Findings findings) {
    /** The longest time after the tree's repair until a node learns that a member is lost, or has returned. */
    private static final long REPORT_DELAY_MILLIS = 15_000;

    void run(Set<Feature> features) {
        for (Event<Incident.Stopped> stop : history.all(Incident.Stopped.class)) {
            findings.always(
                    Promise.M2,
                    stop.fact().cause() != Incident.Cause.UNEXPECTED || wasRevoked(stop),
                    () -> stop.node() + " stopped unexpectedly",
                    stop);
        }
        List<Event<View>> views = history.nodes().stream()
                .flatMap(node -> history.last(View.class, view -> view.node().equals(node)).stream())
                .toList();
        findings.eventually(
                Promise.M1, views.size() == history.nodes().size(), () -> "not all nodes respond after the faults");
        views.forEach(view -> checkOneTree(view, views.getFirst()));
        history.succeeded(Revoked.class).forEach(revoke -> checkRevocation(revoke, views));
        checkSlowLinks();
        features.forEach(this::checkProgressDuringFaults);
        checkOperationsAfterFaults();
    }

    private boolean wasRevoked(Event<?> stop) {
        return history.any(
                Revoked.class, revoke -> revoke.fact().name().equals(stop.node()) && revoke.start() <= stop.end());
    }

    private void checkOneTree(Event<View> event, Event<View> reference) {
        View view = event.fact();
        findings.eventually(
                Promise.M1,
                view.problem().isEmpty()
                        && view.root().equals(reference.fact().root())
                        && view.members().equals(new HashSet<>(history.nodes())),
                () -> event.node() + " is not a healthy member of one tree with all nodes",
                reference,
                event);
    }

    private void checkRevocation(Event<Revoked> revoke, List<Event<View>> views) {
        String name = revoke.fact().name();
        for (Event<View> view : views) {
            findings.eventually(
                    Promise.M3,
                    view.fact().revoked().contains(name),
                    () -> view.node() + " does not know that " + name + " is revoked",
                    revoke,
                    view);
        }
        if (revoke.fact().everywhere()) {
            WriteOrder order = new WriteOrder(history);
            for (Event<Read> read :
                    history.all(Read.class, event -> event.node().equals(name))) {
                order.findWrite(read.fact().name(), read.fact().copy().version())
                        .ifPresent(write -> findings.always(
                                Promise.M3,
                                write.start() < revoke.end(),
                                () -> name + " received a file that was sent after its revocation",
                                revoke,
                                write,
                                read));
            }
        }
    }

    /**
     * Checks M4: a slow link alone must not get a member reported as gone. Another outage excuses such a report even if
     * it came shortly before the slow link, because the slow link prolongs the tree's repair.
     */
    private void checkSlowLinks() {
        Outages otherOutages = new Outages(history, kind -> kind != FaultKind.SLOW_LINK);
        for (Event<Incident.Fault> slow : history.faults(FaultKind.SLOW_LINK)) {
            Optional<Event<ReportedGone>> unexplained = history.last(
                    ReportedGone.class,
                    gone -> gone.overlaps(slow.start(), slow.end() + REPORT_DELAY_MILLIS)
                            && history.nodes().contains(gone.fact().member())
                            && !otherOutages.mayBeDelayed(
                                    gone.node(),
                                    gone.fact().member(),
                                    Math.min(slow.start(), gone.start()) - REPORT_DELAY_MILLIS,
                                    gone.end()));
            findings.always(
                    Promise.M4,
                    unexplained.isEmpty(),
                    () -> unexplained.orElseThrow().fact().member()
                            + " was reported as gone, although a link was only slow",
                    slow,
                    unexplained.isPresent() ? unexplained.get() : slow);
        }
    }

    private void checkProgressDuringFaults(Feature feature) {
        List<Event<Operation>> operations = history.operations(feature);
        long healedAt = history.healedAt();
        Optional<Event<Operation>> last = operations.stream().reduce((_, later) -> later);
        findings.always(
                Promise.L1,
                operations.stream()
                        .anyMatch(event -> event.start() < healedAt
                                && event.fact().result().succeeded()),
                () -> "the workload " + feature + " made no progress in " + operations.size() + " attempts",
                last.stream().toArray(Event<?>[]::new));
    }

    private static boolean isCheckedElsewhere(Operation operation) {
        return operation instanceof Asked || (operation instanceof Downloaded download && download.mustBeCached());
    }

    /** Checks that operations after the faults succeed on all members. The run starts them only after convergence. */
    private void checkOperationsAfterFaults() {
        long healedAt = history.healedAt();
        for (Event<Operation> event :
                history.all(Operation.class, each -> each.start() >= healedAt && !isCheckedElsewhere(each.fact()))) {
            Operation operation = event.fact();
            if (operation instanceof Deployed deployed && deployed.broken()) {
                findings.always(
                        Promise.L1,
                        deployed.current().containsAll(history.nodes()),
                        () -> "a broken deployment was not rolled back on all members after the faults",
                        event);
                continue;
            }
            Set<String> reached = new HashSet<>(history.nodes());
            if (operation instanceof Write write) {
                reached.retainAll(write.confirmed());
                reached.add(event.node());
            } else if (operation instanceof Deployed deployed) {
                reached.retainAll(deployed.current());
            }
            findings.always(
                    Promise.L1,
                    operation.result().succeeded() && reached.containsAll(history.nodes()),
                    () -> "the workload " + operation.feature() + " does not work on all members after the faults",
                    event);
        }
    }
}
