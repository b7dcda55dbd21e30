package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.ClusterPeer;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a node's cluster membership.
 *
 * @param waitsFor what the node is waiting for before it can join the cluster; empty for a member
 * @param obstacle why the node cannot join; empty unless a diagnosis found a cause or all nodes tried are incompatible
 * @param peers the other members
 * @param othersGroups the groups that a few other members reported when this node asked them
 */
public record MembershipView(
        boolean member,
        String waitsFor,
        Optional<String> obstacle,
        List<ClusterPeer> peers,
        List<String> othersGroups) {
    /** The view of a node that has no control plane yet. */
    public static final MembershipView NONE = new MembershipView(false, "", Optional.empty(), List.of(), List.of());
}
