package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.plan.StripePlanner;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state that one node's {@link TransferCoordinator} keeps for one transfer. */
final class TransferRecord {

    /**
     * The disconnected source of a supply counts as gone after {@code banyan.bulk.lost-patience} divided by this
     * number. The timeout is short because another member that stores the version can replace that source without loss
     * of data.
     */
    private static final int SUPPLIER_TIMEOUT_DIVISOR = 4;

    final TransferHeader header;
    final boolean isSource;
    /** Whether this node is the source, a recipient or an extra relay. Otherwise it only forwards messages. */
    boolean takesPart;

    /** Whether this node has evicted the download from its cache. If so, no later plan can make this node a relay. */
    boolean isEvictedFromCache;

    final ResultReports results;
    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    /** The tree neighbours that have announced the transfer. */
    private final TreeMap<NodeId, AnnouncingNeighbour> announcingNeighbours = new TreeMap<>();
    /**
     * The addresses of the peers that this node dials because of the plan: stripe parents, their backups, pull peers,
     * and children that cannot dial this node.
     */
    final TreeMap<NodeId, String> plannedPeers = new TreeMap<>();
    /** The current upstream of each stripe: the planned parent or its backup; empty if neither can be used. */
    List<Optional<NodeId>> upstreams = List.of();
    /** Whether this node has begun to pull, and therefore also dials its pull peers. */
    boolean isPulling;

    /**
     * The latest known pull peers. The root lists them in a route only if this node has asked for them. The list is
     * kept here so that the links to these peers stay open when the route of a new plan omits it.
     */
    List<Routing.Peer> pullPeers = List.of();

    /** The peers that {@link Upstreams#markLost} has marked, each until a link to it opens or a plan omits it. */
    final TreeSet<NodeId> unreachablePlannedPeers = new TreeSet<>();
    /** The peers to which a bulk link has been open. Once there is a plan, only peers that it names are kept. */
    final TreeSet<NodeId> reachedPeers = new TreeSet<>();

    /** The number of open bulk links, by peer. */
    final TreeMap<NodeId, Integer> openLinks = new TreeMap<>();

    /** The consecutive failed dials, by planned peer. */
    final TreeMap<NodeId, Integer> failedDials = new TreeMap<>();

    /**
     * Peers that have sent corrupt data or violated the protocol. They are not used as planned upstreams or pull peers.
     * If such a peer is also a tree neighbour, it is asked for chunks only as a last resort.
     */
    final TreeSet<NodeId> bannedUpstreams = new TreeSet<>();
    /** The dial state of each peer that this node dials, whether tree neighbour or planned peer. */
    private final TreeMap<NodeId, Redial> redials = new TreeMap<>();

    /** Decides when the root makes the next plan. Replaced when {@link #planSource} changes. */
    PlanSchedule schedule;

    /** At the root: the member from which chunks flow in a plan. It is the source, or a member that replaces it. */
    private NodeId planSource;

    /**
     * Monitors the recipients while this node is the root and the source is not in the group; otherwise null. Always
     * null for a download, because the root then assigns the download to another member.
     */
    private @Nullable OrphanWatch orphanWatch;

    final RouteState routes = new RouteState();
    final LinkTimeout linkTimeout;

    /** This node's part of the plan in force; null before there is one. */
    @Nullable
    Routing routing;

    /** The names of a selection's recipients; known only to the source, the root and the members on the path between them. */
    final TreeSet<String> selectedNames = new TreeSet<>();

    /** The whole plan in force; null before there is one, and if this node receives only its route. */
    @Nullable
    StripePlan plan;

    /** At the source: the {@link TransferEndCause} that is sent to the members when the transfer ends. */
    Optional<String> endCause = Optional.empty();
    /** The members of this node's subtree, including this node, that have joined the download. */
    final TreeSet<NodeId> joinedMembers = new TreeSet<>();

    /** For each neighbour that has not been sent the whole plan yet, the index of the next seat to send. */
    final TreeMap<NodeId, Integer> unsentPlanSeats = new TreeMap<>();

    /** Neighbours that connected while {@link #arrivingPlan} was incomplete, and so have missed parts of it. */
    final TreeSet<NodeId> neighboursMissingPlanParts = new TreeSet<>();

    /** The parts received so far of a plan that is newer than {@link #plan}; null if no such plan is arriving. */
    @Nullable
    PlanParts arrivingPlan;

