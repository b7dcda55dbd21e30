package dev.banyan.overlay.engine.live.core;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks absences: periods in which a member is cut off from the tree, and may publish or miss messages. Each node
 * forwards the absences that it knows of towards the root. The root interrupts subscriptions if an absent member does
 * not return, or returns after a stream was <em>withdrawn</em> (is no longer offered by an archive). To interrupt a
 * subscription is to notify it that it may have missed messages.
 *
 * <p>A <em>loss</em> is the root's interruption of all subscriptions in its tree. A <em>coverage message</em> ({@link
 * RecoveryMessage.Coverage}) travels down the tree, and states whether the root is missing any member.
 */
final class Absences {
    /**
     * The root declares a loss once an absence has lasted this long. It allows for an outage of one minute, plus ample time
     * for the trees to merge.
     */
    private static final long RETURN_TIMEOUT_NANOS = 120_000_000_000L;

    /**
     * The longest time that a broken link is assumed to go unnoticed. A notice of an absence therefore counts as
     * delivered to the parent if the link is still open this long after the notice was sent.
     */
    private static final long LINK_FAILURE_DETECTION_NANOS = 10_000_000_000L;

    /** For this long after a long partition ends, logs keep more old bytes, so that returning members can catch up. */
    private static final long CATCH_UP_NANOS = 30_000_000_000L;

    /** The maximum time that a leaving root waits for its children to confirm that they know it is leaving. */
    private static final long LEAVE_CONFIRMATION_NANOS = 300_000_000;

    private static final int REMEMBERED_ROOTS_MAX = 64;

    /**
     * One member's absence.
     *
     * @param sinceNanos the start of the absence, in {@link LiveState#elapsedNanos}
     * @param withdrawnArchivedNanos the latest archiving time, in the same clock, among the streams that the member has
     *     withdrawn; {@link LiveState#NEVER} if there are none
     * @param recordedNanos the time at which this node last recorded the absence, in {@link LiveState#nowNanos}
     */
    private record Absence(long sinceNanos, long withdrawnArchivedNanos, long recordedNanos) {}

    /** The {@code number}th loss that a root has declared, at a time in {@link LiveState#elapsedNanos}. */
    private record Loss(NodeId root, long number, long nanos) {}

    private final LiveState state;
    private final LiveRoster roster;
    private final ArchiveFetches fetches;
    private final LinkedHashMap<NodeId, Absence> absent = new LinkedHashMap<>();

    /** At the root: the absent members that did not return before their deadline. */
    private final LinkedHashMap<NodeId, Absence> overdue = new LinkedHashMap<>();

    private final Map<NodeId, Long> lastLossNumberByRoot = new BoundedMap<>(REMEMBERED_ROOTS_MAX);
    private @Nullable Loss latestLoss;
    private RecoveryMessage.@Nullable Coverage coverage;
    /** The time of the last loss that {@link #coverage} counts, in {@link LiveState#elapsedNanos}. */
    private long coverageLossNanos = LiveState.NEVER;

    private long ownLossCount;
    private long ownLossNanos = LiveState.NEVER;
    private long rootSinceNanos;
    private long nextReviewNanos = Long.MAX_VALUE;
    private long leaveConfirmationDeadlineNanos = Long.MAX_VALUE;
    private long parentSinceNanos;
    private long pauseStartNanos = LiveState.NEVER;
    private long pauseEndNanos = LiveState.NEVER;

    /** The time at which the former parent was last known to be reachable, in {@link LiveState#elapsedNanos}. */
    private long lastContactNanos = Long.MAX_VALUE;

    /** The parent link as of the last {@link #tick}, to which the absences have been forwarded. */
    private @Nullable PeerLink parent;
    /** The parent link on which the latest coverage message arrived. */
    private @Nullable PeerLink coverageLink;

    private int ownEvictionCount;
    private boolean wasEvicted;
    private boolean leaving;

    Absences(LiveState state, LiveRoster roster, ArchiveFetches fetches) {
        this.state = state;
        this.roster = roster;
        this.fetches = fetches;
    }

