package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/**
 * One member in the <em>roster</em>, the list of the group's members that the root of the group's tree keeps.
 *
 * @param parent the member's parent in the group's tree when it last attached; empty for the root
 * @param access the uplink and downlink rates that the member has reported
 * @param holdsContent whether the member's cache already has the file whose transfer is being planned. Such a member
 *     takes part only to send the file to others in its <em>site</em>, a set of members with cheap links between them,
 *     such as a data centre
 */
public record RosterMember(Member member, Optional<NodeId> parent, AccessRate access, boolean holdsContent) {

    /** Creates a record for a member that has reported no rates. */
    public RosterMember(Member member, Optional<NodeId> parent) {
        this(member, parent, AccessRate.UNKNOWN, false);
    }

    public NodeId id() {
        return member.id();
    }

    /** The member's site; {@link Site#NONE} if it is unknown. */
    public Site site() {
        return member.siteOrNone();
    }

    /** Returns a copy with another site. */
    public RosterMember in(Site site) {
        return new RosterMember(member.in(site), parent, access, holdsContent);
    }

    /** Returns a copy with {@link #holdsContent} set. */
    public RosterMember holdingContent() {
        return new RosterMember(member, parent, access, true);
    }

    /**
     * Creates this member's entry in the plan of a file transfer. The plan has one tree for each <em>stripe</em>, which
     * consists of every n-th chunk of the file.
     *
     * @param parents for each stripe, the index of this member's parent in {@link StripePlan#seats}
     */
    StripePlan.Seat seat(List<Integer> parents) {
        return new StripePlan.Seat(
                id(), member.dataAddress(), parents, member.site().filter(site -> !site.isNone()));
    }

    public RosterMember with(AccessRate told) {
        return new RosterMember(member, parent, told, holdsContent);
    }

    /**
     * Returns a copy with the uplink and downlink rates of {@code before}, the record that this member had before it
     * moved in the tree.
     */
    public RosterMember movedFrom(RosterMember before) {
        return new RosterMember(member, parent, before.access, holdsContent);
    }
}
