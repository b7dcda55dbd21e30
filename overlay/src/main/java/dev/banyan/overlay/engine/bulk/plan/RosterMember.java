package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the roster, the root's list of the members in the group's tree. Transfers are planned from the roster.
 *
 * @param access the known rates of the member's uplink and downlink
 * @param holdsContent whether the plan is to use the copy of the transfer's content in this member's cache
 */
public record RosterMember(Member member, Optional<NodeId> parent, AccessRate access, boolean holdsContent) {

    public RosterMember(Member member, Optional<NodeId> parent) {
        this(member, parent, AccessRate.UNKNOWN, false);
    }

    public NodeId id() {
        return member.id();
    }

    public Site site() {
        return member.siteOrNone();
    }

    public RosterMember withSite(Site site) {
        return new RosterMember(member.withSite(site), parent, access, holdsContent);
    }

    public RosterMember withContentHeld() {
        return new RosterMember(member, parent, access, true);
    }

    /** Creates this member's seat, with the seat index of its parent in each stripe. */
    StripePlan.Seat seat(List<Integer> parents) {
        return new StripePlan.Seat(
                id(), member.dataAddress(), parents, member.site().filter(site -> !site.isNone()));
    }

    public RosterMember withAccess(AccessRate reported) {
        return new RosterMember(member, parent, reported, holdsContent);
    }
}
