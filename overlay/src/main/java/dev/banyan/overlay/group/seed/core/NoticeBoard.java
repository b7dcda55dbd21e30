package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A seed's recent knowledge of each group: the roots of its trees, and the latest newcomers (nodes that have asked for members).
 * Its size does not depend on the number of members, and nothing is persisted, because every root repeats its announcement.
 */
final class NoticeBoard {
    private static final int GROUPS_MAX = 1024;
    private static final int ROOTS_MAX = 16;
    private static final int NEWCOMERS_MAX = 8;
    private static final int MEMBERS_PER_ROOT = 16;

    /** How long a notice is kept; long enough to outlast one lost announcement. */
    private static final long LIFETIME_NANOS = SeedSearch.ANNOUNCE_EVERY_NANOS * 5 / 2;

    /** Admits 100 newcomers a second, so that a root is not flooded with joins when all nodes restart at once. */
    private static final long NEWCOMER_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int NEWCOMER_BURST = 64;

    private record Notice(NodeId node, List<NodeId> members, long expiresNanos) {}

    /** Both maps are keyed by node name, in insertion order. */
    private record Notices(LinkedHashMap<String, Notice> roots, LinkedHashMap<String, Notice> newcomers) {}

    /** Least recently used first. */
    private final Map<String, Notices> groups = BoundedMap.leastRecentlyUsed(GROUPS_MAX);

    /** The state of the rate limiter (GCRA): the theoretical arrival time of the next newcomer. */
    private long theoreticalArrivalNanos = Long.MIN_VALUE;

    private long lastAssignedRetryNanos = Long.MIN_VALUE;

    /**
     * Returns empty if a newcomer is admitted, and otherwise how many nanoseconds it must wait. The waits are staggered
     * to match the rate of admission.
     */
    OptionalLong admitOrDefer(long nowNanos) {
        if (theoreticalArrivalNanos < nowNanos + NEWCOMER_BURST * NEWCOMER_EVERY_NANOS) {
            theoreticalArrivalNanos = Math.max(theoreticalArrivalNanos, nowNanos) + NEWCOMER_EVERY_NANOS;
            return OptionalLong.empty();
        }
        lastAssignedRetryNanos = Math.min(
                Math.max(lastAssignedRetryNanos, theoreticalArrivalNanos) + NEWCOMER_EVERY_NANOS,
                nowNanos + SeedSearch.RETRY_MAX_NANOS);
        return OptionalLong.of(lastAssignedRetryNanos - nowNanos);
    }

    /** Records a root's announcement. Beyond the limit the youngest root is dropped, because it will join an older one. */
    void recordRoot(long nowNanos, String group, NodeId root, List<NodeId> members) {
        Map<String, Notice> roots = liveNotices(nowNanos, group).roots();
        List<NodeId> sample = members.stream()
                .filter(NodeId::isDialable)
                .limit(MEMBERS_PER_ROOT)
                .toList();
        roots.put(root.name(), new Notice(root, sample, nowNanos + LIFETIME_NANOS));
        if (roots.size() > ROOTS_MAX) {
            roots.values().stream()
                    .max(Comparator.comparingLong(notice -> notice.node().incarnation()))
                    .ifPresent(youngest -> roots.remove(youngest.node().name()));
        }
    }

    /** Records a node that is looking for the group, and forgets any announcement that it made as a root. */
    void recordNewcomer(long nowNanos, String group, NodeId node) {
        Notices notices = liveNotices(nowNanos, group);
        notices.roots().remove(node.name());
        Map<String, Notice> newcomers = notices.newcomers();
        newcomers.remove(node.name());
        newcomers.put(node.name(), new Notice(node, List.of(), nowNanos + LIFETIME_NANOS));
    }

    /** Returns the roots, some members of the oldest root's tree, and the latest newcomers. */
    List<NodeId> members(long nowNanos, String group) {
        Notices notices = liveNotices(nowNanos, group);
        List<NodeId> members = new ArrayList<>();
        notices.roots().values().forEach(notice -> members.add(notice.node()));
        notices.roots().values().stream()
                .min(Comparator.comparingLong(notice -> notice.node().incarnation()))
                .ifPresent(oldest -> members.addAll(oldest.members()));
        notices.newcomers().values().forEach(notice -> members.add(notice.node()));
        return members;
    }

    private Notices liveNotices(long nowNanos, String group) {
        Notices notices =
                groups.computeIfAbsent(group, _ -> new Notices(new LinkedHashMap<>(), new BoundedMap<>(NEWCOMERS_MAX)));
        notices.roots().values().removeIf(notice -> notice.expiresNanos() <= nowNanos);
        notices.newcomers().values().removeIf(notice -> notice.expiresNanos() <= nowNanos);
        return notices;
    }
}
