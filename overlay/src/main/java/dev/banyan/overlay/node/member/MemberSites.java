package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.overlay.group.core.SiteSettings;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Caches the members' sites from the replicated state tables, and rereads them after a change. Thread-safe. */
final class MemberSites {
    private record Snapshot(long revision, SortedMap<String, String> sites) {}

    private final Tables tables;
    private final SiteSettings siteSettings;
    private final LongSupplier memberRevision;
    private final LongSupplier labelRevision;
    private volatile @Nullable Snapshot snapshot;

    MemberSites(Tables tables, SiteSettings siteSettings) {
        this.tables = tables;
        this.siteSettings = siteSettings;
        this.memberRevision = tables.revisionOf(MemberEntry.TABLE);
        this.labelRevision = tables.revisionOf(SiteSettings.TABLE);
    }

    /** Maps each live member whose table entries have arrived to its site, or to "" if it has no site. */
    SortedMap<String, String> sitesOfLiveMembers() {
        // Read the revisions before the tables, so that a concurrent change causes another rebuild.
        long revision = memberRevision.getAsLong() + labelRevision.getAsLong();
        Snapshot last = snapshot;
        if (last == null || last.revision() != revision) {
            last = new Snapshot(revision, Collections.unmodifiableSortedMap(read()));
            snapshot = last;
        }
        return last.sites();
    }

    private SortedMap<String, String> read() {
        SortedMap<String, String> sites = new TreeMap<>();
        // A member of an earlier release has labels, but no entry in the member table.
        tables.forEach(
                SiteSettings.TABLE,
                (entry, alive) -> entry.value()
                        .filter(_ -> alive)
                        .ifPresent(value ->
                                sites.put(entry.owner(), siteSettings.of(value).path())));
        tables.forEach(
                MemberEntry.TABLE,
                (entry, alive) -> entry.value()
                        .filter(_ -> alive)
                        .flatMap(value -> MemberEntry.decode(entry.owner(), value))
                        .ifPresent(
                                member -> sites.put(entry.owner(), member.site().path())));
        return sites;
    }
}
