package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Completes the acknowledgements (receipts) that local publishers have requested, once the low watermark passes their messages. */
final class Receipts {
    private static final class PendingReceipt {
        final long messageNumber;
        final long endOffset;
        final LinkedHashSet<Departed> departed = new LinkedHashSet<>(0);
        /** Whether the same root has computed all low watermarks since the receipt was requested. */
        boolean sameRoot;

        /**
         * Non-null only if, when the receipt was requested, this node knew the root of the tree but had received no low
         * watermark for the stream. Cleared at the next change of term.
         */
        @Nullable
        FirstTerm firstTerm;

        /**
         * Whether a subscriber may have been lost since the receipt was requested: the subscriber count fell or was
         * unknown, or a member was already disconnected at the time of the request.
         */
        boolean mayLackSubscriber;

        PendingReceipt(long messageNumber, long endOffset, boolean rootKnown) {
            this.messageNumber = messageNumber;
            this.endOffset = endOffset;
            this.sameRoot = rootKnown;
        }

        /**
         * Returns the departed members. Omits the {@code GONE} ones if the root is the same and no subscriber can have
         * been lost, because in that case they were not subscribers.
         */
        List<Departed> departedSubscribers() {
            return departed.stream()
                    .filter(departure -> departure.cause() != Departed.Cause.GONE || mayLackSubscriber || !sameRoot)
                    .toList();
        }
    }

    /**
     * The conditions under which the next {@link RootTerm} does not count as a change of root for a receipt. Terms arrive
     * only with low watermarks. Before a stream's first watermark, this node may therefore know no term or an outdated
     * one, although the root has not changed.
     *
     * @param root the root of the tree when the receipt was requested; the new term must be from this root
     * @param untilNanos the time before which the new term must arrive. A new root waits for a grace period before it
     *     advances any low watermark, so a node that became the root after the request cannot advance one before this time
     */
    private record FirstTerm(NodeId root, long untilNanos) {}

    /** The members that were reported as demoted while the stream's log ended at the offset {@code end}. */
    private record Demotions(long end, LinkedHashSet<Departed> members) {}

    private final LiveState state;
    /**
     * The latest demotions of each stream, for a receipt that is requested after the watermark has passed its message.
     */
    private final TreeMap<StreamId, Demotions> lastDemotions = new TreeMap<>();

    private final TreeMap<StreamId, Deque<PendingReceipt>> waiting = new TreeMap<>();
    private final TreeMap<StreamId, Integer> reportedSubscriberCounts = new TreeMap<>();

    Receipts(LiveState state) {
        this.state = state;
    }

    void onRequested(StreamState stream, long messageNumber, long endOffset) {
        StreamId id = stream.id;
        Deque<PendingReceipt> queue = waiting.computeIfAbsent(id, _ -> new ArrayDeque<>());
        if (queue.size() >= state.settings.receiptLimit()) {
            state.reportLimitReached("acknowledgement of message " + messageNumber + " of " + id, "receipt-limit");
        } else {
            PendingReceipt receipt = new PendingReceipt(messageNumber, endOffset, state.term != null);
            if (stream.rootFloor == 0 && state.treeRoot != null) {
                receipt.firstTerm = new FirstTerm(
                        state.treeRoot,
                        state.nowNanos + state.settings.orphanGrace().toNanos());
            }
            Demotions demotions = lastDemotions.get(id);
            if (demotions != null && endOffset <= demotions.end()) {
                receipt.departed.addAll(demotions.members());
            }
            receipt.mayLackSubscriber = stream.frozen;
            queue.add(receipt);
            lowWatermarkChanged(stream);
        }
    }

    void onDeparted(List<Departed> members) {
        for (Departed member : members) {
            if (member.stream().isEmpty()) {
                waiting.values().forEach(queue -> addToAll(member, queue));
                waiting.keySet().stream()
                        .filter(id -> reportedSubscriberCounts.getOrDefault(id, 0) == 0)
                        .forEach(this::markMayLackSubscriber);
                continue;
            }
            StreamState stream = state.streams.get(member.stream().get());
            if (stream != null && stream.local) {
                recordDemotion(member, stream);
            }
        }
    }