    /** The transfer's rates in the last usable measurement window, which ended at {@link #measuredNanos}. */
    AccessRate measuredRate = AccessRate.UNKNOWN;

    long measuredNanos;
    boolean hasFirstRateWindowEnded;

    /**
     * The time at which the coordinator must next update this record; {@link Long#MIN_VALUE} if the record may have
     * changed since its last update.
     */
    long dueNanos = Long.MIN_VALUE;

    /**
     * At the source: the earliest time at which the coordinator may emit the next {@link
     * CoordinatorEffect.ResultsChanged} for this transfer. It does not apply once the transfer is complete.
     */
    long outcomeDueNanos = Long.MIN_VALUE;

    TransferLimit limit;

    /**
     * The trace context of the neighbour that announced the transfer. If this node traces the transfer too, the code
     * that sends the announcements substitutes this node's own context.
     */
    Optional<String> trace = Optional.empty();

    /** The source's signatures of the transfer, newest first. Only recipients verify them. */
    final List<TransferSignature> signatures = new ArrayList<>();

    /**
     * Whether earlier transfers of the same file name continue for the recipients that this transfer omits, as when a
     * new version is first tried on a few members.
     */
    boolean sparesEarlier;

    /**
     * At the source: the time by which the offer must end because a later transfer has replaced this one on some
     * recipients; see {@link #markPartlyReplaced}.
     */
    private long partlyReplacedEndNanos = TreeProtocol.NEVER;

    private long prolongedUntilNanos = Long.MIN_VALUE;

    private boolean lastAnnouncedSourceBelow;
    /** The neighbours with which this node has exchanged the file inline, and therefore needs no bulk link. */
    private final TreeSet<NodeId> inlinePeers = new TreeSet<>();

    /** When to repeat the announcement to neighbours that have not announced the transfer themselves. */
    private long reannounceNanos = TreeProtocol.NEVER;

    private long reannounceDelayNanos;

    /**
     * At the source: when the results first became complete or, for a download, last became complete. The period for
     * which the transfer stays on offer counts from this time.
     */
    private long completedNanos = TreeProtocol.NEVER;

    /** At the source: when the offer ends. At the root: when {@code orphan-keep} expires for an absent source. */
    private long endNanos = TreeProtocol.NEVER;
    /**
     * At the root: the time from which the source counts as gone. A member that is leaving the group waits for the
     * source to acknowledge its result. From this time on, the root sends that acknowledgement instead.
     */
    private long sourceGoneNanos = TreeProtocol.NEVER;
    /** The time since which this node has had nothing more to receive, and only offers or forwards the transfer. */
    private long idleSinceNanos = TreeProtocol.NEVER;

    private static final class AnnouncingNeighbour {
        final LinkRole role;
        /** Whether the source is in the neighbour's subtree. */
        boolean sourceBelow;
        /** Whether the neighbour had the whole file when it announced the transfer. */
        boolean complete;

        AnnouncingNeighbour(LinkRole role) {
            this.role = role;
        }
    }

    /** Creates the record of a new transfer. At the source, {@code onOutcomeChanged} is called when the outcome changes. */
    TransferRecord(
            Neighbourhood neighbourhood,
            TransferHeader header,
            TransferLimit limit,
            CoordinatorSettings settings,
            Runnable onOutcomeChanged) {
        this.neighbourhood = neighbourhood;
        this.header = header;
        this.isSource = header.source().equals(neighbourhood.self);
        this.takesPart = header.involves(neighbourhood.self);
        this.limit = limit;
        this.settings = settings;
        this.linkTimeout = new LinkTimeout(header.fileBytes());
        this.results = new ResultReports(neighbourhood.self, header, settings, () -> {
            linkTimeout.restart();
            onOutcomeChanged.run();
        });
        this.reannounceDelayNanos = CoordinatorSettings.REDIAL.maxNanos();
        this.planSource = header.source();
        this.schedule = newSchedule(header, settings);
        this.lastAnnouncedSourceBelow = isSource;
        if (isSource && header.recipients().isSelection()) {
            selectedNames.addAll(header.recipients().members());
        }
    }

    private static PlanSchedule newSchedule(TransferHeader header, CoordinatorSettings settings) {
        return new PlanSchedule(
                new StripePlanner(header), settings.planInterval().toNanos());
    }

