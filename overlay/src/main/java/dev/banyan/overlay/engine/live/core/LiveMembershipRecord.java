package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.roster.RosterRecord;
import java.util.Optional;

/**
 * States that a member is attached to a parent in the tree, or that its link to that parent has ended. A member numbers
 * its successive parent links. Of two records for a member, the record with the higher number is newer.
 *
 * <p>The tree protocol has a similar record, but publish/subscribe streams need their own. A child's {@link
 * LiveFrame.Report} states the offsets up to which its subtree has received each stream. These records define which
 * members those offsets cover, so they must change atomically with the offsets.
 *
 * @param number counts the parent links that the member has had since its process started, from 1
 * @param parent empty if the link with that number has ended
 * @param gone whether the member has left or its process has ended, so that it will never return; can be true only if
 *     {@code parent} is empty
 */
public record LiveMembershipRecord(NodeId node, long number, Optional<NodeId> parent, boolean gone)
        implements RosterRecord<LiveMembershipRecord> {
    @Override
    public LiveMembershipRecord asEnded() {
        return new LiveMembershipRecord(node, number, Optional.empty(), false);
    }
}
