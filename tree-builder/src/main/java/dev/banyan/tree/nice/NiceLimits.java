package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * The limits on the contents of a {@link NiceMessage}. A message that exceeds them is malformed.
 *
 * @param maxLayers the maximum number of layers, which are numbered from 0
 * @param maxMembers the maximum number of members in one list
 */
public record NiceLimits(int maxLayers, int maxMembers) {
    /** Longer round-trip times are rejected as implausible. */
    public static final long MAX_RTT_MICROS = 60_000_000L;
    /** The largest valid term; real terms are far smaller. */
    public static final long MAX_TERM = 1L << 40;

    /** Whether the layer can exist. */
    public boolean isValidLayer(int layer) {
        return layer >= 0 && layer < maxLayers;
    }

    /** Whether the term can exist. */
    public boolean isValidTerm(long term) {
        return term >= 0 && term <= MAX_TERM;
    }

    /** Whether the list is within the size limit and strictly ascending, which excludes duplicates. */
    public boolean isValidList(List<NodeId> members) {
        return members.size() <= maxMembers && NodeId.areAscending(members);
    }
}
