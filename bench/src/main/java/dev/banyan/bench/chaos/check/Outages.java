package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Operation.Revoked;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The faults that can delay traffic, and so the only excuses for a late delivery, a gap or an offline member. Full disks,
 * corruption and clock jumps are not among them. Times are milliseconds since the start of the run. Not thread-safe.
 */
final class Outages {
    /** The time in which nodes must detect a fault or its end, and repair their tree. */
    private static final long REPAIR_MILLIS = 15_000;

    private record Span(long from, long to) {}

    /**
     * One fault, or a node's stop, upgrade or revocation.
     *
     * @param partition whether its nodes still reach each other, and are cut off only from the rest
     * @param degrades whether its nodes continue to relay, but slowly
     */
    private record Outage(Span span, List<String> nodes, boolean partition, boolean degrades) {
        boolean affects(Set<String> endpoints) {
            return endpoints.stream().anyMatch(nodes::contains) && !(partition && nodes.containsAll(endpoints));
        }
    }

    private final List<Outage> outages = new ArrayList<>();
    private final Map<Set<String>, List<Span>> disturbances = new HashMap<>();

    Outages(History history) {
        this(history, _ -> true);
    }

    /** Includes the faults that {@code kinds} accepts, and all node stops, upgrades and revocations. */
    Outages(History history, Predicate<FaultKind> kinds) {
        for (Event<Incident.Fault> fault :
                history.all(Incident.Fault.class, each -> kinds.test(each.fact().kind()))) {
            List<String> nodes = fault.fact().nodes();
            switch (fault.fact().kind()) {
                case KILL, POWER_LOSS, RESTART_ALL, PAUSE -> add(fault, nodes, false, false);
                case PARTITION, ONE_WAY -> add(fault, nodes, true, false);
                case STARVE, PACKET_LOSS, SLOW_LINK -> add(fault, nodes, false, true);
                case CORRUPT, DISK_FULL, CLOCK_JUMP -> {}
            }
        }
        history.all(Incident.Stopped.class).forEach(stop -> add(stop, List.of(stop.node()), false, false));
        history.all(Incident.Upgraded.class).forEach(upgrade -> add(upgrade, List.of(upgrade.node()), false, false));
        history.all(Revoked.class)
                .forEach(revoke -> add(revoke, List.of(revoke.fact().name()), false, false));
    }

    private void add(Event<?> event, List<String> nodes, boolean partition, boolean degrades) {
        outages.add(new Outage(new Span(event.start(), event.end()), nodes, partition, degrades));
    }

    /** Returns when {@code allowance} runs out if it starts at {@code from} and pauses in {@link #disturbances}. */
    long deadline(String one, String other, long from, Duration allowance) {
        long at = from;
        long remainingMillis = allowance.toMillis();
        for (Span span : disturbances(one, other)) {
            if (span.from() > at + remainingMillis) {
                break;
            }
            remainingMillis -= Math.max(0, span.from() - at);
            at = Math.max(at, span.to());
        }
        return at + remainingMillis;
    }

    /** Returns whether a fault can have delayed traffic between two nodes in an interval, even if only at a relay. */
    boolean mayBeDelayed(String one, String other, long from, long to) {
        return disturbances(one, other).stream().anyMatch(span -> span.from() <= to && span.to() >= from);
    }

    /** Whether either node had an outage, or the two were partitioned, in an interval or the repair time before it. */
    boolean directlyAffected(String one, String other, long from, long to) {
        return directlyAffectedFor(Duration.ZERO, one, other, from, to);
    }

    /**
     * As {@link #directlyAffected}, but the outage must last at least {@code minimum}. Outages that are at most {@link
     * #REPAIR_MILLIS} apart count as one.
     */
    boolean directlyAffectedFor(Duration minimum, String one, String other, long from, long to) {
        Set<String> endpoints = endpointsOf(one, other);
        return merged(outages.stream()
                        .filter(outage -> outage.affects(endpoints))
                        .map(outage -> plusRepairTime(outage.span())))
                .stream()
                .anyMatch(span -> span.from() <= to
                        && span.to() >= from
                        && span.to() - span.from() - REPAIR_MILLIS >= minimum.toMillis());
    }

    /**
     * Returns the intervals in which traffic between two nodes may be delayed, each extended by {@link #REPAIR_MILLIS}.
     * The outage of another node counts only at its start and end, when the tree changes. A degraded node counts
     * throughout, because it may remain a relay.
     */
    private List<Span> disturbances(String one, String other) {
        return disturbances.computeIfAbsent(
                endpointsOf(one, other),
                endpoints -> merged(outages.stream()
                        .flatMap(outage -> outage.affects(endpoints) || outage.degrades()
                                ? Stream.of(outage.span())
                                : Stream.of(outage.span().from(), outage.span().to())
                                        .map(at -> new Span(at, at)))
                        .map(Outages::plusRepairTime)));
    }

    private static Set<String> endpointsOf(String one, String other) {
        return Set.copyOf(List.of(one, other));
    }

    private static Span plusRepairTime(Span span) {
        return new Span(span.from(), span.to() + REPAIR_MILLIS);
    }

    private static List<Span> merged(Stream<Span> spans) {
        Deque<Span> merged = new ArrayDeque<>();
        for (Span span : spans.sorted(Comparator.comparingLong(Span::from)).toList()) {
            Span first = merged.isEmpty() || merged.getLast().to() < span.from() ? span : merged.removeLast();
            merged.add(new Span(first.from(), Math.max(first.to(), span.to())));
        }
        return List.copyOf(merged);
    }
}
