package dev.banyan.overlay.member;

import dev.banyan.overlay.ClusterView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Remembers the members of a group that became unreachable without leaving, also after the cluster has removed them. Any thread. */
final class LostMembers {
    private static final Duration KEEP = Duration.ofHours(24);
    private static final int KEPT_MAX = 1000;
    private static final Set<String> LEAVING = Set.of("Leaving", "Exiting");

    /** Cluster members that have been in the group: the group can drop a failed member before the cluster does. */
    private final Set<String> inGroup = new HashSet<>();
    /** Oldest first. */
    private final Map<String, Instant> lostSince = new LinkedHashMap<>();

    /** @param restored the members that were lost before this node started */
    LostMembers(List<LostMember> restored) {
        restored.stream()
                .sorted(Comparator.comparing(LostMember::since))
                .forEach(member -> lostSince.put(member.name(), Instant.parse(member.since())));
    }

    /** Updates the list from the members of the cluster and the names of those in the group. */
    synchronized void observe(Instant now, List<ClusterView.Member> cluster, Collection<String> group) {
        inGroup.addAll(group);
        inGroup.retainAll(cluster.stream().map(ClusterView.Member::name).collect(Collectors.toSet()));
        cluster.stream()
                .filter(member -> !member.reachable() && !LEAVING.contains(member.status()))
                .map(ClusterView.Member::name)
                .filter(inGroup::contains)
                .forEach(name -> lostSince.putIfAbsent(name, now));
        // Last: a restarted node is listed twice until its old incarnation is removed.
        cluster.stream()
                .filter(member -> member.reachable() && !member.status().equals("Down"))
                .forEach(member -> lostSince.remove(member.name()));
        prune(now);
    }

    /**
     * Updates the list from the member table, for the members that this node's cluster does not track.
     *
     * @param vanished the names of those that have failed recently
     * @param present the names of those that are in the group
     */
    synchronized void observeTable(Instant now, Collection<String> vanished, Set<String> present) {
        vanished.forEach(name -> lostSince.putIfAbsent(name, now));
        lostSince.keySet().removeIf(present::contains);
        prune(now);
    }

    private void prune(Instant now) {
        lostSince.values().removeIf(since -> since.plus(KEEP).isBefore(now));
        while (lostSince.size() > KEPT_MAX) {
            lostSince.remove(lostSince.keySet().iterator().next());
        }
    }

    synchronized boolean isEmpty() {
        return lostSince.isEmpty();
    }

    /** Sorted. */
    synchronized List<String> names() {
        return lostSince.keySet().stream().sorted().toList();
    }

    /** By name. */
    synchronized List<LostMember> all() {
        return lostSince.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(lost -> new LostMember(
                        lost.getKey(),
                        lost.getValue().truncatedTo(ChronoUnit.SECONDS).toString()))
                .toList();
    }
}
