package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.LiveInspection;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamStatus;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks receipts, which tell a publisher that the subscribers have a message. When a message is published with a
 * request for a receipt, the ledger records the subscribers whose acknowledgements the root must wait for. By the time
 * of the receipt, each of them must have the message or be listed in the receipt as departed. A subscriber is exempt if
 * it has since crashed or unsubscribed, or if it has archived the stream because the stream ended. All subscribers are
 * exempt if the receipt's {@link LiveEffect.ReceiptReady#sameRoot} is false. A receipt must never count more members
 * than have ever subscribed to the topic.
 */
final class ReceiptLedger {
    private record Message(StreamId stream, long number) implements Comparable<Message> {
        @Override
        public int compareTo(Message other) {
            int byStream = stream.compareTo(other.stream);
            return byStream != 0 ? byStream : Long.compare(number, other.number);
        }
    }

    /**
     * @param end the stream offset at which the message ends
     * @param membersByRoot the subscribers that must have the message, for each node that the publisher may regard as
     *     the root: the root of its tree, and the root that last sent it low watermarks. The two differ after a root change
     */
    private record Expected(long end, Map<NodeId, List<NodeId>> membersByRoot) {}

    private final WorkloadGroup group;
    private final TreeMap<Message, Expected> expected = new TreeMap<>();

    /** The topics and patterns ({@link TopicFilter} keys) to which each node index has ever subscribed, even before a restart. */
    private final TreeMap<Integer, TreeSet<String>> subscriptionsByNode = new TreeMap<>();

    private Optional<String> violation = Optional.empty();

    ReceiptLedger(WorkloadGroup group) {
        this.group = group;
    }

    void subscribed(int nodeIndex, String key) {
        subscriptionsByNode.computeIfAbsent(nodeIndex, _ -> new TreeSet<>()).add(key);
    }

    private long subscriberCount(String topic) {
        return subscriptionsByNode.values().stream()
                .filter(keys -> keys.stream().anyMatch(key -> TopicFilter.selects(key, topic)))
                .count();
    }

    /** Records the members that must receive a new message: the ready subscribers that the root knows and waits for. */
    void published(StreamId stream, long number, long end) {
        Map<NodeId, List<NodeId>> membersByRoot = new TreeMap<>();
        group.node(stream.publisher()).stream()
                .map(publisher -> Workloads.of(publisher).live().inspection())
                .flatMap(inspection ->
                        Stream.concat(inspection.watermarkRoot().stream(), inspection.treeRoot().stream()))
                .forEach(root -> membersByRoot.computeIfAbsent(root, id -> membersAwaitedBy(id, stream)));
        expected.put(new Message(stream, number), new Expected(end, membersByRoot));
    }

    private List<NodeId> membersAwaitedBy(NodeId rootId, StreamId stream) {
        List<NodeId> members = new ArrayList<>();
        Optional<SimNode> root = group.node(rootId);
        for (SimNode node : group.alive()) {
            boolean isKnownToRoot = root.isPresent()
                    && Workloads.of(root.get()).live().inspection().isInSubtree(node.id());
            if (isKnownToRoot
                    && Workloads.of(node).isReadyFor(stream.topic())
                    && isAwaitedAlongPath(root.get(), stream, node.id())) {
                members.add(node.id());
            }
        }
        return members;
    }

    /**
     * Whether every node on the known path from the root to the member waits for that member. A node does not wait if its
     * child on that path has not requested the topic, or is excluded.
     */
    private boolean isAwaitedAlongPath(SimNode root, StreamId stream, NodeId member) {
        if (Workloads.of(root).live().inspection().wasExcludedWhenCutOff(stream, member)) {
            return false;
        }
        SimNode at = root;
        for (int steps = 0; steps < group.indexBound() && !at.id().equals(member); steps++) {
            LiveInspection inspection = Workloads.of(at).live().inspection();
            Optional<NodeId> child = inspection.childTowards(member);
            if (child.isEmpty()) {
                return true;
            }
            if (!inspection.hasChildRequested(stream.topic(), child.get())
                    || inspection.isExcluded(stream, child.get())) {
                return false;
            }
            Optional<SimNode> next = group.node(child.get());
            if (next.isEmpty()) {
                return true;
            }
            at = next.get();
        }
        return true;
    }

    void checkReceipt(LiveEffect.ReceiptReady receipt) {
        Expected expectation = expected.remove(new Message(receipt.stream(), receipt.number()));
        if (expectation == null) {
            violation = Optional.of("unrequested or duplicate acknowledgement: " + receipt);
            return;
        }
        long subscribers = subscriberCount(receipt.stream().topic());
        if (receipt.members() > subscribers && violation.isEmpty()) {
            violation = Optional.of(receipt + " although only " + subscribers + " nodes have subscribed");
        }
        if (!receipt.sameRoot()) {
            return;
        }
        List<NodeId> departed =
                receipt.departed().stream().map(Departed::member).toList();
        Optional<List<NodeId>> awaited = group.node(receipt.stream().publisher())
                .flatMap(
                        publisher -> Workloads.of(publisher).live().inspection().watermarkRoot())
                .map(expectation.membersByRoot()::get);
        if (awaited.isEmpty() && violation.isEmpty()) {
            violation = Optional.of(receipt + " although its root is not one of "
                    + expectation.membersByRoot().keySet());
        }
        for (NodeId member : awaited.orElse(List.of())) {
            group.node(member).filter(_ -> !departed.contains(member)).ifPresent(node -> {
                StreamStatus status = Workloads.of(node).live().inspection().status(receipt.stream());
                boolean isSubscribed =
                        Workloads.of(node).isReadyFor(receipt.stream().topic());
                boolean hasMessage = status == null
                        ? Workloads.of(node).live().inspection().isArchived(receipt.stream())
                        : status.logEnd() >= expectation.end();
                // A member that has unsubscribed in the meantime need not have the message.
                if (isSubscribed && !hasMessage && violation.isEmpty()) {
                    violation = Optional.of(receipt + " although " + member + " has " + status);
                }
            });
        }
    }

    /** Describes an incorrect receipt; empty if all were correct. */
    Optional<String> violation() {
        return violation;
    }
}
