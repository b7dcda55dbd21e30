package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Completes the receipts (acknowledgements) that local publishers have requested. A receipt is complete when the
 * stream's <em>low watermark</em> has passed the message. The root of the tree computes that watermark: it is the
 * offset up to which all subscribing members have the stream. The receipt lists the members that the root has stopped
 * waiting for in the meantime ({@link Departed}). These members have left, were <em>evicted</em> because they were
 * disconnected for too long, or were <em>demoted</em>, usually because they were too slow.
 */
final class Receipts {
    private static final class Waiting {
        final long number;
        final long end;
        final LinkedHashSet<Departed> departed = new LinkedHashSet<>(0);
        /**
         * Whether the same root has computed all low watermarks since the receipt was requested. Each watermark carries
         * a <em>term</em> ({@link RootTerm}), which identifies the root that computed it.
         */
        boolean sameRoot;

        /**
         * Non-null only if, when the receipt was requested, this node knew the root of the tree but had received no low
         * watermark for the stream. Cleared at the next change of term.
         */
        @Nullable
        FirstTerm firstTerm;

        /**
         * Whether a subscriber may have been lost since the receipt was requested: the count fell or was unknown, or a
         * member was already disconnected.
         */
        boolean mayLackSubscriber;

        Waiting(long number, long end, boolean rootKnown) {
            this.number = number;
            this.end = end;
            this.sameRoot = rootKnown;
        }

        /** Departures do not say who subscribed. A member that has gone without lowering the count did not. */
        List<Departed> departedSubscribers() {
            return departed.stream()
                    .filter(gone -> gone.cause() != Departed.Cause.GONE || mayLackSubscriber || !sameRoot)
                    .toList();
        }
    }

    /**
     * The conditions under which the next change of term does not count as a change of root for a receipt. Terms arrive
     * only with low watermarks. Before a stream's first watermark, this node may therefore know no term or an outdated
     * one, although the root has not changed.
     *
     * @param root the root of the tree when the receipt was requested; the new term must be from this root
     * @param untilNanos the time before which the new term must arrive. A new root waits for a grace period before it
     *     advances any low watermark, so a node that became the root after the request cannot do so before this time
     */
    private record FirstTerm(NodeId root, long untilNanos) {}

    /**
     * The members that were reported as demoted for a stream while the bytes published on it ended at the offset {@code
     * end}.
     */
    private record Named(long end, LinkedHashSet<Departed> members) {}

    private final LiveState state;
    /**
     * The members last reported as demoted for each stream, kept for a receipt that is requested after the low
     * watermark has passed its message.
     */
    private final TreeMap<StreamId, Named> lastNamed = new TreeMap<>();

    private final TreeMap<StreamId, Deque<Waiting>> waiting = new TreeMap<>();
    private final TreeMap<StreamId, Integer> audiencesTold = new TreeMap<>();

    Receipts(LiveState state) {
        this.state = state;
    }

    void asked(StreamId id, long number, long end) {
        StreamState stream = state.streams.get(id);
        if (stream == null || !stream.local) {
            state.emit(new LiveEffect.PublisherFailed(id, "the publisher is not open on this node"));
            return;
        }
        Deque<Waiting> line = waiting.computeIfAbsent(id, s -> new ArrayDeque<>());
        if (line.size() >= state.settings.receiptLimit()) {
            state.refuse("acknowledgement of message " + number + " of " + id, "receipt-limit");
        } else {
            Waiting receipt = new Waiting(number, end, state.term != null);
            if (stream.toldFloor == 0 && state.treeRoot != null) {
                receipt.firstTerm = new FirstTerm(
                        state.treeRoot,
                        state.nowNanos + state.settings.orphanGrace().toNanos());
            }
            Named named = lastNamed.get(id);
            if (named != null && end <= named.end()) {
                receipt.departed.addAll(named.members());
            }
            receipt.mayLackSubscriber = stream.frozen;
            line.add(receipt);
            floorChanged(stream);
        }
    }

