package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Pushes chunks to the peers that have subscribed to them by making this node their {@linkplain BulkFrame.Upstream
 * upstream}, and sends requested chunks to any peer. Three limits apply: the flow-control {@link Credit} that the peer
 * has granted, {@code unsentChunksLimit}, and the budget for traffic to other sites ({@link
 * SiteAllowance}). Links are served independently, so a slow peer blocks no other.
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
     * Queues a verified chunk for the peers that lack it. Also schedules a report that this node has the chunk, unless
     * this node cannot store the file and only forwards chunks from memory ({@link PureRelay}). The report goes to
     * every peer except the one that delivered the chunk. A peer that already has the chunk needs the report too,
     * because it would otherwise push the chunk if it became this node's upstream.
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
                link.news.set(index);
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
            // The peer verifies chunks against digests, which are sent in groups called pages. Send the pages even
            // without credit, because the peer needs them to find out which chunks it already has on disk.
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
