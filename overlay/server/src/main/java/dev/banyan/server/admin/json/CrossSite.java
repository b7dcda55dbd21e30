package dev.banyan.server.admin.json;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file data of a transfer that flows between sites.
 *
 * @param bytes the total; null until the members have been asked
 * @param bySite the bytes that entered each site, by its name; an empty name stands for the members without a site
 * @param unreported the number of members whose share is missing
 */
public record CrossSite(@Nullable Long bytes, SortedMap<String, Long> bySite, int unreported) {
    /** The group has several sites, and the members have not been asked. */
    public static final CrossSite UNMEASURED = new CrossSite(null, new TreeMap<>(), 0);

    public CrossSite {
        bySite = Collections.unmodifiableSortedMap(new TreeMap<>(bySite));
    }

    /** Returns {@link #UNMEASURED} if the members are in several sites, and otherwise null. */
    public static @Nullable CrossSite ifSeveral(Map<String, String> sites) {
        return sites.values().stream().distinct().limit(2).count() > 1 ? UNMEASURED : null;
    }

    public static CrossSite of(SortedMap<String, Long> bySite, int unreported) {
        return new CrossSite(bySite.values().stream().mapToLong(Long::longValue).sum(), bySite, unreported);
    }
}
