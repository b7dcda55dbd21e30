package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Sends low-priority chunks with the uplink capacity that the pushed stripes leave unused.
 *
 * <p>Low-priority chunks are those that peers pull, and those that the source <em>deals</em>: sends to any relay,
 * regardless of the plan. Dealt chunks are <em>fresh</em>: no other relay in the site has them ({@link FreshChunks}). A
 * pull that cannot be served soon is declined, so that the peer can ask another member without receiving the chunk
 * twice.
 */
record LowPrioritySender(TransferState state) {
    /** How long a pull can wait in the queue before it is declined. */
    static final long PULL_TIMEOUT_NANOS = 500_000_000;

    /** The {@link #weight} of a link that carries pushed stripes or dealt chunks. */
    private static final int PLANNED_WEIGHT = 16;

    /**
     * The {@link #weight} of a link to a straggler (a peer with far fewer chunks than the others), and of a link to a
     * peer with spare upload capacity relative to one without. Applies only while this node is itself saturated.
     */
    private static final int PREFERRED_WEIGHT = 3;

    /** Declines the pulls that cannot be served, and sends as many chunks as capacity allows. */
    void update() {
        List<BulkPeer> waiting = new ArrayList<>(0);
        for (BulkPeer link : state.links.values()) {
            if (!link.pullQueue.isEmpty()) {
                declineUnservable(link);
            }
            if (hasWork(link)) {
                waiting.add(link);
            }
        }
        while (!waiting.isEmpty()) {
            BulkPeer link = Collections.min(waiting, this::compareUrgency);
            if (!maySendNow(link) || !sendNext(link) || !hasWork(link)) {
                waiting.remove(link);
            }
        }
    }

    private boolean hasWork(BulkPeer link) {
        return (!link.pullQueue.isEmpty() || state.fresh.dealsTo(link)) && state.load.hasRoom(link);
    }

    private void declineUnservable(BulkPeer link) {
        boolean serves = state.servesPullsOf(link);
        List<Integer> declined = new ArrayList<>(0);
        link.pullQueue.forEach((index, deadlineNanos) -> {
            if (!serves
                    || deadlineNanos <= state.nowNanos
                    || link.peerHas.get(index)
                    || !state.chunks.isVerified(index)) {
                declined.add(index);
            }
        });
        if (!declined.isEmpty()) {
            declined.forEach(link.pullQueue::remove);
            Collections.sort(declined);
            state.send(link, new BulkFrame.Decline(declined));
        }
    }

    /**
     * Orders the links for service. A link that would send a fresh chunk to a peer that can forward the chunk comes first. The
     * second criterion prefers peers that have spare capacity for forwarding and, unless the chunk is fresh, peers that
     * have far fewer chunks than the others. Among equals, the peer with the fewest chunks is served first.
     */
    private int compareUrgency(BulkPeer one, BulkPeer other) {
        int byRank = Integer.compare(rank(one), rank(other));
        return byRank != 0
                ? byRank
                : Integer.compare(
                        one.load.peerChunkCount + one.load.sentInPeriod,
                        other.load.peerChunkCount + other.load.sentInPeriod);
    }

    private int rank(BulkPeer link) {
        boolean isFresh = link.pullQueue.isEmpty() ? !link.status.backlogged() : state.fresh.has(nextPull(link));
        boolean isPreferred =
                (link.servesPulls() && !link.status.saturated()) || (link.load.peerIsStraggler && !isFresh);
        return (isFresh && link.servesPulls() ? 0 : 2) + (isPreferred ? 0 : 1);
    }

    /** Returns the oldest pull of a fresh chunk, or else the oldest pull. */
    private int nextPull(BulkPeer link) {
        if (!state.fresh.isEmpty()) {
            for (int index : link.pullQueue.keySet()) {
                if (state.fresh.has(index)) {
                    return index;
                }
            }
        }
        return link.pullQueue.keySet().iterator().next();
    }

    private boolean maySendNow(BulkPeer link) {
        if (link.downstream.unsentCount() == 0 && !state.load.allowsAnotherLink()) {
            return false;
        }
        for (BulkPeer other : state.links.values()) {
            if (other.downstream.unsentCount() > 0
                    && !other.lossy
                    && link.load.yieldsTo(other.load, weight(other, link), state.nowNanos)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the intended ratio between the uplink share of {@code busy} and that of the low-priority chunks of
     * {@code link}; 0 if {@code busy} has no precedence.
     *
     * @param busy a link that has unsent chunks
     * @param link a link on which this node is about to send a low-priority chunk
     */
    private int weight(BulkPeer busy, BulkPeer link) {
        int preferredWeight = state.load.isContended() ? PREFERRED_WEIGHT : 0;
        boolean busyForwardsBetter = busy.servesPulls() && !busy.status.saturated() && link.status.saturated();
        if (awaitsFresh(link)) {
            return awaitsFresh(busy) && busyForwardsBetter ? preferredWeight : 0;
        }
        if (busy.downstream.toPushCount() > 0 || awaitsFresh(busy)) {
            return PLANNED_WEIGHT;
        }
        boolean isPreferred = (busyForwardsBetter || busy.load.peerIsStraggler) && !link.load.peerIsStraggler;
        return isPreferred && !busy.pullQueue.isEmpty() ? preferredWeight : 0;
    }

    /** Whether the source deals to the peer, the peer has no backlog, and the source does not serve its pulls. */
    private boolean awaitsFresh(BulkPeer link) {
        return state.fresh.dealsTo(link) && !link.status.backlogged() && !state.fresh.allowsPulls(link);
    }

    private boolean sendNext(BulkPeer link) {
        boolean isPull = !link.pullQueue.isEmpty();
        int index = isPull ? nextPull(link) : state.fresh.nextToDeal(link);
        if (index < 0 || (isPull && !state.servesPullsOf(link))) {
            return false;
        }
        if (isPull) {
            state.fresh.recordPulled(state.header.chunkLength(index));
        } else {
            state.fresh.recordDealt(link, state.header.chunkLength(index));
        }
        int page = state.header.pageOf(index);
        state.sendPages(link, page, page + 1);
        state.sendChunk(link, index);
        return true;
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (BulkPeer link : state.links.values()) {
            if (!link.pullQueue.isEmpty()) {
                next = Math.min(next, link.pullQueue.values().iterator().next());
            }
        }
        return next;
    }
}
