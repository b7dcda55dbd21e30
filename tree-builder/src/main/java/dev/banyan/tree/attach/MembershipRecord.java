package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireBytes;
import dev.banyan.tree.roster.RosterRecord;
import java.util.Optional;

/**
 * Who is attached where in the tree.
 *
 * @param attachNumber grows with each parent that a member has dialled in this life; from 1
 * @param parent empty: the attachment of that number has ended
 * @param gone with an empty parent: the member will not come back in this life, since its process is dead or it left
 * @param left with {@code gone}: it took its leave of the group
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
    public MembershipRecord ended() {
        return new MembershipRecord(member, attachNumber, Optional.empty(), false, false);
    }

    int wireBytes() {
        return WireBytes.RECORD
                + member.wireBytes()
                + WireBytes.of(attachNumber)
                + WireBytes.of(parent, NodeId::wireBytes)
                + 2 * WireBytes.FLAG;
    }
}
