package dev.banyan.server.admin.json;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The number of bytes of a transfer that cross between sites.
 *
 * @param bytes the total; null until the members have been asked for their byte counts
 * @param bySite the bytes that entered each site, by its name; an empty name stands for the members without a site
 * @param unreported the number of members that did not report; their bytes may be missing from the counts
 */
public record CrossSite(@Nullable Long bytes, SortedMap<String, Long> bySite, int unreported) {
    /** The value for a multi-site group until its members have been asked for their byte counts. */
    public static final CrossSite UNMEASURED = new CrossSite(null, new TreeMap<>(), 0);

    public CrossSite {
        bySite = Collections.unmodifiableSortedMap(new TreeMap<>(bySite));
    }

    /** Returns {@link #UNMEASURED} if the members are in several sites, and otherwise null. */
    public static @Nullable CrossSite unmeasuredOrNull(Map<String, String> sites) {
        return sites.values().stream().distinct().limit(2).count() > 1 ? UNMEASURED : null;
    }

    /**
     * Estimates the traffic from a dry run. A site other than the source's receives as many bytes as its neediest
     * recipient lacks. If all of a site's participants only dial out, they cannot relay to each other, and each
     * receives its own copy.
     *
     * @param sites the site of each member, by member name
     * @param outboundOnlyMembers the names of the members that only dial out
     */
    public static CrossSite estimate(
            SendReport.DryRun dryRun, String source, Map<String, String> sites, Set<String> outboundOnlyMembers) {
        Set<String> sitesWithRelay = Stream.concat(
                        Stream.concat(Stream.of(source), dryRun.older().stream()),
                        dryRun.lacking().stream().map(SendReport.Shortfall::member))
                .filter(member -> !outboundOnlyMembers.contains(member))
                .map(member -> sites.getOrDefault(member, ""))
                .collect(Collectors.toSet());
        SortedMap<String, Long> bySite = new TreeMap<>();
        for (SendReport.Shortfall shortfall : dryRun.lacking()) {
            String site = sites.getOrDefault(shortfall.member(), "");
            if (!sitesWithRelay.contains(site)) {
                bySite.merge(site, shortfall.bytes(), Long::sum);
            } else if (!site.equals(sites.getOrDefault(source, ""))) {
                bySite.merge(site, shortfall.bytes(), Math::max);
            }
        }
        return of(bySite, dryRun.older().size());
    }

    public static CrossSite of(SortedMap<String, Long> bySite, int unreported) {
        return new CrossSite(bySite.values().stream().mapToLong(Long::longValue).sum(), bySite, unreported);
    }
}
