package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares selectors without consulting members' labels. A selector is a comma-separated list of {@code k=v} and {@code
 * k!=v}.
 */
public final class Selectors {
    private Selectors() {}

    private static List<String> conditions(String selector) {
        return selector.isEmpty() ? List.of() : List.of(selector.split(",", -1));
    }

    /** Whether every member that matches {@code narrow} also matches {@code wide}, whatever labels members have. */
    public static boolean implies(String narrow, String wide) {
        return conditions(wide).stream()
                .allMatch(needed -> conditions(narrow).stream().anyMatch(given -> entails(given, needed)));
    }

    private static boolean entails(String given, String needed) {
        int operator = needed.indexOf("!=");
        return given.equals(needed)
                || (operator >= 0
                        && given.startsWith(needed.substring(0, operator) + "=")
                        && !given.equals(negated(needed)));
    }

    private static String negated(String condition) {
        return condition.contains("!=") ? condition.replace("!=", "=") : condition.replace("=", "!=");
    }

    static boolean eitherImplies(String one, String other) {
        return implies(one, other) || implies(other, one);
    }

    /** Whether both selectors match the same members. */
    public static boolean areEquivalent(String one, String other) {
        return implies(one, other) && implies(other, one);
    }

    /** Whether no member can match both. */
    public static boolean areDisjoint(String one, String other) {
        String all = intersection(one, other);
        return conditions(all).stream().anyMatch(condition -> implies(all, negated(condition)));
    }

    /** The selector of the members that match both. */
    public static String intersection(String one, String other) {
        return Stream.concat(conditions(one).stream(), conditions(other).stream())
                .distinct()
                .collect(Collectors.joining(","));
    }

    public static String displayText(String selector) {
        return selector.isEmpty() ? "all members" : selector;
    }
}
