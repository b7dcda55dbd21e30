package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.engine.state.QueryService;

/** Lets tests send the reserved queries of a member. */
public final class MemberQueries {
    private MemberQueries() {}

    public static QueryService of(Group group) {
        return ((GroupMember) group).queries();
    }
}
