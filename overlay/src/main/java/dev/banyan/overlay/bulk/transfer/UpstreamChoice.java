package dev.banyan.overlay.bulk.transfer;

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
 * Picks for each stripe the one neighbour that pushes what this node lacks of it. Trees are only hints. Where a plan says who that
 * is, it is that one; without a plan first choice is the neighbour the transfer was learnt from, then the parent, then whoever shows
 * more. An upstream is changed when its link closes or is suspected, or when it is idle while another shows more. So data flows
 * up and down a tree alike.
 */
final class UpstreamChoice {
    private static final int NO_LINK = -1;
    private static final int LAST_CHOICE = 3;
    /** So many times the patience with a plan: with its default enough for a chain of 64 whose hops take 45 ms each. */
    private static final int FIRST_CHUNK_PATIENCES = 3;
    /** What is missing for a moment others are about to have, and all behind a break miss the same. */
    private static final int SOURCE_PATIENCES = 2;
    /** Times that the time for a pure relay is doubled at most. */
    private static final int VAIN_MAX = 5;

    /** Up to this many recipients, the source's {@linkplain #sparesSource grace period} ends when an upstream fails. */
    private static final int FEW_RECIPIENTS = 64;
    /** The grace period grows by one plan patience for so many more recipients. */
    private static final int RECIPIENTS_PER_PATIENCE = 16;

    private static final int GRACE_PATIENCES_MAX = 30;

    /** The shortest grace period while no upstream has failed. Nine nodes on two processors delay plans and links by 5 s. */
    private static final int BUSY_GRACE_PATIENCES = 10;

    /** What has become of one stripe since its plan came. */
    private static final class Turn {
        /** The link over which it was last taken by the plan: if that is given up, the plan was wrong. */
        int takenAsPlanned = NO_LINK;
        /** When it may go back, if it was given up to another than the planned one. */
        long returnsNanos;
        /** How much the planned one and this node had of it when that was last asked. */
        int plannedThen;

        int ownThen;
        /** From when on it may be taken from the source where that is not planned, if it has lost its upstream. */
        long sourceNanos;
        /** Whether it had an upstream when it was last looked at. */
        boolean served;
        /** When the present upstream was taken, and how many before it have brought nothing. */
        long takenNanos;

        int vain;

        static Turn[] ofEach(int stripes) {
            return Stream.generate(Turn::new).limit(stripes).toArray(Turn[]::new);
        }
    }

    private final TransferState state;
    private final Optional<NodeId> learntFrom;
    private final CatchUp catchUp;
    private Turn[] turns;

    private boolean begun;
    private boolean wasPlanned;
    private long patienceEndsNanos;
    private long graceNanos;
    private long busyGraceNanos;
    private long graceBeganNanos;

    UpstreamChoice(TransferState state, Optional<NodeId> learntFrom) {
        this.state = state;
        this.learntFrom = learntFrom;
        long patienceNanos = state.settings.planPatience().toNanos();
        this.catchUp = new CatchUp(
                state,
                learntFrom.equals(Optional.of(state.header.source())),
                SOURCE_PATIENCES * patienceNanos,
                BUSY_GRACE_PATIENCES * patienceNanos);
        this.turns = Turn.ofEach(state.stripeCount());
    }

    /** Sets the approximate number of recipients. */
    void recipients(int count) {
        int patiences = Math.min(GRACE_PATIENCES_MAX, Math.max(0, count - FEW_RECIPIENTS) / RECIPIENTS_PER_PATIENCE);
        long patienceNanos = state.header.isPlanned() && count > 1
                ? state.settings.planPatience().toNanos()
                : 0;
        graceNanos = patiences * patienceNanos;
        busyGraceNanos = Math.max(patiences, BUSY_GRACE_PATIENCES) * patienceNanos;
    }

