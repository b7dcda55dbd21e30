package dev.banyan.tree.sim;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Classifies messages for {@link SimMetrics}, for example as payload or control traffic.
 *
 * @param names the name of each category
 * @param indexOf maps any simulated message, including the messages of a link's handshake, to an index into
 *     {@code names}; must be pure and fast
 */
public record SimCategories(List<String> names, ToIntFunction<Object> indexOf) {
    public SimCategories {
        names = List.copyOf(names);
        if (names.isEmpty()) {
            throw new IllegalArgumentException("names must contain at least one category, was empty");
        }
    }
}
