package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares selectors in the form of {@link Intent#selector} by their conditions, without any member's labels. */
public final class Selectors {
    private Selectors() {}

    private static List<String> conditions(String selector) {
        return selector.isEmpty() ? List.of() : List.of(selector.split(",", -1));
    }

    /** Whether the first selector has all conditions of the second, so that it matches no other members. */
    public static boolean implies(String narrow, String wide) {
        return conditions(narrow).containsAll(conditions(wide));
    }

    /** Whether they have the same conditions, in any order. */
    public static boolean same(String one, String other) {
        return implies(one, other) && implies(other, one);
    }

    /** Whether they require different values of one label. */
    static boolean contradict(String one, String other) {
        List<String> labels = conditions(both(one, other)).stream()
                .filter(condition -> !condition.contains("!="))
                .map(condition -> condition.split("=", 2)[0])
                .toList();
        return labels.stream().distinct().count() < labels.size();
    }

    /** The selector of the members that match both. */
    static String both(String one, String other) {
        return Stream.concat(conditions(one).stream(), conditions(other).stream())
                .distinct()
                .collect(Collectors.joining(","));
    }

    /** A selector as messages show it. */
    public static String text(String selector) {
        return selector.isEmpty() ? "all members" : selector;
    }
}
