package dev.banyan.overlay.group.membership.core;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A snapshot of the reachability in a cluster, from its gossip. Members are identified by {@code host:port}.
 *
 * @param leads whether this node is the leader of the members that it reaches
 * @param members all members, including this node
 * @param seenBy the members that have seen the latest version of the gossip
 */
public record ReachabilitySnapshot(
        String self,
        boolean leads,
        Map<String, DowningStatus> members,
        List<Observation> unreachable,
        Set<String> seenBy) {
    public ReachabilitySnapshot {
        members = new TreeMap<>(members);
        unreachable = List.copyOf(unreachable);
        seenBy = new TreeSet<>(seenBy);
    }

    /** A member's status, reduced to the cases that downing distinguishes. */
    public enum DowningStatus {
        JOINING,
        /** Up or weakly up. */
        ACTIVE,
        LEAVING,
        /** Downed, but not removed yet. */
        DOWN
    }

    /** The observer does not reach the subject. */
    public record Observation(String observer, String subject) {}
}
