package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.Routing;
import dev.banyan.overlay.bulk.plan.StripePlan;
import dev.banyan.overlay.bulk.plan.StripePlanner;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferSignature;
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

/** The coordinator's state of one transfer on one node. */
final class TransferRecord {

    /** A disconnected supplier gets {@code lost-patience} divided by this, because replacing it loses no data. */
    private static final int SUPPLIER_PATIENCE_DIVISOR = 4;

    final TransferHeader header;
    final boolean isSource;
    /** Whether this node is to have the file, has it, or is an extra relay; else it passes on what is said of the transfer, and no more. */
    boolean takesPart;

    /** Whether this node has evicted the fetched content; no plan makes it take that again. */
    boolean released;

    final ResultReports results;
    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    /** Tree neighbours that take part too. */
    private final TreeMap<NodeId, Partner> partners = new TreeMap<>();
    /**
     * Where the parents of this node's stripes, and their backups, accept links; only those that this node is to dial. Also the
     * children that cannot dial this node.
     */
    final TreeMap<NodeId, String> plannedParents = new TreeMap<>();
    /** Who is to push each stripe to this node as things are: the parents of the plan, or backups. */
    List<Optional<NodeId>> upstreams = List.of();
    /** Whether this node pulls, and therefore also dials its {@link Routing#pullPeers}. */
    boolean pulls;

    /** The latest that it has learnt. A new route has none, and must not end their links. */
    List<Routing.Peer> pullPeers = List.of();

    /** Those that were such and could not be reached when it was last tried. */
    final TreeSet<NodeId> lostUpstreams = new TreeSet<>();
    /** Members of the plan to which a bulk link has been open. */
    final TreeSet<NodeId> reachedPeers = new TreeSet<>();
    /** The open bulk links, by peer. */
    final TreeMap<NodeId, Integer> openLinks = new TreeMap<>();

    /** The consecutive failed dials, by planned peer. */
    final TreeMap<NodeId, Integer> failedDials = new TreeMap<>();

    /** Those that sent what was wrong: of a plan nothing is taken from them, and a tree neighbour among them is asked last. */
    final TreeSet<NodeId> avoidedUpstreams = new TreeSet<>();
    /** How it stands with the links to those that this node dials, partners and planned parents alike. */
    private final TreeMap<NodeId, Redial> redials = new TreeMap<>();

    /** Replaced when {@link #planSource} changes. */
    PlanSchedule schedule;

    /** The member from which this node, as the root, plans: the source or its stand-in. */
    private NodeId planSource;

    /** Null unless this node is the root and has lost the source. Downloads have none, because their lease is reassigned. */
    private @Nullable OrphanWatch orphan;

    final RouteState routes = new RouteState();
    final LinkTimeout linkTimeout;

    /** This node's part of the plan in force; null before there is one. */
    @Nullable
    Routing routing;

    /** The names of a selection, on the source and on the members between it and the root. */
    final TreeSet<String> selected = new TreeSet<>();

    /** The whole plan in force; null before there is one, and if this node receives only its route. */
    @Nullable
    StripePlan plan;

    /** At the source: the {@link TransferEndCause} that members are told when the transfer ends. */
    Optional<String> endCause = Optional.empty();
    /** Members at or below this node that have asked for fetched content. */
    final TreeSet<NodeId> joined = new TreeSet<>();

    /** Neighbours that were not told all of it yet, and from which seat on. */
    final TreeMap<NodeId, Integer> planUntold = new TreeMap<>();

    /** Neighbours that connected while {@link #arriving} was incomplete, and so have missed parts of it. */
    final TreeSet<NodeId> planMissed = new TreeSet<>();

    /** Parts of a newer plan. */
    @Nullable
    PlanParts arriving;

    /** What this node last moved of it in a window, and when that ended. */
    AccessRate measured = AccessRate.UNKNOWN;

    long measuredNanos;
    boolean begun;

    /** The next deadline as of the last update, or {@link Long#MIN_VALUE} if an input may have changed the record since. */
    long dueNanos = Long.MIN_VALUE;

