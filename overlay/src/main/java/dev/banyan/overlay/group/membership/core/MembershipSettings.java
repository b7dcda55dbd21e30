package dev.banyan.overlay.group.membership.core;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings in {@code banyan.membership}.
 *
 * @param downAfter how long a member may be unreachable before it is downed (declared dead)
 * @param foundAfter how long a tree's root that has lost its cluster searches for one before it founds a new one; other
 *     nodes derive their delays from this
 * @param probeInterval how often a member sends discovery probes to find other partitions ({@code hail-every})
 * @param nameConflictAfter how long a node waits before it stops itself, if an older, reachable member has its name
 * @param rememberedMembers the maximum number of members whose addresses are kept for rejoining
 */
public record MembershipSettings(
        Duration downAfter,
        Duration foundAfter,
        Duration probeInterval,
        Duration nameConflictAfter,
        int rememberedMembers) {
    /** The first interval between the warnings of a node that cannot join. */
    static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    /** Each remembered member takes about 200 bytes. */
    private static final int REMEMBERED_MEMBERS = 2000;

    public static MembershipSettings from(Section section) {
        return new MembershipSettings(
                section.positiveDuration("down-after"),
                section.positiveDuration("found-after"),
                section.positiveDuration("hail-every", Duration.ofSeconds(10)),
                // Longer than the failure detector needs to mark a dead node as unreachable, so that a restarted node
                // does not conflict with its previous process.
                section.positiveDuration("name-conflict-after", Duration.ofSeconds(10)),
                REMEMBERED_MEMBERS);
    }
}
