package dev.banyan.server.admin.backend;

import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.group.status.JsonNumbers;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.admin.json.TreeReport;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Builds the admin API's report of a group's tree. Thread-safe. */
final class TreeReports {
    private TreeReports() {}

    /** Asks all members for their positions in the tree, and builds the report from the responses. */
    static CompletionStage<TreeReport> survey(GroupMember group) {
        group.unreachableMembers().observeTable();
        return group.survey().thenApply(survey -> report(group, survey));
    }

    /** Returns how each member can be reached, by name. Uses only local knowledge, so the members' relays are not filled in. */
    static Map<String, Reachability> reachability(GroupMember group) {
        Map<String, Reachability> byName = new TreeMap<>();
        group.memberIds().forEach(id -> byName.put(id.name(), reachability(id, group.connectivityOf(id))));
        return byName;
    }

    private static TreeReport report(GroupMember group, TreeSurvey survey) {
        Map<String, TreeSurvey.Member> members = new TreeMap<>();
        survey.members().forEach(member -> members.put(member.name(), member));
        List<TreeReport.Node> nodes = new ArrayList<>();
        Map<String, NodeRole> roles = group.roles();
        Map<String, String> sites = group.sites();
        Map<String, Reachability> reachability = reachability(group);
        survey.members()
                .forEach(member -> nodes.add(nodeOf(
                        member,
                        depth(member, members),
                        roles.get(member.name()),
                        sites.getOrDefault(member.name(), ""),
                        withRelay(member, members, reachability))));
        nodes.sort(Comparator.comparing((TreeReport.Node n) -> n.depth() < 0)
                .thenComparingInt(TreeReport.Node::depth)
                .thenComparing(TreeReport.Node::name));
        List<TreeReport.Lost> lost = group.unreachableMembers().all().stream()
                .filter(member -> !members.containsKey(member.name()))
                .filter(member -> !survey.silent().contains(member.name()))
                .map(member -> new TreeReport.Lost(member.name(), member.since()))
                .toList();
        return new TreeReport(survey.group(), survey.root().orElse(null), nodes, survey.silent(), lost);
    }

    /** Returns the member's reachability with its relay, if it needs one: the nearest ancestor that needs no relay. */
    private static @Nullable Reachability withRelay(
            TreeSurvey.Member member, Map<String, TreeSurvey.Member> members, Map<String, Reachability> reachability) {
        Reachability own = reachability.get(member.name());
        if (own == null || !own.needsRelay()) {
            return own;
        }
        TreeSurvey.Member current = member;
        // The responses are from different moments, so the parents can form a cycle.
        for (int step = 0;
                step < members.size() && current != null && current.parent().isPresent();
                step++) {
            String parent = current.parent().get();
            Reachability above = reachability.get(parent);
            if (above != null && !above.needsRelay()) {
                return own.withRelay(parent);
            }
            current = members.get(parent);
        }
        return own;
    }

    /** Counts the links up to an attached root; -1 if the chain of parents does not end at such a root. */
    private static int depth(TreeSurvey.Member member, Map<String, TreeSurvey.Member> members) {
        TreeSurvey.Member current = member;
        for (int depth = 0; depth <= members.size(); depth++) {
            if (current.parent().isEmpty()) {
                return current.attached() ? depth : -1;
            }
            current = members.get(current.parent().get());
            if (current == null) {
                return -1;
            }
        }
        return -1;
    }

    private static TreeReport.Node nodeOf(
            TreeSurvey.Member member,
            int depth,
            @Nullable NodeRole role,
            String site,
            @Nullable Reachability reachability) {
        List<TreeReport.Link> links = member.neighbours().stream()
                .map(n -> new TreeReport.Link(
                        n.name(),
                        n.child() ? "CHILD" : "PARENT",
                        JsonNumbers.millis(n.rtt()),
                        n.bytesSent(),
                        n.bytesReceived()))
                .toList();
        return new TreeReport.Node(
                member.name(),
                member.parent().orElse(null),
                member.neighbours().stream()
                        .filter(TreeSurvey.Neighbour::child)
                        .map(TreeSurvey.Neighbour::name)
                        .toList(),
                depth,
                member.neighbours().stream()
                        .filter(n -> !n.child())
                        .findFirst()
                        .map(n -> JsonNumbers.millis(n.rtt()))
                        .orElse(0.0),
                member.attached(),
                JsonNumbers.orNull(member.coordinateErrorP50()),
                member.fanOut(),
                links,
                role == null ? null : role.text(),
                site.isEmpty() ? null : site,
                reachability);
    }

    private static Reachability reachability(NodeId member, Connectivity connectivity) {
        if (!member.isDialable()) {
            return new Reachability(Reachability.OUTBOUND, null, connectivity.metered(), null);
        }
        return connectivity.isBehindNat()
                ? new Reachability(Reachability.NAT, connectivity.publicAddress(), connectivity.metered(), null)
                : new Reachability(Reachability.DIRECT, null, connectivity.metered(), null);
    }
}
