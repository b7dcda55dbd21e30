package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;

/**
 * Observes the back-pressure on this node's links once per {@link #PERIOD_NANOS}, and reports it to the peers as a
 * {@link BulkFrame.Status}, which defines <em>lagging</em>, <em>saturated</em> and <em>backlogged</em>.
 */
final class SendLoad {
    static final long PERIOD_NANOS = 250_000_000;

    /**
     * A link has a backlog if the chunks that wait to be pushed on it take at least this many periods to send, and
     * there are at least {@link #BACKLOG_CHUNKS_MIN} of them. The source uses another test; see {@link #hasBacklog}.
     */
    private static final int BACKLOG_PERIODS = 4;

    private static final int BACKLOG_CHUNKS_MIN = 3;

    /** A network-limited link counts as lagging after this many consecutive periods with a backlog. */
    private static final int LAG_PERIODS = 2;

    /**
     * Replaces {@link #LAG_PERIODS} at the source. The value is higher because one lagging link of the source changes how the
     * source distributes chunks to all relays (see {@link FreshChunks}).
     */
    private static final int SOURCE_LAG_PERIODS = 4;

    /**
     * Replaces {@link #LAG_PERIODS} if a CPU or a disk limits the link. Such delays are mostly transient, and the
     * pulls that a lagging link provokes would only add to the load.
     */
    private static final int BUSY_LAG_PERIODS = 20;

    /**
     * The unit in which {@link #allowsAnotherLink} measures this node's send rate. For each unit that the node sends
     * per period (about 1 Mbit/s), one more link may send at the same time. A chunk that is smaller than a unit counts
     * as a whole unit.
     */
    private static final int UNIT_BYTES = 32 << 10;

    /**
     * A link that takes longer than this per {@link #UNIT_BYTES} may be stuck, and no longer counts as sending in
     * {@link #allowsAnotherLink}.
     */
    private static final long STUCK_LINK_NANOS = 1_000_000_000;

    private static final int BASE_CONCURRENT_LINKS = 2;

    /**
     * The source regards a peer as a slow relay once that peer's status has been "backlogged" in this many of the last
     * eight periods.
     */
    private static final int SLOW_RELAY_PERIODS = 5;

    /**
     * The periodic checks stop after this many periods without sending. By then, the earlier periods no longer affect
     * {@link #saturated}.
     */
    private static final int IDLE_PERIODS = 4;

    private final TransferState state;
    private final Stragglers stragglers;
    private final SendRate rate = new SendRate();
    private long periodEndsNanos = TreeProtocol.NEVER;
    private int idlePeriods;
    private double peakChunksPerPeriod;
    private double unitsPerPeriod;
    /** One bit per period, set if this node's uplink was full. Bit 0 is the latest period. */
    private int uplinkFullHistory;

    private boolean saturated;
    private boolean backlogged;
    private boolean hasSlowRelay;

    SendLoad(TransferState state) {
        this.state = state;
        this.stragglers = new Stragglers(state);
    }

    /** Records that a chunk is about to be handed to the link. */
    void beforeSend(BulkPeer link) {
        if (link.downstream.unsentCount() == 0) {
            link.load.resumed(state.nowNanos);
        }
        idlePeriods = 0;
        if (link.exchangesStatus && periodEndsNanos == TreeProtocol.NEVER) {
            periodEndsNanos = state.nowNanos + PERIOD_NANOS;
        }
    }

    /**
     * Whether the link may be handed another chunk. If the two ends may pull from each other, the link gets no chunk
     * while its unsent chunks would take more than half a period to send. Such a link thus gets one chunk at a time if
     * it sends fewer than two per period.
     */
    boolean hasRoom(BulkPeer link) {
        int unsent = link.downstream.unsentCount();
        return unsent < TransferSettings.UNSENT_CHUNKS_LIMIT
                && (!link.canExchangePulls || unsent <= link.load.recentChunksPerPeriod() / 2);
    }

    /**
     * Whether one more link may start to send chunks outside the pushed stripes (see {@link LowPrioritySender}). A slow
     * uplink serves few links at a time. Otherwise each chunk would take seconds, and this node's own pull requests
     * would be queued behind those chunks.
     */
    boolean allowsAnotherLink() {
        int spareLinks = (stragglers.isSelfStraggler() && !isPushingToAnyPeer() ? 1 : BASE_CONCURRENT_LINKS)
                + (int) unitsPerPeriod;
        for (BulkPeer link : state.links.values()) {
            boolean isSending = link.downstream.unsentCount() > 0
                    && state.nowNanos - link.load.lastActivityNanos < STUCK_LINK_NANOS * unitsPerChunk();
            spareLinks -= isSending && !link.lossy ? 1 : 0;
        }
        return spareLinks > 0;
    }

    private boolean isPushingToAnyPeer() {
        return state.links.values().stream().anyMatch(link -> link.downstream.isPushing());
    }

    /**
     * Whether this node is saturated and sends at nearly its recent peak rate. If one link then paused, the other links
     * would use the freed capacity.
     */
    boolean isContended() {
        return saturated && rate.isNearPeak();
    }

    private int unitsPerChunk() {
        return Math.max(1, state.header.chunkBytes() / UNIT_BYTES);
    }

    /** Whether the stripes that this node pushes on the link have fallen behind. */
    boolean lags(BulkPeer link) {
        int periods = state.isSource ? SOURCE_LAG_PERIODS : LAG_PERIODS;
        return link.downstream.isPushing()
                && link.load.backlogPeriods >= (link.load.wasPathLimited(periods) ? periods : BUSY_LAG_PERIODS);
    }

