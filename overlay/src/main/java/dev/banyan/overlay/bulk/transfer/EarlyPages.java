package dev.banyan.overlay.bulk.transfer;

/**
 * Has pages of digests come long before their chunks where somebody looks for chunks in an earlier version of the file: this node, or one that
 * has asked it for them. The wish goes from parent to parent up to the source.
 */
final class EarlyPages {
    /** All members that take the stripe get it from the source in the end, so whoever is asked can ask on. */
    private static final int STRIPE = 0;

    /** So many pages are on their way at most: 170 KB, which every link can hold. */
    private static final int TOGETHER = 64;
    /** When so many have come, as many more are asked for. */
    private static final int STEP = 32;

    private final TransferState state;
    private int wantedHere;

    EarlyPages(TransferState state) {
        this.state = state;
    }

    /** This node looks for chunks in an earlier version, and needs so many pages for that. */
    void want(int count) {
        wantedHere = count;
    }

    /** How many pages somebody waits for that is far from taking their chunks. */
    int end() {
        int end = 0;
        if (wantedHere > 0) {
            int held = state.pages.nextClearBit(0);
            end = Math.min(wantedHere, held / STEP * STEP + TOGETHER);
        }
        for (BulkPeer link : state.links.values()) {
            end = Math.max(end, link.pagesWanted);
        }
        return end;
    }

    /** Whether somebody waits for pages that this node lacks. */
    boolean isWaiting() {
        return state.pages.nextClearBit(0) < end();
    }

    void update() {
        int end = end();
        if (end == 0) {
            return;
        }
        BulkPeer upstream = state.upstreams[STRIPE];
        boolean lacksPages = !state.isSource && state.pages.nextClearBit(0) < end;
        if (lacksPages && upstream != null && end > upstream.pagesAsked) {
            upstream.pagesAsked = end;
            state.send(upstream, new BulkFrame.PagesWanted(end));
        }
        for (BulkPeer link : state.links.values()) {
            if (link.pagesWanted > 0 && link.mapReceived) {
                state.sendPages(link, 0, link.pagesWanted);
            }
        }
    }
}
