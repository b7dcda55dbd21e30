package dev.banyan.overlay.bulk.transfer;

/**
 * Shares the window out as absolute grants, so that what is received and not yet stored never exceeds it over all links.
 * The upstreams get up to three quarters, each by the stripes it brings; the last quarter is for pulls, and for a new upstream while
 * the one before has not settled its credit. Under a cross-site limit, credit for another site is paid from the {@link SiteAllowance}.
 */
final class Credit {
    private static final int GRANT_STEPS = 16;

    /** Under a cross-site limit, other sites together hold credit for this time. It covers the round trips, and bounds the burst after a stall. */
    private static final long REMOTE_CREDIT_NANOS = 500_000_000;

    private static final int REMOTE_CREDIT_CHUNKS_MIN = 2;

    private final TransferState state;
    private final HoldBack holdBack;

    /** The credit that the allowance has not covered since the last {@link #update}. */
    private long unpaidBytes;

    Credit(TransferState state, HoldBack holdBack) {
        this.state = state;
        this.holdBack = holdBack;
    }

    /** Extends the grants of upstreams where that is worth a frame. */
    void update() {
        for (BulkPeer link : state.links.values()) {
            if (!state.inbound.appliesTo(link)) {
                update(link);
            }
        }
        state.inbound.linksInTurn().forEach(this::update);
        state.inbound.need(unpaidBytes);
        unpaidBytes = 0;
    }

    /** Takes back the credit of other sites, which was granted under another limit. */
    void limitChanged() {
        for (BulkPeer link : state.inbound.linksInTurn()) {
            if (link.unusedBytes() > 0 && link.stopsDue == 0) {
                state.stop(link);
                link.toldStripes = StripeSet.NONE;
            }
        }
    }

    private void update(BulkPeer upstream) {
        StripeSet stripes = state.stripesFrom(upstream);
        if (upstream.stopsDue > 0) {
            return;
        }
        if (stripes.isEmpty()) {
            if (state.isDealer(upstream)) {
                updateDealer(upstream);
            }
            return;
        }
        long share =
                (state.windowBytes() / 4 * 3 - state.chunks.unstoredBytes()) / state.stripeCount() * stripes.size();
        long credit = upstream.creditBytes();
        long extension = Math.min(share - credit, state.freeBytes());
        if (isWorthAFrame(extension, credit, stripes)) {
            extension = Math.min(extension, holdBack.pushableBytes(stripes, share) - credit);
        }
        if (!isWorthAFrame(extension, credit, stripes)) {
            return;
        }
        if (state.inbound.appliesTo(upstream)) {
            extension = pay(upstream, stripes, extension);
        }
        if (extension > 0) {
            if (credit < state.header.chunkBytes()) {
                // It could not send until now, so its silence was not idleness.
                state.active(upstream);
            }
            grant(upstream, extension);
        }
    }

    /** The part of the window that pulls may use: what is free, less what the upstreams and a dealing source are yet to be granted. */
    long pullableBytes() {
        long bytes = state.freeBytes();
        for (BulkPeer link : state.links.values()) {
            int stripes = state.stripesFrom(link).size();
            long share = stripes == 0 && state.isDealer(link)
                    ? state.windowBytes() / 4
                    : state.windowBytes() / 4 * 3 / state.stripeCount() * stripes;
            bytes -= Math.max(0, share - link.creditBytes());
        }
        return bytes;
    }

    private void updateDealer(BulkPeer source) {
        long share = state.windowBytes() / 4;
        long extension = Math.min(share - source.creditBytes(), state.freeBytes());
        if (extension >= Math.max(state.header.chunkBytes(), share / 4)) {
            grant(source, extension);
        }
    }

    /** Returns the part of an extension that the allowance covers. Credit comes in whole chunks, but costs only the bytes that are lacking. */
    private long pay(BulkPeer upstream, StripeSet stripes, long extension) {
        long chunk = state.header.chunkBytes();
        long credit = upstream.creditBytes();
        long lacking = state.lackingBytes(stripes);
        long most = Math.max(
                REMOTE_CREDIT_CHUNKS_MIN * chunk,
                state.inbound.bytesIn(REMOTE_CREDIT_NANOS) / state.stripeCount() * stripes.size());
        long target = Math.min(Math.min(credit + extension, most), lacking + chunk - 1) / chunk * chunk;
        long price = Math.min(target, lacking) - credit;
        if (price <= 0 || state.inbound.spend(upstream, price)) {
            return target - credit;
        }
        long part = state.inbound.balanceBytes() / chunk * chunk;
        unpaidBytes += price - part;
        return part > 0 && state.inbound.spend(upstream, part) ? part : 0;
    }

    private boolean isWorthAFrame(long extension, long credit, StripeSet stripes) {
        int chunk = state.header.chunkBytes();
        // What is left of a grant may be less than a chunk, and so may be what the share is more.
        boolean enables = credit < chunk && credit + extension >= chunk;
        long step = state.windowBytes() / GRANT_STEPS / state.stripeCount() * stripes.size();
        return enables || extension >= Math.max(chunk, step);
    }

    /** Makes sure that the peer may send so many bytes; false if the quarter for pulls has no room for them, or the allowance is spent. */
    boolean cover(BulkPeer link, long bytes) {
        long extension = bytes - link.unusedBytes();
        if (extension > Math.min(state.freeBytes(), state.windowBytes() / 4 - pullCreditBytes())) {
            return false;
        }
        if (extension > 0) {
            if (!state.inbound.spend(link, extension)) {
                unpaidBytes = Math.max(unpaidBytes, extension);
                return false;
            }
            grant(link, extension);
        }
        return true;
    }

    /** Unused credit of links that are not the upstream and not about to give theirs back. */
    private long pullCreditBytes() {
        return state.links.values().stream()
                .filter(link -> !state.isUpstream(link) && !state.isDealer(link) && link.stopsDue == 0)
                .mapToLong(BulkPeer::creditBytes)
                .sum();
    }

    private void grant(BulkPeer link, long extension) {
        link.grantedBytes += extension;
        state.send(link, new BulkFrame.Grant(link.grantedBytes));
    }
}
