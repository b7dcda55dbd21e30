package dev.banyan.tree.attach;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a search for a parent, by a node that joins, has lost its parent, or wants a better one (a look). The
 * caller may name preferred peers, which get an attach request immediately. The search probes the other peers, sends an attach request
 * to the best, and dials the peer that accepts. A {@link Goal} states which slots the search may take and when it gives up.
 */
final class ParentSearch {
    /** The initial delay after an unsuccessful round. Also how long a peer is skipped after a temporary refusal. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /**
     * How long looks skip a full peer that has listed its children to a look, in intervals between looks. A larger
     * value makes looks explore more of the other full peers, but notice changes below this one later.
     */
    private static final double EXPLORED_INTERVALS = 2.0;

    /**
     * The purpose and limits of a search.
     *
     * @param costBoundNanos the exclusive upper bound on the {@linkplain ParentCost cost} of the new position
     * @param persistent whether the search retries after an unsuccessful round instead of ending
     * @param onlyPreferred whether the search ends if none of the preferred peers accepts
     */
    record Goal(Cause cause, Urgency urgency, long costBoundNanos, boolean persistent, boolean onlyPreferred) {
        static Goal persistent(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, true, false);
        }

        static Goal once(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, false, false);
        }

        static Goal preferredOnly(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, false, true);
        }

        static Goal cheaperThan(long costBoundNanos) {
            return new Goal(Cause.CLOSER, Urgency.MOVE, costBoundNanos, false, false);
        }
    }

    /** A parent whose link is open. */
    record NewParent(
            NodeId node, String dataAddress, long rttNanos, Position position, Goal goal, PlaceReason reason) {}

    private enum Phase {
        IDLE,
        PROBING,
        REQUESTED,
        DIALLING,
        WAITING
    }

    private static final int RETRY_DOUBLINGS_MAX = 3;
    private static final long BLOCK_DURATION_IN_REQUEST_TIMEOUTS = 5;
    /**
     * After this many redirects in a round, a search tries only one child of each full peer, because probing all would
     * visit the whole tree. A starved node does so from the start. After a further {@link
     * AttachSettings#LOOK_REDIRECTS_MAX} redirects, no child is tried. Looks, and searches for an outbound or NAT slot,
     * are exempt.
     */
    private static final int FULL_PROBING_REDIRECTS = 32;
    /** The number of consecutive unanswered probes after which a node that has responded counts as unresponsive. */
    private static final int UNANSWERED_MAX = 4;

    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;
    private final CandidateTable table;
    private final Probes probes;
    private final SearchPeers peers;
    private final PlaceReasons reasons;

    private Phase phase = Phase.IDLE;
    private @Nullable Goal goal;
    private long startedNanos;
    private long deadlineNanos;
    private int round;
    private @Nullable NodeId target;
    private @Nullable Position targetPosition;
    private long targetRttNanos;
    private String targetAddress = "";
    /** The reason why the dialled peer was chosen. */
    private PlaceReason targetReason = PlaceReasons.ADVISED;
    /** Whether the attach request is sent in the link handshake. */
    private boolean dialsWithRequest;
    /** Whether the handshake with the attach request has succeeded, so that the response will arrive on the link. */
    private boolean answerFollows;

    private @Nullable NodeId displaced;
    private final Deque<NodeId> preferred = new ArrayDeque<>();
    private final LinkedHashSet<NodeId> toProbe = new LinkedHashSet<>();
    private final LinkedHashSet<NodeId> answered = new LinkedHashSet<>();
    private final SentRequests requests = new SentRequests();
    /**
     * The number of consecutive unanswered probes of each probed node. The first probe of a node sets its count to
     * {@link #UNANSWERED_MAX}, so that the node counts as unresponsive until its first response.
     */
    private final LinkedHashMap<NodeId, Integer> unansweredProbes = new LinkedHashMap<>();

    private final Blocklist blocklist;

    /** The peers that granted a slot in this search, and to which no link could be opened. */
    private final Set<NodeId> undialable = new TreeSet<>();

    /** The children that this node has tried to displace in this round. Each is tried once. */
    private final LinkedHashSet<NodeId> triedChildren = new LinkedHashSet<>();

    private final LinkedHashMap<NodeId, List<ChildHint>> redirects = new LinkedHashMap<>();

    ParentSearch(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.place = parts.place;
        this.table = parts.table;
        this.probes = parts.probes;
        this.peers = new SearchPeers(parts);
        this.reasons = new PlaceReasons(context.id(), table, parts.cost);
        this.blocklist = new Blocklist(context);
    }

    boolean isActive() {
        return phase != Phase.IDLE;
    }

    boolean isPersistent() {
        return goal != null && goal.persistent();
    }

    /** Whether a search with the given cause is running. */
    boolean hasCause(Cause cause) {
        return goal != null && goal.cause() == cause;
    }

    Optional<Goal> goal() {
        return Optional.ofNullable(goal);
    }

    /** Whether a request or a dial is in flight, so that this node may change its parent at any moment. */
    boolean isMoving() {
        return phase == Phase.REQUESTED || phase == Phase.DIALLING;
    }

    /** Whether a request or dial in flight displaces the given node, which may then attach below this node. */
    boolean isDisplacing(NodeId node) {
        return isMoving() && node.equals(displaced);
    }

    boolean isDialling(NodeId node) {
        return phase == Phase.DIALLING && node.equals(target);
    }

    /** Whether the node is being dialled, for a reserved slot or with an attach request in the handshake. */
    boolean isConnectingTo(NodeId node) {
        return isDialling(node) || isDialledWithRequest(node);
    }

    boolean isRequesting(NodeId node) {
        return phase == Phase.REQUESTED && node.equals(target);
    }

    long searchingNanos() {
        return context.now() - startedNanos;
    }

    /** Starts a search, cancelling the previous one. */
    void begin(Goal newGoal, Collection<NodeId> preferredPeers) {
        begin(
                newGoal,
                preferredPeers,
                () -> newGoal.urgency() == Urgency.MOVE
                        ? peers.peersForLook(newGoal.costBoundNanos())
                        : peers.peersToProbe());
    }

    /** Starts a search that probes the given peers instead of the usual candidates. */
    void beginAmong(Goal newGoal, List<NodeId> candidates) {
        begin(newGoal, List.of(), () -> candidates);
    }

    private void begin(Goal newGoal, Collection<NodeId> preferredPeers, Supplier<List<NodeId>> candidates) {
        boolean continuesSearch = isPersistent() && newGoal.persistent();
        long since = startedNanos;
        cancel("superseded by a new search");
        table.searchBegins();
        goal = newGoal;
        startedNanos = continuesSearch ? since : context.now();
        round = 0;
        preferred.addAll(preferredPeers);
        toProbe.addAll(candidates.get());
        phase = Phase.PROBING;
        nextStep();
    }

    /** Ends the search and closes any link that is being dialled. */
    void cancel(String reason) {
        giveUpDial(reason);
        reset();
    }

    private void giveUpDial(String reason) {
        if ((phase == Phase.DIALLING || dialsWithRequest) && target != null) {
            context.addEffect(new Effect.CloseLink(target, reason));
            skipAttachNumber();
        }
    }

    /**
     * Advances the attach number after a failed or abandoned dial; see {@link Place#advanceAttachNumber}. The unanswered requests are
     * forgotten, because a late acceptance would register this node under the old number.
     */
    private void skipAttachNumber() {
        place.advanceAttachNumber();
        requests.forgetAll();
    }

    private void forgetTarget() {
        target = null;
        dialsWithRequest = false;
        answerFollows = false;
        displaced = null;
    }

    private void reset() {
        phase = Phase.IDLE;
        goal = null;
        forgetTarget();
        targetPosition = null;
        preferred.clear();
        toProbe.clear();
        answered.clear();
        redirects.clear();
        triedChildren.clear();
        unansweredProbes.clear();
        undialable.clear();
        parts.lastResort.roundEnded();
        requests.forgetAll();
        blocklist.dropExpired();
        probes.clear();
    }

    /** Whether the node was probed in this search and has never responded, or has stopped responding. */
    boolean isSilent(NodeId node) {
        return unansweredProbes.getOrDefault(node, 0) == UNANSWERED_MAX;
    }

    /** Whether the node was probed in this search. */
    boolean hasProbed(NodeId node) {
        return unansweredProbes.containsKey(node);
    }

    /** Adds peers to be probed because they may be on the local network of this node, which is behind NAT. */
    void onLocalPeers(List<NodeId> local) {
        if (goal != null) {
            local.stream()
                    .limit(NatMembers.LOCAL_PEERS_MAX)
                    .filter(peer -> !hasProbed(peer))
                    .forEach(toProbe::add);
        }
    }

    void onProbeAnswered(NodeId node) {
        answered.add(node);
        unansweredProbes.put(node, 0);
        Goal currentGoal = goal;
        CandidateTable.KnownPeer known = table.get(node);
        if (currentGoal == null || known == null) {
            return;
        }
        Position position = known.position;
        if (currentGoal.urgency() == Urgency.ORPHAN && position != null && position.accepts(Urgency.ORPHAN)) {
            probes.limitWait(context.settings.probeTimeout().toNanos() / 4);
        }
        boolean probesDone = phase == Phase.PROBING && !probes.isWaiting();
        boolean lateFreeSlot = phase == Phase.WAITING && position != null && position.accepts(currentGoal.urgency());
        if (probesDone || lateFreeSlot) {
            resume();
        }
    }

    /**
     * Handles the acceptance of a request.
     *
     * @return the parent if the request was sent in the link handshake, so that the link is already open
     */
    Optional<NewParent> onAccepted(NodeId from, AttachMessage.AttachAccepted accepted) {
        // A late acceptance is still valid, unless another parent is already being dialled, or the sender has become a
        // descendant of this node or is about to become one.
        Goal currentGoal = goal;
        boolean comesOnLink = answerFollows && from.equals(target);
        boolean isDiallingOther = phase == Phase.DIALLING || (dialsWithRequest && !comesOnLink);
        SentRequests.Request request = requests.find(from, accepted.sequence());
        if (currentGoal == null || isDiallingOther || peers.isExcluded(from) || request == null) {
            context.send(from, new AttachMessage.AttachCancelled(accepted.reservation()));
            if (isAnswer(from, accepted.sequence())) {
                giveUpDial("no longer needed");
                resume();
            }
            return Optional.empty();
        }
        recordPosition(request, accepted.position());
        if (comesOnLink) {
            NewParent found = new NewParent(
                    from,
                    accepted.dataAddress(),
                    request.rttNanos(context.now()),
                    accepted.position(),
                    currentGoal,
                    request.reason());
            reset();
            return Optional.of(found);
        }
        target = from;
        targetAddress = accepted.dataAddress();
        targetPosition = accepted.position();
        targetRttNanos = request.rttNanos(context.now());
        targetReason = request.reason();
        phase = Phase.DIALLING;
        deadlineNanos = context.now()
                + context.extendedNanos(AttachSettings.RESERVATION_TIME)
                + context.settings.requestTimeout().toNanos();
        context.addEffect(new Effect.OpenLink(from, accepted.dataAddress(), accepted.reservation(), Optional.empty()));
        return Optional.empty();
    }

    void onRedirected(NodeId from, AttachMessage.AttachRedirected redirected) {
        SentRequests.Request request = requests.find(from, redirected.sequence());
        if (goal == null || request == null) {
            return;
        }
        recordPosition(request, redirected.position());
        answered.add(from);
        List<ChildHint> hints = redirected.children().stream()
                .limit(AttachSettings.CANDIDATE_LIMIT)
                .toList();
        redirects.put(from, hints);
        if (goal.urgency() == Urgency.MOVE) {
            table.markExplored(from, (long) (EXPLORED_INTERVALS * parts.improvement.intervalNanos()));
        }
        int excessRedirects = redirects.size() - (context.starved ? 0 : FULL_PROBING_REDIRECTS);
        boolean triesOneChild = excessRedirects > 0
                && context.id().isDialable()
                && !context.isBehindNatFor(redirected.position().site())
                && goal.urgency() != Urgency.MOVE;
        if (triesOneChild && !goal.onlyPreferred() && excessRedirects < AttachSettings.LOOK_REDIRECTS_MAX) {
            parts.choice.chooseChildToAsk(hints, this::isUsable).ifPresent(preferred::add);
        }
        for (ChildHint hint : triesOneChild ? List.<ChildHint>of() : hints) {
            if (hint.child().equals(context.id()) || !isPromising(goal, from, hint)) {
                continue;
            }
            table.recordHint(redirected.position(), hint);
            if (!answered.contains(hint.child())) {
                toProbe.add(hint.child());
            }
        }
        blocklist.add(from, context.settings.requestTimeout().toNanos());
        if (isAnswer(from, redirected.sequence()) || phase == Phase.WAITING) {
            resume();
        }
    }

    /** Whether the child is worth a probe. Always true unless the search is a look. */
    private boolean isPromising(Goal currentGoal, NodeId parent, ChildHint hint) {
        return currentGoal.urgency() != Urgency.MOVE || peers.isPromising(parent, hint, currentGoal.costBoundNanos());
    }

    /** Whether the refusal means that the handover of an unresponsive child's slot has timed out. */
    boolean isHandoverTimeout(NodeId from, AttachMessage.AttachRefused refused) {
        SentRequests.Request request = requests.find(from, refused.sequence());
        return request != null
                && isAnswer(from, refused.sequence())
                && displaced != null
                && isSilent(displaced)
                && context.now() - request.sentNanos() >= AttachSettings.HANDOVER_TIME.toNanos();
    }

    void onRefused(NodeId from, AttachMessage.AttachRefused refused) {
        if (!isAnswer(from, refused.sequence())) {
            return;
        }
        table.recordPosition(from, refused.position());
        table.markExplored(from, 0);
        boolean isTemporary = refused.refusal() == AttachMessage.Refusal.NOT_ATTACHED
                || refused.refusal() == AttachMessage.Refusal.MOVING;
        long blockForNanos = isTemporary ? RETRY_DELAY.toNanos() : blockNanos();
        blocklist.add(from, blockForNanos);
        resume();
    }

    /**
     * Records a peer's position. An unmeasured peer gets the response time as its round-trip time, because a time of 0
     * would make it seem the nearest.
     */
    private void recordPosition(SentRequests.Request request, Position position) {
        if (table.isMeasured(request.node())) {
            table.recordPosition(request.node(), position);
        } else {
            table.recordResponse(request.node(), request.rttNanos(context.now()), position);
        }
    }

    /** Whether the message responds to the request that the search is currently waiting for. */
    private boolean isAnswer(NodeId from, long answeredSequence) {
        return isRequesting(from) && requests.isLast(answeredSequence);
    }

    /** Completes the search when the dialled link has opened. Returns empty if the search no longer needs that link. */
    Optional<NewParent> onLinkOpened(NodeId peer) {
        Goal currentGoal = goal;
        Position position = targetPosition;
        if (!isDialling(peer) || currentGoal == null || position == null) {
            return Optional.empty();
        }
        NewParent found = new NewParent(peer, targetAddress, targetRttNanos, position, currentGoal, targetReason);
        reset();
        return Optional.of(found);
    }

    /** Handles an opened link. Returns whether its handshake carried an attach request, so that a response follows. */
    boolean tryAwaitAnswerOnLink(NodeId peer) {
        answerFollows |= isDialledWithRequest(peer);
        return isDialledWithRequest(peer);
    }

    /**
     * Handles a closed link. If the peer refused an attach request in the link handshake, this node repeats the request
     * by mail, where the response states the reason.
     */
    void onLinkClosed(NodeId peer) {
        Goal currentGoal = goal;
        if (currentGoal != null && isDialledWithRequest(peer)) {
            skipAttachNumber();
            if (parts.reconnect.isTarget(peer)) {
                // Do not ask the former parent again, so that the targets of the failover plan are asked without delay.
                resume();
                return;
            }
            forgetTarget();
            request(currentGoal, new ParentChoice.Choice(peer), PlaceReasons.ADVISED, Optional.empty());
        }
    }

    private boolean isDialledWithRequest(NodeId peer) {
        return dialsWithRequest && peer.equals(target);
    }

    /** Handles a failed dial or the death of a peer. */
    void onLinkFailed(NodeId peer) {
        blockAsPossiblyDead(peer);
        preferred.remove(peer);
        if (isMoving() && peer.equals(target)) {
            if (phase == Phase.DIALLING || dialsWithRequest) {
                skipAttachNumber();
            }
            resume();
        }
    }

    /** Skips the peer for some time. Afterwards it must respond to a probe before it is sent another request. */
    private void blockAsPossiblyDead(NodeId peer) {
        if (isDialling(peer)) {
            undialable.add(peer);
        }
        blocklist.add(peer, blockNanos());
        answered.remove(peer);
        redirects.remove(peer);
    }

    void tick() {
        if (phase == Phase.IDLE) {
            return;
        }
        if (phase == Phase.PROBING) {
            if (!probes.isWaiting()) {
                nextStep();
            }
        } else if (context.now() >= deadlineNanos) {
            NodeId timedOutPeer = target;
            if (phase == Phase.WAITING) {
                toProbe.addAll(peers.peersToProbe());
            } else if (timedOutPeer != null) {
                giveUpDial("the connection attempt timed out");
                blockAsPossiblyDead(timedOutPeer);
            }
            resume();
        }
    }

    long nextWakeNanos() {
        return switch (phase) {
            case IDLE -> Long.MAX_VALUE;
            case PROBING -> probes.deadlineNanos();
            case REQUESTED, DIALLING, WAITING -> deadlineNanos;
        };
    }

    private void resume() {
        forgetTarget();
        phase = Phase.PROBING;
        nextStep();
    }

    private void nextStep() {
        Goal currentGoal = goal;
        if (currentGoal == null) {
            return;
        }
        NodeId first = nextPreferred();
        if (first != null) {
            sendProbes();
            request(
                    currentGoal,
                    new ParentChoice.Choice(first),
                    PlaceReasons.ADVISED,
                    currentGoal.urgency() == Urgency.ORPHAN ? plannedAddress(first) : Optional.empty());
            return;
        }
        if (currentGoal.onlyPreferred()) {
            reset();
            return;
        }
        sendProbes();
        if (probes.isWaiting()) {
            return;
        }
        Optional<ParentChoice.Choice> best = parts.choice.best(
                currentGoal,
                answered,
                this::isUsable,
                redirects,
                triedChildren,
                parts.roster.sizeWithSelf(),
                parts.children.freeSlotsForOrphans(),
                place);
        if (best.isEmpty() && (currentGoal.persistent() || currentGoal.cause() == Cause.BETTER_ROOT)) {
            best = parts.lastResort.choose(
                    redirects, node -> isSilent(node) || undialable.contains(node), peers::isExcluded);
        }
        if (best.isEmpty() && currentGoal.urgency() != Urgency.MOVE && parts.children.freeSlotsForOrphans() > 0) {
            best = parts.choice.displaceSilentLeaf(redirects, triedChildren, this::isSilent, place);
        }
        if (best.isPresent()) {
            PlaceReason reason = reasons.explain(
                    currentGoal,
                    best.get(),
                    answered,
                    this::isUsable,
                    peers::isExcluded,
                    parts.roster.sizeWithSelf(),
                    place);
            request(currentGoal, best.get(), reason, Optional.empty());
        } else {
            endUnsuccessfulRound(currentGoal);
        }
    }

    /** Returns the link address of a former parent that is being redialled, or of the failover plan's target. */
    private Optional<String> plannedAddress(NodeId node) {
        return parts.reconnect.isTarget(node) ? Optional.of(place.parentAddress()) : parts.failover.addressOf(node);
    }

    private @Nullable NodeId nextPreferred() {
        while (!preferred.isEmpty()) {
            NodeId node = preferred.poll();
            if (isUsable(node)) {
                return node;
            }
        }
        return null;
    }

    private boolean isUsable(NodeId node) {
        return !blocklist.contains(node) && !peers.isExcluded(node) && !lacksBetterRoot(node);
    }

    /**
     * Whether this search is for a higher-ranked root's tree, and the peer has responded in this round without such a
     * root. Always false on a root, where {@link ParentChoice#hasAcceptableRoot} compares the ranks.
     */
    private boolean lacksBetterRoot(NodeId node) {
        if (goal == null || goal.cause() != Cause.BETTER_ROOT || place.isRoot() || !answered.contains(node)) {
            return false;
        }
        CandidateTable.KnownPeer known = table.get(node);
        Member ownRoot = place.root();
        return known != null
                && known.position != null
                && ownRoot != null
                && known.position
                        .root()
                        .filter(root -> root.rank().isBetterThan(ownRoot.rank()))
                        .isEmpty();
    }

    /**
     * Whether the node is the current parent, and must be probed because {@link OutboundChoice} compares its free
     * slots.
     */
    private boolean isComparedParent(NodeId node) {
        return (!context.id().isDialable() || !place.hasLocalParent())
                && goal != null
                && goal.urgency() == Urgency.MOVE
                && place.hasParent(node);
    }

    private long blockNanos() {
        return BLOCK_DURATION_IN_REQUEST_TIMEOUTS
                * context.settings.requestTimeout().toNanos();
    }

    private void sendProbes() {
        Iterator<NodeId> nodes = toProbe.iterator();
        int probesAllowed = AttachSettings.PARALLEL_PROBES_MAX - probes.awaitedCount();
        while (nodes.hasNext() && probesAllowed > 0) {
            NodeId node = nodes.next();
            nodes.remove();
            if (isUsable(node) || isComparedParent(node)) {
                probes.send(node);
                unansweredProbes.merge(node, UNANSWERED_MAX, (before, most) -> Math.min(before + 1, most));
                probesAllowed--;
            }
        }
    }

    /**
     * Sends an attach request.
     *
     * @param dataAddress the peer's link address, to send the request in the link handshake and save a round trip;
     *     empty to send it by mail
     */
    private void request(
            Goal currentGoal, ParentChoice.Choice choice, PlaceReason reason, Optional<String> dataAddress) {
        NodeId node = choice.node();
        Optional<NodeId> displaces = choice.displaces();
        displaces.ifPresent(triedChildren::add);
        CandidateTable.KnownPeer known = table.get(node);
        long rtt = known == null ? 0 : known.rttNanos;
        target = node;
        displaced = displaces.orElse(null);
        phase = Phase.REQUESTED;
        long handover = displaces.isEmpty() ? 0 : AttachSettings.HANDOVER_TIME.toNanos();
        // Allow more time when redialling the former parent. Its links to its other children may have closed too, in
        // which case it must handle the handshakes of all its children at once.
        Duration timeout = dataAddress.isPresent() && parts.reconnect.isTarget(node)
                ? AttachSettings.RESERVATION_TIME
                : context.settings.requestTimeout();
        deadlineNanos = context.now() + Math.max(context.extendedNanos(timeout), 4 * rtt) + handover;
        long sequence = requests.add(node, context.now(), rtt, reason);
        AttachMessage.AttachRequest request = new AttachMessage.AttachRequest(
                sequence,
                context.self,
                place.nextAttachNumber(),
                rtt,
                currentGoal.urgency(),
                parts.roster.sizeWithSelf(),
                displaces,
                choice.offers(),
                choice.lastResort() ? Optional.of(true) : Optional.empty());
        dialsWithRequest = dataAddress.isPresent();
        if (dataAddress.isPresent()) {
            context.addEffect(new Effect.OpenLink(node, dataAddress.get(), 0, Optional.of(request)));
        } else {
            context.send(node, request);
        }
    }

    private void endUnsuccessfulRound(Goal currentGoal) {
        if (!currentGoal.persistent()) {
            reset();
            return;
        }
        phase = Phase.WAITING;
        deadlineNanos = context.now()
                + context.jittered(Backoff.doubled(
                        context.extendedNanos(RETRY_DELAY),
                        Math.min(round, RETRY_DOUBLINGS_MAX + (context.starved ? 1 : 0))));
        round++;
        int fullMembers = redirects.size();
        redirects.clear();
        triedChildren.clear();
        parts.lastResort.roundEnded();
        answered.clear();
        parts.reachability.searchRoundFailed(fullMembers);
        parts.claims.startTreeIfOldest();
    }
}
