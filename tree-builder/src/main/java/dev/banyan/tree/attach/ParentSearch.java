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
 * One search for a parent: ask the preferred ones at once, probe the others, request the best, descend by redirects, dial. The
 * same machine serves joins, repairs and voluntary moves; they differ in what they may take and when they give up.
 */
final class ParentSearch {
    /**
     * What a search is for.
     *
     * @param costBoundNanos only parents at a lower {@linkplain ParentCost cost} will do
     * @param persistent begins anew when it has found nothing, instead of ending
     * @param onlyAdvised ends when those that it is told to ask first will not do
     */
    record Goal(Cause cause, Urgency urgency, long costBoundNanos, boolean persistent, boolean onlyAdvised) {
        static Goal persistent(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, true, false);
        }

        static Goal once(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, false, false);
        }

        static Goal advised(Cause cause, Urgency urgency) {
            return new Goal(cause, urgency, Long.MAX_VALUE, false, true);
        }

        static Goal better(long costBoundNanos) {
            return new Goal(Cause.CLOSER, Urgency.MOVE, costBoundNanos, false, false);
        }
    }

    /** A parent whose link is open. */
    record Found(NodeId node, String dataAddress, long rttNanos, Position position, Goal goal, PlaceReason reason) {}

    /** What the search asks of the machine around it. */
    interface Surroundings {
        /** The link address of the failover plan's target or of a {@linkplain Reconnect former parent}; empty for others. */
        Optional<String> plannedAddress(NodeId node);

        /** Whether the node is the parent that has just closed its link, and so is known to be alive. */
        boolean isReconnecting(NodeId node);

        /** Peers worth a probe, best first. */
        List<NodeId> sources();

        /** Peers that might give a shorter delay to the root, and a few that nobody knows. */
        List<NodeId> prospects(long boundNanos);

        /** Whether the child of a full peer might give a lower cost than the bound, or might leave its place. */
        boolean isPromising(NodeId parent, ChildHint hint, long boundNanos);

        /** Time between two voluntary looks, as they go now. */
        long lookNanos();

        /** Whether the node cannot be this node's parent now. */
        boolean isExcluded(NodeId node);

        /** Members this node would bring along, itself included. */
        int subtreeSize();

        /** Slots this node could give to a displaced child. */
        int freeSlots();

        /**
         * Nothing was found in this round.
         *
         * @param fullMembers how many members redirected this node
         */
        void searchExhausted(int fullMembers);
    }

    private enum Phase {
        IDLE,
        PROBING,
        REQUESTED,
        DIALLING,
        WAITING
    }

    private static final int MAX_ROUND_SHIFT = 3;
    private static final long BLOCK_FACTOR = 5;
    /** After so many redirects in one round, a search stops probing all children, because it would visit the whole tree. */
    private static final int BROAD_REDIRECTS_MAX = 32;
    /** The consecutive unanswered probes after which a node that has responded in this search counts as silent. */
    private static final int UNANSWERED_MAX = 4;

    private final AttachContext context;
    private final Place place;
    private final CandidateTable table;
    private final Probes probes;
    private final Surroundings surroundings;
    private final ParentChoice choice;
    private final LastResort lastResort;
    private final Reasons reasons;

    private Phase phase = Phase.IDLE;
    private @Nullable Goal goal;
    private long startedNanos;
    private long deadlineNanos;
    private int round;
    private @Nullable NodeId target;
    private @Nullable Position targetPosition;
    private long targetRttNanos;
    private String targetAddress = "";
    /** Why the one that is dialled was asked. */
    private PlaceReason targetReason = Reasons.ADVISED;
    /** The request goes with a dial. */
    private boolean dialsWithRequest;
    /** That dial has succeeded; the answer follows on the link. */
    private boolean answerFollows;

    private @Nullable NodeId displaced;
    private final Deque<NodeId> preferred = new ArrayDeque<>();
    private final LinkedHashSet<NodeId> toProbe = new LinkedHashSet<>();
    private final LinkedHashSet<NodeId> answered = new LinkedHashSet<>();
    private final Requests requests = new Requests();
    /** The probed nodes, with the probes since their last response; {@link #UNANSWERED_MAX} without any response. */
    private final LinkedHashMap<NodeId, Integer> asked = new LinkedHashMap<>();

    private final Blocklist blocked;

    /** The peers that granted a slot in this search, and to which no link could be opened. */
    private final Set<NodeId> undialable = new TreeSet<>();

    /** Children whose places were asked for in this round: once is enough. */
    private final LinkedHashSet<NodeId> places = new LinkedHashSet<>();

    private final LinkedHashMap<NodeId, List<ChildHint>> redirects = new LinkedHashMap<>();

    ParentSearch(
            AttachContext context,
            Place place,
            CandidateTable table,
            ParentChoice choice,
            LastResort lastResort,
            Reasons reasons,
            Probes probes,
            Surroundings surroundings) {
        this.context = context;
        this.place = place;
        this.table = table;
        this.probes = probes;
        this.surroundings = surroundings;
        this.choice = choice;
        this.lastResort = lastResort;
        this.reasons = reasons;
        this.blocked = new Blocklist(context);
    }

    boolean isActive() {
        return phase != Phase.IDLE;
    }

    boolean isPersistent() {
        return goal != null && goal.persistent();
    }

    Optional<Goal> goal() {
        return Optional.ofNullable(goal);
    }

    /** Whether a request or a dial is out, so that this node may change its parent at any moment. */
    boolean isMoving() {
        return phase == Phase.REQUESTED || phase == Phase.DIALLING;
    }

    /** Whether a request is out that sends the node from its place to below this one. */
    boolean makesRoomFor(NodeId node) {
        return isMoving() && node.equals(displaced);
    }

    boolean isDialling(NodeId node) {
        return phase == Phase.DIALLING && node.equals(target);
    }

    /** Whether a link to the node is being dialled, for a slot that was granted or with the request for one. */
    boolean hasDialled(NodeId node) {
        return isDialling(node) || isDialledWithRequest(node);
    }

    boolean isAsking(NodeId node) {
        return phase == Phase.REQUESTED && node.equals(target);
    }

    long searchingNanos() {
        return context.now() - startedNanos;
    }

    /** Starts a search, ending the one before it. */
    void begin(Goal newGoal, Collection<NodeId> askFirst) {
        begin(
                newGoal,
                askFirst,
                () -> newGoal.urgency() == Urgency.MOVE
                        ? surroundings.prospects(newGoal.costBoundNanos())
                        : surroundings.sources());
    }

    /** Starts a search that probes the given peers instead of the prospects that this node knows. */
    void beginAmong(Goal newGoal, List<NodeId> peers) {
        begin(newGoal, List.of(), () -> peers);
    }

    private void begin(Goal newGoal, Collection<NodeId> askFirst, Supplier<List<NodeId>> peers) {
        boolean sameNeed = isPersistent() && newGoal.persistent();
        long since = startedNanos;
        cancel("superseded by a new search");
        table.searchBegins();
        goal = newGoal;
        startedNanos = sameNeed ? since : context.now();
        round = 0;
        preferred.addAll(askFirst);
        toProbe.addAll(peers.get());
        phase = Phase.PROBING;
        decide();
    }

    /** Ends the search; a granted slot is given back. */
    void cancel(String reason) {
        giveUpDial(reason);
        reset();
    }

    private void giveUpDial(String reason) {
        if ((phase == Phase.DIALLING || dialsWithRequest) && target != null) {
            context.add(new Effect.CloseLink(target, reason));
            spendNumber();
        }
    }

    /** Whoever says yes only now, to what was asked before, would claim this node under the number that the dial has spent. */
    private void spendNumber() {
        place.renew();
        requests.forget();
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
        places.clear();
        asked.clear();
        undialable.clear();
        lastResort.roundEnded();
        requests.forget();
        blocked.dropExpired();
        probes.clear();
    }

    /** Whether the node was asked in this search and has never responded, or has stopped responding. */
    boolean isSilent(NodeId node) {
        return asked.getOrDefault(node, 0) == UNANSWERED_MAX;
    }

    /** Whether the node was asked in this search at all. */
    boolean hasAsked(NodeId node) {
        return asked.containsKey(node);
    }

    /** A peer has named members that may be on the local network of this node, which is behind NAT. */
    void onLocalPeers(List<NodeId> peers) {
        if (goal != null) {
            peers.stream()
                    .limit(NatMembers.NAMED_MAX)
                    .filter(peer -> !hasAsked(peer))
                    .forEach(toProbe::add);
        }
    }

    void onProbed(NodeId node) {
        answered.add(node);
        asked.put(node, 0);
        Goal g = goal;
        CandidateTable.Known known = table.get(node);
        if (g == null || known == null) {
            return;
        }
        Position position = known.position;
        if (g.urgency() == Urgency.ORPHAN && position != null && position.accepts(Urgency.ORPHAN)) {
            probes.hurry(context.settings.probeTimeout().toNanos() / 4);
        }
        boolean waitedOut = phase == Phase.PROBING && !probes.isWaiting();
        boolean lateHope = phase == Phase.WAITING && position != null && position.accepts(g.urgency());
        if (waitedOut || lateHope) {
            resume();
        }
    }

    /**
     * Handles the acceptance of a request.
     *
     * @return the parent, if the request came with the dial, so that the link is open already
     */
    Optional<Found> onAccepted(NodeId from, AttachMessage.AttachAccepted accepted) {
        // A late yes is as good as one in time, unless another parent is being dialled already.
        // Nor will it do from one that has become a descendant meanwhile or is about to.
        Goal wanted = goal;
        boolean comesOnLink = answerFollows && from.equals(target);
        boolean dials = phase == Phase.DIALLING || (dialsWithRequest && !comesOnLink);
        Requests.Request what = requests.answered(from, accepted.sequence());
        if (wanted == null || dials || surroundings.isExcluded(from) || what == null) {
            context.send(from, new AttachMessage.AttachCancelled(accepted.reservation()));
            if (isAnswer(from, accepted.sequence())) {
                giveUpDial("no longer needed");
                resume();
            }
            return Optional.empty();
        }
        heard(what, accepted.position());
        if (comesOnLink) {
            Found found = new Found(
                    from,
                    accepted.dataAddress(),
                    what.rttNanos(context.now()),
                    accepted.position(),
                    wanted,
                    what.reason());
            reset();
            return Optional.of(found);
        }
        target = from;
        targetAddress = accepted.dataAddress();
        targetPosition = accepted.position();
        targetRttNanos = what.rttNanos(context.now());
        targetReason = what.reason();
        phase = Phase.DIALLING;
        deadlineNanos = context.now()
                + context.patient(context.settings.reservationTime())
                + context.settings.requestTimeout().toNanos();
        context.add(new Effect.OpenLink(from, accepted.dataAddress(), accepted.reservation()));
        return Optional.empty();
    }

    void onRedirected(NodeId from, AttachMessage.AttachRedirected redirected) {
        Requests.Request what = requests.answered(from, redirected.sequence());
        if (goal == null || what == null) {
            return;
        }
        heard(what, redirected.position());
        answered.add(from);
        List<ChildHint> hints = redirected.children().stream()
                .limit(context.settings.candidateLimit())
                .toList();
        redirects.put(from, hints);
        if (goal.urgency() == Urgency.MOVE) {
            table.fruitless(from, (long) (context.settings.lookRevisit() * surroundings.lookNanos()));
        }
        int descended = redirects.size() - (context.starved ? 0 : BROAD_REDIRECTS_MAX);
        boolean descends = descended > 0
                && context.id().isDialable()
                && !context.isBehindNatFor(redirected.position().site())
                && goal.urgency() != Urgency.MOVE;
        if (descends && !goal.onlyAdvised() && descended < context.settings.lookLimit()) {
            choice.descend(hints, this::isUsable).ifPresent(preferred::add);
        }
        for (ChildHint hint : descends ? List.<ChildHint>of() : hints) {
            if (hint.child().equals(context.id()) || !isPromising(goal, from, hint)) {
                continue;
            }
            table.hinted(redirected.position(), hint);
            if (!answered.contains(hint.child())) {
                toProbe.add(hint.child());
            }
        }
        blocked.add(from, context.settings.requestTimeout().toNanos());
        if (isAnswer(from, redirected.sequence()) || phase == Phase.WAITING) {
            resume();
        }
    }

    /** Whether the child is worth a probe: joiners and orphans take whom they can get. */
    private boolean isPromising(Goal g, NodeId parent, ChildHint hint) {
        return g.urgency() != Urgency.MOVE || surroundings.isPromising(parent, hint, g.costBoundNanos());
    }

    /** Whether the refusal means that a silent child, whose place this node has asked for, has not moved below this node in time. */
    boolean isLapsedHandover(NodeId from, AttachMessage.AttachRefused refused) {
        Requests.Request what = requests.answered(from, refused.sequence());
        return what != null
                && isAnswer(from, refused.sequence())
                && displaced != null
                && isSilent(displaced)
                && context.now() - what.sentNanos()
                        >= context.settings.handoverTime().toNanos();
    }

    void onRefused(NodeId from, AttachMessage.AttachRefused refused) {
        if (!isAnswer(from, refused.sequence())) {
            return;
        }
        table.heard(from, refused.position());
        table.fruitless(from, 0);
        boolean soon = refused.refusal() == AttachMessage.Refusal.NOT_ATTACHED
                || refused.refusal() == AttachMessage.Refusal.MOVING;
        long block = soon ? context.settings.retryDelay().toNanos() : blockNanos();
        blocked.add(from, block);
        resume();
    }

    /** An unknown way would count for nothing, and the peer seem better than all others. */
    private void heard(Requests.Request what, Position position) {
        if (table.isMeasured(what.node())) {
            table.heard(what.node(), position);
        } else {
            table.answered(what.node(), what.rttNanos(context.now()), position);
        }
    }

    /** Whether that is what the search is waiting for now. */
    private boolean isAnswer(NodeId from, long answeredSequence) {
        return isAsking(from) && requests.isLast(answeredSequence);
    }

    /** The dialled link is open: the search has succeeded, if it is still going on. */
    Optional<Found> onLinkOpened(NodeId peer) {
        Goal g = goal;
        Position position = targetPosition;
        if (!isDialling(peer) || g == null || position == null) {
            return Optional.empty();
        }
        Found found = new Found(peer, targetAddress, targetRttNanos, position, g, targetReason);
        reset();
        return Optional.of(found);
    }

    /** A link that was dialled with a request is open. @return whether it is such a link, on which the answer follows */
    boolean onAnswerFollows(NodeId peer) {
        answerFollows |= isDialledWithRequest(peer);
        return isDialledWithRequest(peer);
    }

    /** A link is gone. Who has not taken this node in with the dial is asked over the control channel, and says why. */
    void onLinkClosed(NodeId peer) {
        Goal g = goal;
        if (g != null && isDialledWithRequest(peer)) {
            spendNumber();
            if (surroundings.isReconnecting(peer)) {
                // The failover plan must not wait for a second attempt.
                resume();
                return;
            }
            forgetTarget();
            request(g, new ParentChoice.Choice(peer), Reasons.ADVISED, Optional.empty());
        }
    }

    private boolean isDialledWithRequest(NodeId peer) {
        return dialsWithRequest && peer.equals(target);
    }

    /** A dial failed, or a peer is dead. */
    void onLinkFailed(NodeId peer) {
        mayBeDead(peer);
        preferred.remove(peer);
        if (isMoving() && peer.equals(target)) {
            if (phase == Phase.DIALLING || dialsWithRequest) {
                spendNumber();
            }
            resume();
        }
    }

    /** It has to answer a probe before it is asked again. */
    private void mayBeDead(NodeId peer) {
        if (isDialling(peer)) {
            undialable.add(peer);
        }
        blocked.add(peer, blockNanos());
        answered.remove(peer);
        redirects.remove(peer);
    }

    void tick() {
        if (phase == Phase.IDLE) {
            return;
        }
        if (phase == Phase.PROBING) {
            if (!probes.isWaiting()) {
                decide();
            }
        } else if (context.now() >= deadlineNanos) {
            NodeId late = target;
            if (phase == Phase.WAITING) {
                toProbe.addAll(surroundings.sources());
            } else if (late != null) {
                giveUpDial("the connection attempt timed out");
                mayBeDead(late);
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
        decide();
    }

    private void decide() {
        Goal g = goal;
        if (g == null) {
            return;
        }
        NodeId first = nextPreferred();
        if (first != null) {
            sendProbes();
            request(
                    g,
                    new ParentChoice.Choice(first),
                    Reasons.ADVISED,
                    g.urgency() == Urgency.ORPHAN ? surroundings.plannedAddress(first) : Optional.empty());
            return;
        }
        if (g.onlyAdvised()) {
            reset();
            return;
        }
        sendProbes();
        if (probes.isWaiting()) {
            return;
        }
        Optional<ParentChoice.Choice> best = choice.best(
                g,
                answered,
                this::isUsable,
                redirects,
                places,
                surroundings.subtreeSize(),
                surroundings.freeSlots(),
                place);
        if (best.isEmpty() && (g.persistent() || g.cause() == Cause.BETTER_ROOT)) {
            best = lastResort.choose(
                    redirects, node -> isSilent(node) || undialable.contains(node), surroundings::isExcluded);
        }
        if (best.isEmpty() && g.urgency() != Urgency.MOVE && surroundings.freeSlots() > 0) {
            best = choice.placeOfSilentLeaf(redirects, places, this::isSilent, place);
        }
        if (best.isPresent()) {
            PlaceReason reason = reasons.of(
                    g,
                    best.get(),
                    answered,
                    this::isUsable,
                    surroundings::isExcluded,
                    surroundings.subtreeSize(),
                    place);
            request(g, best.get(), reason, Optional.empty());
        } else {
            exhausted(g);
        }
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
        return !blocked.contains(node) && !surroundings.isExcluded(node) && !isInOwnTree(node);
    }

    /** Whether this node is leaving its tree for a better one, and the peer has responded that it is in none. */
    private boolean isInOwnTree(NodeId node) {
        if (goal == null || goal.cause() != Cause.BETTER_ROOT || place.isRoot() || !answered.contains(node)) {
            return false;
        }
        CandidateTable.Known known = table.get(node);
        Member own = place.root();
        return known != null
                && known.position != null
                && own != null
                && known.position
                        .root()
                        .filter(root -> root.rank().isBetterThan(own.rank()))
                        .isEmpty();
    }

    /** A node without an ordinary slot compares the free slots of its parent with those of others. */
    private boolean isComparedParent(NodeId node) {
        return (!context.id().isDialable() || !place.hasLocalParent())
                && goal != null
                && goal.urgency() == Urgency.MOVE
                && place.hasParent(node);
    }

    private long blockNanos() {
        return BLOCK_FACTOR * context.settings.requestTimeout().toNanos();
    }

    private void sendProbes() {
        Iterator<NodeId> nodes = toProbe.iterator();
        int free = context.settings.probeWidth() - probes.awaited();
        while (nodes.hasNext() && free > 0) {
            NodeId node = nodes.next();
            nodes.remove();
            if (isUsable(node) || isComparedParent(node)) {
                probes.send(node);
                asked.merge(node, UNANSWERED_MAX, (before, most) -> Math.min(before + 1, most));
                free--;
            }
        }
    }

    /** @param dataAddress where the node accepts links, if it is to be asked with a dial: that spares the way over the control channel */
    private void request(Goal g, ParentChoice.Choice wanted, PlaceReason reason, Optional<String> dataAddress) {
        NodeId node = wanted.node();
        Optional<NodeId> displaces = wanted.displaces();
        displaces.ifPresent(places::add);
        CandidateTable.Known known = table.get(node);
        long rtt = known == null ? 0 : known.rttNanos;
        target = node;
        displaced = displaces.orElse(null);
        phase = Phase.REQUESTED;
        long handover =
                displaces.isEmpty() ? 0 : context.settings.handoverTime().toNanos();
        // A parent that has closed all its links answers many handshakes at once.
        Duration timeout = dataAddress.isPresent() && surroundings.isReconnecting(node)
                ? context.settings.reservationTime()
                : context.settings.requestTimeout();
        deadlineNanos = context.now() + Math.max(context.patient(timeout), 4 * rtt) + handover;
        long sequence = requests.add(node, context.now(), rtt, reason);
        AttachMessage.AttachRequest request = new AttachMessage.AttachRequest(
                sequence,
                context.self,
                place.nextAttachNumber(),
                rtt,
                g.urgency(),
                surroundings.subtreeSize(),
                displaces,
                wanted.offers(),
                wanted.lastResort() ? Optional.of(true) : Optional.empty());
        dialsWithRequest = dataAddress.isPresent();
        if (dataAddress.isPresent()) {
            context.add(new Effect.OpenLink(node, dataAddress.get(), 0, Optional.of(request)));
        } else {
            context.send(node, request);
        }
    }

    private void exhausted(Goal g) {
        if (!g.persistent()) {
            reset();
            return;
        }
        phase = Phase.WAITING;
        deadlineNanos = context.now()
                + context.jittered(Backoff.doubled(
                        context.patient(context.settings.retryDelay()),
                        Math.min(round, MAX_ROUND_SHIFT + (context.starved ? 1 : 0))));
        round++;
        int fullMembers = redirects.size();
        redirects.clear();
        places.clear();
        lastResort.roundEnded();
        answered.clear();
        surroundings.searchExhausted(fullMembers);
    }
}