    /**
     * Whether the stripe must not be taken from the source unless the plan says so. In a large group, or on busy machines,
     * the plan and the first chunks take many seconds to reach everybody. The source's tree neighbours would meanwhile each take a whole copy
     * from it, and slow down the stripes that all others wait for. So they turn to it only when the stripe has stalled for a grace period.
     */
    boolean sparesSource(int stripe) {
        return state.nowNanos < graceEndsNanos(stripe);
    }

    private long graceEndsNanos(int stripe) {
        if (!state.header.isPlanned()) {
            return catchUp.graceEndsNanos();
        }
        long nanos = hasFailed(stripe) ? graceNanos : busyGraceNanos;
        return nanos == 0 ? Long.MIN_VALUE : Math.max(graceBeganNanos, state.cameNanos[stripe]) + nanos;
    }

    /** Whether there is evidence that the stripe will not arrive as planned. A silent upstream may only be paused; if its link closes, the plan names a backup. */
    private boolean hasFailed(int stripe) {
        BulkPeer current = state.upstreams[stripe];
        return (current != null && (current.pureRelay || current.badChunks > 0))
                || (isPlanned() && state.plannedParents.get(stripe).isEmpty());
    }

    /** There is a plan, or another one: who is to push each stripe. */
    void planned(List<Optional<NodeId>> parents) {
        state.plannedParents = List.copyOf(parents);
        state.deal(parents.size());
        turns = Turn.ofEach(parents.size());
        beginPatience();
    }

    /** A stripe without upstream waits so long for the plan, and then for the links that it wants. */
    private void beginPatience() {
        if (!begun || !wasPlanned) {
            // Not for later plans, which would extend it without end.
            graceBeganNanos = state.nowNanos;
        }
        wasPlanned = isPlanned();
        begun = true;
        patienceEndsNanos = state.header.isPlanned() ? afterPatienceNanos() : state.nowNanos;
    }

    private long afterPatienceNanos() {
        return state.nowNanos + state.settings.planPatience().toNanos();
    }

    /** Takes, changes or gives up upstreams as things now stand, and tells those concerned. */
    void update() {
        if (!begun) {
            beginPatience();
        }
        for (int stripe = 0; stripe < state.upstreams.length; stripe++) {
            update(stripe);
        }
        for (BulkPeer link : state.links.values()) {
            tell(link, state.stripesFrom(link));
        }
    }

    private void update(int stripe) {
        BulkPeer current = state.upstreams[stripe];
        if (!needsUpstream(stripe)) {
            if (current != null && !state.pureRelay) {
                state.upstreams[stripe] = null;
            }
            turns[stripe].served = false;
            if (state.puller.stripes().has(stripe)) {
                // So that it returns to its planned parent, and not to the source, if the pulls stall.
                turns[stripe].takenAsPlanned = NO_LINK;
                graceBeganNanos = Math.max(graceBeganNanos, state.puller.progressNanos());
            }
            return;
        }
        if (state.pureRelay && current != null && !turns[stripe].served) {
            // Nobody wanted anything of it before: it was not silent.
            state.activeNanos[stripe] = state.nowNanos;
        }
        noteLoss(stripe, current);
        catchUp.update(current);
        BulkPeer better = asPlanned(stripe, current);
        if (better == null) {
            better = current == null || current.suspected ? first(stripe) : otherThan(stripe, current);
        }
        better = catchUp.upstream(current, better == null ? current : better);
        if (better != null && better != current) {
            if (current != null && turns[stripe].takenAsPlanned == current.number) {
                returnLater(stripe, current);
            }
            turns[stripe].vain = state.activeNanos[stripe] > turns[stripe].takenNanos ? 0 : turns[stripe].vain + 1;
            turns[stripe].takenNanos = state.nowNanos;
            state.upstreams[stripe] = better;
            state.activeNanos[stripe] = state.nowNanos;
            state.counters.upstreamChanges++;
            leaveTo(better, stripe);
        }
        turns[stripe].served = state.upstreams[stripe] != null;
    }

