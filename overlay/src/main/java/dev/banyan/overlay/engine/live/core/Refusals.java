package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the refusals in this node's subtree. A refusal states that a member may be subscribed to a topic that one of
 * its ancestors has refused because that ancestor has reached its {@link TopicBudget}.
 *
 * <p>The root never learns of such a subscription, so each node reports the refusals to its parent instead. The topic's
 * acknowledgements then list the member as demoted. If there are more than {@link #REFUSALS_MAX} refusals, each member
 * is reported only once, as refused for every topic; members beyond that limit are not reported.
 */
final class Refusals {
    private static final int REFUSALS_MAX = 1024;

    /**
     * Stands for every topic. Applications cannot use this name, but it passes the validation of topic names in frames.
     */
    private static final String ANY_TOPIC = TopicFilter.INTERNAL_PREFIX + ">";

    record Refusal(String topic, NodeId member) {}

    private final LiveState state;
    private final LiveRoster roster;
    private Set<Refusal> current = new LinkedHashSet<>();
    private boolean stale;
    private boolean changedSinceReport;

    Refusals(LiveState state, LiveRoster roster) {
        this.state = state;
        this.roster = roster;
    }

    /** Marks the refusals for recomputation after links, members or topics have changed. */
    void invalidate() {
        stale = true;
    }

    void onRefusedMessage(PeerLink child, RecoveryMessage.Refused message) {
        Refusal refusal = new Refusal(message.topic(), message.member());
        if (!message.on()) {
            child.reportedRefusals.remove(refusal);
        } else if (child.reportedRefusals.size() < 2 * REFUSALS_MAX) {
            // Twice the limit, because a child sends additions before withdrawals.
            child.reportedRefusals.add(refusal);
        }
        invalidate();
    }

    List<NodeId> refusedMembers(String topic) {
        refresh();
        if (current.isEmpty()) {
            return List.of();
        }
        return current.stream()
                .filter(refusal ->
                        refusal.topic().equals(topic) || refusal.topic().equals(ANY_TOPIC))
                .map(Refusal::member)
                .toList();
    }

    boolean hasUnreportedChanges() {
        refresh();
        return changedSinceReport;
    }

    /**
     * Sends to the parent, in this order, the new refusals, the report, and the withdrawn refusals. This order ensures that
     * the root always either knows of a member's refusal or counts the member as a subscriber.
     */
    void sendWithReport(LiveFrame.Report report, PeerLink parent) {
        refresh();
        changedSinceReport = false;
        for (Refusal refusal : current) {
            if (parent.reportedRefusals.add(refusal)) {
                state.send(parent, new RecoveryMessage.Refused(refusal.topic(), refusal.member(), true));
            }
        }
        state.send(parent, report);
        for (Refusal refusal : parent.reportedRefusals) {
            if (!current.contains(refusal)) {
                state.send(parent, new RecoveryMessage.Refused(refusal.topic(), refusal.member(), false));
            }
        }
        parent.reportedRefusals.retainAll(current);
    }

    private void refresh() {
        if (!stale) {
            return;
        }
        stale = false;
        Set<Refusal> next = collect(false, REFUSALS_MAX + 1);
        if (next.size() > REFUSALS_MAX) {
            next = collect(true, REFUSALS_MAX);
        }
        changedSinceReport |= !next.equals(current);
        current = next;
    }

    private Set<Refusal> collect(boolean collapseTopics, int max) {
        Set<Refusal> found = new LinkedHashSet<>();
        for (PeerLink link : state.links.values()) {
            if (link.isChild() && (!link.reportedRefusals.isEmpty() || link.hasRefusedTopics())) {
                refusalsBelow(link, collapseTopics)
                        .takeWhile(_ -> found.size() < max)
                        .forEach(found::add);
            }
        }
        return found;
    }

    /**
     * Returns the refusals in a child's subtree. A child reports how many members subscribe, not which, so each topic
     * that this node refuses yields a refusal for every member of that subtree.
     */
    private Stream<Refusal> refusalsBelow(PeerLink child, boolean collapseTopics) {
        List<NodeId> members = child.hasRefusedTopics() ? roster.subtreeOf(child.peer) : List.of();
        Collection<String> topics =
                collapseTopics || child.hasForgottenRefusals ? List.of(ANY_TOPIC) : child.refusedTopics.keySet();
        return Stream.concat(
                child.reportedRefusals.stream()
                        .map(reported -> collapseTopics ? new Refusal(ANY_TOPIC, reported.member()) : reported),
                members.stream().flatMap(member -> topics.stream().map(topic -> new Refusal(topic, member))));
    }
}
