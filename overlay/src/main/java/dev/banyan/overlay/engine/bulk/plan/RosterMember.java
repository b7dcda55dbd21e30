package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/**
 * One member of the roster.
 *
 * @param parent the member's parent in the group's tree when it last attached; empty for the root
 * @param access the uplink and downlink rates that the member has reported
 * @param holdsContent whether the member's cache already has the content whose transfer is being planned. Such a member
 *     takes part only to send the content to other members in its site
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

    public RosterMember in(Site site) {
        return new RosterMember(member.in(site), parent, access, holdsContent);
    }

    public RosterMember holdingContent() {
        return new RosterMember(member, parent, access, true);
    }

    /** Creates this member's seat, with the seat index of its parent in each stripe. */
    StripePlan.Seat seat(List<Integer> parents) {
        return new StripePlan.Seat(
                id(), member.dataAddress(), parents, member.site().filter(site -> !site.isNone()));
    }

    public RosterMember with(AccessRate reported) {
        return new RosterMember(member, parent, reported, holdsContent);
    }
}
