package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.TreeReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** Navigates the tree of a {@link TreeReport}, as defined by the parent that each member reports. Tolerates cycles. */
final class TreeShape {
    private final Map<String, TreeReport.Node> nodes = new LinkedHashMap<>();
    private final Map<String, List<String>> children = new HashMap<>();

    TreeShape(TreeReport report) {
        for (TreeReport.Node node : report.nodes()) {
            nodes.put(node.name(), node);
            if (node.parent() != null) {
                children.computeIfAbsent(node.parent(), _ -> new ArrayList<>()).add(node.name());
            }
        }
    }

    Optional<TreeReport.Node> node(String name) {
        return Optional.ofNullable(nodes.get(name));
    }

    List<String> roots() {
        return nodes.values().stream()
                .filter(node -> node.depth() == 0)
                .map(TreeReport.Node::name)
                .toList();
    }

    List<String> childrenOf(String parent) {
        return children.getOrDefault(parent, List.of());
    }

    /** Returns these members, then their children, then their grandchildren, and so on. No member occurs twice. */
    List<List<String>> levels(List<String> tops) {
        List<List<String>> levels = new ArrayList<>();
        Set<String> seen = new HashSet<>(tops);
        List<String> level = tops;
        while (!level.isEmpty()) {
            levels.add(level);
            List<String> next = new ArrayList<>();
            level.forEach(parent -> next.addAll(childrenOf(parent)));
            next.removeIf(child -> !seen.add(child));
            level = next;
        }
        return levels;
    }

    /** Returns these members and their descendants down to {@code depth} levels below them. */
    Set<String> subtree(List<String> tops, int depth) {
        Set<String> members = new HashSet<>();
        levels(tops).stream().limit(depth + 1L).forEach(members::addAll);
        return members;
    }

    /** Returns the members from the topmost known ancestor down to this member. */
    List<String> pathTo(String member) {
        SequencedSet<String> upwards = new LinkedHashSet<>();
        Optional<String> at = Optional.of(member);
        while (at.isPresent() && upwards.add(at.get())) {
            at = node(at.get()).map(TreeReport.Node::parent);
        }
        return List.copyOf(upwards.reversed());
    }
}
