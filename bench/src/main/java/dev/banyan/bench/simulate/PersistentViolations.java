package dev.banyan.bench.simulate;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the violations of a protocol's invariants that every check has found. Members keep changing their clusters or links, so a check
 * usually finds some violation, but no violation should persist.
 */
final class PersistentViolations {
    private @Nullable Set<String> persistent;

    /** Adds the violations of one check, and returns those that every check so far has found. */
    List<String> intersect(Collection<String> found) {
        if (persistent == null) {
            persistent = new TreeSet<>(found);
        }
        persistent.retainAll(found);
        return List.copyOf(persistent);
    }
}
