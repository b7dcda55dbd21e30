package dev.banyan.bench.chaos.history;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The events of a run, indexed for the checker. All lists are ordered by the events' end times. Not thread-safe. */
public final class History {
    private final List<String> nodes;
    private final List<Event<?>> events;
    private final Map<Class<?>, List<? extends Event<?>>> byType = new HashMap<>();

    /** @param nodes the permanent members; nodes that join and are revoked during the run are not among them */
    public History(List<String> nodes, List<Event<?>> events) {
        this.nodes = List.copyOf(nodes);
        this.events = List.copyOf(events);
    }

    /** Returns the permanent members. */
    public List<String> nodes() {
        return nodes;
    }

    public List<Event<?>> events() {
        return events;
    }

    /** Returns the events whose payload ({@link Fact}) has the given type. */
    @SuppressWarnings("unchecked") // the list holds only events whose fact is an instance of the type
    public <F extends Fact> List<Event<F>> all(Class<F> type) {
        return (List<Event<F>>) byType.computeIfAbsent(
                type,
                key -> events.stream()
                        .filter(event -> key.isInstance(event.fact()))
                        .toList());
    }

    /** Returns the events of a type that meet a condition. */
    public <F extends Fact> List<Event<F>> all(Class<F> type, Predicate<Event<F>> condition) {
        return all(type).stream().filter(condition).toList();
    }

    /** Returns whether any event of a type meets a condition. */
    public <F extends Fact> boolean any(Class<F> type, Predicate<Event<F>> condition) {
        return last(type, condition).isPresent();
    }

    public <F extends Operation> List<Event<F>> succeeded(Class<F> type) {
        return all(type, event -> event.fact().result().succeeded());
    }

    public List<Event<Operation>> operations(Feature feature) {
        return all(Operation.class, event -> event.fact().feature() == feature);
    }

    public List<Event<Incident.Fault>> faults(FaultKind kind) {
        return all(Incident.Fault.class, fault -> fault.fact().kind() == kind);
    }

    /** Returns the last event of a type that meets a condition. */
    public <F extends Fact> Optional<Event<F>> last(Class<F> type, Predicate<Event<F>> condition) {
        List<Event<F>> candidates = all(type);
        for (int i = candidates.size() - 1; i >= 0; i--) {
            if (condition.test(candidates.get(i))) {
                return Optional.of(candidates.get(i));
            }
        }
        return Optional.empty();
    }

    /** Returns the events of a type by node. */
    public <F extends Fact> Map<String, List<Event<F>>> byNode(Class<F> type) {
        return all(type).stream().collect(Collectors.groupingBy(Event::node, LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns the time when all faults and workloads had ended; {@link Long#MAX_VALUE} if that never happened. */
    public long healedAt() {
        return last(Incident.Healed.class, _ -> true).map(Event::end).orElse(Long.MAX_VALUE);
    }

    /** Returns the end time of the last event; 0 if there is none. */
    public long endedAt() {
        return events.isEmpty() ? 0 : events.getLast().end();
    }

    /** Returns whether a node's process ended in an interval. */
    public boolean stopped(String node, long from, long to) {
        return any(Incident.Stopped.class, stop -> stop.node().equals(node) && stop.overlaps(from, to));
    }

    /** Returns whether a node lost power in an interval. */
    public boolean lostPower(String node, long from, long to) {
        return any(
                Incident.Stopped.class,
                stop -> stop.node().equals(node)
                        && stop.fact().cause() == Incident.Cause.POWER_LOSS
                        && stop.overlaps(from, to));
    }

    /** Returns whether a node had a fault of a kind in an interval. */
    public boolean hadFault(FaultKind kind, String node, long from, long to) {
        return any(
                Incident.Fault.class,
                fault ->
                        fault.fact().kind() == kind && fault.fact().nodes().contains(node) && fault.overlaps(from, to));
    }

    /** Returns whether a node's file whose path contains {@code pathPart} was corrupted in an interval. */
    public boolean corrupted(String node, String pathPart, long from, long to) {
        return any(
                Incident.Corrupted.class,
                damage -> damage.node().equals(node)
                        && damage.fact().path().contains(pathPart)
                        && damage.overlaps(from, to));
    }
}
