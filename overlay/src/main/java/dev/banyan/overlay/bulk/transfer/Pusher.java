package dev.banyan.overlay.bulk.transfer;

/**
 * Sends chunks to peers: to those that take this node as upstream what they lack, to any what it asks for; within the
 * peer's grant, {@code unsent-chunks-limit} and the {@link SiteAllowance}. Each link is served by itself, so a slow peer gates nobody.
 */
final class Pusher {
    private final TransferState state;
    private final EvenStripes even;

    Pusher(TransferState state) {
        this.state = state;
        this.even = new EvenStripes(state);
    }

    /** Sends to all links what can be sent. */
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
     * A chunk is verified here: it goes to whoever lacks it. All others are to know of it too, also those that have it,
     * or they would push it when they become the upstream.
     *
     * @param from the link it came over, which knows; a number of no link if it was not received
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
            // Also to a peer that takes no chunks: it may have them, and finds that out by these.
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
