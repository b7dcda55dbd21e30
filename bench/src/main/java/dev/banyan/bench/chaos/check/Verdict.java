package dev.banyan.bench.chaos.check;

import java.util.List;

/**
 * The result of checking a history against all promises.
 *
 * @param violations for each promise, the few violations that span the shortest time
 * @param pending whether a violation could still disappear, because it is a lack of convergence
 */
public record Verdict(List<Violation> violations, List<Tally> promises, boolean pending) {
    /** The number of checks of a promise, and of its violations. */
    public record Tally(Promise id, String text, long checks, long violations) {}
}
