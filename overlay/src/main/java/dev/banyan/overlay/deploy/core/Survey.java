package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members' reports on one deployment.
 *
 * @param reports by member
 * @param silent members whose labels match the selector, but that did not respond
 * @param sites the site of each member; a member without a site may be absent
 * @param matches whether the labels of a member, the first argument, meet a selector
 */
public record Survey(
        SortedMap<String, Report> reports,
        List<String> silent,
        Map<String, String> sites,
        BiPredicate<String, String> matches) {
    /** Marks reports on another generation or attempt as {@code BEHIND}, and applies {@link #withHookFlagsOf}. */
    public Survey relativeTo(Generation head) {
        String token = head.token();
        SortedMap<String, Report> relative = new TreeMap<>(reports);

        relative.replaceAll((_, report) -> report.relativeTo(token));
        return new Survey(relative, silent, sites, matches)
                .withHookFlagsOf(head.intent().desired());
    }

    /** Adds to each report the flags that this version's hooks imply, such as {@code CHECKED} for a health check. */
    public Survey withHookFlagsOf(Content version) {
        SortedMap<String, Report> all = new TreeMap<>(reports);
        all.replaceAll((_, report) -> report.withHookFlagsOf(version.application()));
        return new Survey(all, silent, sites, matches);
    }

    /** Combines two surveys; the later reports win. A member is silent only if it has responded to neither. */
    public Survey updatedBy(Survey later) {
        SortedMap<String, Report> all = new TreeMap<>(reports);
        all.putAll(later.reports);
        return new Survey(
                all,
                later.silent.stream().filter(member -> !all.containsKey(member)).toList(),
                later.sites,
                later.matches);
    }

    public SortedMap<String, Report> targets() {
        SortedMap<String, Report> targets = new TreeMap<>(reports);
        targets.values().removeIf(report -> !report.state().isTarget());
        return targets;
    }

    /** The members in a state, sorted. */
    public List<String> membersIn(Report.State state) {
        return membersWhere(report -> report.state() == state);
    }

    /** The members whose reports meet a condition, sorted. */
    public List<String> membersWhere(Predicate<Report> condition) {
        return reports.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The targets that have responded, followed by the silent members, which catch up later. */
    public Stream<String> selectedMembers() {
        return Stream.concat(targets().keySet().stream(), silent.stream());
    }

    public boolean hasFlag(String member, Report.Flag flag) {
        Report report = reports.get(member);
        return report != null && report.is(flag);
    }

    /** The members that have responded with a flag, sorted. */
    public List<String> membersWith(Report.Flag flag) {
        return membersWhere(report -> report.is(flag));
    }

    /** Whether most targets know a later state of the rollout than this node. Call on a {@link #relativeTo} result. */
    public boolean isOutdated() {
        SortedMap<String, Report> targets = targets();
        return 2
                        * targets.values().stream()
                                .filter(report -> report.is(Report.Flag.AHEAD) && report.state() != Report.State.BEHIND)
                                .count()
                > targets.size();
    }

    /** Whether an assignment applies to any member that matches the selector {@code scope}. */
    boolean appliesInScope(Assignment assignment, String scope) {
        return assignment.covers(scope)
                || selectedMembers()
                        .anyMatch(member -> matches.test(member, scope)
                                && assignment.appliesTo(selector -> matches.test(member, selector)));
    }

    String siteOf(String member) {
        return sites.getOrDefault(member, "");
    }
}