    /** An upstream pushes all that its view of this node lacks; only what it sent before and was wrong has to be asked for, there or elsewhere. */
    private void leaveTo(BulkPeer upstream, int stripe) {
        state.refetch
                .entrySet()
                .removeIf(chunk -> state.stripeOf(chunk.getKey()) == stripe
                        && chunk.getValue() != upstream.number
                        && !upstream.wrong.get(chunk.getKey()));
        upstream.wrong.stream()
                .filter(index -> state.stripeOf(index) == stripe && state.chunks.lacks(index))
                .filter(index -> !state.chunks.asked().containsKey(index))
                .forEach(index -> state.refetch.putIfAbsent(index, upstream.number));
    }

    /** Who has lost its upstream may get another by the plan, to which a link is to be made: as long as that takes, the source must not send twice. */
    private void noteLoss(int stripe, @Nullable BulkPeer current) {
        if (turns[stripe].takenAsPlanned != NO_LINK && !state.links.containsKey(turns[stripe].takenAsPlanned)) {
            turns[stripe].takenAsPlanned = NO_LINK;
        }
        if (current == null && turns[stripe].served && isPlanned()) {
            turns[stripe].sourceNanos = afterPatienceNanos();
        }
    }

    private void tell(BulkPeer link, StripeSet stripes) {
        StripeSet told = link.toldStripes;
        if ((stripes.isEmpty() && told.isEmpty()) || stripes.equals(told)) {
            return;
        }
        link.toldStripes = stripes;
        // Only a full stop is acknowledged, and pulls must wait for the chunks that are still in flight.
        if (stripes.isEmpty() || told.overlaps(state.puller.stripes())) {
            link.stoppedStripes = link.isDraining() ? StripeSet.ALL : told;
            link.stoppedNanos = state.nowNanos;
            state.stop(link);
        }
        if (stripes.isEmpty()) {
            return;
        }
        boolean more = stripes.count() != told.count() || (stripes.stripes() & ~told.stripes()) != 0;
        if (more && (state.pureRelay || !ProgressNotifier.flush(state, link))) {
            // Whatever it does not know of it would push again.
            state.sendMap(link);
        }
        state.send(link, new BulkFrame.Upstream(stripes));
    }

    /** When a present upstream counts as idle if nothing comes; {@link TreeProtocol#NEVER} if that would change nothing. */
    long nextWakeNanos() {
        long next = state.border.nextWakeNanos();
        for (int stripe = 0; stripe < state.upstreams.length; stripe++) {
            boolean waits = begun && state.upstreams[stripe] == null && state.nowNanos < patienceEndsNanos;
            if (waits && needsUpstream(stripe)) {
                next = Math.min(next, patienceEndsNanos);
            }
            BulkPeer current = state.upstreams[stripe];
            if (current == null && turns[stripe].sourceNanos > state.nowNanos && needsUpstream(stripe)) {
                next = Math.min(next, turns[stripe].sourceNanos);
            }
            if (begun && sparesSource(stripe) && needsUpstream(stripe)) {
                next = Math.min(next, graceEndsNanos(stripe));
            }
            if (turns[stripe].returnsNanos > state.nowNanos && needsUpstream(stripe)) {
                next = Math.min(next, turns[stripe].returnsNanos);
            }
            if (current != null && state.links.size() > 1 && needsUpstream(stripe)) {
                next = Math.min(next, nextIdleNanos(stripe, current));
            }
        }
        return next;
    }

    private long nextIdleNanos(int stripe, BulkPeer current) {
        long activeNanos = state.activeNanos[stripe];
        long idleNanos = activeNanos + idleNanos(stripe, current);
        if (idleNanos <= state.nowNanos) {
            idleNanos = activeNanos + patienceNanos();
        }
        if (idleNanos <= state.nowNanos) {
            idleNanos = activeNanos + sourcePatienceNanos();
        }
        return idleNanos > state.nowNanos ? idleNanos : TreeProtocol.NEVER;
    }

