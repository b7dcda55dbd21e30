package dev.banyan.overlay.node.member;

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
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Remembers group members that became unreachable without leaving, even once the group drops them. Thread-safe. */
final class LostMembers {
    private static final Duration RETENTION = Duration.ofHours(24);
    private static final int MEMBERS_MAX = 1000;
    private static final Set<String> LEAVING = Set.of("Leaving", "Exiting");

    /** Cluster members that are or were in the group. The group can drop a failed member before the cluster does. */
    private final Set<String> seenInGroup = new HashSet<>();
    /** By name; oldest first. */
    private final Map<String, LostMember> lost = new LinkedHashMap<>();

    private final Function<String, Optional<Map<String, String>>> labels;

    /**
     * @param restored the members that were lost before this node started
     * @param labels returns the labels of a member, which the group retains for a short time after its failure
     */
    LostMembers(List<LostMember> restored, Function<String, Optional<Map<String, String>>> labels) {
        this.labels = labels;
        restored.stream()
                .sorted(Comparator.comparing(LostMember::since))
                .forEach(member -> lost.put(member.name(), member));
    }

    /** Updates the list from the members of the cluster and the names of the group's members. */
    synchronized void observeCluster(Instant now, List<ClusterView.Member> cluster, Collection<String> group) {
        seenInGroup.addAll(group);
        seenInGroup.retainAll(cluster.stream().map(ClusterView.Member::name).collect(Collectors.toSet()));
        cluster.stream()
                .filter(member -> !member.reachable() && !LEAVING.contains(member.status()))
                .map(ClusterView.Member::name)
                .filter(seenInGroup::contains)
                .forEach(name -> add(name, now));
        // Remove after adding, because a restarted node is listed twice until its old incarnation is removed.
        cluster.stream()
                .filter(member -> member.reachable() && !member.status().equals("Down"))
                .forEach(member -> lost.remove(member.name()));
        prune(now);
    }

    /**
     * Updates the list from the group's own member table, for members outside this node's Pekko cluster.
     *
     * @param vanished the names of the members that have failed recently
     * @param present the names of the members that are in the group
     */
    synchronized void observeTable(Instant now, Collection<String> vanished, Set<String> present) {
        vanished.forEach(name -> add(name, now));
        lost.keySet().removeIf(present::contains);
        prune(now);
    }

    private void add(String name, Instant now) {
        lost.computeIfAbsent(
                name,
                _ -> new LostMember(name, now.truncatedTo(ChronoUnit.SECONDS).toString(), labels.apply(name)));
    }

    private void prune(Instant now) {
        lost.values()
                .removeIf(
                        member -> Instant.parse(member.since()).plus(RETENTION).isBefore(now));
        while (lost.size() > MEMBERS_MAX) {
            lost.remove(lost.keySet().iterator().next());
        }
    }

    synchronized boolean isEmpty() {
        return lost.isEmpty();
    }

    /** Returns the lost members, sorted by name. */
    synchronized List<LostMember> all() {
        return lost.values().stream()
                .sorted(Comparator.comparing(LostMember::name))
                .toList();
    }
}
