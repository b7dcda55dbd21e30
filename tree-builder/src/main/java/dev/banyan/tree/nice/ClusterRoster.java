package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireBytes;
import java.util.List;

/**
 * The membership of one {@link Nice} cluster, as sent in messages.
 *
 * @param term the cluster's count of leader changes; a roster with a larger term supersedes one with a smaller term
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

    int wireBytes() {
        return WireBytes.RECORD + WireBytes.of(layer) + WireBytes.of(term) + leader.wireBytes() + WireBytes.of(members);
    }
}
