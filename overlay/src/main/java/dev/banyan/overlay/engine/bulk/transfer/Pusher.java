package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Pushes chunks to downstream peers, and sends requested chunks to any peer. Three limits apply: the peer's credit,
 * {@link TransferSettings#UNSENT_CHUNKS_LIMIT}, and the cross-site {@link SiteAllowance}. Links are served independently,
 * so a slow peer blocks no other. The exception is at the source, where {@link EvenStripes} keeps one stripe from
 * running far ahead of the others.
 */
final class Pusher {
    private final TransferState state;
    private final EvenStripes pacer;

    Pusher(TransferState state) {
        this.state = state;
        this.pacer = new EvenStripes(state);
    }

    /** Sends as many chunks on each link as the limits allow. */
    void update() {
        if (!state.header.kind().sendsChunks()) {
            return;
        }
        pacer.update();
        int limit;
        do {
            limit = pacer.pushLimit();
            for (BulkPeer link : state.links.values()) {
                if (!state.outboundAllowance.appliesTo(link)) {
                    sendQueued(link);
                }
            }
            state.outboundAllowance.linksInServiceOrder().forEach(this::sendQueued);
            pacer.update();
        } while (pacer.pushLimit() > limit);
        long waitingBytes = 0;
        for (BulkPeer link : state.outboundAllowance.linksInServiceOrder()) {
            waitingBytes += sendableBytes(link.downstream);
        }
        state.outboundAllowance.requestSlotFor(waitingBytes);
    }

    private long sendableBytes(Downstream downstream) {
        return Math.min(
                downstream.grantBytes() - downstream.spentCreditBytes(),
                state.bytesOf(downstream.dueCount(), downstream::needs));
    }

    /**
     * Queues a verified chunk for the peers that lack it. Unless this node is a pure relay, it also schedules a report
     * of the chunk to every peer except the one that delivered it. A peer that already has the chunk needs the report
     * too, because it would otherwise push the chunk if it became this node's upstream.
     *
     * @param from the number of the link that delivered the chunk; an unused link number if the chunk was not received
     *     from a peer
     */
    void queueVerified(int index, int from) {
        BulkPeer sender = state.links.get(from);
        if (state.isSource || (sender != null && sender.toSource)) {
            state.fresh.addIfFresh(index);
        }
        for (BulkPeer link : state.links.values()) {
            if (link.haveMapReceived && !link.peerHas.get(index)) {
                link.downstream.enqueue(index);
            }
            if (!state.pureRelay && link.number != from) {
                link.unreported.set(index);
            }
        }
    }

    long nextWakeNanos() {
        return pacer.nextWakeNanos();
    }

    private void sendQueued(BulkPeer link) {
        Downstream downstream = link.downstream;
        while (link.haveMapReceived && state.load.hasRoom(link)) {
            int index = downstream.nextToSend(pacer.pushLimit());
            if (index < 0) {
                return;
            }
            // Send digest pages even without credit: the peer needs them to find the chunks that it has on disk.
            int page = state.header.pageOf(index);
            state.sendPages(link, page, Math.min(page + state.pagesAhead(), state.header.pageCount()));
            int bytes = state.header.chunkLength(index);
            if (!downstream.hasCreditFor(bytes) || !state.outboundAllowance.trySpend(link, bytes)) {
                return;
            }
            state.sendChunk(link, index);
        }
    }
}
