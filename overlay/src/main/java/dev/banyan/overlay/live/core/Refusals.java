package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The members below this node whose topics were refused at a topic limit. Their subscriptions do not reach the root, so the
 * refusals are reported instead, and the root names these members in the topic's acknowledgements.
 */
final class Refusals {
    private static final int REFUSALS_MAX = 1024;

    record Refusal(String topic, NodeId member) {}

    private final LiveState state;
    private final LiveRoster roster;
    private Set<Refusal> current = new LinkedHashSet<>();
    private boolean stale;
    private boolean news;

    Refusals(LiveState state, LiveRoster roster) {
        this.state = state;
        this.roster = roster;
    }

    /** Links, members or topics have changed. */
    void invalidate() {
        stale = true;
    }

    void told(PeerLink child, RecoveryMessage.Refused message) {
        Refusal refusal = new Refusal(message.topic(), message.member());
        if (!message.on()) {
            child.refusals.remove(refusal);
        } else if (child.refusals.size() < 2 * REFUSALS_MAX) {
            // A child sends additions before withdrawals, so it can briefly exceed its own limit.
            child.refusals.add(refusal);
        }
        invalidate();
    }

    List<NodeId> members(String topic) {
        refresh();
        if (current.isEmpty()) {
            return List.of();
        }
        return current.stream()
                .filter(refusal -> refusal.topic().equals(topic))
                .map(Refusal::member)
                .toList();
    }

    boolean hasNews() {
        refresh();
        return news;
    }

    /** Sends additions before the report and withdrawals after it, so that a member is always named or counted. */
    void sendWith(LiveFrame.Report report, PeerLink parent) {
        refresh();
        news = false;
        for (Refusal refusal : current) {
            if (parent.refusals.add(refusal)) {
                state.send(parent, new RecoveryMessage.Refused(refusal.topic(), refusal.member(), true));
            }
        }
        state.send(parent, report);
        for (Refusal refusal : parent.refusals) {
            if (!current.contains(refusal)) {
                state.send(parent, new RecoveryMessage.Refused(refusal.topic(), refusal.member(), false));
            }
        }
        parent.refusals.retainAll(current);
    }

    private void refresh() {
        if (!stale) {
            return;
        }
        stale = false;
        Set<Refusal> next = new LinkedHashSet<>();
        for (PeerLink link : state.links.values()) {
            if (link.isChild() && !(link.refusals.isEmpty() && link.refusedTopics.isEmpty())) {
                collect(link, next);
            }
        }
        news |= !next.equals(current);
        current = next;
    }

    /** A child reports how many members subscribe, not which, so a refusal applies to its whole subtree. */
    private void collect(PeerLink child, Set<Refusal> into) {
        child.refusals.stream().limit(REFUSALS_MAX - into.size()).forEach(into::add);
        List<NodeId> members = child.refusedTopics.isEmpty() ? List.of() : roster.coveredBy(child.peer);
        members.stream()
                .flatMap(member -> child.refusedTopics.keySet().stream().map(topic -> new Refusal(topic, member)))
                .limit(REFUSALS_MAX - into.size())
                .forEach(into::add);
    }
}
