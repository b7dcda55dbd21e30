package dev.banyan.overlay.group.membership.core;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the gossip of a cluster says at one moment about who reaches whom. Members are named by address, {@code host:port}.
 *
 * @param self this node
 * @param leads whether this node acts for all that it reaches
 * @param members all members, this node included
 * @param unreachable who does not reach whom
 * @param seenBy who has the newest gossip, by whatever way it came
 */
public record ClusterPicture(
        String self, boolean leads, Map<String, Standing> members, List<Observation> unreachable, Set<String> seenBy) {
    public ClusterPicture {
        members = new TreeMap<>(members);
        unreachable = List.copyOf(unreachable);
        seenBy = new TreeSet<>(seenBy);
    }

    /** How a member takes part in its cluster. */
    public enum Standing {
        /** It was let in a moment ago, and may be gone before it knew. */
        JOINING,
        /** A member, up or weakly up. */
        ACTIVE,
        /** It takes its leave. */
        LEAVING,
        /** It was downed and is not removed yet. */
        DOWN
    }

    /** The observer does not reach the subject. */
    public record Observation(String observer, String subject) {}
}
