package dev.banyan.overlay.deploy.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The deployments that have succeeded and have not been rolled back. A member's stable version is that of the newest
 * deployment that applies to it. Immutable.
 *
 * @param assignments the newest first
 */
public record StableVersions(List<Assignment> assignments) {
    public static final StableVersions NONE = new StableVersions(List.of());

    public static final int SIZE_MAX = 32;

    /**
     * Limits the total size of all versions' hooks and images in the record. The limit is exceeded if meeting it would
     * drop one of a selector's two newest versions.
     */
    private static final int APPLICATION_BYTES_MAX = 4096;

    public StableVersions {
        assignments = List.copyOf(assignments);
    }

    /** The stable version of a member; {@code matches} tests whether the member meets a selector. */
    Optional<Content> versionFor(Predicate<String> matches) {
        return first(one -> one.appliesTo(matches)).map(Assignment::content);
    }

    Optional<Assignment> first(Predicate<Assignment> condition) {
        return assignments.stream().filter(condition).findFirst();
    }

    /** Adds a deployment. At the limit, the selector with the most versions loses its oldest version, so that a busy selector cannot displace the others. */
    StableVersions with(Assignment deployed) {
        List<Assignment> next = new ArrayList<>(assignments);
        if (next.isEmpty() || !next.getFirst().equals(deployed)) {
            next.add(0, deployed);
        }
        while (next.size() > SIZE_MAX || applicationBytes(next) > APPLICATION_BYTES_MAX) {
            Map<String, Integer> counts = new TreeMap<>();
            List<Integer> ranksInSelector = new ArrayList<>();
            next.forEach(one -> ranksInSelector.add(counts.merge(one.selector(), 1, Integer::sum)));
            if (next.size() <= SIZE_MAX && Collections.max(ranksInSelector) <= 2) {
                break;
            }
            next.remove(ranksInSelector.lastIndexOf(Collections.max(ranksInSelector)));
        }
        return new StableVersions(next);
    }

    private static int applicationBytes(List<Assignment> all) {
        return Application.estimateRecordBytes(
                all.stream().map(one -> one.content().application()).toList());
    }

    /** Withdraws a deployment, and directly preceding ones of the same content, from the members in {@code scope}. */
    StableVersions without(Assignment undone, String scope) {
        return withdraw(
                scope,
                undone::hasSameContentExceptTimes,
                firstIndexOrSize(one -> one.covers(scope) && !one.hasSameContentExceptTimes(undone)));
    }

    /** Makes a version stable for the members in {@code scope} to which it was deployed, and withdraws all later versions from those members. */
    StableVersions returnedTo(Assignment target, String scope) {
        String affectedSelector = Selectors.intersection(target.selector(), scope);
        int index = firstIndexOrSize(one -> one.content().equals(target.content()) && one.covers(affectedSelector));
        return index < assignments.size()
                ? withdraw(affectedSelector, one -> !one.content().equals(target.content()), index)
                : with(Assignment.of(affectedSelector, target.content(), target.fingerprint()));
    }

    private int firstIndexOrSize(Predicate<Assignment> condition) {
        return (int) assignments.stream().takeWhile(condition.negate()).count();
    }

    private StableVersions withdraw(String scope, Predicate<Assignment> isWithdrawn, int endIndex) {
        return new StableVersions(Stream.concat(
                        assignments.stream()
                                .limit(endIndex)
                                .flatMap(one -> isWithdrawn.test(one) ? one.excluding(scope).stream() : Stream.of(one)),
                        assignments.stream().skip(endIndex))
                .toList());
    }

    /** For each selector, the {@code count} newest versions that differ in more than their file times. */
    Stream<Content> newestPerSelector(int count) {
        Map<String, List<Assignment>> bySelector = new TreeMap<>();
        for (Assignment one : assignments) {
            List<Assignment> kept = bySelector.computeIfAbsent(one.selector(), _ -> new ArrayList<>());
            // A version that was withdrawn from some members does not count towards the limit, because those members
            // need the next older version.
            List<Assignment> neverWithdrawn =
                    kept.stream().filter(other -> other.except().isEmpty()).toList();
            if (neverWithdrawn.size() < count && neverWithdrawn.stream().noneMatch(one::hasSameContentExceptTimes)) {
                kept.add(one);
            }
        }
        return bySelector.values().stream().flatMap(List::stream).map(Assignment::content);
    }
}
