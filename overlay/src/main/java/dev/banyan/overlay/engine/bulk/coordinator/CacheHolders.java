package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The tree root's record of holders: members that have the content of a cache key in their caches. It keeps one per key
 * and site, from the latest {@link CacheLookup}. If another member of that site requests the content, the holder is
 * added to the transfer to serve its site.
 */
final class CacheHolders {
    /** Equals the maximum number of downloads that one node may have in progress ({@code FetchCore.INCOMPLETE_MAX}). */
    private static final int KEYS_MAX = 256;

    private static final int SITES_MAX = 1024;

    private final Map<String, Map<Site, NodeId>> holders = new BoundedMap<>(KEYS_MAX);

    void add(String key, Site site, NodeId member) {
        Map<Site, NodeId> bySite = holders.computeIfAbsent(key, _ -> new TreeMap<>());
        if (bySite.size() < SITES_MAX) {
            bySite.putIfAbsent(site, member);
        }
    }

    /** Discards the key's holders. Called when a new lookup for the key begins. */
    void forget(String key) {
        holders.remove(key);
    }

    /** Removes a member that has evicted the content, or has failed to store it. */
    void remove(TransferRecord transfer, NodeId member) {
        holdersBySite(transfer).ifPresent(bySite -> bySite.values().remove(member));
    }

    private Optional<Map<Site, NodeId>> holdersBySite(TransferRecord transfer) {
        return transfer.header.kind().cacheKey().map(holders::get);
    }

    /**
     * For each site that already has a participant, adds that site's holder to the participants. Skips the source's
     * site, and holders that may have no children, because such members do not relay data.
     *
     * @param roster all members in the root's tree
     */
    void addHoldersTo(
            NavigableMap<NodeId, RosterMember> participants,
            TransferRecord transfer,
            SortedMap<NodeId, RosterMember> roster) {
        Map<Site, NodeId> bySite = holdersBySite(transfer).orElse(null);
        RosterMember source = participants.get(transfer.header.source());
        if (bySite == null || source == null) {
            return;
        }
        for (Site site : participants.values().stream()
                .map(RosterMember::site)
                .distinct()
                .toList()) {
            NodeId node = bySite.get(site);
            RosterMember holder = node == null ? null : roster.get(node);
            if (holder != null && holder.member().slots() > 0 && !site.equals(source.site())) {
                participants.put(holder.id(), holder.withContentHeld());
            }
        }
    }
}
