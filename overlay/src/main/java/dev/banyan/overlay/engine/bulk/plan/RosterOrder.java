package dev.banyan.overlay.engine.bulk.plan;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Orders the members of a roster by their position in the group's tree. */
final class RosterOrder {
    private RosterOrder() {}

    /**
     * Returns all members in depth-first pre-order. A member whose parent is not in the roster starts a separate
     * subtree.
     */
    static List<RosterMember> depthFirst(SortedMap<NodeId, RosterMember> roster) {
        Map<NodeId, List<RosterMember>> children = new LinkedHashMap<>();
        List<RosterMember> startingPoints = new ArrayList<>();
        for (RosterMember member : roster.values()) {
            NodeId parent = member.parent().orElse(null);
            if (parent != null && (children.containsKey(parent) || roster.containsKey(parent))) {
                children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(member);
            } else {
                startingPoints.add(member);
            }
        }
        // Members report their parents at different times, so the roster can contain a cycle. The members of a cycle
        // are not below any starting point so far, so append all members as further ones.
        startingPoints.addAll(roster.values());
        Map<NodeId, RosterMember> visited = LinkedHashMap.newLinkedHashMap(roster.size());
        ArrayDeque<RosterMember> stack = new ArrayDeque<>(startingPoints);
        while (!stack.isEmpty()) {
            RosterMember member = stack.removeFirst();
            if (visited.putIfAbsent(member.id(), member) == null) {
                children.getOrDefault(member.id(), List.of()).forEach(stack::addFirst);
            }
        }
        return List.copyOf(visited.values());
    }
}
