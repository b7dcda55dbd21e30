package dev.banyan.overlay.deploy.core;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members that a deployment is known to apply to, whether they respond or not.
 *
 * <p>A rollout needs responses from a share of its targets ({@code --min-reachable}). A member that has missed a whole
 * rollout is no longer counted, so that decommissioned machines do not block rollouts. It is listed as offline until it
 * has missed {@value #MISSED_MAX} rollouts.
 *
 * @param missed by member name: 0 if the member responded to the last survey; 1 if it did not, but is still counted;
 *     plus one for each whole rollout that it has missed
 * @param unnamed the number of counted members whose names did not fit into the replicated record
 * @param switched the named members that have passed their health gate in this rollout; recorded so that a driver that
 *     takes over notices if they stop responding
 */
public record Targets(SortedMap<String, Integer> missed, int unnamed, Set<String> switched) {
    public static final Targets NONE = new Targets(new TreeMap<>(), 0);

    private static final int MISSED_MAX = 10;

    public Targets {
        missed = Collections.unmodifiableSortedMap(new TreeMap<>(missed));
        Set<String> named = new TreeSet<>(switched);
        named.retainAll(missed.keySet());
        switched = Collections.unmodifiableSet(named);
    }

    public Targets(SortedMap<String, Integer> missed, int unnamed) {
        this(missed, unnamed, new TreeSet<>());
    }

    public Targets withSwitched(Collection<String> members) {
        return new Targets(missed, unnamed, new TreeSet<>(members));
    }

    /** The number of counted members, which is the denominator for {@code --min-reachable}. */
    public int knownCount() {
        return unnamed
                + (int) missed.values().stream().filter(count -> count <= 1).count();
    }

    /** The names of the members that {@link #knownCount} counts; empty if the record has no room for all of them. */
    Set<String> countedNames() {
        Set<String> names = new TreeSet<>(missed.keySet());
        names.removeIf(member -> unnamed > 0 || missed.getOrDefault(member, 0) > 1);
        return names;
    }

    /** Applies a survey: adds its targets, even silent ones, and forgets members that respond as non-targets. */
    public Targets updated(Survey survey) {
        SortedMap<String, Integer> next = new TreeMap<>();
        missed.forEach((member, count) -> next.put(member, Math.max(1, count)));
        survey.silent().forEach(member -> next.putIfAbsent(member, 1));
        survey.targets().keySet().forEach(member -> next.put(member, 0));
        int added = next.size() - missed.size();
        survey.reports().forEach((member, report) -> {
            if (!report.state().isTarget()) {
                next.remove(member);
            }
        });
        return new Targets(next, Math.max(0, unnamed - added), switched);
    }

    /**
     * Increments each count in {@link #missed}, and drops the members at the limit. Applied after a completed rollout,
     * and when the operator resumes one without its offline targets.
     */
    Targets withMissedIncremented() {
        SortedMap<String, Integer> next = new TreeMap<>();
        missed.forEach((member, count) -> {
            if (count < MISSED_MAX) {
                next.put(member, count + 1);
            }
        });
        return new Targets(next, unnamed);
    }

    /** Retains at most {@code namesMax} names, preferring offline members, whose names no survey can recover. */
    public Targets truncated(int namesMax) {
        SortedMap<String, Integer> kept = new TreeMap<>();
        missed.entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<String, Integer> entry) -> entry.getValue() == 0)
                        .thenComparing(entry -> !switched.contains(entry.getKey())))
                .limit(namesMax)
                .forEach(entry -> kept.put(entry.getKey(), entry.getValue()));
        return new Targets(kept, knownCount() - new Targets(kept, 0).knownCount(), switched);
    }
}