    /** Whether the stripe's upstream has had reason to send and has not. */
    boolean isIdle(int stripe, BulkPeer current) {
        boolean waitsForCredit =
                current.creditBytes() < state.header.chunkBytes() && current.creditBytes() < state.header.fileBytes();
        long silentNanos = state.nowNanos - state.activeNanos[stripe];
        if (waitsForCredit || silentNanos < idleNanos(stripe, current)) {
            return false;
        }
        return silentNanos >= patienceNanos() || !waitsItself(stripe, current);
    }

    /** Two that have lost their upstreams may take each other. By a plan it passes: the other is about to turn to its new one. */
    private boolean waitsForThisNode(int stripe, BulkPeer link) {
        return !isPlanned() && link.downstream.stripes().has(stripe) && hasNothingFor(stripe, link);
    }

    /** A pure relay does not show what it has, but what it wants itself. */
    private boolean hasNothingFor(int stripe, BulkPeer link) {
        return link.pureRelay
                ? !link.peerHas.intersects(state.ofStripe(state.chunks.missing(), stripe))
                : offersNothing(stripe, link);
    }

    private boolean offersNothing(int stripe, BulkPeer link) {
        return link.offersOf(state.ofStripe(state.chunks.missing(), stripe)) == 0;
    }

    /** What is behind a pure relay does not show. It may be a long way, so each of them gets more time until one brings something. */
    private long idleNanos(int stripe, BulkPeer current) {
        long nanos = state.patienceNanos(stripe, state.settings.upstreamIdle().toNanos());
        return current.pureRelay ? Backoff.doubled(nanos, Math.min(VAIN_MAX, turns[stripe].vain)) : nanos;
    }

    /**
     * For an upstream by the plan that has nothing to give either. Until its first chunk this node may just be at the end of a long
     * way; if that is broken, the one behind the break finds another and all after it are served.
     */
    private long patienceNanos() {
        return patiencesNanos(1);
    }

    /** The source is left alone for longer than others: all behind a break wait alike, and would turn to it at once. */
    private long sourcePatienceNanos() {
        return patiencesNanos(SOURCE_PATIENCES);
    }

    private long patiencesNanos(int count) {
        return (state.chunks.hasNone() ? FIRST_CHUNK_PATIENCES : count)
                * state.settings.planPatience().toNanos();
    }

    /**
     * Whether the source may make up for what an upstream does not bring that has nothing to give. By a plan it sends each chunk once,
     * and what is missing for a moment others are about to have: it is left alone for longer than an upstream that waits itself.
     */
    boolean mayUseSource(int stripe) {
        return !sparesSource(stripe)
                && (!isPlanned() || state.nowNanos - state.activeNanos[stripe] >= sourcePatienceNanos());
    }

    /** Who is upstream by the plan and has nothing to give yet may be far from the source, or be looking for another way itself. */
    private boolean waitsItself(int stripe, BulkPeer current) {
        return turns[stripe].takenAsPlanned == current.number && offersNothing(stripe, current);
    }

    private boolean needsUpstream(int stripe) {
        return !state.isSource
                && !state.puller.stripes().has(stripe)
                && (state.chunks.lacksAnyOf(stripe)
                        || (stripe == 0 && !state.pureRelay && state.pages.cardinality() < state.header.pageCount()));
    }

    /** The one that the plan names, if it has not been tried yet or has something to give again after it was given up. */
    private @Nullable BulkPeer asPlanned(int stripe, @Nullable BulkPeer current) {
        BulkPeer planned = planned(stripe, current);
        BulkPeer holder = planned != null && planned.remote
                ? state.border.holder(stripe, current, current != null && isIdle(stripe, current))
                : null;
        if (holder != null) {
            // So that the stripe returns to the planned parent as soon as the holder has nothing more.
            turns[stripe].takenAsPlanned = NO_LINK;
            return holder;
        }
        if (planned == null || planned == current) {
            return null;
        }
        if (turns[stripe].takenAsPlanned == planned.number && !givesAgain(stripe, current, planned)) {
            return null;
        }
        BulkPeer ahead = planned.toSource ? ahead(stripe, current) : null;
        if (ahead != null) {
            return ahead == current ? null : ahead;
        }
        turns[stripe].takenAsPlanned = planned.number;
        return planned;
    }

