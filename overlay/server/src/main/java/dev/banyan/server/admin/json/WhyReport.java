package dev.banyan.server.admin.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Why a member has its position in the tree.
 *
 * @param change its last PARENT_CHANGED or ORPHANED event; null if it has never been attached
 * @param sites the sites of the member and of its candidate parents, by member name; omits those without one
 */
public record WhyReport(String member, @Nullable JournalEntry change, SortedMap<String, String> sites) {
    public WhyReport {
        sites = Collections.unmodifiableSortedMap(new TreeMap<>(sites));
    }

    /** Builds the report. {@code allSites} maps the name of each member to its site, or to an empty string if it has none. */
    public static WhyReport of(String member, @Nullable JournalEntry change, Map<String, String> allSites) {
        List<String> named = new ArrayList<>(List.of(member));
        if (change != null && change.to() != null) {
            named.add(change.to());
        }
        if (change != null && change.reason() != null) {
            change.reason().turnedDown().forEach(option -> named.add(option.member()));
        }
        SortedMap<String, String> sites = new TreeMap<>();
        named.forEach(name -> sites.put(name, allSites.getOrDefault(name, "")));
        sites.values().removeIf(String::isEmpty);
        return new WhyReport(member, change, sites);
    }
}