    /** At the source: the earliest time for reporting mere progress to the host again. */
    long outcomeDueNanos = Long.MIN_VALUE;

    TransferLimit limit;

    /** The part in the trace of whoever told this node of the transfer. The shell of a node that has one itself names that instead. */
    Optional<String> trace = Optional.empty();

    /** The last received first, because a node of an earlier release keeps only one. The recipient verifies them; relays do not. */
    final List<TransferSignature> signatures = new ArrayList<>();

    /**
     * Whether earlier transfers of the name continue for the recipients that this one omits, as after a canary release. Earlier releases end
     * them regardless, and announce this transfer without the flag. That clears it on every member, so that no source waits for them.
     */
    boolean sparesEarlier;

    /** At the source: when the offer ends at the latest, because a later transfer has spared it. */
    private long sparedUntilNanos = TreeProtocol.NEVER;

    private long prolongedUntilNanos = Long.MIN_VALUE;

    /** What was last announced. */
    private boolean announcedSourceBelow;
    /** Neighbours that told all of the file with its announcement, or were told it: no link is needed with them. */
    private final TreeSet<NodeId> inlinePeers = new TreeSet<>();

    /** When those are told again who have not announced it themselves. */
    private long againNanos = TreeProtocol.NEVER;

    private long againWaitNanos;

    /** At the source: when the offer to late members began. */
    private long completedNanos = TreeProtocol.NEVER;

    private long endNanos = TreeProtocol.NEVER;
    /** From then on nobody waits for an answer of the source, as far as this node knows. */
    private long sourceGoneNanos = TreeProtocol.NEVER;
    /** Since when this node has had nothing more to receive, and only offers or passes on the transfer. */
    private long idleNanos = TreeProtocol.NEVER;

    /** A neighbour that takes part in the transfer. */
    private static final class Partner {
        final LinkRole role;
        boolean sourceBelow;
        /** It had the whole file when it announced the transfer. */
        boolean complete;

        Partner(LinkRole role) {
            this.role = role;
        }
    }

    /** @param changed called at the source when more is known of the members */
    TransferRecord(
            Neighbourhood neighbourhood,
            TransferHeader header,
            TransferLimit limit,
            CoordinatorSettings settings,
            Runnable changed) {
        this.neighbourhood = neighbourhood;
        this.header = header;
        this.isSource = header.source().equals(neighbourhood.self);
        this.takesPart = header.involves(neighbourhood.self);
        this.limit = limit;
        this.settings = settings;
        this.linkTimeout = new LinkTimeout(header.fileBytes());
        this.results = new ResultReports(neighbourhood.self, header, settings, () -> {
            linkTimeout.restart();
            changed.run();
        });
        this.againWaitNanos = settings.redialMax().toNanos();
        this.planSource = header.source();
        this.schedule = newSchedule(header, settings);
        this.announcedSourceBelow = isSource;
        if (isSource && header.recipients().isSelection()) {
            selected.addAll(header.recipients().members());
        }
    }

    private static PlanSchedule newSchedule(TransferHeader header, CoordinatorSettings settings) {
        return new PlanSchedule(
                new StripePlanner(header), settings.planInterval().toNanos());
    }

    /** Includes this record in the coordinator's next update. */
    void markDirty() {
        dueNanos = Long.MIN_VALUE;
    }

    boolean isDirty() {
        return dueNanos == Long.MIN_VALUE;
    }

    /** A client of this node wants the fetched content. */
    void take() {
        takesPart = true;
        results.take();
    }

    /** This node does not keep the fetched content any more, and passes on what is said of it from now on. */
    void release() {
        takesPart = false;
        released = true;
        results.release();
        plannedParents.clear();
        redials.clear();
    }

    /** Returns whether the root plans the transfer. A download gets its first plan when another member requests it. */
    boolean needsPlan() {
        boolean hasRecipients = header.kind().distribution().namesRecipients() || !joined.isEmpty();
        return header.isPlanned()
                && knowsRecipients()
                && (hasRecipients || planVersion().isPresent());
    }

