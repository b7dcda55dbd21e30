package dev.banyan.overlay;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Conditions on the labels of a member ({@code banyan.labels}), all of which must be met: {@code stage=test,role!=db}.
 * As in Kubernetes, {@code role!=db} also matches a member without a label named {@code role}. Immutable.
 *
 * <p>The sending node resolves a selector to member names. It never selects a member whose labels it has not received.
 *
 * @see SendOptions#withSelector
 * @see PublisherOptions#withSelector
 * @see Questions#ask(Object, java.time.Duration, Selector)
 */
public final class Selector {
    /** Marks a condition in a list of recipients. Such an entry has two or more '='; a label has one, a name none. */
    private static final String ENTRY_PREFIX = "where=";

    private static final Pattern CONDITION = Pattern.compile("([^=\\p{Cntrl}]+?)(!=|==?)([^=\\p{Cntrl}]+)");

    private record Condition(String name, boolean equal, String value) {
        boolean isMetBy(Map<String, String> labels) {
            return value.equals(labels.get(name)) == equal;
        }

        @Override
        public String toString() {
            return name + (equal ? "=" : "!=") + value;
        }
    }

    private final List<Condition> conditions;

    private Selector(List<Condition> conditions) {
        this.conditions = List.copyOf(conditions);
    }

    /**
     * Parses comma-separated conditions of the form {@code name=value} or {@code name!=value}. Spaces around names and values are ignored.
     *
     * @throws IllegalArgumentException if a condition is empty or malformed, or two require different values of one label
     */
    public static Selector parse(String text) {
        List<Condition> conditions = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            Condition next = parseCondition(part.strip(), text);
            for (Condition earlier : conditions) {
                if (earlier.equal && next.equal && earlier.name.equals(next.name) && !earlier.equals(next)) {
                    throw new IllegalArgumentException("no member can match both " + earlier + " and " + next
                            + "; to select either, list them as recipients (--to " + earlier + "," + next + ")");
                }
            }
            conditions.add(next);
        }
        return new Selector(conditions);
    }

    private static Condition parseCondition(String part, String text) {
        Matcher matcher = CONDITION.matcher(part);
        if (!matcher.matches() || matcher.group(1).strip().endsWith("!")) {
            throw new IllegalArgumentException("invalid condition '" + part + "' in the selector '" + text
                    + "'; write NAME=VALUE or NAME!=VALUE, such as stage=test,role!=db");
        }
        return new Condition(
                matcher.group(1).strip(),
                !matcher.group(2).equals("!="),
                matcher.group(3).strip());
    }

    /** Returns whether a member with these labels meets every condition. */
    public boolean matches(Map<String, String> labels) {
        return conditions.stream().allMatch(condition -> condition.isMetBy(labels));
    }

    /** Returns the distinct names of the labels that the conditions test. */
    public List<String> labelNames() {
        return conditions.stream().map(Condition::name).distinct().toList();
    }

    /**
     * Restricts a list of recipients to the members that match, replacing any selector in the list. The result has one
     * entry for each condition, such as {@code where=role!=db}, and is valid wherever names and labels are.
     *
     * @param receivers member names and labels; empty for all members
     */
    public List<String> restrict(Collection<String> receivers) {
        return Stream.concat(
                        namesAndLabels(receivers).stream(),
                        conditions.stream().map(condition -> ENTRY_PREFIX + condition))
                .toList();
    }

    /**
     * Returns the selector that {@link #restrict} added to a list of recipients; empty if there is none.
     *
     * @throws OverlayException if the list contains a malformed condition
     */
    public static Optional<Selector> in(Collection<String> receivers) {
        String text = receivers.stream()
                .filter(Selector::isConditionEntry)
                .map(entry -> entry.substring(ENTRY_PREFIX.length()))
                .collect(Collectors.joining(","));
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns a list of recipients without its selector. */
    public static List<String> namesAndLabels(Collection<String> receivers) {
        return receivers.stream().filter(entry -> !isConditionEntry(entry)).toList();
    }

    /** Replaces the names and labels in a list of recipients, and preserves its selector. */
    static List<String> replaceNames(List<String> receivers, Collection<String> names) {
        return Stream.concat(names.stream(), receivers.stream().filter(Selector::isConditionEntry))
                .toList();
    }

    private static boolean isConditionEntry(String entry) {
        return entry.startsWith(ENTRY_PREFIX) && entry.indexOf('=', ENTRY_PREFIX.length()) >= 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Selector selector && conditions.equals(selector.conditions);
    }

    @Override
    public int hashCode() {
        return conditions.hashCode();
    }

    /** Returns the selector in the form that {@link #parse} accepts. */
    @Override
    public String toString() {
        return conditions.stream().map(Condition::toString).collect(Collectors.joining(","));
    }
}
