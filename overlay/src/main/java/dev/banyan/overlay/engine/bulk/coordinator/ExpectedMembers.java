package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The members for which the source of a transfer waits, because the root may not know them: they have only just joined the
 * group, or have never reached its tree. Only core nodes (the members of the Pekko cluster) are awaited, so the size of
 * the cluster bounds their number.
 */
final class ExpectedMembers {
    final long deadlineNanos;

    private final GroupView view;
    private final List<NodeId> awaited;

    ExpectedMembers(GroupView view, long deadlineNanos) {
        this.view = view;
        this.deadlineNanos = deadlineNanos;
        this.awaited = new ArrayList<>(view.possiblyDetachedMembers());
    }

    /**
     * Returns whether the wait is over. It ends when every awaited member has appeared in the results or has departed,
     * and at the latest at {@link #deadlineNanos}. At that deadline, each awaited member that has never been in the same
     * tree as this node is recorded as gone. Any other awaited member is left out of the results. Such a member was in
     * the tree once, so its absence means that it was disconnected from the root before the transfer began.
     */
    boolean tryFinishWaiting(MemberResults results, long nowNanos) {
        awaited.removeIf(
                member -> results.knowsIncarnation(member) || view.presenceOf(member) == GroupView.Presence.DEPARTED);
        if (nowNanos < deadlineNanos) {
            return awaited.isEmpty();
        }
        for (NodeId member : awaited) {
            if (view.presenceOf(member) == GroupView.Presence.JOINING) {
                results.merge(new ResultEntry(member, 0, new MemberState.Gone()), nowNanos);
            }
        }
        return true;
    }
}