    void markDirty() {
        dueNanos = Long.MIN_VALUE;
    }

    boolean isDirty() {
        return dueNanos == Long.MIN_VALUE;
    }

    /** Makes this node a recipient after the transfer has begun. */
    void becomeRecipient() {
        takesPart = true;
        results.becomeRecipient();
    }

    /** Stops taking part, because this node has evicted the download from its cache. It still forwards messages. */
    void stopAfterEviction() {
        takesPart = false;
        isEvictedFromCache = true;
        results.stopReporting();
        plannedPeers.clear();
        redials.clear();
    }

    /**
     * Returns whether the root must make plans for the transfer. A download gets its first plan when a member other
     * than its source joins it.
     */
    boolean needsPlan() {
        boolean hasRecipients = header.kind().distribution().namesRecipients() || !joinedMembers.isEmpty();
        return header.isPlanned()
                && knowsRecipients()
                && (hasRecipients || planVersion().isPresent());
    }

    /**
     * Whether the member is a recipient or the source. For a download or a selection, the answer may be wrongly false
     * on a node other than the root, because such a node need not know all recipients.
     */
    boolean involves(NodeId member) {
        return header.involves(member) || joinedMembers.contains(member) || selectedNames.contains(member.name());
    }

    /** Whether this node knows the recipients. This is false only for a selection whose names have not all arrived. */
    boolean knowsRecipients() {
        return !header.recipients().isSelection()
                || selectedNames.size() >= header.recipients().size();
    }

    /**
     * Returns a test of whether a member belongs to the selection. Any thread may use the test once {@link
     * #knowsRecipients} holds, because the names are final then.
     */
    Predicate<NodeId> selectionTest() {
        return member -> selectedNames.contains(member.name());
    }

    /** The version of the newest plan that this node knows of. */
    Optional<StripePlan.Version> planVersion() {
        return Optional.ofNullable(routes.newestPlan)
                .map(PlanPiece::version)
                .or(() -> Optional.ofNullable(plan).map(StripePlan::version));
    }

    boolean isNewerPlan(StripePlan.Version version) {
        return planVersion().map(known -> version.compareTo(known) > 0).orElse(true);
    }

    /** Whether the neighbour has announced the transfer. */
    boolean wasAnnouncedBy(NodeId peer) {
        return announcingNeighbours.containsKey(peer);
    }

    void announce(NodeId peer) {
        announce(peer, Optional.empty());
    }

    void announce(NodeId peer, Optional<InlineContent> content) {
        neighbourhood.send(
                peer,
                new TransferMessage.Announce(
                        header.announced(),
                        lastAnnouncedSourceBelow,
                        results.hasFile(),
                        limit,
                        content,
                        trace,
                        sparesEarlier ? Optional.of(true) : Optional.empty()));
        signatures.forEach(known -> neighbourhood.send(peer, new TransferMessage.Signed(header.id(), known)));
        if (content.isPresent()) {
            inlinePeers.add(peer);
        }
    }

    /** Announces the transfer again if {@link #sourceBelow} has changed, because that decides where results go. */
    void announceIfSourceMoved() {
        boolean below = sourceBelow();
        if (below != lastAnnouncedSourceBelow) {
            lastAnnouncedSourceBelow = below;
            neighbourhood.peers().forEach(this::announce);
        }
    }

    /**
     * Repeats the announcement, with exponential backoff, to neighbours that have not announced the transfer
     * themselves. Those neighbours may have rejected the transfer because they had reached their limit on concurrent transfers.
     */
    void retryAnnouncements(long nowNanos) {
        if (announcingNeighbours.size() == neighbourhood.peers().size()) {
            reannounceNanos = TreeProtocol.NEVER;
            reannounceDelayNanos = CoordinatorSettings.REDIAL.maxNanos();
        } else if (reannounceNanos == TreeProtocol.NEVER) {
            reannounceNanos = nowNanos + reannounceDelayNanos;
        } else if (nowNanos >= reannounceNanos) {
            reannounceDelayNanos = Backoff.doubled(reannounceDelayNanos, 1);
            reannounceNanos = nowNanos + reannounceDelayNanos;
            for (NodeId peer : neighbourhood.peers()) {
                if (!announcingNeighbours.containsKey(peer)) {
                    inlinePeers.remove(peer);
                    announce(peer);
                }
            }
        }
    }