    void rootChanged() {
        if (state.isRoot) {
            dropAbsencesDeliveredToParent();
            rootSinceNanos = state.elapsedNanos();
            nextReviewNanos = state.nowNanos;
            markFormerRootAbsent(state.self);
            return;
        }
        if (leaving) {
            return;
        }
        roster.missingMembers().forEach(this::markAbsent);
        long sinceNanos = Stream.concat(absent.values().stream(), overdue.values().stream())
                .mapToLong(Absence::sinceNanos)
                .min()
                .orElse(rootSinceNanos);
        overdue.clear();
        long withdrawnArchivedNanos = state.archive.newestWithdrawnArchivedNanos >= sinceNanos
                ? state.archive.newestWithdrawnArchivedNanos
                : LiveState.NEVER;
        if (ownLossNanos >= rootSinceNanos) {
            // This node declared a loss while it was the root, but that loss interrupted only the subscriptions in its
            // own tree. Report the loss as a withdrawn stream. If the new root was already the root of another tree at
            // the time of the loss, this report makes the new root interrupt all subscriptions too.
            withdrawnArchivedNanos = Math.max(withdrawnArchivedNanos, ownLossNanos);
        }
        absent.put(state.self, new Absence(sinceNanos, withdrawnArchivedNanos, state.nowNanos));
        state.mustReport = true;
        parent = null;
    }

    /**
     * Handles a pause of this process, such as a long garbage collection. A pause of more than half of {@code
     * banyan.live.retain} interrupts the subscriptions in this node's subtree. The node cannot leave that decision to
     * the root, because the root may have changed during the pause and may not know that this node was absent.
     *
     * <p>A pause is ignored if this node has no coverage message, or if the pause is no longer than the setting {@code
     * banyan.live.orphan-grace}.
     */
    void onProcessPaused(long nanos) {
        if (coverage == null || nanos <= state.settings.orphanGrace().toNanos()) {
            return;
        }
        pauseEndNanos = state.elapsedNanos();
        pauseStartNanos = pauseEndNanos - nanos;
        if (nanos > state.settings.retain().toNanos() / 2) {
            interruptSubtree();
        }
    }

    void leave() {
        leaving = true;
        if (state.isRoot) {
            leaveConfirmationDeadlineNanos = state.nowNanos + LEAVE_CONFIRMATION_NANOS;
        }
    }

    /**
     * Whether this node is a leaving root and a child has yet to confirm the coverage message that announces its departure.
     * The root waits for the confirmation, because the tree protocol's own leave notice could otherwise reach the child
     * first, and the child would then report the root as absent.
     */
    boolean awaitsLeaveConfirmation() {
        return leaveConfirmationDeadlineNanos != Long.MAX_VALUE
                && state.links.values().stream().anyMatch(link -> link.hasReported && !link.confirmedRootLeaving);
    }

    /** Called before a link is removed. */
    void linkClosing(PeerLink link, boolean processGone) {
        RecoveryMessage.Coverage known = coverage;
        // If the root's process has ended, the root need not be reported as absent. This holds only if the link was not
        // suspect (silent for too long); otherwise the root may have sent messages that never arrived.
        if (processGone && !link.suspected && known != null && known.root().equals(link.peer)) {
            adoptCoverage(new RecoveryMessage.Coverage(
                    known.root(), known.partial(), true, known.losses(), 0, known.retainNanos()));
        }
        if (!link.refusedStreams.isEmpty() && (processGone || link.leaving)) {
            requestLoss();
        }
    }

