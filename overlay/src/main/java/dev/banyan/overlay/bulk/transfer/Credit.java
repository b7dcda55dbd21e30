package dev.banyan.overlay.bulk.transfer;

/**
 * Shares the window out as absolute grants, so that what is received and not yet stored never exceeds it over all links.
 * The upstreams get up to three quarters, each by the stripes it brings; the last quarter is for pulls, and for a new upstream while
 * the one before has not settled its credit.
 */
final class Credit {
    private static final int GRANT_STEPS = 16;

    private final TransferState state;
    private final HoldBack holdBack;

    Credit(TransferState state, HoldBack holdBack) {
        this.state = state;
        this.holdBack = holdBack;
    }

    /** Extends the grants of upstreams where that is worth a frame. */
    void update() {
        for (BulkPeer link : state.links.values()) {
            StripeSet stripes = state.stripesFrom(link);
            if (!stripes.isEmpty() && link.stopsDue == 0) {
                update(link, stripes);
            }
        }
    }

    private void update(BulkPeer upstream, StripeSet stripes) {
        long share =
                (state.windowBytes() / 4 * 3 - state.chunks.unstoredBytes()) / state.stripeCount() * stripes.size();
        long credit = upstream.creditBytes();
        long extension = Math.min(share - credit, state.freeBytes());
        if (isWorthAFrame(extension, credit, stripes)) {
            extension = Math.min(extension, holdBack.pushableBytes(stripes, share) - credit);
        }
        if (isWorthAFrame(extension, credit, stripes)) {
            if (credit < state.header.chunkBytes()) {
                // It could not send until now, so its silence was not idleness.
                state.active(upstream);
            }
            grant(upstream, extension);
        }
    }

    private boolean isWorthAFrame(long extension, long credit, StripeSet stripes) {
        int chunk = state.header.chunkBytes();
        // What is left of a grant may be less than a chunk, and so may be what the share is more.
        boolean enables = credit < chunk && credit + extension >= chunk;
        long step = state.windowBytes() / GRANT_STEPS / state.stripeCount() * stripes.size();
        return enables || extension >= Math.max(chunk, step);
    }

    /** Makes sure that the peer may send so many bytes; false if the quarter for pulls has no room for them. */
    boolean cover(BulkPeer link, long bytes) {
        long extension = bytes - link.unusedBytes();
        if (extension > Math.min(state.freeBytes(), state.windowBytes() / 4 - pullCreditBytes())) {
            return false;
        }
        if (extension > 0) {
            grant(link, extension);
        }
        return true;
    }

    /** Unused credit of links that are not the upstream and not about to give theirs back. */
    private long pullCreditBytes() {
        return state.links.values().stream()
                .filter(link -> !state.isUpstream(link) && link.stopsDue == 0)
                .mapToLong(BulkPeer::creditBytes)
                .sum();
    }

    private void grant(BulkPeer link, long extension) {
        link.grantedBytes += extension;
        state.send(link, new BulkFrame.Grant(link.grantedBytes));
    }
}
