package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Pushes chunks to downstream peers, and sends requested chunks to any peer. Three limits apply: the peer's credit,
 * {@link TransferSettings#unsentChunksLimit}, and the cross-site {@link SiteAllowance}. Links are served independently, so a slow
 * peer blocks no other, except that {@link EvenStripes} paces the stripes at the source.
 */
final class Pusher {
    private final TransferState state;
    private final EvenStripes even;

    Pusher(TransferState state) {
        this.state = state;
        this.even = new EvenStripes(state);
    }

    /** Sends as many chunks on each link as the limits allow. */
    void update() {
        if (!state.header.kind().sendsChunks()) {
            return;
        }
        even.update();
        int limit;
        do {
            limit = even.limit();
            for (BulkPeer link : state.links.values()) {
                if (!state.outbound.appliesTo(link)) {
                    pump(link);
                }
            }
            state.outbound.linksInTurn().forEach(this::pump);
            even.update();
        } while (even.limit() > limit);
        long waitingBytes = 0;
        for (BulkPeer link : state.outbound.linksInTurn()) {
            waitingBytes += sendableBytes(link.downstream);
        }
        state.outbound.need(waitingBytes);
    }

    private long sendableBytes(Downstream downstream) {
        return Math.min(
                downstream.grantBytes() - downstream.sentBytes(),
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
    void verified(int index, int from) {
        BulkPeer sender = state.links.get(from);
        if (state.isSource || (sender != null && sender.toSource)) {
            state.fresh.add(index);
        }
        for (BulkPeer link : state.links.values()) {
            if (link.mapReceived && !link.peerHas.get(index)) {
                link.downstream.add(index);
            }
            if (!state.pureRelay && link.number != from) {
                link.unreported.set(index);
            }
        }
    }

    long nextWakeNanos() {
        return even.nextWakeNanos();
    }

    private void pump(BulkPeer link) {
        Downstream downstream = link.downstream;
        while (link.mapReceived && state.load.hasRoom(link)) {
            int index = downstream.next(even.limit());
            if (index < 0) {
                return;
            }
            // Send the pages even without credit: the peer needs them to find out which chunks it already has on disk.
            int page = state.header.pageOf(index);
            state.sendPages(link, page, Math.min(page + state.pagesAhead(), state.header.pageCount()));
            int bytes = state.header.chunkLength(index);
            if (!downstream.maySend(bytes) || !state.outbound.spend(link, bytes)) {
                return;
            }
            state.sendChunk(link, index);
        }
    }
}