    void update() {
        if (state.nowNanos >= periodEndsNanos) {
            endPeriod();
        }
        StripeSet pulled = state.fresh.isDealing() ? StripeSet.ALL : state.puller.stripes();
        for (BulkPeer link : state.links.values()) {
            if (link.exchangesStatus) {
                report(link, pulled);
            }
        }
    }

    private void report(BulkPeer link, StripeSet pulled) {
        boolean delaysPulls =
                link.isPulling() && !link.downstream.isPushing() && !saturated && link.load.wasPathLimited(LAG_PERIODS);
        boolean lagging = !state.isSource && (lags(link) || delaysPulls);
        boolean holdsUpSource = backlogged && link.toSource && !state.fresh.isEmpty();
        boolean shouldReportLoad = lagging || (holdsUpSource && saturated) || link.isPulling() || !pulled.isEmpty();
        BulkFrame.Status status = shouldReportLoad && link.canExchangePulls
                ? new BulkFrame.Status(
                        pulled,
                        state.servesPullsOf(link),
                        lagging,
                        saturated,
                        holdsUpSource || hasSlowRelay,
                        link.lossy)
                : BulkFrame.Status.withoutLoad(link.lossy);
        if (!status.equals(link.sentStatus)) {
            link.sentStatus = status;
            link.hasSeenPulls |= !status.pulled().isEmpty();
            state.send(link, status);
        }
    }

    private void endPeriod() {
        double chunksPerPeriod = 0;
        int pathLimitedLinks = 0;
        int sentCount = 0;
        boolean hasWaitingPulls = false;
        for (BulkPeer link : state.links.values()) {
            pathLimitedLinks += link.load.pathLimitedHistory & 1;
            sentCount += link.load.sentInPeriod;
            hasWaitingPulls |= !link.pullQueue.isEmpty() && link.downstream.unsentCount() == 0;
            link.load.endPeriod();
            link.load.backlogPeriods = hasBacklog(link) ? link.load.backlogPeriods + 1 : 0;
            link.load.peerBackloggedHistory = link.load.peerBackloggedHistory << 1 | (link.status.backlogged() ? 1 : 0);
            hasSlowRelay |=
                    state.isSource && Integer.bitCount(link.load.peerBackloggedHistory & 0xff) >= SLOW_RELAY_PERIODS;
            link.load.peerChunkCount = link.peerHas.cardinality();
            chunksPerPeriod += link.load.chunksPerPeriod;
            if (link.downstream.unsentCount() > 0) {
                idlePeriods = 0;
                state.emit(new TransferEffect.CheckPath(link.number));
            }
        }
        stragglers.endPeriod();
        // Update the moving average of the send rate. It decays more slowly with large chunks, because fewer of them
        // finish in each period.
        unitsPerPeriod += (sentCount - unitsPerPeriod / unitsPerChunk()) / 2;
        peakChunksPerPeriod = Math.max(peakChunksPerPeriod, chunksPerPeriod);
        rate.endPeriod(sentCount, chunksPerPeriod);
        boolean delaysOtherPulls = hasWaitingPulls && !allowsAnotherLink();
        // If only one link waits for the network, the bottleneck may be its peer. In that case, count the uplink as
        // full only if this node sends at least half its peak rate, or if allowsAnotherLink() keeps pulls on other
        // links waiting.
        boolean isUplinkFull = pathLimitedLinks > 1
                || (pathLimitedLinks == 1 && (delaysOtherPulls || 2 * chunksPerPeriod >= peakChunksPerPeriod));
        uplinkFullHistory = uplinkFullHistory << 1 | (isUplinkFull ? 1 : 0);
        saturated = Integer.bitCount(uplinkFullHistory & 0b111) >= 2;
        // Estimate how many fresh chunks (see FreshChunks) this node will forward soon. Several peers pull each one, so
        // a full uplink forwards fewer distinct chunks than it sends.
        double forwardedSoon =
                saturated && !state.puller.stripes().isEmpty() ? chunksPerPeriod / 2 : 2 * chunksPerPeriod;
        backlogged = !state.isSource && state.fresh.count() > 2 + forwardedSoon;
        periodEndsNanos = ++idlePeriods > IDLE_PERIODS ? TreeProtocol.NEVER : state.nowNanos + PERIOD_NANOS;
    }

    /**
     * Whether chunks to push accumulate on the link. Always false unless the two ends may pull from each other. The
     * source always has chunks waiting, so it checks instead whether the link's stripe trails the other stripes. A
     * trailing stripe counts only if the source's total rate is well below its recent peak ({@link SendRate#isLow}), or
     * another link is more than twice as fast. Otherwise the stripe is using the capacity that the others leave, and
     * catches up unaided.
     */
    private boolean hasBacklog(BulkPeer link) {
        int waiting = link.downstream.toPushCount();
        if (!link.canExchangePulls || waiting < BACKLOG_CHUNKS_MIN || link.downstream.spentCreditBytes() == 0) {
            return false;
        }
        return state.isSource
                ? EvenStripes.trailsOtherStripes(state, link) && (rate.isLow() || isOutpacedByOtherLink(link))
                : waiting >= BACKLOG_PERIODS * link.load.chunksPerPeriod;
    }

    private boolean isOutpacedByOtherLink(BulkPeer link) {
        return state.links.values().stream()
                .anyMatch(other -> other.load.chunksPerPeriod > 2 * link.load.chunksPerPeriod);
    }

    long nextWakeNanos() {
        return periodEndsNanos;
    }
}
