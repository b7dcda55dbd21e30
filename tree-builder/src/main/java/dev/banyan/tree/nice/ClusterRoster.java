package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * The membership of one {@link Nice} cluster, as sent in messages.
 *
 * @param term rises with each leader change and merge; of two competing leaders, the one with the larger term wins
 * @param members all members in ascending order of their IDs
 */
public record ClusterRoster(int layer, long term, NodeId leader, List<NodeId> members) {
    public ClusterRoster {
        members = List.copyOf(members);
    }

    boolean isValid(NiceLimits limits) {
        return limits.isValidLayer(layer)
                && limits.isValidTerm(term)
                && !members.isEmpty()
                && limits.isValidList(members);
    }
}