    /**
     * Who is to take a stripe from the source now and is behind other members takes from one of them what that has, and only then
     * from the source, which would send it once more. Not for longer than the patience with a new plan: that one may be slow, and the
     * reason for the plan.
     */
    private @Nullable BulkPeer ahead(int stripe, @Nullable BulkPeer current) {
        if (state.nowNanos >= patienceEndsNanos) {
            return null;
        }
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        if (current != null) {
            boolean gives = current.isUsable() && current.offersOf(missing) > 0 && !isIdle(stripe, current);
            return gives && !current.toSource && !current.remote ? current : null;
        }
        List<BulkPeer> others = state.links.values().stream()
                .filter(link -> link.isUsable() && !link.toSource && !link.remote && !link.isLeaf())
                .toList();
        int most =
                others.stream().mapToInt(link -> link.offersOf(missing)).max().orElse(0);
        // Each stripe has another member behind the source; they do not all turn to the same one.
        List<BulkPeer> ahead = others.stream()
                .filter(link -> most > 0 && 2 * link.offersOf(missing) >= most)
                .toList();
        return ahead.isEmpty() ? null : ahead.get(stripe % ahead.size());
    }

    /**
     * The plan has room for the stripe at the planned one and nowhere else: a short silence must not change that for good. Who takes it
     * from the source is ahead of the planned one and would stay so; it goes back, and waits, once that one keeps up again.
     */
    private boolean givesAgain(int stripe, @Nullable BulkPeer current, BulkPeer planned) {
        if (current == null || state.nowNanos < turns[stripe].returnsNanos) {
            return false;
        }
        boolean gives = planned.offersOf(state.ofStripe(state.chunks.missing(), stripe)) > 0
                || ((current.toSource || current.remote) && keepsUp(stripe, planned));
        if (!gives) {
            returnLater(stripe, planned);
        }
        return gives;
    }

    private void returnLater(int stripe, BulkPeer planned) {
        turns[stripe].returnsNanos = afterPatienceNanos();
        turns[stripe].plannedThen = state.heldBy(planned, stripe);
        turns[stripe].ownThen = state.held(stripe);
    }

    /**
     * Whether it has got at least half as much of the stripe as this node since that was last asked, and may catch up about as fast, so
     * that the wait will be short. If it takes this stripe from this node, its gain says nothing.
     */
    private boolean keepsUp(int stripe, BulkPeer planned) {
        int theirs = state.heldBy(planned, stripe);
        int own = state.held(stripe);
        int gained = theirs - turns[stripe].plannedThen;
        boolean fast = gained > 0 && 2 * gained >= own - turns[stripe].ownThen && own - theirs <= 2 * gained;
        return fast && !planned.downstream.stripes().has(stripe);
    }

