package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.roster.RosterRecord;
import java.util.Optional;

/**
 * States that a member has become the child of a parent, or has ceased to be its child.
 *
 * @param attachNumber increases with each parent that the member dials, and starts at 1 again when the member restarts
 *     or rejoins the group
 * @param parent empty if the attachment with that number has ended
 * @param gone meaningful only if {@code parent} is empty: whether the member will never return under this ID, because
 *     its process has exited or it has left the group
 * @param left meaningful only if {@code gone} is set: whether the member left the group gracefully
 */
public record MembershipRecord(Member member, long attachNumber, Optional<NodeId> parent, boolean gone, boolean left)
        implements RosterRecord<MembershipRecord> {
    @Override
    public NodeId node() {
        return member.id();
    }

    @Override
    public long number() {
        return attachNumber;
    }

    @Override
    public MembershipRecord asEnded() {
        return new MembershipRecord(member, attachNumber, Optional.empty(), false, false);
    }
}
