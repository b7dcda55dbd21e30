package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Limits when this node takes the chunks of a planned transfer from another site.
 *
 * <p>A remote peer may be used at once if it is the planned parent or already the upstream. Any other remote peer may
 * be used only after the stripe has made no progress for a timeout, while a remote peer offers chunks that this node lacks.
 * This ensures that no site starves. Even a remote planned parent is replaced by a peer in this site if {@link #localAlternative}
 * finds one that has the chunks.
 */
final class CrossSitePolicy {
    /**
     * The minimum timeout before an unplanned remote peer may be used, in multiples of the setting {@code
     * plan-patience}. The timeout is longer than the site needs to detect a failed member and to replace it.
     * It is also the length of the period that ends at {@link #distrustedUntilNanos}.
     */
    private static final int TIMEOUT_FACTOR = 10;

    /** Replaces {@link #TIMEOUT_FACTOR} before the first chunk, when the rate of the link into the site is unknown. */
    private static final int FIRST_CHUNK_TIMEOUT_FACTOR = 30;

    private static final int STAGGER_STEPS = 17;

    /**
     * A peer in this site replaces a remote upstream only if it offers more than this many of the chunks that this node
     * has neither received nor requested. A change of upstream costs a round trip.
     */
    private static final int SWITCH_THRESHOLD_CHUNKS = 4;

    /**
     * The running timeout of a stripe for which a remote peer offers needed chunks. {@code lackingCount} is the number
     * of the stripe's chunks that this node has not received. The timeout restarts when that number changes.
     */
    private record Wait(int lackingCount, long endsNanos) {}

    private final TransferState state;
    private final Map<Integer, Wait> waits = new TreeMap<>();

    /**
     * For each stripe, the time until which peers in this site are not preferred, because one of them offered chunks
     * but did not send them.
     */
    private final Map<Integer, Long> distrustedUntilNanos = new TreeMap<>();

    CrossSitePolicy(TransferState state) {
        this.state = state;
    }

    /**
     * Whether chunks of the stripe may be taken from the peer. Call this method only for a peer that offers such
     * chunks, because the call may start the timeout.
     */
    boolean allows(int stripe, BulkPeer link) {
        if (!link.remote
                || !state.header.isPlanned()
                || link == state.upstreams[stripe]
                || isPlannedParent(stripe, link)) {
            return true;
        }
        int lacking = state.chunks.lackingCountOf(stripe);
        Wait wait = waits.get(stripe);
        if (wait == null || wait.lackingCount() != lacking) {
            wait = new Wait(
                    lacking, state.nowNanos + staggered(state.silenceTimeoutNanos(stripe, minTimeoutNanos()), link));
            waits.put(stripe, wait);
        }
        return state.nowNanos >= wait.endsNanos();
    }

    /**
     * Lengthens the timeout by a factor between 1 and 2 that depends on the peer. The members of a site wait for
     * different peers, so they time out one after another, and the first to receive the stripe from another site serves
     * the others.
     */
    private static long staggered(long nanos, BulkPeer link) {
        return nanos + nanos / STAGGER_STEPS * Math.floorMod(link.peer.digest(), STAGGER_STEPS);
    }

    private boolean isPlannedParent(int stripe, BulkPeer link) {
        return stripe < state.plannedParents.size()
                && state.plannedParents.get(stripe).equals(Optional.of(link.peer));
    }

    private long minTimeoutNanos() {
        return (state.chunks.hasReceivedNothing() ? FIRST_CHUNK_TIMEOUT_FACTOR : TIMEOUT_FACTOR)
                * state.settings.planPatience().toNanos();
    }

    /**
     * Returns a peer in this site from which to take the stripe instead of from its remote planned parent; null if no
     * such peer is worth using. The result may be the current upstream. If that upstream is in this site and is idle
     * although it offers missing chunks, this call sets {@link #distrustedUntilNanos}.
     *
     * @param currentIsIdle whether the current upstream has sent nothing for too long; see {@link
     *     UpstreamChoice#isIdle}
     */
    @Nullable
    BulkPeer localAlternative(int stripe, @Nullable BulkPeer current, boolean currentIsIdle) {
        if (state.nowNanos < distrustedUntilNanos.getOrDefault(stripe, Long.MIN_VALUE)) {
            return null;
        }
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        if (current != null && !current.remote && current.isUsable() && current.offeredCount(missing) > 0) {
            if (currentIsIdle) {
                distrustedUntilNanos.put(stripe, state.nowNanos + minTimeoutNanos());
            }
            return currentIsIdle ? null : current;
        }
        BulkPeer best = null;
        int offeredCountToBeat = current != null && current.remote ? SWITCH_THRESHOLD_CHUNKS : 0;
        for (BulkPeer link : state.links.values()) {
            int offeredCount = link.remote || !link.isUsable() || state.faultyPeers.contains(link.peer)
                    ? 0
                    : link.offeredCount(missing);
            if (offeredCount > offeredCountToBeat) {
                best = link;
                offeredCountToBeat = offeredCount;
            }
        }
        return best;
    }

    long nextWakeNanos() {
        long next = TreeProtocol.NEVER;
        for (Wait wait : waits.values()) {
            next = wait.endsNanos() > state.nowNanos ? Math.min(next, wait.endsNanos()) : next;
        }
        return next;
    }
}
