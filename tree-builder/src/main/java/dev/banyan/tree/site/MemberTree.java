package dev.banyan.tree.site;

import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of a tree, built from pairs of a member and its parent. Members without a path to the root are omitted.
 */
public final class MemberTree {
    private final Member root;
    private final Map<NodeId, List<Member>> children = new LinkedHashMap<>();

    public MemberTree(Member root) {
        this.root = root;
    }

    /** Adds a member. Add each member only once; the order does not matter. */
    public void add(Member member, NodeId parent) {
        children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(member);
    }

    Member root() {
        return root;
    }

    public List<Member> childrenOf(Member member) {
        return children.getOrDefault(member.id(), List.of());
    }

    /** All members including the root, parents before their children. */
    public List<Member> members() {
        List<Member> members = new ArrayList<>(List.of(root));
        for (int i = 0; i < members.size(); i++) {
            members.addAll(childrenOf(members.get(i)));
        }
        return members;
    }
}
