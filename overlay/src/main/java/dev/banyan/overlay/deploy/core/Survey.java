package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members' reports on one deployment.
 *
 * @param reports by member
 * @param silent members whose labels match the selector, but that did not respond
 * @param sites by member; a member without a site may be absent
 */
public record Survey(SortedMap<String, Report> reports, List<String> silent, Map<String, String> sites) {
    /** Marks the members whose reports refer to another generation or attempt as behind. */
    public Survey relativeTo(Generation head) {
        String token = head.token();
        SortedMap<String, Report> relative = new TreeMap<>(reports);
        relative.replaceAll((member, report) -> report.relativeTo(token));
        return new Survey(relative, silent, sites);
    }

    /** The reports of the targets. */
    public SortedMap<String, Report> targets() {
        SortedMap<String, Report> targets = new TreeMap<>(reports);
        targets.values().removeIf(report -> !report.state().follows());
        return targets;
    }

    /** The members in a state, sorted. */
    public List<String> in(Report.State state) {
        return reports.entrySet().stream()
                .filter(entry -> entry.getValue().state() == state)
                .map(Map.Entry::getKey)
                .toList();
    }

    String siteOf(String member) {
        return sites.getOrDefault(member, "");
    }
}
