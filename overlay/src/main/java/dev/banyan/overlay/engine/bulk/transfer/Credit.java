package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Implements flow control. The window limits the bytes that are received but not yet stored, and this class divides it among the
 * links as credit ({@link BulkFrame.Grant}).
 *
 * <p>The upstreams share up to three quarters of the window, in proportion to their stripes. The last quarter is reserved for
 * requests and pulls, and for a new upstream while the previous upstream still holds credit. A source that
 * <em>deals</em>, that is, sends chunks to any relay that can take them ({@link FreshChunks}), is granted up to a
 * quarter of the window.
 *
 * <p>Under a cross-site limit, credit for a remote peer is deducted from the <em>allowance</em>, the transfer's budget
 * of bytes from other sites ({@link SiteAllowance}).
 */
final class Credit {
    private static final int GRANTS_PER_WINDOW = 16;

    /**
     * Under a cross-site limit, the upstreams in other sites together hold at most the credit that the limit permits in
     * this period, except that each may hold {@link #REMOTE_CREDIT_CHUNKS_MIN} chunks. The period is long enough to cover
     * the round trips, and short enough to bound the burst after a stall.
     */
    private static final long REMOTE_CREDIT_NANOS = 500_000_000;

    private static final int REMOTE_CREDIT_CHUNKS_MIN = 2;

    /** Only a source on a fast LAN, or with a file of more than a terabyte, chooses chunks of at least this size. */
    private static final int LAN_CHUNK_BYTES_MIN = 2 << 20;

    private static final int STRIPE_LEAD_CHUNKS_MAX = 4;

    private final TransferState state;
    private final HoldBack holdBack;

    /**
     * The bytes of credit that could not be granted since the last {@link #update}, because the allowance was spent.
     */
    private long allowanceShortfallBytes;

    Credit(TransferState state, HoldBack holdBack) {
        this.state = state;
        this.holdBack = holdBack;
    }

    /** Extends the credit of each upstream and of a dealing source, if the increase justifies a frame. */
    void update() {
        for (BulkPeer link : state.links.values()) {
            if (!state.inboundAllowance.appliesTo(link)) {
                update(link);
            }
        }
        state.inboundAllowance.linksInServiceOrder().forEach(this::update);
        state.inboundAllowance.requestSlotFor(allowanceShortfallBytes);
        allowanceShortfallBytes = 0;
    }

    /**
     * Reclaims the unused credit of peers in other sites, because it was granted under the previous cross-site limit.
     */
    void limitChanged() {
        for (BulkPeer link : state.inboundAllowance.linksInServiceOrder()) {
            if (link.unusedCreditBytes() > 0 && link.unconfirmedStops == 0) {
                state.stopPeer(link);
                link.requestedStripes = StripeSet.NONE;
            }
        }
    }

    private void update(BulkPeer upstream) {
        StripeSet stripes = state.stripesFrom(upstream);
        if (upstream.unconfirmedStops > 0) {
            return;
        }
        if (stripes.isEmpty()) {
            if (state.isDealingSource(upstream)) {
                extendDealerCredit(upstream);
            }
            return;
        }
        long share =
                (state.windowBytes() / 4 * 3 - state.chunks.unstoredBytes()) / state.stripeCount() * stripes.size();
        if (runsAhead(stripes)) {
            share = state.chunks.unstoredBytes() > 0 ? 0 : Math.min(share, state.header.chunkBytes());
        }
        long credit = upstream.creditBytes();
        long extension = Math.min(share - credit, state.freeWindowBytes());
        if (isWorthAFrame(extension, credit, stripes)) {
            extension = Math.min(extension, holdBack.pushableBytes(stripes, share) - credit);
        }
        if (!isWorthAFrame(extension, credit, stripes)) {
            return;
        }
        if (state.inboundAllowance.appliesTo(upstream)) {
            extension = chargeAllowance(upstream, stripes, extension);
        }
        if (extension > 0) {
            if (credit < state.header.chunkBytes()) {
                // The upstream had too little credit for a chunk until now, so its silence does not count as idle time.
                state.restartSilenceTimeout(upstream);
            }
            grant(upstream, extension);
        }
    }