    void departed(List<Departed> members) {
        for (Departed member : members) {
            if (member.stream().isEmpty()) {
                waiting.values().forEach(line -> name(member, line));
                waiting.keySet().stream()
                        .filter(id -> audiencesTold.getOrDefault(id, 0) == 0)
                        .forEach(this::mayLackSubscriber);
                continue;
            }
            StreamState stream = state.streams.get(member.stream().get());
            if (stream != null && stream.local) {
                demoted(member, stream);
            }
        }
    }

    private void mayLackSubscriber(StreamId id) {
        Deque<Waiting> line = waiting.get(id);
        if (line != null) {
            line.forEach(receipt -> receipt.mayLackSubscriber = true);
        }
    }

    private void demoted(Departed member, StreamState stream) {
        Named named = lastNamed.get(stream.id);
        if (named == null || named.end() != stream.have) {
            named = new Named(stream.have, new LinkedHashSet<>());
            lastNamed.put(stream.id, named);
        }
        add(member, named.members());
        Deque<Waiting> line = waiting.get(stream.id);
        if (line != null) {
            name(member, line);
        }
    }

    private void name(Departed member, Deque<Waiting> line) {
        line.forEach(receipt -> add(member, receipt.departed));
    }

    private void add(Departed member, Set<Departed> members) {
        if (members.size() < state.settings.departedLimit()) {
            members.add(member);
        }
    }

    /**
     * Marks the pending receipts as affected by a change of root, even if the former root later returns. A receipt is
     * exempt if the new term meets the conditions of its {@link FirstTerm} and the tree still has the same root.
     */
    void termChanged(RootTerm term) {
        for (Deque<Waiting> line : waiting.values()) {
            for (Waiting receipt : line) {
                FirstTerm first = receipt.firstTerm;
                receipt.firstTerm = null;
                receipt.sameRoot = first != null
                        && first.root().equals(term.root())
                        && first.root().equals(state.treeRoot)
                        && state.nowNanos < first.untilNanos();
            }
        }
    }

    void floorChanged(StreamState stream) {
        if (!stream.local) {
            return;
        }
        if (stream.members < audiencesTold.getOrDefault(stream.id, 0)) {
            mayLackSubscriber(stream.id);
        }
        Deque<Waiting> line = waiting.get(stream.id);
        while (line != null && !line.isEmpty() && line.peek().end <= stream.toldFloor) {
            Waiting done = line.remove();
            state.emit(new LiveEffect.ReceiptReady(
                    stream.id,
                    done.number,
                    stream.members,
                    done.departedSubscribers(),
                    done.sameRoot,
                    state.isPartitioned()));
        }
        if (audiencesTold.getOrDefault(stream.id, 0) != stream.members) {
            audiencesTold.put(stream.id, stream.members);
            state.emit(new LiveEffect.AudienceChanged(stream.id, stream.members));
        }
    }

    /**
     * Completes the receipts of an ended stream that this node is removing from its active streams, if the stream's
     * final low watermark has passed their messages. If any other receipt remains, the publisher fails.
     */
    void forget(StreamState stream) {
        Deque<Waiting> line = waiting.remove(stream.id);
        RecoveryMessage.Acknowledged last = stream.acknowledged;
        while (line != null && last != null && !line.isEmpty() && line.peek().end <= last.offset()) {
            Waiting done = line.remove();
            // Pass sameRoot = false. The watermark may come from another root, whose list of evicted members this node
            // has not received.
            state.emit(new LiveEffect.ReceiptReady(
                    stream.id, done.number, last.members(), List.copyOf(done.departed), false, state.isPartitioned()));
        }
        if (line != null && !line.isEmpty()) {
            state.emit(new LiveEffect.PublisherFailed(
                    stream.id,
                    "the acknowledgement of message " + line.peek().number
                            + " was lost, as can happen while the tree changes; the message may have been delivered"));
        }
        audiencesTold.remove(stream.id);
        lastNamed.remove(stream.id);
    }
}