    /** Whether that member is to have the file, or is its source; at the root, which hears of all that ask. */
    boolean involves(NodeId member) {
        return header.involves(member) || joined.contains(member) || selected.contains(member.name());
    }

    /** False for a selection until all its names have arrived. */
    boolean knowsRecipients() {
        return !header.recipients().isSelection()
                || selected.size() >= header.recipients().size();
    }

    /** Whether a member belongs to the selection. Any thread may use the result once {@link #knowsRecipients} holds, because the names are final then. */
    Predicate<NodeId> recipientTest() {
        return member -> selected.contains(member.name());
    }

    /** The version of the newest plan that this node knows of. */
    Optional<StripePlan.Version> planVersion() {
        return Optional.ofNullable(routes.newest)
                .map(PlanPiece::version)
                .or(() -> Optional.ofNullable(plan).map(StripePlan::version));
    }

    boolean isNewerPlan(StripePlan.Version version) {
        return planVersion().map(known -> version.compareTo(known) > 0).orElse(true);
    }

    /** Whether the neighbour has announced the transfer. */
    boolean isKnownTo(NodeId peer) {
        return partners.containsKey(peer);
    }

    /** Tells a neighbour of the transfer. */
    void announce(NodeId peer) {
        announce(peer, Optional.empty());
    }

    /** Tells a neighbour of the transfer and, if it is small enough, all of the file. */
    void announce(NodeId peer, Optional<InlineContent> content) {
        neighbourhood.tell(
                peer,
                new TransferMessage.Announce(
                        header.announced(),
                        announcedSourceBelow,
                        results.hasFile(),
                        limit,
                        content,
                        trace,
                        sparesEarlier ? Optional.of(true) : Optional.empty()));
        signatures.forEach(known -> neighbourhood.tell(peer, new TransferMessage.Signed(header.id(), known)));
        if (content.isPresent()) {
            inlinePeers.add(peer);
        }
    }

    /** Announces the transfer anew if results go another way since it was announced. */
    void announceChange() {
        boolean below = sourceBelow();
        if (below != announcedSourceBelow) {
            announcedSourceBelow = below;
            neighbourhood.peers().forEach(this::announce);
        }
    }

    /** Tells those again who have not announced it themselves, less and less often: they had no room for it. */
    void announceAgain(long nowNanos) {
        if (partners.size() == neighbourhood.peers().size()) {
            againNanos = TreeProtocol.NEVER;
            againWaitNanos = settings.redialMax().toNanos();
        } else if (againNanos == TreeProtocol.NEVER) {
            againNanos = nowNanos + againWaitNanos;
        } else if (nowNanos >= againNanos) {
            againWaitNanos = Backoff.doubled(againWaitNanos, 1);
            againNanos = nowNanos + againWaitNanos;
            for (NodeId peer : neighbourhood.peers()) {
                if (!partners.containsKey(peer)) {
                    inlinePeers.remove(peer);
                    announce(peer);
                }
            }
        }
    }

    /** A neighbour has announced the transfer. */
    void announcedBy(NodeId peer, LinkRole role, TransferMessage.Announce message) {
        if (message.content().isPresent()) {
            inlinePeers.add(peer);
        }
        Partner before = partners.get(peer);
        boolean saidAgain = before != null && before.sourceBelow == message.sourceBelow();
        if (saidAgain && message.content().isEmpty() && !message.complete()) {
            // It cannot give the file, and others want it from there.
            inlinePeers.remove(peer);
            redial(peer).ifPresent(Redial::undone);
        }
        Partner partner = partners.computeIfAbsent(peer, node -> new Partner(role));
        partner.sourceBelow = message.sourceBelow();
        partner.complete = message.complete();
    }

    /**
     * A neighbour has told the file after another one had announced it. A transfer takes content only when it begins, so this node needs a link
     * after all. The neighbour may be the one that dials: a second announcement tells it.
     */
    void contentCameLate(NodeId peer) {
        if (takesPart && !results.hasFile()) {
            inlinePeers.remove(peer);
            announce(peer);
        }
    }