    void onAnnouncement(NodeId peer, LinkRole role, TransferMessage.Announce message) {
        if (message.content().isPresent()) {
            inlinePeers.add(peer);
        }
        AnnouncingNeighbour before = announcingNeighbours.get(peer);
        boolean isRepeated = before != null && before.sourceBelow == message.sourceBelow();
        if (isRepeated && message.content().isEmpty() && !message.complete()) {
            // A peer that lacks the file repeats its announcement to request a bulk link; see restoreLinks and
            // onLateInlineContent.
            inlinePeers.remove(peer);
            redial(peer).ifPresent(Redial::resume);
        }
        AnnouncingNeighbour neighbour = announcingNeighbours.computeIfAbsent(peer, _ -> new AnnouncingNeighbour(role));
        neighbour.sourceBelow = message.sourceBelow();
        neighbour.complete = message.complete();
    }

    /**
     * Handles inline content that arrives after another neighbour has already announced the transfer. Inline content is
     * used only when a transfer starts, so this node still needs a bulk link. The sender assumes that no link is
     * needed, and may be the end that has to dial. This node therefore repeats its own announcement, which requests the
     * link.
     */
    void onLateInlineContent(NodeId peer) {
        if (takesPart && !results.hasFile()) {
            inlinePeers.remove(peer);
            announce(peer);
        }
    }

    /**
     * Restores the bulk links that were considered unnecessary. Called when this node relays without a usable copy of
     * the file, and its peers need chunks that it must first obtain from other members. This node repeats its
     * announcement, so that the neighbours that are responsible for dialling reopen their links.
     */
    void restoreLinks() {
        results.markFileLost();
        inlinePeers.clear();
        redials.values().forEach(Redial::resume);
        announcingNeighbours.keySet().forEach(this::announce);
    }

    /** Forgets a peer that is no longer a tree neighbour, and returns whether its bulk links should be closed. */
    boolean removeNeighbour(NodeId peer) {
        inlinePeers.remove(peer);
        unsentPlanSeats.remove(peer);
        neighboursMissingPlanParts.remove(peer);
        results.removeNeighbour(peer);
        // Keep the bulk link if the peer is an upstream, even if the peer opened that link. This node switches to the
        // backup only when the link fails, so closing it here would leave the stripe without a sender.
        return announcingNeighbours.remove(peer) != null
                && discardDialStateIfUnused(peer)
                && !upstreams.contains(Optional.of(peer));
    }

    /** Sends any due results and the due {@link ProgressSum} to the neighbour towards the source. */
    void sendResults(long nowNanos) {
        Optional<NodeId> to = towardsSource();
        results.takeDue(to, nowNanos).forEach(message -> neighbourhood.send(to.orElseThrow(), message));
        results.sendDueSum(
                to,
                nowNanos,
                (peer, bytes) -> neighbourhood.send(peer, new TransferMessage.Progress(header.id(), bytes)));
    }

    void resultsReceived(NodeId from, TransferMessage.Results message, long nowNanos) {
        boolean isFromSourceSide = towardsSource().filter(from::equals).isPresent();
        results.received(from, isFromSourceSide, message.entries(), nowNanos);
        if (message.rosterCovered()) {
            results.markRosterCovered();
        }
    }

    /** Acknowledges the results of leaving members, once the source has received them or counts as gone. */
    void acknowledgeLeaves(long nowNanos) {
        boolean sourceGone = nowNanos >= sourceGoneNanos;
        Map<NodeId, List<ResultEntry>> acknowledgements = results.takeLeaveAcknowledgements(sourceGone);
        while (!acknowledgements.isEmpty()) {
            acknowledgements.forEach(
                    (to, entries) -> neighbourhood.send(to, new TransferMessage.Results(header.id(), entries, false)));
            acknowledgements = results.takeLeaveAcknowledgements(sourceGone);
        }
    }

