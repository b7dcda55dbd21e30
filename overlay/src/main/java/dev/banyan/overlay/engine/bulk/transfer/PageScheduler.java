package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Schedules the computation of digest pages at the source, one at a time. The computation stays
 * {@link TransferState#pagesAhead} pages ahead of the chunks that the source sends. It runs further ahead if a
 * recipient asks for pages before their chunks ({@link EarlyPages}).
 */
final class PageScheduler {
    private final TransferState state;
    private final EarlyPages earlyPages;
    private int nextPage;
    private boolean computing;

    PageScheduler(TransferState state, EarlyPages earlyPages) {
        this.state = state;
        this.earlyPages = earlyPages;
    }

    /** Records a computed page. Returns false, without effect, unless it is the page that was requested. */
    boolean recordComputed(int page) {
        boolean expected = computing && page == nextPage;
        if (expected) {
            computing = false;
            nextPage++;
        }
        return expected;
    }

    /** Starts computing the next page, if it is due. */
    void update() {
        if (state.isSource && !computing && nextPage < state.header.pageCount() && isDue()) {
            computing = true;
            state.emit(new TransferEffect.MakePage(nextPage));
        }
    }

    private boolean isDue() {
        return nextPage < state.pagesAhead()
                || nextPage < earlyPages.wantedCount()
                || (state.fresh.isDealing() && state.fresh.count() < state.pagesAhead() * state.header.chunksPerPage())
                || state.links.values().stream().anyMatch(this::needsPage);
    }

    /**
     * Whether the peer needs another page. The source can offer only the chunks whose page has been computed. The peer
     * needs a page if the source sends it chunks, and the chunks left to send fill fewer than {@link
     * TransferState#pagesAhead} pages. The peer also needs a page if it stores the file and already has every chunk that the
     * source can offer. That applies even if the peer gets its chunks from other members, because it can switch to the
     * source only if the source has more chunks to offer.
     */
    private boolean needsPage(BulkPeer peer) {
        boolean isRunningOut = peer.downstream.isPushing()
                && peer.downstream.toPushCount() < state.pagesAhead() * state.header.chunksPerPage();
        return isRunningOut || (peer.haveMapReceived && !peer.pureRelay && peer.downstream.isEmpty());
    }
}