    /**
     * Handles an announced stream for which this node has no room. If its low watermark is above zero, some of its
     * messages are already acknowledged, although subscribers that are reached through this node may lack them. In that
     * case, if the stream came from a child, the root must interrupt all subscriptions. If it came from a parent, this
     * node interrupts the topic's subscriptions in its subtree.
     *
     * <p>Subscribers cannot tell a long delay from a loss, so refusals that continue until the retry also interrupt them.
     */
    void streamRefused(PeerLink link, LiveFrame.StreamAnnounced stream) {
        if (link.isChild() && link.refusedStreams.size() < state.settings.streamLimit()) {
            link.refusedStreams.add(stream.stream());
        }
        boolean hasLasted = link.recordRefusal(state.nowNanos);
        if ((stream.floor() > 0 || hasLasted) && link.isChild()) {
            requestLoss();
        } else if (hasLasted) {
            interruptSubtree();
        } else if (stream.floor() > 0) {
            interrupt(new RecoveryMessage.Interrupted(
                    Optional.empty(), Optional.of(stream.stream().topic()), LiveFrame.Report.HEIGHT_MAX));
        }
    }

    /** Makes the root declare a loss, by reporting this node as an absent member that has withdrawn a stream. */
    private void requestLoss() {
        state.mustReport = true;
        recordAbsence(state.self, new Absence(state.elapsedNanos(), state.elapsedNanos(), state.nowNanos));
    }

    void evictionsReceived(List<Departed> members) {
        int timesListed = 0;
        for (Departed member : members) {
            if (member.cause() != Departed.Cause.STRUCK) {
                continue;
            }
            if (member.member().equals(state.self)) {
                timesListed++;
            } else if (state.isRoot) {
                markAbsent(member.member());
            }
        }
        // Every new parent repeats the list of past evictions. This node has therefore been evicted again only if the
        // list names it more often than any earlier list did.
        wasEvicted |= timesListed > ownEvictionCount;
        ownEvictionCount = Math.max(timesListed, ownEvictionCount);
    }

    /**
     * Handles the parent's confirmation of a topic that this node has requested. If no coverage message has arrived on
     * that link before the confirmation, the parent or the root runs an older version, which does not track absences.
     * In that case, if this node has been evicted from the group, it interrupts the subscriptions in its subtree
     * itself.
     */
    void topicConfirmed(PeerLink from) {
        if (from != state.parent || state.isRoot) {
            return;
        }
        if (from != coverageLink) {
            coverage = null;
            absent.clear();
            if (wasEvicted) {
                interruptSubtree();
            }
        }
        wasEvicted = false;
    }

    private void markAbsent(NodeId member) {
        recordAbsence(member, new Absence(state.elapsedNanos(), LiveState.NEVER, state.nowNanos));
    }

    private void markFormerRootAbsent(NodeId newRoot) {
        RecoveryMessage.Coverage known = coverage;
        if (known != null
                && !known.root().equals(newRoot)
                && !known.root().equals(state.self)
                && (!known.ended() || known.partial())) {
            markAbsent(known.root());
        }
    }

    void absentReceived(RecoveryMessage.Absent message) {
        long withdrawnArchivedNanos = message.withdrawnAgeNanos() == RecoveryMessage.AGE_NANOS_MAX
                ? LiveState.NEVER
                : state.elapsedNanos() - message.withdrawnAgeNanos();
        recordAbsence(
                message.member(),
                new Absence(state.elapsedNanos() - message.ageNanos(), withdrawnArchivedNanos, state.nowNanos));
    }

    private void recordAbsence(NodeId member, Absence absence) {
        dropAbsencesDeliveredToParent();
        Absence known = absent.getOrDefault(member, absence);
        Absence merged = new Absence(
                Math.min(known.sinceNanos(), absence.sinceNanos()),
                Math.max(known.withdrawnArchivedNanos(), absence.withdrawnArchivedNanos()),
                state.nowNanos);
        if (absent.size() >= state.settings.rosterLimit()
                && !absent.containsKey(member)
                && !member.equals(state.self)) {
            requestLoss();
            return;
        }
        // Schedule an immediate review only for a new absence. A review takes time in proportion to the group's size,
        // and after a change of root every member reports the same absence, that of the former root.
        if (absent.put(member, merged) == null) {
            nextReviewNanos = state.nowNanos;
        }
        nextReviewNanos = Math.min(nextReviewNanos, deadlineNanos(merged));
        forwardToParent(member, merged);
    }