    private void markMayLackSubscriber(StreamId id) {
        Deque<PendingReceipt> queue = waiting.get(id);
        if (queue != null) {
            queue.forEach(receipt -> receipt.mayLackSubscriber = true);
        }
    }

    private void recordDemotion(Departed member, StreamState stream) {
        Demotions demotions = lastDemotions.get(stream.id);
        if (demotions == null || demotions.end() != stream.logEnd) {
            demotions = new Demotions(stream.logEnd, new LinkedHashSet<>());
            lastDemotions.put(stream.id, demotions);
        }
        addWithinLimit(member, demotions.members());
        Deque<PendingReceipt> queue = waiting.get(stream.id);
        if (queue != null) {
            addToAll(member, queue);
        }
    }

    private void addToAll(Departed member, Deque<PendingReceipt> queue) {
        queue.forEach(receipt -> addWithinLimit(member, receipt.departed));
    }

    private void addWithinLimit(Departed member, Set<Departed> members) {
        if (members.size() < state.settings.departedLimit()) {
            members.add(member);
        }
    }

    /**
     * Marks the pending receipts as affected by a change of root, even if the former root later returns. A receipt is
     * exempt if the new term meets the conditions of its {@link FirstTerm} and the tree still has the same root.
     */
    void termChanged(RootTerm term) {
        for (Deque<PendingReceipt> queue : waiting.values()) {
            for (PendingReceipt receipt : queue) {
                FirstTerm first = receipt.firstTerm;
                receipt.firstTerm = null;
                receipt.sameRoot = first != null
                        && first.root().equals(term.root())
                        && first.root().equals(state.treeRoot)
                        && state.nowNanos < first.untilNanos();
            }
        }
    }

    void lowWatermarkChanged(StreamState stream) {
        if (!stream.local) {
            return;
        }
        if (stream.subscriberCount < reportedSubscriberCounts.getOrDefault(stream.id, 0)) {
            markMayLackSubscriber(stream.id);
        }
        Deque<PendingReceipt> queue = waiting.get(stream.id);
        while (queue != null && !queue.isEmpty() && queue.peek().endOffset <= stream.rootFloor) {
            PendingReceipt done = queue.remove();
            state.emit(new LiveEffect.ReceiptReady(
                    stream.id,
                    done.messageNumber,
                    stream.subscriberCount,
                    done.departedSubscribers(),
                    done.sameRoot,
                    state.isPartitioned()));
        }
        if (reportedSubscriberCounts.getOrDefault(stream.id, 0) != stream.subscriberCount) {
            reportedSubscriberCounts.put(stream.id, stream.subscriberCount);
            state.emit(new LiveEffect.SubscriberCountChanged(stream.id, stream.subscriberCount));
        }
    }

    /** Drops the receipts of a publisher that has failed before its stream started. */
    void forget(StreamId id) {
        waiting.remove(id);
    }

    /** Completes the receipts that the stream's final low watermark covers. If others remain, fails the publisher. */
    void onStreamArchived(StreamState stream) {
        Deque<PendingReceipt> queue = waiting.remove(stream.id);
        RecoveryMessage.Acknowledged finalWatermark = stream.finalWatermark;
        while (queue != null
                && finalWatermark != null
                && !queue.isEmpty()
                && queue.peek().endOffset <= finalWatermark.offset()) {
            PendingReceipt done = queue.remove();
            // Pass sameRoot = false. The watermark may come from another root, whose list of evicted members this node
            // has not received.
            state.emit(new LiveEffect.ReceiptReady(
                    stream.id,
                    done.messageNumber,
                    finalWatermark.members(),
                    List.copyOf(done.departed),
                    false,
                    state.isPartitioned()));
        }
        if (queue != null && !queue.isEmpty()) {
            state.emit(new LiveEffect.PublisherFailed(
                    stream.id,
                    "the acknowledgement of message " + queue.peek().messageNumber
                            + " was lost, as can happen while the tree changes; the message may have been delivered"));
        }
        reportedSubscriberCounts.remove(stream.id);
        lastDemotions.remove(stream.id);
    }
}