    /**
     * Detects recipients that cannot obtain the file for lack of connections. A recipient reports that it is cut off if
     * a planned peer is unreachable and some stripe has no usable upstream. The source applies the {@link LinkTimeout}.
     * Does nothing for a download or a transfer to all members.
     */
    void checkConnectivity(long nowNanos) {
        if (header.isForAll() || header.isOpen()) {
            return;
        }
        boolean wasSentInline = !inlinePeers.isEmpty();
        if (!isSource) {
            results.setCutOff(!wasSentInline
                    && !unreachablePlannedPeers.isEmpty()
                    && !upstreams.stream().allMatch(this::isUsable));
        } else if (linkTimeout.advance(
                nowNanos,
                routing != null && !announcingNeighbours.isEmpty() && results.awaitsOnlyMembers(),
                results::isUnfinishedRecipient)) {
            linkTimeout
                    .expire(results.outcome(), wasSentInline, unreachablePlannedPeers)
                    .forEach(failure -> results.merge(failure, nowNanos));
        }
    }

    /**
     * Whether the upstream exists and a link to it is possible. A peer that accepts no connections, such as a source
     * behind NAT, is usable only if it has connected to this node before. Such a peer is not notified when it becomes
     * this node's backup, and so will not dial.
     */
    private boolean isUsable(Optional<NodeId> upstream) {
        return upstream.filter(peer -> peer.isDialable() || reachedPeers.contains(peer))
                .isPresent();
    }

    /**
     * Starts the dials that are due. {@code dialler} receives the peer and its address. The address is empty if this
     * node dials the peer as its parent in the group's tree.
     */
    void dialIfDue(long nowNanos, BiConsumer<NodeId, Optional<String>> dialler) {
        for (NodeId peer : announcingNeighbours.keySet()) {
            if (isLinkedAsNeighbour(peer)) {
                dialIfDue(peer, nowNanos, () -> dialler.accept(peer, Optional.empty()));
            }
        }
        plannedPeers.forEach((peer, address) -> {
            if (!isLinkedAsNeighbour(peer)) {
                dialIfDue(peer, nowNanos, () -> dialler.accept(peer, Optional.of(address)));
            }
        });
    }

    /** Whether being tree neighbours entitles this node and the peer to a bulk link, whatever the plan says. */
    private boolean isLinkedAsNeighbour(NodeId peer) {
        return !header.isOpen()
                && !header.recipients().isSelection()
                && announcingNeighbours.containsKey(peer)
                && header.involves(peer)
                && header.involves(neighbourhood.self);
    }

    private void dialIfDue(NodeId peer, long nowNanos, Runnable dialler) {
        if (!shouldDial(peer)) {
            return;
        }
        Redial redial = redials.computeIfAbsent(peer, _ -> new Redial());
        if (redial.isDue(nowNanos)) {
            redial.onDialStarted();
            dialler.run();
        }
    }

    /**
     * Whether this node dials the peer. If the two are linked as tree neighbours, the child dials, unless neither needs
     * chunks from the other. Any other peer is dialled only if it is in {@link #plannedPeers}. A recipient that has
     * the whole file dials such a peer only if it must send chunks to that peer.
     */
    private boolean shouldDial(NodeId peer) {
        if (!takesPart) {
            return false;
        }
        AnnouncingNeighbour neighbour = announcingNeighbours.get(peer);
        if (neighbour == null || !isLinkedAsNeighbour(peer)) {
            return plannedPeers.containsKey(peer)
                    && (isSource || !results.hasFile() || isAlsoChild(peer) || isDialledChild(peer));
        }
        boolean nothingToCarry = inlinePeers.contains(peer) || (neighbour.complete && results.hasFile());
        return neighbour.role == LinkRole.PARENT && !nothingToCarry;
    }

    /** Whether the plan requires this node to dial that child, because the child cannot dial this node. */
    boolean isDialledChild(NodeId peer) {
        return routing != null && routing.dialledChildren().contains(peer);
    }

    /**
     * Whether a reachable stripe parent is also this node's child in another stripe. The two share one link, which only
     * one of them dials, so the link is needed even after this node has the whole file.
     */
    private boolean isAlsoChild(NodeId parent) {
        return routing != null && routing.isChild(parent) && !unreachablePlannedPeers.contains(parent);
    }

    long nextWakeNanos(long nowNanos) {
        long next =
                Math.min(Math.min(deadlineNanos(), reannounceNanos), results.nextWakeNanos(towardsSource(), nowNanos));
        next = sourceGoneNanos > nowNanos ? Math.min(next, sourceGoneNanos) : next;
        next = orphanWatch == null ? next : Math.min(next, Math.max(nowNanos, orphanWatch.nextWakeNanos()));
        for (Map.Entry<NodeId, Redial> redial : redials.entrySet()) {
            if (shouldDial(redial.getKey())) {
                next = Math.min(next, redial.getValue().nextWakeNanos());
            }
        }
        return next;
    }

