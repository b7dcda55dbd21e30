package dev.banyan.bench.chaos.check;

import java.util.List;

/**
 * The result of checking a history against all promises.
 *
 * @param violations for each promise, the few violations that span the shortest time
 * @param pending whether some violation means only that the nodes have not converged yet, so a later check may pass
 */
public record Verdict(List<Violation> violations, List<Tally> promises, boolean pending) {
    /** How often a promise was checked, and how often it was violated. */
    public record Tally(Promise id, String text, long checks, long violations) {}
}