    private @Nullable BulkPeer planned(int stripe, @Nullable BulkPeer current) {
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

    /** The best usable link; a pure relay, which shows nothing but may bring all, before none. */
    private @Nullable BulkPeer first(int stripe) {
        if (state.nowNanos < patienceEndsNanos) {
            return null;
        }
        BitSet missing = null;
        BulkPeer relay = null;
        BulkPeer likely = null;
        for (BulkPeer link : preferred()) {
            if (link.toSource && (state.nowNanos < turns[stripe].sourceNanos || sparesSource(stripe))) {
                continue;
            }
            if (isBeyondBorder(stripe, link) || isSparedLeaf(stripe, link)) {
                continue;
            }
            if (isDefault(link)) {
                if (!isPlanned()) {
                    return link;
                }
                likely = likely == null ? link : likely;
            }
            missing = missing == null ? state.ofStripe(state.chunks.missing(), stripe) : missing;
            if (link.offersOf(missing) > 0) {
                return link;
            }
            relay = relay == null && link.pureRelay ? link : relay;
        }
        return likely != null ? likely : relay;
    }

    /** A neighbour that has more than a few chunks which the idle upstream does not bring; few are pulled instead. */
    private @Nullable BulkPeer otherThan(int stripe, BulkPeer current) {
        boolean vain = waitsForThisNode(stripe, current);
        if (!vain && !isIdle(stripe, current)) {
            return isPlanned() || sparesSource(stripe) ? null : learntFromInsteadOf(stripe, current);
        }
        BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
        boolean holdsBack = current.offersOf(missing) > 0;
        int few = holdsBack || vain ? 0 : state.settings.requestWindow();
        boolean pullable = false;
        BulkPeer relay = null;
        for (BulkPeer link : preferred()) {
            if (link.toSource && (holdsBack ? sparesSource(stripe) : !mayUseSource(stripe))) {
                continue;
            }
            // A second link to the same peer would only repeat the chunks in flight.
            if (link.peer.equals(current.peer) || isBeyondBorder(stripe, link) || isSparedLeaf(stripe, link)) {
                continue;
            }
            int offers = link.offersOf(missing);
            if (offers > few) {
                return link;
            }
            pullable |= offers > 0;
            boolean mayBring = link.pureRelay && !waitsForThisNode(stripe, link);
            relay = relay == null && mayBring ? link : relay;
        }
        return pullable ? null : relay;
    }

    /** The way to the source has opened after a default was taken that has nothing: no reason to wait. */
    private @Nullable BulkPeer learntFromInsteadOf(int stripe, BulkPeer current) {
        for (BulkPeer link : state.links.values()) {
            if (link != current && link.isUsable() && preference(link) == 0 && !isBeyondBorder(stripe, link)) {
                BitSet missing = state.ofStripe(state.chunks.missing(), stripe);
                return current.offersOf(missing) == 0 && link.offersOf(missing) > 0 ? link : null;
            }
        }
        return null;
    }

    /** A member that relays nothing is spared as long as the source is. */
    boolean isSparedLeaf(int stripe, BulkPeer link) {
        return link.isLeaf() && sparesSource(stripe);
    }

    /** Whether the peer is in another site, and has nothing to give or may not be used yet. */
    private boolean isBeyondBorder(int stripe, BulkPeer link) {
        return link.remote
                && state.header.isPlanned()
                && ((offersNothing(stripe, link) && !link.pureRelay) || !state.border.allows(stripe, link));
    }

    /** Usable links, those to be preferred first, else in the order of their opening. */
    private List<BulkPeer> preferred() {
        List<BulkPeer> order = new ArrayList<>();
        for (int preference = 0; preference <= LAST_CHOICE; preference++) {
            for (BulkPeer link : state.links.values()) {
                if (link.isUsable() && preference(link) == preference) {
                    order.add(link);
                }
            }
        }
        return order;
    }

    private boolean isPlanned() {
        return !state.plannedParents.isEmpty();
    }

    private boolean isDefault(BulkPeer link) {
        return isLearntFrom(link) || link.role == LinkRole.PARENT;
    }

    private boolean isLearntFrom(BulkPeer link) {
        return learntFrom.isPresent() && learntFrom.get().equals(link.peer);
    }

    /**
     * Without a plan: learnt from, parent, others. With one, whose source sends each chunk once: the source and other sites last. Behind all who sent what
     * was wrong.
     */
    private int preference(BulkPeer link) {
        if (state.atFault.contains(link.peer) || link.isLeaf()) {
            return LAST_CHOICE;
        }
        if (isPlanned()) {
            return link.toSource || link.remote ? 2 : link.role == LinkRole.PARENT ? 1 : 0;
        }
        return isLearntFrom(link) ? 0 : link.role == LinkRole.PARENT ? 1 : 2;
    }
}