    /** Returns the dial state of a peer; empty if this node does not dial it. */
    Optional<Redial> redial(NodeId peer) {
        return Optional.ofNullable(redials.get(peer));
    }

    /**
     * Discards the dial state of a peer, unless the peer is still a planned peer or a tree neighbour that has announced
     * the transfer.
     *
     * @return whether the bulk links to the peer should be closed
     */
    boolean discardDialStateIfUnused(NodeId peer) {
        boolean unwanted = !announcingNeighbours.containsKey(peer) && !plannedPeers.containsKey(peer);
        if (unwanted) {
            redials.remove(peer);
        }
        return unwanted;
    }

    /** Whether this node is the source or the source is in its subtree, according to its children's announcements. */
    private boolean sourceBelow() {
        return isSource
                || announcingNeighbours.values().stream()
                        .anyMatch(neighbour -> neighbour.role == LinkRole.CHILD && neighbour.sourceBelow);
    }

    /** Returns the neighbour towards the source: the child whose subtree contains the source, or else the parent. */
    Optional<NodeId> towardsSource() {
        if (isSource) {
            return Optional.empty();
        }
        Optional<NodeId> child = firstAnnouncingNeighbour(LinkRole.CHILD, true);
        return child.isPresent() ? child : firstAnnouncingNeighbour(LinkRole.PARENT, false);
    }

    private Optional<NodeId> firstAnnouncingNeighbour(LinkRole role, boolean onlySourceBelow) {
        for (var neighbour : announcingNeighbours.entrySet()) {
            if (neighbour.getValue().role == role && (!onlySourceBelow || neighbour.getValue().sourceBelow)) {
                return Optional.of(neighbour.getKey());
            }
        }
        return Optional.empty();
    }

    /**
     * Schedules the end of the offer. Once the source has the results of all members, the file stays on offer for the
     * period that {@code TransferKind.offerDuration} derives from {@code banyan.bulk.keep}. {@link #markPartlyReplaced} can shorten
     * that period, and {@link #prolong} can extend it. A member that joins during the period can finish receiving even
     * after the period has ended. Such a member does not restart the period, because otherwise no offer would end in a
     * group that members keep joining. Downloads are the exception: each new recipient restarts the period. If the
     * source has failed, the transfer ends at once.
     *
     * <p>On nodes other than the source, this method only records when the node finished receiving.
     */
    void scheduleEnd(long nowNanos) {
        if (!isSource) {
            idleSinceNanos = results.isUnderWay() ? TreeProtocol.NEVER : Math.min(idleSinceNanos, nowNanos);
            return;
        }
        if (!results.isComplete()) {
            endNanos = TreeProtocol.NEVER;
        } else if (endNanos == TreeProtocol.NEVER) {
            completedNanos = header.isOpen() ? nowNanos : Math.min(completedNanos, nowNanos);
            endNanos = results.hasSourceFailed() ? nowNanos : Math.max(nowNanos, completedNanos + offerPeriodNanos());
        }
    }

    /**
     * Records that a later transfer has replaced this one on some recipients, and sets a deadline for this transfer's
     * offer. If the offer outlasted the later transfer, a member that has lost its state could receive the older file
     * and overwrite the newer one.
     */
    void markPartlyReplaced(long nowNanos) {
        partlyReplacedEndNanos = Math.min(partlyReplacedEndNanos, nowNanos + offerPeriodNanos());
        markDirty();
    }

    private long offerPeriodNanos() {
        return header.kind().offerDuration(settings.keep()).toNanos();
    }