    private void forwardToParent(NodeId member, Absence absence) {
        if (parent != null && !state.isRoot) {
            state.send(
                    parent,
                    new RecoveryMessage.Absent(
                            member,
                            state.ageNanos(absence.sinceNanos()),
                            state.ageNanos(absence.withdrawnArchivedNanos())));
        }
    }

    private void dropAbsencesDeliveredToParent() {
        if (parent != null && state.nowNanos - parentSinceNanos > LINK_FAILURE_DETECTION_NANOS) {
            absent.values()
                    .removeIf(absence -> state.nowNanos - absence.recordedNanos() > LINK_FAILURE_DETECTION_NANOS);
        }
    }

    /** Called before a child's report is applied. */
    void beforeReport(PeerLink child, LiveFrame.Report report) {
        // Send the coverage message to a child that has just attached. Such a child's report is the first on the link,
        // or starts with the child's own membership record. The latter happens when a child returns to this link
        // because its link to a newer parent has closed.
        if (!child.hasReported
                || (!report.memberRecords().isEmpty()
                        && report.memberRecords().getFirst().node().equals(child.peer))) {
            child.hasReported = true;
            sendCoverage(child);
            sendLatestLoss(child);
        }
        if (!report.memberRecords().isEmpty() && !(absent.isEmpty() && overdue.isEmpty())) {
            nextReviewNanos = state.nowNanos;
        }
    }

    void coverageReceived(PeerLink from, RecoveryMessage.Coverage message) {
        if (from.isChild()) {
            from.confirmedRootLeaving = true;
        } else if (message.ended() && message.root().equals(from.peer)) {
            state.send(from, message);
        }
        if (from != state.parent || state.isRoot) {
            return;
        }
        reportSelfAbsentIfLate(from, message.root());
        coverageLink = from;
        markFormerRootAbsent(message.root());
        coverageLossNanos = state.elapsedNanos() - message.lossAgeNanos();
        adoptCoverage(new RecoveryMessage.Coverage(
                message.root(), message.partial(), message.ended(), message.losses(), 0, message.retainNanos()));
    }

    /**
     * Reports this node as absent if the root has changed and the node was out of contact for longer than {@code
     * banyan.live.orphan-grace}. A new root waits only that long for members to attach, and cannot itself notice the
     * absence of a member that it has never known.
     */
    private void reportSelfAbsentIfLate(PeerLink from, NodeId root) {
        PeerLink former = coverageLink;
        RecoveryMessage.Coverage known = coverage;
        if (former == null || former == from || known == null) {
            return;
        }
        boolean rootReplaced = !known.root().equals(root) && !known.root().equals(state.self);
        long graceNanos = state.settings.orphanGrace().toNanos();
        // A frame that was read right after a pause of this process may have been sent at the start of the pause, so it
        // proves contact only up to that start.
        lastContactNanos = former.lastFrameNanos < pauseEndNanos + graceNanos
                ? Math.min(former.lastFrameNanos, pauseStartNanos)
                : former.lastFrameNanos;
        if (rootReplaced && state.elapsedNanos() - lastContactNanos > graceNanos) {
            recordAbsence(state.self, new Absence(lastContactNanos, LiveState.NEVER, state.nowNanos));
        }
    }

    /**
     * Handles a parent's notice that streams were dropped from an archive before their retention time was over. If such
     * a stream ended after this node lost contact with its former parent, the subscriptions to the topic in this
     * subtree are interrupted. This cannot be left to the root, which interrupts no subscription if it still has the
     * stream in its own archive.
     *
     * <p>The notice interrupts nothing once the current parent has confirmed this node's request for the topic.
     */
    void droppedReceived(PeerLink from, RecoveryMessage.Dropped message) {
        if (from == state.parent
                && state.elapsedNanos() - message.ageNanos() >= lastContactNanos
                && state.topicsCovering(message.topic()).stream()
                        .anyMatch(topic -> topic.knowsAllStreams
                                && topic.subscriberCount().members() > 0
                                && !from.confirmedTopics.contains(topic.name))) {
            interrupt(new RecoveryMessage.Interrupted(Optional.empty(), message.topic(), LiveFrame.Report.HEIGHT_MAX));
        }
    }