    /** This node cannot give the file, and others want it from here: links that were not needed are, and neighbours are to know it. */
    void wantLinks() {
        results.loseFile();
        inlinePeers.clear();
        redials.values().forEach(Redial::undone);
        partners.keySet().forEach(this::announce);
    }

    /** The peer is no neighbour any more. @return whether no link with it is wanted now */
    boolean lose(NodeId peer) {
        inlinePeers.remove(peer);
        planUntold.remove(peer);
        planMissed.remove(peer);
        results.lose(peer);
        // The link to a planned parent stays even if that parent has dialled it: only its failure leads to the backup.
        return partners.remove(peer) != null && forget(peer) && !upstreams.contains(Optional.of(peer));
    }

    /** Tells the neighbour towards the source what is due of the results. */
    void tellResults(long nowNanos) {
        Optional<NodeId> to = towardsSource();
        results.takeDue(to, nowNanos).forEach(message -> neighbourhood.tell(to.orElseThrow(), message));
        results.sendDueSum(
                to,
                nowNanos,
                (peer, bytes) -> neighbourhood.tell(peer, new TransferMessage.Progress(header.id(), bytes)));
    }

    /** A neighbour tells results. */
    void heard(NodeId from, TransferMessage.Results message, long nowNanos) {
        boolean towardsSource = towardsSource().filter(from::equals).isPresent();
        results.heard(from, towardsSource, message.entries(), nowNanos);
        if (message.rosterCovered()) {
            results.coverRoster();
        }
    }

    /** Tells those who wait for it to leave that the source knows how the transfer ended for them, or that there is none any more. */
    void answerFarewells(long nowNanos) {
        boolean sourceGone = nowNanos >= sourceGoneNanos;
        Map<NodeId, List<ResultEntry>> answers = results.takeAnswers(sourceGone);
        while (!answers.isEmpty()) {
            answers.forEach(
                    (to, entries) -> neighbourhood.tell(to, new TransferMessage.Results(header.id(), entries, false)));
            answers = results.takeAnswers(sourceGone);
        }
    }

    /** In a send to selected members, a recipient reports whether it is cut off, and the source applies the {@link LinkTimeout}. */
    void checkConnectivity(long nowNanos) {
        if (header.isForAll() || header.isOpen()) {
            return;
        }
        boolean wentInline = !inlinePeers.isEmpty();
        if (!isSource) {
            results.cutOff(!wentInline
                    && !lostUpstreams.isEmpty()
                    && !upstreams.stream().allMatch(this::isUsable));
        } else if (linkTimeout.advance(
                nowNanos,
                routing != null && !partners.isEmpty() && results.awaitsOnlyMembers(),
                results::isUnderWayAt)) {
            linkTimeout
                    .expire(results.outcome(), wentInline, lostUpstreams)
                    .forEach(failure -> results.merge(failure, nowNanos));
        }
    }

    /** A source that only dials out does not learn that it has become a backup. */
    private boolean isUsable(Optional<NodeId> upstream) {
        return upstream.filter(peer -> peer.isDialable() || reachedPeers.contains(peer))
                .isPresent();
    }

    /** Dials those that this node dials, if they are due; the address is empty for the parent in the group's tree. */
    void dial(long nowNanos, BiConsumer<NodeId, Optional<String>> dialler) {
        for (NodeId peer : partners.keySet()) {
            if (isLinkedAsNeighbour(peer)) {
                dial(peer, nowNanos, () -> dialler.accept(peer, Optional.empty()));
            }
        }
        plannedParents.forEach((peer, address) -> {
            if (!isLinkedAsNeighbour(peer)) {
                dial(peer, nowNanos, () -> dialler.accept(peer, Optional.of(address)));
            }
        });
    }

    /** Whether this node and the peer have a link because they are tree neighbours, whatever the plan says. */
    private boolean isLinkedAsNeighbour(NodeId peer) {
        return !header.isOpen()
                && !header.recipients().isSelection()
                && partners.containsKey(peer)
                && header.involves(peer)
                && header.involves(neighbourhood.self);
    }

