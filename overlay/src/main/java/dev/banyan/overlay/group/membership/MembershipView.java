package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.ClusterPeer;
import java.util.List;
import java.util.Optional;

/**
 * A node's place in the cluster at one moment.
 *
 * @param member whether it is a member
 * @param waitsFor if not, what it waits for, in words
 * @param obstacle if not, why no place that it knows can take it in, where that is certain
 * @param peers the other members it knows
 * @param othersGroups groups that they are in, as far as some of them were asked
 */
public record MembershipView(
        boolean member,
        String waitsFor,
        Optional<String> obstacle,
        List<ClusterPeer> peers,
        List<String> othersGroups) {
    /** Of a node that has no control plane yet. */
    public static final MembershipView NONE = new MembershipView(false, "", Optional.empty(), List.of(), List.of());
}
