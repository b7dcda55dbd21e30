package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation.Consumed;
import dev.banyan.bench.chaos.history.Observation.Held;
import dev.banyan.bench.chaos.history.Observation.Pulled;
import dev.banyan.bench.chaos.history.Observation.Read;
import dev.banyan.bench.chaos.history.Operation.Pushed;
import dev.banyan.bench.chaos.history.Operation.Sent;
import dev.banyan.bench.chaos.history.Operation.Write;
import dev.banyan.bench.chaos.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the {@link Promise}s about sends (F1 to F5), image pushes (I1 to I3), and the exit codes of both (X1). */
final class VersionChecks {
    /**
     * A sender offers a file for 10 minutes. If faults last longer than this after a send, the offer may expire before
     * a member recovers, so the file need not arrive.
     */
    private static final Duration OFFER_AGE_MAX = Duration.ofMinutes(5);

    /** The time within which a send must reach a member, not counting outages. */
    private static final Duration DELIVERY_MAX = Duration.ofMinutes(1);

    private record Replica(String node, String name) {}

    private final History history;
    private final Findings findings;
    private final WriteOrder order;
    private final Outages outages;
    private final Map<Replica, List<Event<Held>>> held = new LinkedHashMap<>();
    private final Map<Replica, Event<Consumed>> deletions = new HashMap<>();

    VersionChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        order = new WriteOrder(history);
        outages = new Outages(history);
        for (Event<Held> event : history.all(Held.class)) {
            held.computeIfAbsent(new Replica(event.node(), event.fact().name()), _ -> new ArrayList<>())
                    .add(event);
        }
        history.all(Consumed.class)
                .forEach(event ->
                        deletions.put(new Replica(event.node(), event.fact().name()), event));
    }

    void run() {
        checkIntegrity();
        held.forEach(this::checkMonotonic);
        deletions.forEach(this::checkNotRedelivered);
        Map<String, Event<Write>> newest = new LinkedHashMap<>();
        for (Event<Write> write : history.all(Write.class)) {
            write.fact().confirmed().forEach(member -> checkConfirmed(write, member));
            if (write.fact().begun()) {
                newest.put(write.fact().name(), write);
            }
        }
        newest.values().forEach(this::checkConvergence);
        for (Event<Write> send : history.all(Write.class, event -> event.fact() instanceof Sent sent && sent.begun())) {
            history.nodes().stream()
                    .filter(member -> !member.equals(send.node()))
                    .forEach(member -> checkArrival(send, member));
        }
        history.all(Sent.class).forEach(this::checkExitCode);
        for (Event<Pushed> push : history.succeeded(Pushed.class)) {
            findings.always(
                    Promise.X1,
                    push.fact().failed() == 0 && !push.fact().confirmed().isEmpty(),
                    () -> "image push exited with 0, although a member has failed or none is ready",
                    push);
        }
    }

    private void checkIntegrity() {
        Set<String> corrupted = history.all(Incident.Corrupted.class).stream()
                .map(event -> event.node() + event.fact().fileIdentity())
                .collect(Collectors.toSet());
        for (Event<Held> event : history.all(Held.class)) {
            Copy copy = event.fact().copy();
            findings.always(
                    event.fact() instanceof Pulled ? Promise.I1 : Promise.F1,
                    copy.defects().stream()
                            .allMatch(defect -> corrupted.contains(event.node() + defect.fileIdentity())),
                    () -> event.node() + " has a damaged copy of "
                            + event.fact().name() + ": " + copy,
                    event);
        }
    }

    /** Checks that a replica never returns to an earlier version, unless a power loss undid a version that was not yet synced. */
    private void checkMonotonic(Replica replica, List<Event<Held>> events) {
        for (int i = 1; i < events.size() && !deletions.containsKey(replica); i++) {
            Event<Held> before = events.get(i - 1);
            Event<Held> after = events.get(i);
            Optional<Event<Write>> write = order.findWrite(replica.name(), version(before));
            if (write.isEmpty() || version(before) == version(after)) {
                continue;
            }
            findings.always(
                    after.fact() instanceof Read ? Promise.F3 : Promise.I2,
                    !order.precedes(replica.name(), version(after), version(before))
                            || history.lostPower(replica.node(), before.start(), after.end()),
                    () -> replica.node() + " went from " + replica.name() + " v" + version(before) + " back to "
                            + after.fact().copy(),
                    write.get(),
                    before,
                    after);
        }
    }

    private void checkNotRedelivered(Replica replica, Event<Consumed> deletion) {
        Optional<Event<Held>> again = observationsOf(replica).stream()
                .filter(event -> event.start() > deletion.end() && version(event) != Copy.ABSENT)
                .findFirst();
        findings.always(
                Promise.F4,
                again.isEmpty(),
                () -> replica.node() + " received " + replica.name() + " again after the application had deleted it",
                deletion,
                again.isPresent() ? again.get() : deletion);
    }

    private void checkConfirmed(Event<Write> write, String member) {
        Replica replica = new Replica(member, write.fact().name());
        long until =
                Optional.ofNullable(deletions.get(replica)).map(Event::start).orElse(Long.MAX_VALUE);
        List<Event<Held>> later = observationsOf(replica).stream()
                .filter(event -> event.start() >= write.end() && event.end() <= until)
                .toList();
        if (later.isEmpty()) {
            return;
        }
        Event<Held> olderOrFirst = later.stream()
                .filter(event -> isOlder(event, write))
                .findFirst()
                .orElse(later.getFirst());
        findings.always(
                write.fact() instanceof Pushed ? Promise.I2 : Promise.F2,
                !isOlder(olderOrFirst, write),
                () -> member + " was reported to have " + replica.name() + " v"
                        + write.fact().version() + ", and then had "
                        + olderOrFirst.fact().copy(),
                write,
                olderOrFirst);
    }

    /**
     * Checks F5: a send arrives in time, unless its offer may have ended, a later send replaces it, or storing it may
     * fail.
     */
    private void checkArrival(Event<Write> send, String member) {
        String name = send.fact().name();
        long due = deliveryDeadline(send, member);
        findings.byDeadline(
                due,
                Promise.F5,
                observationsOf(new Replica(member, name)).stream()
                                .anyMatch(event -> event.start() <= due && !isOlder(event, send))
                        || history.stopped(send.node(), send.start(), due)
                        || due - send.start() > OFFER_AGE_MAX.toMillis()
                        || history.any(
                                Sent.class,
                                later -> later.fact().name().equals(name)
                                        && (later.fact().begun()
                                                || later.fact().result().code() == Result.UNKNOWN)
                                        && later.start() > send.start()
                                        && later.start() <= due)
                        || mayHaveFailedToStore(send, member),
                () -> member + " did not receive " + name + " v" + send.fact().version() + " in time",
                send);
    }

    private long deliveryDeadline(Event<Write> send, String member) {
        return outages.deadline(send.node(), member, send.end(), DELIVERY_MAX);
    }

    /** Whether a full disk or a corrupted partial copy may have made the transfer fail, which is not retried. */
    private boolean mayHaveFailedToStore(Event<Write> send, String member) {
        long due = deliveryDeadline(send, member);
        return !send.fact().confirmed().contains(member)
                && (history.hadFault(FaultKind.DISK_FULL, member, send.start(), due)
                        || history.corrupted(member, "received/." + send.fact().name() + ".", send.start(), due));
    }

    private void checkConvergence(Event<Write> write) {
        boolean isImage = write.fact() instanceof Pushed;
        if (!isImage
                && (history.stopped(write.node(), write.start(), Long.MAX_VALUE)
                        || history.healedAt() - write.start() > OFFER_AGE_MAX.toMillis())) {
            return;
        }
        if (isImage && mayHaveNoIntactCopy(write)) {
            return;
        }
        for (String member : history.nodes()) {
            Replica replica = new Replica(member, write.fact().name());
            if (!isImage
                    && (member.equals(write.node())
                            || deletions.containsKey(replica)
                            || mayHaveFailedToStore(write, member))) {
                continue;
            }
            List<Event<Held>> events = observationsOf(replica);
            Optional<Event<Held>> last = events.isEmpty() ? Optional.empty() : Optional.of(events.getLast());
            findings.eventually(
                    isImage ? Promise.I3 : Promise.F5,
                    last.isPresent()
                            && !isOlder(last.get(), write)
                            && (!isImage || last.get().start() >= history.healedAt()),
                    () -> member + " did not " + (isImage ? "serve " : "receive ") + replica.name() + " v"
                            + write.fact().version() + " after the faults",
                    write,
                    last.isPresent() ? last.get() : write);
        }
    }

    /** Whether the pusher's files were corrupted, and no other member has ever served the image. */
    private boolean mayHaveNoIntactCopy(Event<Write> push) {
        return history.hadFault(FaultKind.CORRUPT, push.node(), push.start(), Long.MAX_VALUE)
                && history.nodes().stream()
                        .filter(member -> !member.equals(push.node()))
                        .flatMap(member ->
                                observationsOf(new Replica(member, push.fact().name())).stream())
                        .allMatch(held -> isOlder(held, push));
    }

    private void checkExitCode(Event<Sent> send) {
        Sent sent = send.fact();
        if (sent.result().succeeded()) {
            findings.always(
                    Promise.X1,
                    sent.members() > 0
                            && sent.verified() == sent.members()
                            && sent.verified() <= history.nodes().size(),
                    () -> "send exited with 0, but " + sent.verified() + " of " + sent.members() + " members verified "
                            + sent.name(),
                    send);
        }
    }

    private boolean isOlder(Event<Held> event, Event<Write> write) {
        return order.precedes(write.fact().name(), version(event), write.fact().version());
    }

    private List<Event<Held>> observationsOf(Replica replica) {
        return held.getOrDefault(replica, List.of());
    }

    private static int version(Event<Held> event) {
        return event.fact().copy().version();
    }
}
