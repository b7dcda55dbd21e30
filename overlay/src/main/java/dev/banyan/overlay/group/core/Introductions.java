package dev.banyan.overlay.group.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The members that seed nodes have recently named. Responses accumulate, because a new seed knows few members. */
final class Introductions {
    static final int LIMIT = 64;

    /** How long a root keeps, and may poll, a member after a seed last named it. Other nodes apply no time limit. */
    private static final long RETENTION_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final NodeId self;
    /** When a seed last named each member; earliest first. */
    private final Map<NodeId, Long> lastNamedNanos = new BoundedMap<>(LIMIT);

    Introductions(NodeId self) {
        this.self = self;
    }

    void add(List<NodeId> members, long nowNanos) {
        // Backwards, so that the beginning of a response is evicted last.
        for (int i = members.size() - 1; i >= 0; i--) {
            NodeId member = members.get(i);
            // Skip any member with this node's address, including an earlier incarnation: dialling it would reach this
            // node.
            if (member.isDialable() && !member.address().equals(self.address())) {
                lastNamedNanos.remove(member);
                lastNamedNanos.put(member, nowNanos);
            }
        }
    }

    List<NodeId> latestFirst() {
        List<NodeId> members = new ArrayList<>(lastNamedNanos.keySet());
        Collections.reverse(members);
        return members;
    }

    boolean isEmpty() {
        return lastNamedNanos.isEmpty();
    }

    void clear() {
        lastNamedNanos.clear();
    }

    /** Removes the members that have expired or are {@code obsolete}. */
    void prune(long nowNanos, Predicate<NodeId> obsolete) {
        lastNamedNanos
                .entrySet()
                .removeIf(entry -> entry.getValue() + RETENTION_NANOS <= nowNanos || obsolete.test(entry.getKey()));
    }

    long nextExpiryNanos() {
        return lastNamedNanos.isEmpty()
                ? TreeProtocol.NEVER
                : lastNamedNanos.values().iterator().next() + RETENTION_NANOS;
    }
}