    /**
     * Whether these stripes are far ahead of another stripe in a transfer on a fast LAN. If the recipients are the
     * bottleneck, the relay of a leading stripe would soon have to serve its children from its disk instead of from
     * memory. Such a stripe therefore gets credit for one chunk at a time, and only while this node has nothing else to
     * store.
     */
    private boolean runsAhead(StripeSet stripes) {
        if (state.header.chunkBytes() < LAN_CHUNK_BYTES_MIN) {
            return false;
        }
        int lackingInStripes = 0;
        int maxLacking = 0;
        for (int stripe = 0; stripe < state.stripeCount(); stripe++) {
            int lacking = state.chunks.lackingCountOf(stripe);
            lackingInStripes = stripes.has(stripe) ? Math.max(lackingInStripes, lacking) : lackingInStripes;
            maxLacking = Math.max(maxLacking, lacking);
        }
        return maxLacking - lackingInStripes > STRIPE_LEAD_CHUNKS_MAX;
    }

    /**
     * Returns the bytes of the window that pulls may use: the free bytes, less the credit that the upstreams and a
     * dealing source are yet to be granted.
     */
    long pullableBytes() {
        long bytes = state.freeWindowBytes();
        for (BulkPeer link : state.links.values()) {
            int stripes = state.stripesFrom(link).size();
            long share = stripes == 0 && state.isDealingSource(link)
                    ? state.windowBytes() / 4
                    : state.windowBytes() / 4 * 3 / state.stripeCount() * stripes;
            bytes -= Math.max(0, share - link.creditBytes());
        }
        return bytes;
    }

    private void extendDealerCredit(BulkPeer source) {
        long share = state.windowBytes() / 4;
        long extension = Math.min(share - source.creditBytes(), state.freeWindowBytes());
        if (extension >= Math.max(state.header.chunkBytes(), share / 4)) {
            grant(source, extension);
        }
    }

    /**
     * Charges the allowance for a credit extension, and returns the part that it covers, within the bound of {@link
     * #REMOTE_CREDIT_NANOS}. Credit is granted in whole chunks, but the allowance is charged for no more bytes than
     * this node lacks.
     */
    private long chargeAllowance(BulkPeer upstream, StripeSet stripes, long extension) {
        long chunkBytes = state.header.chunkBytes();
        long credit = upstream.creditBytes();
        long lacking = state.lackingBytes(stripes);
        long maxBytes = Math.max(
                REMOTE_CREDIT_CHUNKS_MIN * chunkBytes,
                state.inboundAllowance.bytesIn(REMOTE_CREDIT_NANOS) / state.stripeCount() * stripes.size());
        long target =
                Math.min(Math.min(credit + extension, maxBytes), lacking + chunkBytes - 1) / chunkBytes * chunkBytes;
        long chargeBytes = Math.min(target, lacking) - credit;
        if (chargeBytes <= 0 || state.inboundAllowance.trySpend(upstream, chargeBytes)) {
            return target - credit;
        }
        long affordableBytes = state.inboundAllowance.balanceBytes() / chunkBytes * chunkBytes;
        allowanceShortfallBytes += chargeBytes - affordableBytes;
        return affordableBytes > 0 && state.inboundAllowance.trySpend(upstream, affordableBytes) ? affordableBytes : 0;
    }

    private boolean isWorthAFrame(long extension, long credit, StripeSet stripes) {
        int chunkBytes = state.header.chunkBytes();
        // The remaining credit and the extension may each be less than a chunk. Grant the extension if their sum is
        // enough for a chunk.
        boolean completesChunk = credit < chunkBytes && credit + extension >= chunkBytes;
        long step = state.windowBytes() / GRANTS_PER_WINDOW / state.stripeCount() * stripes.size();
        return completesChunk || extension >= Math.max(chunkBytes, step);
    }

    /**
     * Ensures that the peer has {@code bytes} of unused credit. Returns false if the reserved quarter of the window has
     * no room, or the allowance is spent.
     */
    boolean ensureCredit(BulkPeer link, long bytes) {
        long extension = bytes - link.unusedCreditBytes();
        if (extension > Math.min(state.freeWindowBytes(), state.windowBytes() / 4 - requestCreditBytes())) {
            return false;
        }
        if (extension > 0) {
            if (!state.inboundAllowance.trySpend(link, extension)) {
                allowanceShortfallBytes = Math.max(allowanceShortfallBytes, extension);
                return false;
            }
            grant(link, extension);
        }
        return true;
    }

    /**
     * Returns the unused credit that was granted for requests, which is the credit of peers that push nothing and have not been
     * instructed to return their credit.
     */
    private long requestCreditBytes() {
        return state.links.values().stream()
                .filter(link -> !state.isUpstream(link) && !state.isDealingSource(link) && link.unconfirmedStops == 0)
                .mapToLong(BulkPeer::creditBytes)
                .sum();
    }

    private void grant(BulkPeer link, long extension) {
        link.grantedBytes += extension;
        state.send(link, new BulkFrame.Grant(link.grantedBytes));
    }
}
