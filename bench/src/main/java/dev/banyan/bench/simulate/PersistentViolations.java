package dev.banyan.bench.simulate;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the violations of a protocol's invariants that all checks so far have in common. Members keep changing their
 * clusters or links, so a check usually finds some violation, but no violation should persist.
 */
final class PersistentViolations {
    private @Nullable Set<String> persistent;

    /** Takes the violations that one check has found, and returns those that all earlier checks found too. */
    List<String> intersect(Collection<String> found) {
        if (persistent == null) {
            persistent = new TreeSet<>(found);
        }
        persistent.retainAll(found);
        return List.copyOf(persistent);
    }
}
