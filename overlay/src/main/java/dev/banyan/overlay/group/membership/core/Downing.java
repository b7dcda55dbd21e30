package dev.banyan.overlay.group.membership.core;

import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.DowningStatus;
import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.Observation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The split-brain resolver: decides which members to down, that is, to declare dead so that Pekko Cluster removes them.
 *
 * <ul>
 *   <li>A member that has been unreachable for {@code down-after}, and has not seen recent gossip, is downed, whatever
 *   happens to others meanwhile.
 *   <li>Only the larger partition downs other members. The members of the smaller one down themselves, so a node with a
 *   broken network loses only its own membership. The lowest address breaks a tie. If both partitions have one member,
 *   neither downs
 *       itself: usually the other has crashed, and otherwise the two find each other again.
 *   <li>A member that only some others cannot reach is alive. It stays until it blocks the removal of another member: a
 *   removal needs gossip to converge, which an unreachable member prevents. Then one end of the broken path is downed,
 *   not both.
 * </ul>
 *
 * <p>Not thread-safe. Time never decreases.
 */
final class Downing {
    /** The removal of a leaving or downed member counts as blocked after this time; a healthy cluster needs less. */
    static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);

    private final long downAfterNanos;
    /** By member: since when it has been continuously unreachable. */
    private final Map<String, Long> unreachableSinceByMember = new TreeMap<>();
    /** By member: when it was last known to have seen the latest gossip. */
    private final Map<String, Long> seenGossipAt = new TreeMap<>();

    private long anyUnreachableSince = Long.MAX_VALUE;
    private long removalPendingSince = Long.MAX_VALUE;

    /** The members to down, and whether this node downs itself because it is isolated or in the smaller partition. */
    record Verdict(Set<String> down, boolean downSelf) {
        private static final Verdict NOTHING = new Verdict(Collections.emptySortedSet(), false);
        private static final Verdict DOWN_SELF = new Verdict(Collections.emptySortedSet(), true);
    }

    /** @param downAfter how long a member may be unreachable; positive */
    Downing(Duration downAfter) {
        this.downAfterNanos = downAfter.toNanos();
    }

    /** Resets all timers. Called when all members reach each other again. */
    void allReachable() {
        unreachableSinceByMember.clear();
        seenGossipAt.clear();
        anyUnreachableSince = Long.MAX_VALUE;
        removalPendingSince = Long.MAX_VALUE;
    }

    /** Must be called at least once a second while any member is unreachable. */
    Verdict decide(long nowNanos, ReachabilitySnapshot snapshot) {
        List<Observation> brokenPaths = snapshot.unreachable().stream()
                .filter(o -> isUndownedMember(snapshot, o.observer()) && isUndownedMember(snapshot, o.subject()))
                .toList();
        updateTimestamps(nowNanos, snapshot, brokenPaths);
        Set<String> presumedDead = new TreeSet<>();
        Set<String> doubtful = new TreeSet<>();
        unreachableSinceByMember.forEach((member, since) -> {
            if (nowNanos - since < downAfterNanos) {
                doubtful.add(member);
            } else if (!member.equals(snapshot.self()) && !hasSeenRecentGossip(nowNanos, member)) {
                presumedDead.add(member);
            }
        });
        if (!presumedDead.isEmpty()) {
            doubtful.remove(snapshot.self());
            return resolvePartition(nowNanos, snapshot, presumedDead, doubtful);
        }
        boolean isRemovalBlocked =
                removalPendingSince != Long.MAX_VALUE && nowNanos - removalPendingSince >= REMOVAL_TIMEOUT.toNanos();
        return isRemovalBlocked && doubtful.isEmpty() && snapshot.leads() ? downOneEnd(brokenPaths) : Verdict.NOTHING;
    }

    /** The unreachable members that keep a downed or leaving one in the cluster; none unless this node leads. */
    static List<String> blockingRemoval(ReachabilitySnapshot snapshot) {
        return snapshot.leads() && isRemovalPending(snapshot)
                ? snapshot.unreachable().stream()
                        .map(Observation::subject)
                        .filter(member -> isUndownedMember(snapshot, member) && !member.equals(snapshot.self()))
                        .distinct()
                        .toList()
                : List.of();
    }

    private static boolean isRemovalPending(ReachabilitySnapshot snapshot) {
        return snapshot.members().values().stream()
                .anyMatch(status -> status == DowningStatus.LEAVING || status == DowningStatus.DOWN);
    }

    private static boolean isUndownedMember(ReachabilitySnapshot snapshot, String address) {
        DowningStatus status = snapshot.members().get(address);
        return status != null && status != DowningStatus.DOWN;
    }

    private void updateTimestamps(long nowNanos, ReachabilitySnapshot snapshot, List<Observation> brokenPaths) {
        Set<String> subjects = new TreeSet<>();
        brokenPaths.forEach(o -> subjects.add(o.subject()));
        unreachableSinceByMember.keySet().retainAll(subjects);
        subjects.forEach(subject -> unreachableSinceByMember.putIfAbsent(subject, nowNanos));

        seenGossipAt.keySet().retainAll(snapshot.members().keySet());
        snapshot.seenBy().forEach(member -> seenGossipAt.put(member, nowNanos));
        seenGossipAt.remove(snapshot.self());
        anyUnreachableSince = Math.min(anyUnreachableSince, nowNanos);

        removalPendingSince = isRemovalPending(snapshot) ? Math.min(removalPendingSince, nowNanos) : Long.MAX_VALUE;
    }

    /** A sign of life: marking a member unreachable changes the gossip, and only live members see the new version. */
    private boolean hasSeenRecentGossip(long nowNanos, String member) {
        Long seenNanos = seenGossipAt.get(member);
        return seenNanos != null && nowNanos - seenNanos < downAfterNanos / 2;
    }

    /** @param doubtful the members unreachable for less than {@code down-after}; they may be in the other partition, or just flaky */
    private Verdict resolvePartition(
            long nowNanos, ReachabilitySnapshot snapshot, Set<String> presumedDead, Set<String> doubtful) {
        Set<String> ownSide = activeMembers(snapshot);
        int activeCount = ownSide.size();
        if (activeCount > 2 && isIsolated(nowNanos)) {
            return Verdict.DOWN_SELF;
        }
        Set<String> otherSide = activeMembers(snapshot);
        otherSide.retainAll(presumedDead);
        ownSide.removeAll(presumedDead);
        Set<String> certainlyOwnSide = new TreeSet<>(ownSide);
        certainlyOwnSide.removeAll(doubtful);
        boolean isMajorityInDoubt =
                certainlyOwnSide.size() < ownSide.size() && 2 * certainlyOwnSide.size() <= activeCount;
        if (isMajorityInDoubt && nowNanos - earliestUnreachableNanos(presumedDead) < 2 * downAfterNanos) {
            return Verdict.NOTHING;
        }
        if (!ownSideSurvives(ownSide, otherSide)) {
            return Verdict.DOWN_SELF;
        }
        return snapshot.leads() ? new Verdict(presumedDead, false) : Verdict.NOTHING;
    }

    private static Set<String> activeMembers(ReachabilitySnapshot snapshot) {
        Set<String> active = new TreeSet<>();
        snapshot.members().forEach((member, status) -> {
            if (status == DowningStatus.ACTIVE) {
                active.add(member);
            }
        });
        return active;
    }

    /**
     * Whether no other member has seen the latest gossip for {@code down-after}. This detects isolation sooner than the
     * failure detector, which monitors only a few members at a time.
     */
    private boolean isIsolated(long nowNanos) {
        long seenNanos =
                seenGossipAt.values().stream().mapToLong(Long::longValue).max().orElse(anyUnreachableSince);
        return nowNanos - seenNanos >= downAfterNanos;
    }

    private long earliestUnreachableNanos(Set<String> presumedDead) {
        return presumedDead.stream()
                .mapToLong(unreachableSinceByMember::get)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static boolean ownSideSurvives(Set<String> ownSide, Set<String> otherSide) {
        if (ownSide.size() != otherSide.size() || ownSide.size() <= 1) {
            return ownSide.size() >= otherSide.size();
        }
        return ownSide.iterator().next().compareTo(otherSide.iterator().next()) < 0;
    }

    /** Downs the member with the most broken paths. The highest address breaks a tie, so that all nodes agree. */
    private static Verdict downOneEnd(List<Observation> brokenPaths) {
        Map<String, Integer> brokenPathCounts = new TreeMap<>();
        for (Observation path : brokenPaths) {
            brokenPathCounts.merge(path.observer(), 1, Integer::sum);
            brokenPathCounts.merge(path.subject(), 1, Integer::sum);
        }
        return brokenPathCounts.entrySet().stream()
                .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(most -> new Verdict(new TreeSet<>(List.of(most.getKey())), false))
                .orElse(Verdict.NOTHING);
    }
}
