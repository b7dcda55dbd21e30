package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An index of the members of a subtree that are behind NAT and accept children. They are grouped by {@link
 * Site#networkKey}, normally their public address. One public address can serve several local networks, each of which is a
 * separate {@link Site}.
 */
final class NatMembers {
    /** The maximum number of members that {@link #localPeersOf} returns. */
    static final int LOCAL_PEERS_MAX = 8;

    private final Map<String, Map<NodeId, Site>> byNetwork = new LinkedHashMap<>();

    /** The offset by which {@link #localPeersOf} rotates a result that has more than {@link #LOCAL_PEERS_MAX} entries. */
    private int rotation;

    void add(Member member) {
        if (member.isBehindNat() && member.slots() > 0) {
            byNetwork
                    .computeIfAbsent(member.siteOrNone().networkKey(), _ -> new LinkedHashMap<>())
                    .put(member.id(), member.siteOrNone());
        }
    }

    void remove(Member member) {
        if (member.isBehindNat()) {
            byNetwork.computeIfPresent(member.siteOrNone().networkKey(), (_, members) -> {
                members.remove(member.id());
                return members.isEmpty() ? null : members;
            });
        }
    }

    /**
     * Returns the first indexed member of each site that has the same network key as the given site, skipping the asker
     * itself. If there are more than {@link #LOCAL_PEERS_MAX} such sites, each call returns a different selection of that
     * size.
     */
    List<NodeId> localPeersOf(Site site, NodeId asker) {
        Map<Site, NodeId> firstBySite = new LinkedHashMap<>();
        byNetwork.getOrDefault(site.networkKey(), Collections.emptyMap()).forEach((member, memberSite) -> {
            if (!member.name().equals(asker.name())) {
                firstBySite.putIfAbsent(memberSite, member);
            }
        });
        List<NodeId> members = new ArrayList<>(firstBySite.values());
        if (members.size() > LOCAL_PEERS_MAX) {
            rotation += LOCAL_PEERS_MAX;
            Collections.rotate(members, rotation);
        }
        return List.copyOf(members.subList(0, Math.min(LOCAL_PEERS_MAX, members.size())));
    }
}