    private void adoptCoverage(RecoveryMessage.Coverage next) {
        if (next.equals(coverage)) {
            return;
        }
        coverage = next;
        state.retainNanos = Math.max(state.settings.retain().toNanos(), next.retainNanos());
        applyLossIfNew(new Loss(next.root(), next.losses(), coverageLossNanos));
        state.links.values().forEach(this::sendCoverage);
    }

    void lostReceived(PeerLink from, RecoveryMessage.Lost message) {
        Loss loss = new Loss(message.root(), message.losses(), state.elapsedNanos() - message.ageNanos());
        // Ignore a loss that is older than the latest known one: the later loss interrupted the same subscriptions.
        if (isLatest(loss) && applyLossIfNew(loss)) {
            state.links.values().stream()
                    .filter(link -> link != from && (link.hasReported || link == state.parent))
                    .forEach(this::sendLatestLoss);
        }
    }

    private boolean isLatest(Loss loss) {
        return latestLoss == null || loss.nanos() >= latestLoss.nanos();
    }

    /**
     * Interrupts the local subscriptions that were ready at the time of the loss. Returns false if the loss is already known.
     */
    private boolean applyLossIfNew(Loss loss) {
        if (loss.number() <= lastLossNumberByRoot.getOrDefault(loss.root(), 0L)) {
            return false;
        }
        lastLossNumberByRoot.put(loss.root(), loss.number());
        if (isLatest(loss)) {
            latestLoss = loss;
        }
        for (SubscriptionState subscription : state.subscriptions.values()) {
            if (subscription.readyNanos <= loss.nanos()) {
                subscription.interrupt(state);
            }
        }
        return true;
    }

    private void sendLatestLoss(PeerLink link) {
        Loss loss = latestLoss;
        if (loss != null) {
            state.send(link, new RecoveryMessage.Lost(loss.root(), loss.number(), state.ageNanos(loss.nanos())));
        }
    }

    private void sendCoverage(PeerLink child) {
        RecoveryMessage.Coverage known = coverage;
        if (known != null && child.hasReported) {
            state.send(
                    child,
                    new RecoveryMessage.Coverage(
                            known.root(),
                            known.partial(),
                            known.ended(),
                            known.losses(),
                            state.ageNanos(coverageLossNanos),
                            known.retainNanos()));
        }
    }

    void interruptSubtree() {
        interrupt(new RecoveryMessage.Interrupted(Optional.empty(), Optional.empty(), LiveFrame.Report.HEIGHT_MAX));
    }

    void interrupt(RecoveryMessage.Interrupted request) {
        // If the request names a member, it is forwarded only to the child whose subtree contains that member. If there
        // is no such child, because the member is this node or has moved away, the request applies to this node's whole
        // subtree.
        NodeId nextHop = request.member().map(roster::via).orElse(null);
        if (nextHop == null) {
            state.subscriptionsCovering(request.topic()).forEach(subscription -> subscription.interrupt(state));
        }
        Optional<NodeId> member = nextHop == null ? Optional.empty() : request.member();
        for (PeerLink link : state.links.values()) {
            if (link.hasReported && request.hops() > 0 && (nextHop == null || nextHop.equals(link.peer))) {
                state.send(link, new RecoveryMessage.Interrupted(member, request.topic(), request.hops() - 1));
            }
        }
    }

    void tick() {
        if (state.nowNanos >= leaveConfirmationDeadlineNanos) {
            leaveConfirmationDeadlineNanos = Long.MAX_VALUE;
        }
        if (parent != state.parent) {
            dropAbsencesDeliveredToParent();
            parent = state.parent;
            parentSinceNanos = state.nowNanos;
            absent.forEach(this::forwardToParent);
            if (parent != null) {
                sendLatestLoss(parent);
            }
        }
        if (state.isRoot) {
            tickAsRoot();
        }
        boolean detached = !state.isRoot && (parent == null || (coverage != null && parent != coverageLink));
        if (detached != state.detached) {
            state.detached = detached;
            fetches.retryAll();
        }
        boolean partial = detached || (coverage != null && coverage.partial());
        state.wasEverComplete |= coverage != null && !partial;
        if (partial != state.treeIncomplete) {
            state.treeIncomplete = partial;
            if (partial) {
                state.incompleteSinceNanos = state.nowNanos;
            } else if (state.nowNanos - state.incompleteSinceNanos
                    >= state.settings.orphanGrace().toNanos()) {
                state.catchUpUntilNanos = state.nowNanos + CATCH_UP_NANOS;
            }
            fetches.retryAll();
        }
    }

