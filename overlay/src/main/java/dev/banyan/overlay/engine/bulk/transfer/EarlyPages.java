package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Obtains digest pages long before their chunks arrive, so that this node or a peer can search a previous version of
 * the file for those chunks. The request is forwarded from upstream to upstream, as far as the source.
 */
final class EarlyPages {
    /** The stripe whose upstream is asked for the pages. Any would do, because every stripe begins at the source. */
    private static final int STRIPE = 0;

    /** The maximum number of requested pages that have not arrived. They take 170 KB, which any link can buffer. */
    private static final int OUTSTANDING_PAGES_MAX = 64;
    /** Pages are requested in steps: each time this many pages have arrived, this many further pages are requested. */
    private static final int STEP_PAGES = 32;

    private final TransferState state;
    private int locallyWantedCount;

    EarlyPages(TransferState state) {
        this.state = state;
    }

    /** Sets the number of pages that this node needs in order to search its previous version of the file. */
    void setLocallyWantedCount(int count) {
        locallyWantedCount = count;
    }

    /** Returns the number of pages, from the start of the file, that this node or a peer currently wants early. */
    int wantedCount() {
        int end = 0;
        if (locallyWantedCount > 0) {
            int firstMissingPage = state.pages.nextClearBit(0);
            end = Math.min(locallyWantedCount, firstMissingPage / STEP_PAGES * STEP_PAGES + OUTSTANDING_PAGES_MAX);
        }
        for (BulkPeer peer : state.links.values()) {
            end = Math.max(end, peer.pagesRequestedByPeer);
        }
        return end;
    }

    /** Whether this node lacks a page that is wanted early. */
    boolean isWaiting() {
        return state.pages.nextClearBit(0) < wantedCount();
    }

    /** Requests the wanted pages from the upstream, and sends peers the pages that they have requested. */
    void update() {
        int end = wantedCount();
        if (end == 0) {
            return;
        }
        BulkPeer upstream = state.upstreams[STRIPE];
        boolean lacksPages = !state.isSource && state.pages.nextClearBit(0) < end;
        if (lacksPages && upstream != null && end > upstream.pagesRequestedFromPeer) {
            upstream.pagesRequestedFromPeer = end;
            state.send(upstream, new BulkFrame.PagesWanted(end));
        }
        for (BulkPeer peer : state.links.values()) {
            if (peer.pagesRequestedByPeer > 0 && peer.haveMapReceived) {
                state.sendPages(peer, 0, peer.pagesRequestedByPeer);
            }
        }
    }
}