    /**
     * Records whether the source is in the group. Without its source, a transfer normally continues for at least {@code
     * banyan.bulk.orphan-keep}, because the source may return. A supply can end earlier; see {@link #deadlineNanos}.
     * Does nothing at the source.
     *
     * @param isInGroup whether the source is in the group; also true if this node is not the root and cannot know
     */
    void setSourceInGroup(boolean isInGroup, long nowNanos) {
        if (isSource) {
            return;
        }
        if (isInGroup) {
            orphanWatch = null;
            endNanos = TreeProtocol.NEVER;
            sourceGoneNanos = TreeProtocol.NEVER;
        } else if (endNanos == TreeProtocol.NEVER) {
            endNanos = nowNanos + settings.orphanKeep().toNanos();
            orphanWatch = header.isOpen() ? null : new OrphanWatch(header, results, settings, nowNanos);
            // The source does not count as gone at once, because it may still be attaching to a new root.
            sourceGoneNanos =
                    Math.min(sourceGoneNanos, nowNanos + settings.lostPatience().toNanos());
        }
    }

    /**
     * At the root: records that the source of a supply is disconnected, and shortens the time until that source counts
     * as gone. A root that is short of CPU time keeps the usual timeout, because its own delays may have caused the
     * disconnection.
     */
    void supplierDisconnected(long nowNanos) {
        setSourceInGroup(false, nowNanos);
        if (!neighbourhood.isCpuStarved) {
            sourceGoneNanos =
                    Math.min(sourceGoneNanos, nowNanos + settings.lostPatience().toNanos() / SUPPLIER_TIMEOUT_DIVISOR);
        }
    }

    /** Runs the {@link OrphanWatch}, and restarts planning if a member replaces the source or the source returns. */
    void watchOrphan(long nowNanos, Predicate<NodeId> canRelay) {
        NodeId newPlanSource = header.source();
        if (orphanWatch != null) {
            orphanWatch.check(nowNanos, nowNanos >= sourceGoneNanos, canRelay);
            newPlanSource = orphanWatch.standIn().orElse(newPlanSource);
        }
        if (!newPlanSource.equals(planSource)) {
            planSource = newPlanSource;
            schedule = newSchedule(header.withSourceForPlanning(newPlanSource), settings);
        }
    }

    /** At the root: whether recipients are still finishing the transfer without its source. */
    boolean isFinishingWithoutSource(long nowNanos) {
        return orphanWatch != null && nowNanos < orphanWatch.activeUntilNanos();
    }

    void markSourceGone(long nowNanos) {
        sourceGoneNanos = nowNanos;
    }

    /**
     * Returns when the transfer ends. If the source has gone, the members keep offering the file for as long as the
     * source would have, unless the transfer is a download. A supply whose source has gone ends at once if {@link
     * OrphanWatch} finds that its recipients have stalled and abandons it. The recipients can then request the version
     * from another member.
     */
    private long deadlineNanos() {
        long deadline = Math.max(prolongedUntilNanos, regularDeadlineNanos());
        if (orphanWatch == null) {
            return deadline;
        }
        return orphanWatch.isAbandoned() ? sourceGoneNanos : Math.max(deadline, orphanWatch.activeUntilNanos());
    }

    /** Postpones the end of the transfer until {@code banyan.bulk.lost-patience} from now, unless the source has failed. */
    void prolong(long nowNanos) {
        if (!results.hasSourceFailed()) {
            prolongedUntilNanos = nowNanos + settings.lostPatience().toNanos();
        }
    }

    private long regularDeadlineNanos() {
        if (isSource) {
            return results.isComplete() ? Math.min(endNanos, partlyReplacedEndNanos) : endNanos;
        }
        boolean isOffered = idleSinceNanos != TreeProtocol.NEVER && !header.isOpen();
        return isOffered ? Math.max(endNanos, idleSinceNanos + offerPeriodNanos()) : endNanos;
    }

    /**
     * Whether the transfer is finished and only offered to late members, and this node is entitled to end it. Normally
     * only the source is entitled. Once the source is no longer in the group, the root is entitled, unless the transfer
     * is a download.
     */
    boolean isOnlyOnOffer() {
        return isSource
                ? results.isComplete()
                : endNanos != TreeProtocol.NEVER && !header.isOpen() && !results.isUnderWay();
    }

    /** Returns the message that ends the transfer, if its deadline has passed. */
    Optional<TransferMessage.Ended> endMessageIfDue(long nowNanos) {
        if (nowNanos < deadlineNanos()) {
            return Optional.empty();
        }
        String reason = isSource
                ? results.outcome()
                        .sourceFailure()
                        .map(failure -> "the source failed: " + failure)
                        .orElse("finished")
                : "the source is no longer in the group";
        return Optional.of(new TransferMessage.Ended(header.id(), reason, !isSource, endCause));
    }
}
