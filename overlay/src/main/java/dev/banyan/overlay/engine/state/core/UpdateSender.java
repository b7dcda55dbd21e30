package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import dev.banyan.tree.protocol.WireBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/** Sends each neighbour its pending entries and presences, in batches and under flow control. */
final class UpdateSender {
    /** The pause after a neighbour's queue has been emptied, during which changes of one value coalesce. */
    static final long INTERVAL_NANOS = 50_000_000L;

    /** The pause while this node is short of CPU time. In a mass join, each join would otherwise cost every member a message. */
    private static final long STARVED_INTERVAL_NANOS = 1_000_000_000L;
    /** The maximum number of unacknowledged batches on a link. The limit leaves room for the link's other traffic. */
    private static final int UNACKNOWLEDGED_MAX = 4;

    private final Replica replica;
    private final OwnEntries ownEntries;
    private final Collection<Neighbour> neighbours;
    private final int batchBytes;
    private final StateActions actions;
    private boolean cpuStarved;

    UpdateSender(
            Replica replica,
            OwnEntries ownEntries,
            Collection<Neighbour> neighbours,
            int batchBytes,
            StateActions actions) {
        this.replica = replica;
        this.ownEntries = ownEntries;
        this.neighbours = neighbours;
        this.batchBytes = batchBytes;
        this.actions = actions;
    }

    void setCpuStarved(boolean nowStarved) {
        cpuStarved = nowStarved;
    }

    long intervalNanos() {
        return cpuStarved ? STARVED_INTERVAL_NANOS : INTERVAL_NANOS;
    }

    void onBatchAcknowledged(Neighbour neighbour) {
        neighbour.unacknowledgedBatches = Math.max(0, neighbour.unacknowledgedBatches - 1);
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (Neighbour neighbour : neighbours) {
            next = canSendBatchTo(neighbour) ? Math.min(next, neighbour.earliestSendNanos) : next;
        }
        return next;
    }

    private static boolean canSendBatchTo(Neighbour neighbour) {
        return !neighbour.keysToSend.isEmpty() && neighbour.unacknowledgedBatches < UNACKNOWLEDGED_MAX;
    }

    /** Sends only the batches that flow control and each neighbour's pause allow now. */
    void flush(long nowNanos) {
        for (Neighbour neighbour : neighbours) {
            while (canSendBatchTo(neighbour) && neighbour.earliestSendNanos <= nowNanos) {
                sendBatch(nowNanos, neighbour);
            }
        }
    }

    void flushWithoutPause(long nowNanos) {
        neighbours.forEach(neighbour -> neighbour.earliestSendNanos = Math.min(neighbour.earliestSendNanos, nowNanos));
        flush(nowNanos);
    }

    /** Sends one batch. An entry that exceeds {@link #batchBytes} is sent alone. */
    private void sendBatch(long nowNanos, Neighbour neighbour) {
        List<Presence> presences = new ArrayList<>();
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        while (!neighbour.keysToSend.isEmpty() && bytes < batchBytes) {
            Key key = neighbour.keysToSend.iterator().next();
            Entry entry = key.isPresence() ? null : replica.entries.get(key.owner(), key.table());
            Presence presence =
                    key.isPresence() ? replica.presences.getWithRemainingGrace(key.owner(), nowNanos) : null;
            if (entry != null) {
                entry = ownEntries.signIfNeeded(nowNanos, entry);
                if (bytes > 0 && bytes + entry.bytesWithSeal() > batchBytes) {
                    break;
                }
                Entry sent = neighbour.sentSeals.abbreviate(entry);
                entries.add(sent);
                bytes += sent.bytesWithSeal();
            } else if (presence != null) {
                presences.add(presence);
                bytes += Key.OVERHEAD_BYTES + WireBytes.of(presence.owner());
            }
            neighbour.keysToSend.remove(key);
        }
        boolean more = !neighbour.keysToSend.isEmpty();
        if (more) {
            neighbour.unacknowledgedBatches++;
        } else {
            neighbour.earliestSendNanos = nowNanos + intervalNanos();
            // Replace the empty set to free its table, which never shrinks and may have held every key.
            neighbour.keysToSend = new LinkedHashSet<>();
        }
        if (more || !presences.isEmpty() || !entries.isEmpty()) {
            actions.send(neighbour.link, new StateMessage.Changes(presences, entries, more));
        }
    }
}