    private void dial(NodeId peer, long nowNanos, Runnable dialler) {
        if (!dials(peer)) {
            return;
        }
        Redial redial = redials.computeIfAbsent(peer, node -> new Redial());
        if (redial.isDue(nowNanos)) {
            redial.dialled();
            dialler.run();
        }
    }

    /** A node that has the whole file dials only a parent that may lack some of it, or children that cannot dial it. */
    private boolean dials(NodeId peer) {
        if (!takesPart) {
            return false;
        }
        Partner partner = partners.get(peer);
        if (partner == null || !isLinkedAsNeighbour(peer)) {
            return plannedParents.containsKey(peer)
                    && (isSource || !results.hasFile() || isAlsoChild(peer) || isDialledChild(peer));
        }
        boolean nothingToCarry = inlinePeers.contains(peer) || (partner.complete && results.hasFile());
        return partner.role == LinkRole.PARENT && !nothingToCarry;
    }

    /** Whether the plan has this node dial that child. */
    boolean isDialledChild(NodeId peer) {
        return routing != null && routing.dialledChildren().contains(peer);
    }

    /** Two members that are each other's parents share one link, and only one of them dials it. */
    private boolean isAlsoChild(NodeId parent) {
        return routing != null && routing.isChild(parent) && !lostUpstreams.contains(parent);
    }

    /** When there is something to do for it, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos(long nowNanos) {
        long next = Math.min(Math.min(deadlineNanos(), againNanos), results.nextWakeNanos(towardsSource(), nowNanos));
        next = sourceGoneNanos > nowNanos ? Math.min(next, sourceGoneNanos) : next;
        next = orphan == null ? next : Math.min(next, Math.max(nowNanos, orphan.nextWakeNanos()));
        for (Map.Entry<NodeId, Redial> redial : redials.entrySet()) {
            if (dials(redial.getKey())) {
                next = Math.min(next, redial.getValue().nextWakeNanos());
            }
        }
        return next;
    }

    /** How it stands with the link to a peer; empty if this node does not dial it. */
    Optional<Redial> redial(NodeId peer) {
        return Optional.ofNullable(redials.get(peer));
    }

    /** The peer is no partner or no planned parent any more. @return whether no link with it is wanted now */
    boolean forget(NodeId peer) {
        boolean unwanted = !partners.containsKey(peer) && !plannedParents.containsKey(peer);
        if (unwanted) {
            redials.remove(peer);
        }
        return unwanted;
    }

    /** Whether this node is the source or the source is in its subtree, as far as its children say. */
    private boolean sourceBelow() {
        return isSource || partners.values().stream().anyMatch(p -> p.role == LinkRole.CHILD && p.sourceBelow);
    }

    /** The partner towards the source: the child whose subtree holds it, else the parent. */
    Optional<NodeId> towardsSource() {
        if (isSource) {
            return Optional.empty();
        }
        Optional<NodeId> child = first(LinkRole.CHILD, true);
        return child.isPresent() ? child : first(LinkRole.PARENT, false);
    }

    private Optional<NodeId> first(LinkRole role, boolean onlySourceBelow) {
        for (var partner : partners.entrySet()) {
            if (partner.getValue().role == role && (!onlySourceBelow || partner.getValue().sourceBelow)) {
                return Optional.of(partner.getKey());
            }
        }
        return Optional.empty();
    }

    /**
     * At the source: once it is known what became of all members, the file stays on offer to late ones for a while. A late member can finish, but
     * does not restart that time, or no offer would end in a group that members keep joining. Only downloads stay on offer while they are in demand.
     */
    void endWhenKept(long nowNanos) {
        if (!isSource) {
            idleNanos = results.isUnderWay() ? TreeProtocol.NEVER : Math.min(idleNanos, nowNanos);
            return;
        }
        if (!results.isComplete()) {
            endNanos = TreeProtocol.NEVER;
        } else if (endNanos == TreeProtocol.NEVER) {
            completedNanos = header.isOpen() ? nowNanos : Math.min(completedNanos, nowNanos);
            endNanos = results.hasFailed() ? nowNanos : Math.max(nowNanos, completedNanos + keepNanos());
        }
    }

