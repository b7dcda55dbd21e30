package dev.banyan.overlay.group;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.Selector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/** Resolves names, labels and a selector to member names. The sender does this once, so that all nodes agree. */
public final class Recipients {
    private Recipients() {}

    /**
     * The members that have one of the listed names or labels, if any are listed, and match the selector, if any.
     *
     * @param criteria member names, labels and any selector conditions; see {@link Selector#restrict}
     * @param labels the known labels of the live members, by member name
     * @return the member names; an empty list means all members, and is returned only if {@code criteria} is empty
     * @throws OverlayException if a listed label belongs to no member, or no member matches the selector
     */
    public static List<String> resolve(List<String> criteria, SortedMap<String, Map<String, String>> labels) {
        List<String> listed = Selector.namesAndLabels(criteria);
        Set<String> names = new LinkedHashSet<>();
        for (String entry : listed) {
            names.addAll(entry.indexOf('=') < 0 ? List.of(entry) : membersWithLabel(entry, labels));
        }
        Optional<Selector> selector = Selector.in(criteria);
        if (selector.isEmpty()) {
            return List.copyOf(names);
        }
        List<String> matching = labels.entrySet().stream()
                .filter(member -> listed.isEmpty() || names.contains(member.getKey()))
                .filter(member -> selector.get().matches(member.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (matching.isEmpty()) {
            throw new OverlayException(
                    Reason.NO_SUCH_MEMBER,
                    "no member matches " + describe(criteria)
                            + "; 'banyan member list' lists the labels (banyan.labels)");
        }
        return matching;
    }

    /**
     * Whether the criteria might select the given member, which is currently not in the group.
     *
     * @param labels the member's last known labels; if they are unknown, every label and selector is assumed to match
     */
    public static boolean maySelect(List<String> criteria, String member, Optional<Map<String, String>> labels) {
        List<String> listed = Selector.namesAndLabels(criteria);
        boolean isListed = listed.isEmpty()
                || listed.contains(member)
                || listed.stream()
                        .filter(entry -> entry.contains("="))
                        .anyMatch(label ->
                                labels.map(known -> hasLabel(known, label)).orElse(true));
        return isListed
                && Selector.in(criteria)
                        .flatMap(selector -> labels.map(selector::matches))
                        .orElse(true);
    }

    private static boolean hasLabel(Map<String, String> labels, String label) {
        int equalsIndex = label.indexOf('=');
        return label.substring(equalsIndex + 1).equals(labels.get(label.substring(0, equalsIndex)));
    }

    /** Formats the criteria for a message, as in {@code stage=test among web-1,role=db}. */
    public static String describe(List<String> criteria) {
        String listed = String.join(",", Selector.namesAndLabels(criteria));
        return Selector.in(criteria)
                .map(selector -> selector + (listed.isEmpty() ? "" : " among " + listed))
                .orElse(listed);
    }

    private static List<String> membersWithLabel(String label, SortedMap<String, Map<String, String>> labels) {
        String name = label.substring(0, label.indexOf('='));
        List<String> members = labels.entrySet().stream()
                .filter(member -> hasLabel(member.getValue(), label))
                .map(Map.Entry::getKey)
                .toList();
        if (members.isEmpty()) {
            throw new OverlayException(
                    Reason.NO_SUCH_MEMBER,
                    "no member has the label " + label + " (banyan.labels); "
                            + (name.endsWith("!")
                                    ? "to exclude members, use --where " + label
                                    : "'banyan member list' lists the labels"));
        }
        return members;
    }
}