    private void tickAsRoot() {
        if (state.nowNanos >= nextReviewNanos) {
            reviewAbsences();
        }
        // A leaving root does not declare members absent when they disconnect, because they are attaching to its
        // successor.
        boolean partial = leaving ? state.treeIncomplete : !absent.isEmpty() || roster.isAnybodyMissing();
        coverageLossNanos = ownLossNanos;
        adoptCoverage(new RecoveryMessage.Coverage(
                state.self,
                partial,
                leaving,
                ownLossCount,
                0,
                state.settings.retain().toNanos()));
    }

    private void reviewAbsences() {
        nextReviewNanos = Long.MAX_VALUE;
        TreeSet<String> presentNames = new TreeSet<>(List.of(state.self.name()));
        if (!absent.isEmpty()) {
            LinkedHashSet<String> absentNames = new LinkedHashSet<>();
            absent.keySet().forEach(member -> absentNames.add(member.name()));
            roster.memberRecords().stream()
                    .map(LiveMembershipRecord::node)
                    .filter(member -> absentNames.contains(member.name()) && roster.isPresent(member))
                    .forEach(member -> presentNames.add(member.name()));
        }
        overdue.entrySet().removeIf(entry -> resolveIfReturned(entry.getKey(), entry.getValue()));
        absent.entrySet().removeIf(entry -> resolveIfReturned(entry.getKey(), entry.getValue()));
        new LinkedHashMap<>(absent).forEach((member, absence) -> {
            long deadline = deadlineNanos(absence);
            boolean restarted = presentNames.contains(member.name());
            if (restarted || state.nowNanos >= deadline) {
                absent.remove(member);
                if (!restarted) {
                    overdue.put(member, absence);
                }
                declareLoss();
            } else {
                nextReviewNanos = Math.min(nextReviewNanos, deadline);
            }
        });
        while (overdue.size() > state.settings.departedLimit()) {
            overdue.remove(overdue.keySet().iterator().next());
        }
    }

    private long deadlineNanos(Absence absence) {
        return Math.max(
                absence.sinceNanos() - state.pausedNanos + RETURN_TIMEOUT_NANOS,
                absence.recordedNanos() + LINK_FAILURE_DETECTION_NANOS);
    }

    /** Returns whether the member is back. If so, interrupts subscriptions that may have missed a withdrawn stream. */
    private boolean resolveIfReturned(NodeId member, Absence absence) {
        if (!member.equals(state.self) && !roster.isPresent(member)) {
            return false;
        }
        if (absence.withdrawnArchivedNanos() >= rootSinceNanos) {
            declareLoss();
        } else if (!member.equals(state.self)
                && state.archive.newestWithdrawnArchivedNanos
                        >= Math.max(absence.sinceNanos() - LINK_FAILURE_DETECTION_NANOS, rootSinceNanos)) {
            // The root has withdrawn a stream that the member may have missed. The period checked begins before the
            // absence, because a link stops delivering some time before the failure is noticed.
            interrupt(new RecoveryMessage.Interrupted(
                    Optional.of(member), Optional.empty(), LiveFrame.Report.HEIGHT_MAX));
        }
        return true;
    }

    private void declareLoss() {
        ownLossCount++;
        ownLossNanos = state.elapsedNanos();
    }

    long nextWakeNanos() {
        return Math.min(leaveConfirmationDeadlineNanos, state.isRoot ? nextReviewNanos : Long.MAX_VALUE);
    }
}