    /**
     * A later transfer has replaced this one on some recipients. The offer must not outlast the later one, or it could reach a member that has
     * forgotten both.
     */
    void spared(long nowNanos) {
        sparedUntilNanos = Math.min(sparedUntilNanos, nowNanos + keepNanos());
        markDirty();
    }

    boolean isSpared() {
        return sparedUntilNanos != TreeProtocol.NEVER;
    }

    private long keepNanos() {
        return header.kind().offerTime(settings.keep()).toNanos();
    }

    /**
     * Where this node is not the source: a transfer whose source is gone goes on for a while, since that may come back.
     *
     * @param there whether the source is in the group; also if this node is not the root and cannot tell
     */
    void noteSource(boolean there, long nowNanos) {
        if (isSource) {
            return;
        }
        if (there) {
            orphan = null;
            endNanos = TreeProtocol.NEVER;
            sourceGoneNanos = TreeProtocol.NEVER;
        } else if (endNanos == TreeProtocol.NEVER) {
            endNanos = nowNanos + settings.orphanKeep().toNanos();
            orphan = header.isOpen() ? null : new OrphanWatch(header, results, settings, nowNanos);
            // A root that has just become one may not have heard of the source yet.
            sourceGoneNanos =
                    Math.min(sourceGoneNanos, nowNanos + settings.lostPatience().toNanos());
        }
    }

    /** At the root: the source of a supply has lost its path. A root that is short of CPU time may be the cause, and waits as usual. */
    void supplierDisconnected(long nowNanos) {
        noteSource(false, nowNanos);
        if (!neighbourhood.starved) {
            sourceGoneNanos =
                    Math.min(sourceGoneNanos, nowNanos + settings.lostPatience().toNanos() / SUPPLIER_PATIENCE_DIVISOR);
        }
    }

    /** Runs the {@link OrphanWatch}, and restarts planning if a stand-in takes over or the source returns. */
    void watchOrphan(long nowNanos, Predicate<NodeId> canRelay) {
        NodeId from = header.source();
        if (orphan != null) {
            orphan.check(nowNanos, nowNanos >= sourceGoneNanos, canRelay);
            from = orphan.standIn().orElse(from);
        }
        if (!from.equals(planSource)) {
            planSource = from;
            schedule = newSchedule(header.plannedFrom(from), settings);
        }
    }

    /** At the root: whether recipients are still finishing the transfer without its source. */
    boolean isFinishingWithoutSource(long nowNanos) {
        return orphan != null && nowNanos < orphan.activeUntilNanos();
    }

    /** At the root: the source has left the group, or is dead. */
    void sourceLeft(long nowNanos) {
        sourceGoneNanos = nowNanos;
    }

    /** When the transfer ends. Members go on offering a file for as long as its source would have, had it stayed. */
    private long deadlineNanos() {
        long deadline = Math.max(prolongedUntilNanos, regularDeadlineNanos());
        if (orphan == null) {
            return deadline;
        }
        return orphan.isAbandoned() ? sourceGoneNanos : Math.max(deadline, orphan.activeUntilNanos());
    }

    /** Postpones the end for a short time, unless the source has failed. */
    void prolong(long nowNanos) {
        if (!results.hasFailed()) {
            prolongedUntilNanos = nowNanos + settings.lostPatience().toNanos();
        }
    }

    private long regularDeadlineNanos() {
        if (isSource) {
            return results.isComplete() ? Math.min(endNanos, sparedUntilNanos) : endNanos;
        }
        boolean isOffered = idleNanos != TreeProtocol.NEVER && !header.isOpen();
        return isOffered ? Math.max(endNanos, idleNanos + keepNanos()) : endNanos;
    }

    /** Whether this node decides when the transfer ends, as its source or as the root after the source has gone, and only offers it. */
    boolean isOnlyOnOffer() {
        return isSource
                ? results.isComplete()
                : endNanos != TreeProtocol.NEVER && !header.isOpen() && !results.isUnderWay();
    }

    /** The last word of it, if its time is over. */
    Optional<TransferMessage.Ended> overdue(long nowNanos) {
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
