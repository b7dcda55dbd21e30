package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;

/** A bounded set of peers that a parent search skips for a time after a refusal, redirect, timeout or failed link. */
final class Blocklist {
    private static final int BLOCKED_PER_CANDIDATE = 4;

    private final AttachContext context;
    /** The expiry time of each block, least recently blocked peer first. */
    private final LinkedHashMap<NodeId, Long> untilNanos = new LinkedHashMap<>();

    Blocklist(AttachContext context) {
        this.context = context;
    }

    boolean contains(NodeId node) {
        return !untilNanos.isEmpty() && untilNanos.getOrDefault(node, Long.MIN_VALUE) > context.now();
    }

    void add(NodeId node, long durationNanos) {
        untilNanos.remove(node);
        if (untilNanos.size() >= BLOCKED_PER_CANDIDATE * AttachSettings.CANDIDATE_LIMIT) {
            untilNanos.remove(untilNanos.keySet().iterator().next());
        }
        untilNanos.put(node, context.now() + durationNanos);
    }

    void dropExpired() {
        if (!untilNanos.isEmpty()) {
            untilNanos.values().removeIf(until -> until <= context.now());
        }
    }
}
