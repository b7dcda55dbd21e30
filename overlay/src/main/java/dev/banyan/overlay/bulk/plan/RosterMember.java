package dev.banyan.overlay.bulk.plan;

import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/**
 * A member of the group as its root knows it.
 *
 * @param parent in the group's tree, when the member was last attached; empty for the root itself
 * @param access as the member has told it
 * @param holdsContent whether it has the content in its cache, and takes part only to serve its site
 */
public record RosterMember(Member member, Optional<NodeId> parent, AccessRate access, boolean holdsContent) {

    /** A member that has told no rates. */
    public RosterMember(Member member, Optional<NodeId> parent) {
        this(member, parent, AccessRate.UNKNOWN, false);
    }

    /** Who it is. */
    public NodeId id() {
        return member.id();
    }

    /** Its site; {@link Site#NONE} if that is unknown. */
    public Site site() {
        return member.siteOrNone();
    }

    /** Returns this member in another site. */
    public RosterMember in(Site site) {
        return new RosterMember(member.in(site), parent, access, holdsContent);
    }

    /** Returns this member as one that has the content. */
    public RosterMember holdingContent() {
        return new RosterMember(member, parent, access, true);
    }

    /** Its place in a plan. */
    StripePlan.Seat seat(List<Integer> parents) {
        return new StripePlan.Seat(
                id(), member.dataAddress(), parents, member.site().filter(site -> !site.isNone()));
    }

    public RosterMember with(AccessRate told) {
        return new RosterMember(member, parent, told, holdsContent);
    }

    /** With what was known of it at the place in the group's tree that it had before. */
    public RosterMember movedFrom(RosterMember before) {
        return new RosterMember(member, parent, before.access, holdsContent);
    }
}
