package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the upstream of each stripe, the peer that pushes the stripe's chunks to this node. A peer <em>offers</em> the chunks
 * that it is known to have and that this node lacks. A pure relay offers none.
 *
 * <p>The planned parent is preferred. Without a plan, the first choice is the neighbour that announced the transfer,
 * then the parent in the group's tree, and then any neighbour that offers chunks. An upstream is replaced when its link
 * closes or is suspected of having failed, or when it is idle while another neighbour offers enough chunks
 * ({@link #replacementFor}). Trees are thus only hints, and data can flow up a tree as well as down.
 *
 * <p>The constants whose names end in {@code _FACTOR} are multiples of the setting {@code plan-patience}.
 */
final class UpstreamChoice {
    private static final int NO_LINK = -1;
    private static final int LOWEST_PREFERENCE = 3;
    /**
     * The length of both {@link #parentTimeoutNanos} and {@link #sourceTimeoutNanos} until this node has its
     * first chunk. With the default setting, the timeout lets a chunk travel 64 hops of 45 ms each.
     */
    private static final int FIRST_CHUNK_TIMEOUT_FACTOR = 3;
    /** The length of {@link #sourceTimeoutNanos} once this node has a chunk. */
    private static final int SOURCE_TIMEOUT_FACTOR = 2;
    /** Maximum number of times that the idle timeout for a {@link PureRelay} is doubled. */
    private static final int DOUBLINGS_MAX = 5;

    /** With at most this many recipients, a stripe that {@linkplain #hasStripeFailed has failed} has no grace period. */
    private static final int FEW_RECIPIENTS = 64;
    /** Beyond {@link #FEW_RECIPIENTS}, this many recipients add one {@code plan-patience} of grace period. */
    private static final int RECIPIENTS_PER_GRACE_STEP = 16;

    private static final int MAX_GRACE_FACTOR = 30;

    /**
     * The shortest grace period for a stripe that has not {@linkplain #hasStripeFailed failed}, in a transfer that uses a
     * plan and has more than one recipient. It allows for busy machines: with nine nodes on two processors, plans and
     * links are delayed by 5 s.
     */
    private static final int BUSY_GRACE_FACTOR = 10;

    /** The history of one stripe since the latest plan. */
    private static final class StripeHistory {
        /**
         * The number of the link on which the planned parent was last chosen as the upstream, or {@link
         * #NO_LINK}. If another link is the upstream now, the stripe has <em>abandoned</em> its planned parent.
         */
        int plannedParentLink = NO_LINK;
        /** The earliest time at which the stripe may return to the planned parent that it has abandoned. */
        long mayReturnFromNanos;
        /** The number of the stripe's chunks that the planned parent had at the last {@link #postponeReturn}. */
        int parentCountAtCheck;

        /** The number of the stripe's chunks that this node had at the last {@link #postponeReturn}. */
        int ownCountAtCheck;
        /**
         * The earliest time at which the stripe, after losing its upstream, may be taken from the source although the
         * plan names another parent.
         */
        long sourceAllowedFromNanos;
        /** Whether the stripe had an upstream at the last update. */
        boolean hadUpstream;
        /** When the current upstream was chosen. */
        long upstreamChosenNanos;

        /** The number of consecutive earlier upstreams that delivered nothing. */
        int silentUpstreamCount;

        static StripeHistory[] forStripes(int stripes) {
            return Stream.generate(StripeHistory::new).limit(stripes).toArray(StripeHistory[]::new);
        }
    }

    final ReadBacklog backlog = new ReadBacklog();

    private final TransferState state;
    private final Optional<NodeId> announcer;
    private final CatchUp catchUp;
    private StripeHistory[] histories;

    private boolean hasPlanTimeoutStarted;
    private boolean hadPlan;
    private long planDeadlineNanos;
    private long failedStripeGraceNanos;
    private long busyGraceNanos;
    private long graceBeganNanos;

    UpstreamChoice(TransferState state, Optional<NodeId> announcer) {
        this.state = state;
        this.announcer = announcer;
        long timeoutNanos = state.settings.planPatience().toNanos();
        this.catchUp = new CatchUp(
                state,
                announcer.equals(Optional.of(state.header.source())),
                SOURCE_TIMEOUT_FACTOR * timeoutNanos,
                BUSY_GRACE_FACTOR * timeoutNanos);
        this.histories = StripeHistory.forStripes(state.stripeCount());
    }

    void setGracePeriodsForRecipients(int count) {
        int factor = Math.min(MAX_GRACE_FACTOR, Math.max(0, count - FEW_RECIPIENTS) / RECIPIENTS_PER_GRACE_STEP);
        long timeoutNanos = state.header.isPlanned() && count > 1
                ? state.settings.planPatience().toNanos()
                : 0;
        failedStripeGraceNanos = factor * timeoutNanos;
        busyGraceNanos = Math.max(factor, BUSY_GRACE_FACTOR) * timeoutNanos;
    }

    /**
     * Whether the stripe is in its <em>grace period</em>, during which this node takes the stripe from the source only if the
     * source is the planned parent. In a large group, or on busy machines, the plan and the first chunks take many
     * seconds to reach all members. The source's tree neighbours would meanwhile each take a whole copy from the
     * source, and slow down the stripes that all other members wait for. Each chunk from the stripe's upstream restarts
     * the grace period, which therefore ends only when the stripe stalls. {@link #setGracePeriodsForRecipients} sets the period's length. For a
     * transfer that uses no plan, {@link CatchUp} sets the grace period.
     */
    boolean isInGracePeriod(int stripe) {
        return state.nowNanos < graceEndsNanos(stripe);
    }

    private long graceEndsNanos(int stripe) {
        if (!state.header.isPlanned()) {
            return catchUp.graceEndsNanos();
        }
        long nanos = hasStripeFailed(stripe) ? failedStripeGraceNanos : busyGraceNanos;
        return nanos == 0 ? Long.MIN_VALUE : Math.max(graceBeganNanos, state.lastArrivalNanos[stripe]) + nanos;
    }

    /**
     * Whether there is evidence that the stripe will not arrive as planned: its upstream cannot store the file or has
     * sent a corrupt chunk, or the plan names no parent. Silence is not evidence, because the upstream may only be
     * paused. A closed link is not evidence either, because the plan then provides a backup parent.
     */
    private boolean hasStripeFailed(int stripe) {
        BulkPeer current = state.upstreams[stripe];
        return (current != null && (current.pureRelay || current.badChunkCount > 0))
                || (hasPlan() && state.plannedParents.get(stripe).isEmpty());
    }

    /** Applies a new plan, which names the parent of each stripe. */
    void applyPlan(List<Optional<NodeId>> parents) {
        state.plannedParents = List.copyOf(parents);
        state.setStripeCount(parents.size());
        histories = StripeHistory.forStripes(parents.size());
        startPlanTimeout();
    }

    /**
     * Starts the timeout during which a stripe without an upstream waits, at first for the plan. Each plan restarts the
     * timeout, and the stripe then waits for the link to its planned parent. A transfer that uses no plan does not
     * wait. Each call up to and including that for the first plan also restarts the grace period.
     */
    private void startPlanTimeout() {
        if (!hasPlanTimeoutStarted || !hadPlan) {
            // Later plans do not restart the grace period, or they could extend it indefinitely.
            graceBeganNanos = state.nowNanos;
        }
        hadPlan = hasPlan();
        hasPlanTimeoutStarted = true;
        planDeadlineNanos = state.header.isPlanned() ? planTimeoutFromNow() : state.nowNanos;
    }

    private long planTimeoutFromNow() {
        return state.nowNanos + state.settings.planPatience().toNanos();
    }

    /** Assigns, replaces or releases the upstream of each stripe, and notifies the affected peers. */
    void update() {
        if (!hasPlanTimeoutStarted) {
            startPlanTimeout();
        }
        for (int stripe = 0; stripe < state.upstreams.length; stripe++) {
            update(stripe);
        }
        for (BulkPeer link : state.links.values()) {
            requestStripes(link, state.stripesFrom(link));
        }
    }

    private void update(int stripe) {
        BulkPeer current = state.upstreams[stripe];
        if (!needsUpstream(stripe)) {
            if (current != null && !state.pureRelay) {
                state.upstreams[stripe] = null;
            }
            histories[stripe].hadUpstream = false;
            if (state.puller.stripes().has(stripe)) {
                // The stripe is now pulled. Treat its planned parent as not yet tried, and restart the grace period
                // whenever the pulls make progress. If the pulls stall, the stripe then returns to that parent instead
                // of switching to the source.
                histories[stripe].plannedParentLink = NO_LINK;
                graceBeganNanos = Math.max(graceBeganNanos, state.puller.lastProgressNanos());
            }
            return;
        }
        if (state.pureRelay && current != null && !histories[stripe].hadUpstream) {
            // The stripe needed no chunks until now, so the upstream's silence does not count as idle time.
            state.lastActiveNanos[stripe] = state.nowNanos;
        }
        noteUpstreamLoss(stripe, current);
        catchUp.update(current);
        BulkPeer chosen = upstreamFromPlan(stripe, current);
        if (chosen == null) {
            chosen = current == null || current.suspected
                    ? upstreamByPreference(stripe)
                    : replacementFor(stripe, current);
        }
        chosen = catchUp.overrideUpstream(current, chosen == null ? current : chosen);
        if (chosen != null && chosen != current) {
            if (current != null && histories[stripe].plannedParentLink == current.number) {
                postponeReturn(stripe, current);
            }
            histories[stripe].silentUpstreamCount = state.lastActiveNanos[stripe]
                            > histories[stripe].upstreamChosenNanos
                    ? 0
                    : histories[stripe].silentUpstreamCount + 1;
            histories[stripe].upstreamChosenNanos = state.nowNanos;
            state.upstreams[stripe] = chosen;
            state.lastActiveNanos[stripe] = state.nowNanos;
            state.counters.upstreamChanges++;
            adjustRetries(chosen, stripe);
        }
        histories[stripe].hadUpstream = state.upstreams[stripe] != null;
    }

    /**
     * Updates the list of chunks to request again, after the stripe has switched to a new upstream. Chunks that this
     * upstream will push anyway are removed from the list. The upstream does not push a chunk again after sending a
     * corrupt copy of it, so such a chunk must still be requested, from the upstream or another peer.
     */
    private void adjustRetries(BulkPeer upstream, int stripe) {
        state.chunksToRetry
                .entrySet()
                .removeIf(chunk -> state.stripeOf(chunk.getKey()) == stripe
                        && chunk.getValue() != upstream.number
                        && !upstream.corruptChunks.get(chunk.getKey()));
        upstream.corruptChunks.stream()
                .filter(index -> state.stripeOf(index) == stripe && state.chunks.lacks(index))
                .filter(index -> !state.chunks.requests().containsKey(index))
                .forEach(index -> state.chunksToRetry.putIfAbsent(index, upstream.number));
    }

    /**
     * Prevents a stripe that has lost its upstream from switching to the source for one {@code plan-patience}. The plan
     * may provide another parent, and the source should not send chunks twice while this node connects to that parent.
     * Also forgets the planned parent's link once it has closed.
     */
    private void noteUpstreamLoss(int stripe, @Nullable BulkPeer current) {
        if (histories[stripe].plannedParentLink != NO_LINK
                && !state.links.containsKey(histories[stripe].plannedParentLink)) {
            histories[stripe].plannedParentLink = NO_LINK;
        }
        if (current == null && histories[stripe].hadUpstream && hasPlan()) {
            histories[stripe].sourceAllowedFromNanos = planTimeoutFromNow();
        }
    }

    private void requestStripes(BulkPeer link, StripeSet stripes) {
        StripeSet previous = link.requestedStripes;
        if ((stripes.isEmpty() && previous.isEmpty()) || stripes.equals(previous)) {
            return;
        }
        link.requestedStripes = stripes;
        // If one of the stripes that this peer pushed is now pulled, stop all its pushing; its
        // remaining stripes are requested again below. The peer acknowledges only such a complete stop. This node needs
        // the acknowledgement to know when no more pushed chunks are in flight.
        if (stripes.isEmpty() || previous.overlaps(state.puller.stripes())) {
            link.stoppedStripes = link.isDraining() ? StripeSet.ALL : previous;
            link.stoppedNanos = state.nowNanos;
            state.stopPeer(link);
        }
        if (stripes.isEmpty()) {
            return;
        }
        boolean addsStripes = stripes.count() != previous.count() || (stripes.stripes() & ~previous.stripes()) != 0;
        if (addsStripes && (state.pureRelay || !ProgressNotifier.flush(state, link))) {
            // Without a have-map, the new upstream would push chunks that this node already has.
            state.sendHaveMap(link);
        }
        state.send(link, new BulkFrame.Upstream(stripes));
    }

    /** Returns when the next timeout that could change an upstream expires, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos() {
        long next = state.crossSite.nextWakeNanos();
        for (int stripe = 0; stripe < state.upstreams.length; stripe++) {
            boolean waits =
                    hasPlanTimeoutStarted && state.upstreams[stripe] == null && state.nowNanos < planDeadlineNanos;
            if (waits && needsUpstream(stripe)) {
                next = Math.min(next, planDeadlineNanos);
            }
            BulkPeer current = state.upstreams[stripe];
            if (current == null && histories[stripe].sourceAllowedFromNanos > state.nowNanos && needsUpstream(stripe)) {
                next = Math.min(next, histories[stripe].sourceAllowedFromNanos);
            }
            if (hasPlanTimeoutStarted && isInGracePeriod(stripe) && needsUpstream(stripe)) {
                next = Math.min(next, graceEndsNanos(stripe));
            }
            if (histories[stripe].mayReturnFromNanos > state.nowNanos && needsUpstream(stripe)) {
                next = Math.min(next, histories[stripe].mayReturnFromNanos);
            }
            if (current != null && state.links.size() > 1 && needsUpstream(stripe)) {
                next = Math.min(next, nextIdleCheckNanos(stripe, current));
            }
        }
        return next;
    }

    private long nextIdleCheckNanos(int stripe, BulkPeer current) {
        long activeNanos = state.lastActiveNanos[stripe];
        long checkNanos = activeNanos + idleTimeoutNanos(stripe, current);
        if (checkNanos <= state.nowNanos) {
            checkNanos = excusedUntilNanos(stripe, current);
        }
        if (checkNanos <= state.nowNanos) {
            checkNanos = activeNanos + parentTimeoutNanos();
        }
        if (checkNanos <= state.nowNanos) {
            checkNanos = activeNanos + sourceTimeoutNanos();
        }
        return checkNanos > state.nowNanos ? checkNanos : TreeProtocol.NEVER;
    }

    /**
     * Whether the stripe's upstream has been silent for {@link #idleTimeoutNanos}, although it has credit for a chunk. A
     * planned parent that has no chunks to offer must also have been silent for {@link #parentTimeoutNanos}. For
     * exceptions, see {@link #excusedUntilNanos}.
     */
    boolean isIdle(int stripe, BulkPeer current) {
        boolean waitsForCredit =
                current.creditBytes() < state.header.chunkBytes() && current.creditBytes() < state.header.fileBytes();
        long silentNanos = state.nowNanos - state.lastActiveNanos[stripe];
        if (waitsForCredit
                || silentNanos < idleTimeoutNanos(stripe, current)
                || state.nowNanos < excusedUntilNanos(stripe, current)) {
            return false;
        }
        return silentNanos >= parentTimeoutNanos() || !isPlannedParentWithoutOffers(stripe, current);
    }

    /**
     * Returns the time until which a stripe's silence is excused, because its chunks may merely be queued and another
     * upstream would duplicate them. The chunks may be unread in this node's socket ({@link ReadBacklog}). Chunks that
     * the upstream has may also be queued behind its other stripes on the same link.
     */
    private long excusedUntilNanos(int stripe, BulkPeer current) {
        long linkIdleNanos = current.lastPushArrivalNanos + idleTimeoutNanos(stripe, current);
        boolean isQueued = linkIdleNanos > state.nowNanos && !offersNothing(stripe, current);
        return isQueued
                ? Math.max(linkIdleNanos, backlog.silenceExcusedUntilNanos())
                : backlog.silenceExcusedUntilNanos();
    }

    /**
     * Whether this node and the peer wait for each other: the peer takes the stripe from this node and has no chunks to
     * offer. Two members that have lost their upstreams may choose each other in this way. The result is false if there
     * is a plan, because the cycle then ends when the peer switches to its new parent.
     */
    private boolean waitsForThisNode(int stripe, BulkPeer link) {
        return !hasPlan() && link.downstream.stripes().has(stripe) && hasNothingFor(stripe, link);
    }

    /**
     * Whether the peer has none of the chunks that this node lacks in the stripe. A pure relay reports which chunks it
     * wants to receive, not which it has. For a pure relay, the result is therefore true if it too wants all the chunks
     * that this node lacks.
     */
    private boolean hasNothingFor(int stripe, BulkPeer link) {
        return link.pureRelay
                ? !link.peerHas.intersects(state.ofStripe(state.chunks.missing(), stripe))
                : offersNothing(stripe, link);
    }

    private boolean offersNothing(int stripe, BulkPeer link) {
        return link.offeredCount(state.ofStripe(state.chunks.missing(), stripe)) == 0;
    }

    /**
     * Returns the idle timeout of an upstream. A pure relay does not advertise chunks and may be far from a member that
     * has them, so its timeout doubles for each preceding upstream that delivered nothing.
     */
    private long idleTimeoutNanos(int stripe, BulkPeer current) {
        long nanos =
                state.silenceTimeoutNanos(stripe, state.settings.upstreamIdle().toNanos());
        return current.pureRelay
                ? Backoff.doubled(nanos, Math.min(DOUBLINGS_MAX, histories[stripe].silentUpstreamCount))
                : nanos;
    }

    /**
     * Returns how long this node waits for a planned parent that has no chunks to offer. Waiting is useful even if a
     * member between the source and that parent has failed: that member's child finds another upstream, and the stripe
     * then reaches this node through the same parent. The timeout is longer before the first chunk, because this node
     * may be many hops from the source.
     */
    private long parentTimeoutNanos() {
        return scaledTimeoutNanos(1);
    }

    /**
     * Returns how long a stripe's upstream must be silent before the source may supply the chunks that the upstream
     * lacks. Once this node has a chunk, this timeout is longer than {@link #parentTimeoutNanos}. If the two were
     * equal, all descendants of a failed member would time out together and switch to the source at once.
     */
    private long sourceTimeoutNanos() {
        return scaledTimeoutNanos(SOURCE_TIMEOUT_FACTOR);
    }

    private long scaledTimeoutNanos(int factor) {
        return (state.chunks.hasReceivedNothing() ? FIRST_CHUNK_TIMEOUT_FACTOR : factor)
                * state.settings.planPatience().toNanos();
    }

    /**
     * Whether the source may supply chunks that the stripe's upstream does not have. It may not during the grace
     * period. With a plan, the upstream must also have been silent for {@link #sourceTimeoutNanos}, because the source
     * should send each chunk once, and other peers usually receive a missing chunk soon.
     */
    boolean mayUseSource(int stripe) {
        return !isInGracePeriod(stripe)
                && (!hasPlan() || state.nowNanos - state.lastActiveNanos[stripe] >= sourceTimeoutNanos());
    }

    /**
     * Whether the upstream is the planned parent and has no chunks to offer yet. That parent may be far from the source, or be
     * replacing its own upstream.
     */
    private boolean isPlannedParentWithoutOffers(int stripe, BulkPeer current) {
        return histories[stripe].plannedParentLink == current.number && offersNothing(stripe, current);
    }

    private boolean needsUpstream(int stripe) {
        return !state.isSource
                && !state.puller.stripes().has(stripe)
                && (state.chunks.lacksAnyOf(stripe)
                        || (stripe == 0 && !state.pureRelay && state.pages.cardinality() < state.header.pageCount()));
    }

    /**
     * Returns the upstream that follows from the plan, or null if the plan calls for no change. That is the planned
     * parent if it has not been tried yet, or if the stripe should return to it ({@link #shouldReturnToPlanned}). A
     * peer in this node's site is returned instead if the planned parent is remote and {@link
     * CrossSitePolicy#localAlternative} finds such a peer, or if the planned parent is the source and {@link
     * #neighbourAhead} finds one.
     */
    private @Nullable BulkPeer upstreamFromPlan(int stripe, @Nullable BulkPeer current) {
        BulkPeer planned = plannedParentLinkOf(stripe, current);
        BulkPeer localPeer = planned != null && planned.remote
                ? state.crossSite.localAlternative(stripe, current, current != null && isIdle(stripe, current))
                : null;
        if (localPeer != null) {
            // The stripe must return to the planned parent as soon as the peer in this site has no more chunks to
            // offer.
            histories[stripe].plannedParentLink = NO_LINK;
            return localPeer;
        }
        if (planned == null || planned == current) {
            return null;
        }
        if (histories[stripe].plannedParentLink == planned.number && !shouldReturnToPlanned(stripe, current, planned)) {
            return null;
        }
        BulkPeer ahead = planned.toSource ? neighbourAhead(stripe, current) : null;
        if (ahead != null) {
            return ahead == current ? null : ahead;
        }
        histories[stripe].plannedParentLink = planned.number;
        return planned;
    }

    /**
     * Returns a neighbour that offers chunks of a stripe whose planned parent is the source, or null. This node takes
     * those chunks from the neighbour first, so that the source need not send them again. The result is null once
     * {@code plan-patience} has passed since the latest plan, because the neighbour may be the slow member that this
     * plan is meant to bypass.
     */
    private @Nullable BulkPeer neighbourAhead(int stripe, @Nullable BulkPeer current) {
        if (state.nowNanos >= planDeadlineNanos) {
            return null;
        }
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        if (current != null) {
            boolean canSupply = current.isUsable() && current.offeredCount(missing) > 0 && !isIdle(stripe, current);
            return canSupply && !current.toSource && !current.remote ? current : null;
        }
        List<BulkPeer> others = state.links.values().stream()
                .filter(link -> link.isUsable() && !link.toSource && !link.remote && !link.isLeaf())
                .toList();
        int mostOffered = others.stream()
                .mapToInt(link -> link.offeredCount(missing))
                .max()
                .orElse(0);
        // The source has a different child in each stripe, and all of these children may be choosing a neighbour now.
        // Choose by stripe number, so that they use different neighbours.
        List<BulkPeer> ahead = others.stream()
                .filter(link -> mostOffered > 0 && 2 * link.offeredCount(missing) >= mostOffered)
                .toList();
        return ahead.isEmpty() ? null : ahead.get(stripe % ahead.size());
    }

    /**
     * Whether the stripe should return to the planned parent that it has abandoned. The plan reserves upload capacity
     * only at that parent, so a short silence must not move the stripe permanently. The stripe normally returns when
     * the parent offers chunks. However, if the current upstream is the source or a remote peer, this node stays ahead
     * of the parent, so the parent never offers any. The stripe then returns as soon as the parent is about to catch up
     * with this node.
     */
    private boolean shouldReturnToPlanned(int stripe, @Nullable BulkPeer current, BulkPeer planned) {
        if (current == null || state.nowNanos < histories[stripe].mayReturnFromNanos) {
            return false;
        }
        boolean canSupply = planned.offeredCount(state.ofStripe(state.chunks.missing(), stripe)) > 0
                || ((current.toSource || current.remote) && isParentCatchingUp(stripe, planned));
        if (!canSupply) {
            postponeReturn(stripe, planned);
        }
        return canSupply;
    }

    private void postponeReturn(int stripe, BulkPeer planned) {
        histories[stripe].mayReturnFromNanos = planTimeoutFromNow();
        histories[stripe].parentCountAtCheck = state.peerChunkCount(planned, stripe);
        histories[stripe].ownCountAtCheck = state.ownChunkCount(stripe);
    }

    /**
     * Whether the planned parent will soon have as many chunks of the stripe as this node. Since the last call of
     * {@link #postponeReturn}, the parent must have gained at least half as many chunks as this node, and at least half the
     * number by which the parent still trails this node. The result is false if the parent takes the stripe from this node.
     */
    private boolean isParentCatchingUp(int stripe, BulkPeer planned) {
        int parentCount = state.peerChunkCount(planned, stripe);
        int ownCount = state.ownChunkCount(stripe);
        int gained = parentCount - histories[stripe].parentCountAtCheck;
        boolean isGainingFastEnough = gained > 0
                && 2 * gained >= ownCount - histories[stripe].ownCountAtCheck
                && ownCount - parentCount <= 2 * gained;
        return isGainingFastEnough && !planned.downstream.stripes().has(stripe);
    }

    /** Returns a usable link to the stripe's planned parent, or null. */
    private @Nullable BulkPeer plannedParentLinkOf(int stripe, @Nullable BulkPeer current) {
        Optional<NodeId> parent =
                stripe < state.plannedParents.size() ? state.plannedParents.get(stripe) : Optional.empty();
        if (parent.isPresent()) {
            BulkPeer parallel = state.parallel.linkOf(stripe, parent.get());
            if (parallel != null) {
                return parallel;
            }
            if (current != null && current.isUsable() && current.peer.equals(parent.get())) {
                return current;
            }
            for (BulkPeer link : state.links.values()) {
                if (link.isUsable() && link.peer.equals(parent.get())) {
                    return link;
                }
            }
        }
        return null;
    }

    /**
     * Chooses an upstream for a stripe that has none, or whose upstream is suspected of having failed. Returns null if
     * no peer is eligible, and while the stripe still waits for the plan or its planned parent. The last resort is a
     * pure relay, which advertises no chunks but may be able to deliver any of them.
     */
    private @Nullable BulkPeer upstreamByPreference(int stripe) {
        if (state.nowNanos < planDeadlineNanos) {
            return null;
        }
        BitSet missing = null;
        BulkPeer relay = null;
        BulkPeer announcerOrParent = null;
        for (BulkPeer link : linksByPreference()) {
            if (link.toSource
                    && (state.nowNanos < histories[stripe].sourceAllowedFromNanos || isInGracePeriod(stripe))) {
                continue;
            }
            if (isExcludedRemote(stripe, link) || isAvoidedLeaf(stripe, link)) {
                continue;
            }
            if (isAnnouncerOrParent(link)) {
                if (!hasPlan()) {
                    return link;
                }
                announcerOrParent = announcerOrParent == null ? link : announcerOrParent;
            }
            missing = missing == null ? state.ofStripe(state.chunks.missing(), stripe) : missing;
            if (link.offeredCount(missing) > 0) {
                return link;
            }
            relay = relay == null && link.pureRelay ? link : relay;
        }
        return announcerOrParent != null ? announcerOrParent : relay;
    }

    /**
     * Returns a replacement for an upstream that is idle or {@linkplain #waitsForThisNode waits for this node}, or
     * null. If the upstream is idle and offers no chunks, the replacement must offer more than {@code REQUEST_WINDOW}
     * chunks, because {@link Repairs} requests smaller numbers individually. If the upstream offers chunks without
     * sending them, or waits for this node, one offered chunk is enough. A pure relay is chosen only if no eligible
     * neighbour offers any. An upstream that is neither idle nor waiting is replaced only by {@link
     * #announcerInsteadOf}.
     */
    private @Nullable BulkPeer replacementFor(int stripe, BulkPeer current) {
        boolean isCycle = waitsForThisNode(stripe, current);
        if (!isCycle && !isIdle(stripe, current)) {
            return hasPlan() || isInGracePeriod(stripe) ? null : announcerInsteadOf(stripe, current);
        }
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        boolean withholdsChunks = current.offeredCount(missing) > 0;
        int offersThreshold = withholdsChunks || isCycle ? 0 : TransferSettings.REQUEST_WINDOW;
        boolean canRequestInstead = false;
        BulkPeer relay = null;
        for (BulkPeer link : linksByPreference()) {
            if (link.toSource && (withholdsChunks ? isInGracePeriod(stripe) : !mayUseSource(stripe))) {
                continue;
            }
            // A second link to the same peer would only repeat the chunks in flight.
            if (link.peer.equals(current.peer) || isExcludedRemote(stripe, link) || isAvoidedLeaf(stripe, link)) {
                continue;
            }
            int offers = link.offeredCount(missing);
            if (offers > offersThreshold) {
                return link;
            }
            canRequestInstead |= offers > 0;
            boolean mayDeliver = link.pureRelay && !waitsForThisNode(stripe, link);
            relay = relay == null && mayDeliver ? link : relay;
        }
        return canRequestInstead ? null : relay;
    }

    /**
     * Returns the neighbour that announced the transfer, if it offers chunks that this node is missing and the current
     * upstream offers none; otherwise null. The switch does not wait for the idle timeout: that neighbour leads toward
     * the source, and may have been passed over only because its link opened late.
     */
    private @Nullable BulkPeer announcerInsteadOf(int stripe, BulkPeer current) {
        for (BulkPeer link : state.links.values()) {
            if (link != current && link.isUsable() && preference(link) == 0 && !isExcludedRemote(stripe, link)) {
                BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
                return current.offeredCount(missing) == 0 && link.offeredCount(missing) > 0 ? link : null;
            }
        }
        return null;
    }

    /** Whether the peer is avoided because it does not relay. Such a peer is avoided only during the grace period. */
    boolean isAvoidedLeaf(int stripe, BulkPeer link) {
        return link.isLeaf() && isInGracePeriod(stripe);
    }

    /**
     * Whether the peer must not be used because it is remote. This applies only to a transfer that uses a plan. A
     * remote peer is excluded if it offers no chunks and is not a pure relay. Unless it is the planned parent or the
     * current upstream, it is also excluded until the stripe has stalled for the timeout of {@link CrossSitePolicy}.
     */
    private boolean isExcludedRemote(int stripe, BulkPeer link) {
        return link.remote
                && state.header.isPlanned()
                && ((offersNothing(stripe, link) && !link.pureRelay) || !state.crossSite.allows(stripe, link));
    }

    /** Returns the usable links, best first. Links of equal preference are in the order in which they opened. */
    private List<BulkPeer> linksByPreference() {
        List<BulkPeer> order = new ArrayList<>();
        for (int preference = 0; preference <= LOWEST_PREFERENCE; preference++) {
            for (BulkPeer link : state.links.values()) {
                if (link.isUsable() && preference(link) == preference) {
                    order.add(link);
                }
            }
        }
        return order;
    }

    private boolean hasPlan() {
        return !state.plannedParents.isEmpty();
    }

    private boolean isAnnouncerOrParent(BulkPeer link) {
        return isAnnouncer(link) || link.role == LinkRole.PARENT;
    }

    private boolean isAnnouncer(BulkPeer link) {
        return announcer.isPresent() && announcer.get().equals(link.peer);
    }

    /**
     * Ranks a peer; lower is better. Without a plan, the order is the neighbour that announced the transfer, the tree
     * parent, and other peers. With a plan, the order is other peers, the tree parent, and then the source and remote
     * peers; the source should send each chunk only once. In both cases, peers that do not forward chunks and peers
     * that sent invalid data rank last.
     */
    private int preference(BulkPeer link) {
        if (state.faultyPeers.contains(link.peer) || link.isLeaf()) {
            return LOWEST_PREFERENCE;
        }
        if (hasPlan()) {
            return link.toSource || link.remote ? 2 : link.role == LinkRole.PARENT ? 1 : 0;
        }
        return isAnnouncer(link) ? 0 : link.role == LinkRole.PARENT ? 1 : 2;
    }
}
