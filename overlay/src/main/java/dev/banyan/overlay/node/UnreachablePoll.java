package dev.banyan.overlay.node;

import dev.banyan.overlay.node.control.ControlPlane;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.overlay.node.member.UnreachableMembers;
import java.util.Collection;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Periodically updates the {@link UnreachableMembers} of a node's groups, on the node's timer. */
final class UnreachablePoll {
    private static final int CORE_PERIOD_SECONDS = 2;
    /** Well below {@code banyan.state.grace} (how long a failed member is kept), yet rarely wakes an idle edge node. */
    private static final int EDGE_PERIOD_SECONDS = 15;

    private UnreachablePoll() {}

    /**
     * Starts polling, which continues until the timer is shut down.
     *
     * @param groups a live view of the node's groups
     */
    static void start(
            ScheduledExecutorService timer, boolean isEdge, ControlPlane control, Collection<GroupMember> groups) {
        Runnable poll = () -> {
            unreachableListsOf(groups).forEach(UnreachableMembers::observeTable);
            if (!isEdge) {
                control.view()
                        .thenAcceptAsync(
                                cluster ->
                                        unreachableListsOf(groups).forEach(members -> members.observeCluster(cluster)),
                                timer);
            }
        };
        int seconds = isEdge ? EDGE_PERIOD_SECONDS : CORE_PERIOD_SECONDS;
        var _ = timer.scheduleWithFixedDelay(poll, seconds, seconds, TimeUnit.SECONDS);
    }

    private static Stream<UnreachableMembers> unreachableListsOf(Collection<GroupMember> groups) {
        return groups.stream().filter(group -> !group.lifecycle().hasLeft()).map(GroupMember::unreachableMembers);
    }
}
