package dev.banyan.bench.simulate;

import dev.banyan.tree.nice.ClusterRoster;
import dev.banyan.tree.nice.NiceSettings;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the invariants of NICE's clusters after the faults (Banerjee et al. 2002). Every member is in a cluster of layer 0,
 * leads each of its clusters except possibly the highest, and agrees with its leaders on the rosters (member lists).
 * Clusters have k to 3k-1 members, except that the single top cluster may have fewer. A violation is reported only if
 * every call of {@link #check} finds it.
 */
final class NiceInvariants {
    private final TreeMap<NodeId, List<ClusterRoster>> rostersByMember = new TreeMap<>();
    private final TreeMap<Integer, TreeMap<NodeId, ClusterRoster>> leadersByLayer = new TreeMap<>();
    private final TreeSet<String> violations = new TreeSet<>();
    private final PersistentViolations persistent = new PersistentViolations();

    /** Checks the live members, and returns the violations that every check so far has found. */
    List<String> check(SortedMap<NodeId, List<ClusterRoster>> rostersOfLiveMembers) {
        rostersByMember.clear();
        rostersByMember.putAll(rostersOfLiveMembers);
        violations.clear();
        indexAndCheckLeaders();
        rostersByMember.forEach((node, rosters) -> rosters.forEach(roster -> checkAgreement(node, roster)));
        leadersByLayer.forEach((_, leaders) -> leaders.forEach((leader, roster) -> checkCluster(leader, roster)));
        if (!leadersByLayer.isEmpty() && leadersByLayer.lastEntry().getValue().size() > 1) {
            violations.add("the top layer has more than one cluster");
        }
        return persistent.intersect(violations);
    }

    private void indexAndCheckLeaders() {
        leadersByLayer.clear();
        rostersByMember.forEach((node, rosters) -> {
            if (rosters.isEmpty()) {
                violations.add(node + " is in no cluster");
            }
            for (ClusterRoster roster : rosters) {
                if (roster.leader().equals(node)) {
                    leadersByLayer
                            .computeIfAbsent(roster.layer(), _ -> new TreeMap<>())
                            .put(node, roster);
                } else if (roster.layer() != rosters.size() - 1) {
                    violations.add(node + " does not lead its cluster of layer " + roster.layer() + " below its top");
                }
            }
        });
    }

    private void checkAgreement(NodeId node, ClusterRoster roster) {
        ClusterRoster leadersRoster =
                leadersByLayer.getOrDefault(roster.layer(), new TreeMap<>()).get(roster.leader());
        if (leadersRoster == null) {
            violations.add("the leader of " + node + " in layer " + roster.layer() + " leads no cluster there");
        } else if (!leadersRoster.members().equals(roster.members())) {
            violations.add(
                    node + " and its leader disagree on the members of their cluster in layer " + roster.layer());
        }
    }

    private void checkCluster(NodeId leader, ClusterRoster roster) {
        int layer = roster.layer();
        int size = roster.members().size();
        int topLayer = leadersByLayer.lastKey();
        String cluster = "the cluster of " + leader + " in layer " + layer;
        if (size > 3 * NiceSettings.K - 1) {
            violations.add(cluster + " has more than " + (3 * NiceSettings.K - 1) + " members");
        }
        if (layer < topLayer && size < NiceSettings.K) {
            violations.add(cluster + " has fewer than " + NiceSettings.K + " members");
        }
        if (!rostersByMember.keySet().containsAll(roster.members())) {
            violations.add(cluster + " contains dead members");
        }
        List<ClusterRoster> allRostersOfLeader = rostersByMember.getOrDefault(leader, List.of());
        if (layer < topLayer && allRostersOfLeader.stream().noneMatch(r -> r.layer() == layer + 1)) {
            violations.add(leader + " leads layer " + layer + " and is not in the layer above");
        }
    }
}
