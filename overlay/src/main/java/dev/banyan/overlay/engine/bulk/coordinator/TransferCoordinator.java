package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.PlanJob;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.ParallelLinks;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The core that coordinates all transfers of one group on one node. It floods announcements over the links of the
 * group's tree, and requests bulk links between participants. It also routes each member's result toward the transfer's
 * source.
 *
 * <p>Results go to the child whose subtree contains the source, and otherwise to the parent. Each announcement states
 * whether the source is in the subtree of the neighbour that sent it. The path is therefore correct as soon as the tree
 * is correct, and there is no count-to-infinity problem. From its roster, the root adds results for members that have
 * not reported and for members that have departed. Results may arrive in any order, because {@link ResultEntry#supersedes}
 * decides which of two results for a member is kept.
 *
 * <p>The root also computes plans, and grants leases to download content for the group. Parameters named {@code key} are cache keys.
 */
public final class TransferCoordinator {
    /** The reason why a bulk link has closed. */
    public enum BulkLinkCloseReason {
        /** The peer or this node has closed or refused the link without an error. */
        ORDERLY,
        /** The peer is gone or unresponsive. */
        LOST,
        /** A dial has not reached the peer. */
        UNREACHABLE,
        /** The peer has violated the protocol or sent corrupt chunks. */
        PEER_AT_FAULT
    }

    /** An input for the coordinator, queued until the group's event loop runs it. */
    @FunctionalInterface
    public interface Call {
        List<CoordinatorEffect> applyTo(TransferCoordinator coordinator, long nowNanos);
    }

    private final CoordinatorSettings settings;
    private final Effects<CoordinatorEffect> effects = new Effects<>();
    private final Neighbourhood neighbourhood;
    private final KnownTransfers transfers;
    private final MemberTracker roster;
    private final AccessReports accessReports;
    private final DialReports dialReports;
    private final Planning planning;
    private final Upstreams upstreams;
    private final TransferLifecycle lifecycle;
    private final GracefulLeave gracefulLeave;
    private final FetchLeases leases;
    private final LeaseHandovers handovers;
    private final SiteSlots slots;
    private final NeighbourMessages messages;
    private long nowNanos;

    public TransferCoordinator(Member self, CoordinatorSettings settings, GroupView group) {
        this.settings = settings;
        this.neighbourhood = new Neighbourhood(self.id(), effects::add);
        neighbourhood.site = self.siteOrNone();
        this.transfers = new KnownTransfers(neighbourhood, settings);
        this.roster = new MemberTracker(self, settings, transfers, group);
        this.accessReports = new AccessReports(neighbourhood, transfers, roster);
        this.lifecycle = new TransferLifecycle(neighbourhood, settings, transfers, roster, accessReports, effects::add);
        this.dialReports = new DialReports(neighbourhood, accessReports);
        this.upstreams = new Upstreams(neighbourhood, lifecycle, dialReports, effects::add);
        RouteDistribution routes = new RouteDistribution(neighbourhood, settings, group, roster, upstreams);
        this.planning = new Planning(neighbourhood, settings, roster, upstreams, routes, effects::add);
        this.gracefulLeave = new GracefulLeave(transfers, settings, effects::add);
        this.handovers = new LeaseHandovers(transfers, accessReports);
        this.leases = new FetchLeases(
                neighbourhood, settings, transfers, lifecycle, planning, roster, group, handovers, effects::add);
        this.slots = new SiteSlots(neighbourhood, roster, group, effects::add);
        this.messages = new NeighbourMessages(
                neighbourhood, transfers, lifecycle, planning, routes, accessReports, leases, slots);
    }

    // ---- Inputs. The shell must run the returned effects in order. Times are monotonic and never decrease.

    public List<CoordinatorEffect> neighbourUp(long nowNanos, NodeId peer, LinkRole role) {
        removeNeighbour(peer);
        neighbourhood.add(peer, role);
        roster.joiningMembers.connected(peer);
        for (TransferRecord transfer : transfers.allForUpdate()) {
            transfer.announce(peer);
            planning.scheduleSendingPlan(transfer, peer);
            if (role == LinkRole.PARENT) {
                lifecycle.sendJoined(transfer, peer);
            }
        }
        if (role == LinkRole.PARENT) {
            accessReports.reportOwnRates(nowNanos);
        }
        return update(nowNanos);
    }

    public List<CoordinatorEffect> neighbourDown(long nowNanos, NodeId peer) {
        removeNeighbour(peer);
        return update(nowNanos);
    }

    /** Records that a neighbour is leaving the group or that its process has exited. */
    public void neighbourExited(NodeId peer) {
        roster.joiningMembers.exited(peer);
    }

    private void removeNeighbour(NodeId peer) {
        if (!neighbourhood.remove(peer)) {
            return;
        }
        leases.cacheLookup.neighbourLost(peer);
        for (TransferRecord transfer : transfers.allForUpdate()) {
            if (transfer.removeNeighbour(peer)) {
                effects.add(new CoordinatorEffect.CloseBulkLinks(transfer.header.id(), peer));
            }
        }
    }

    public List<CoordinatorEffect> messageReceived(long nowNanos, NodeId peer, TransferMessage message) {
        messages.dispatch(peer, message, nowNanos);
        return update(nowNanos);
    }

    /** Records that a bulk link of the transfer to the peer has opened, regardless of which end dialled it. */
    public List<CoordinatorEffect> bulkLinkOpened(long nowNanos, TransferId id, NodeId peer) {
        return update(nowNanos, id, transfer -> {
            boolean dialled = transfer.redial(peer).filter(Redial::isDialling).isPresent();
            transfer.redial(peer).ifPresent(redial -> redial.onOpened(nowNanos));
            transfer.linkTimeout.linkOpened(peer);
            upstreams.onLinkOpened(transfer, peer, dialled, nowNanos);
        });
    }

    /** Records that a bulk link of the transfer to the peer has closed, or that a dial failed or was refused. */
    public List<CoordinatorEffect> bulkLinkClosed(
            long nowNanos, TransferId id, NodeId peer, BulkLinkCloseReason reason) {
        return update(nowNanos, id, transfer -> {
            transfer.redial(peer)
                    .ifPresent(redial -> redial.onClosedOrDialFailed(nowNanos, CoordinatorSettings.REDIAL));
            if (reason != BulkLinkCloseReason.UNREACHABLE) {
                transfer.openLinks.computeIfPresent(peer, (_, count) -> count > 1 ? count - 1 : null);
                if (!transfer.openLinks.containsKey(peer)) {
                    transfer.linkTimeout.linkClosed(peer);
                }
            }
            switch (reason) {
                case ORDERLY -> {}
                case LOST -> upstreams.markLost(transfer, peer, nowNanos);
                case UNREACHABLE -> upstreams.dialFailed(transfer, peer, nowNanos);
                case PEER_AT_FAULT -> upstreams.banUpstream(transfer, peer, nowNanos);
            }
        });
    }

    /** Closes a link that this node has dialled and no longer needs; see {@link TransferEffect.LinkDone}. */
    public List<CoordinatorEffect> bulkLinkDone(long nowNanos, TransferId id, NodeId peer) {
        TransferRecord transfer = transfers.get(id);
        if (transfer != null) {
            transfer.redial(peer).ifPresent(Redial::stop);
            transfer.linkTimeout.linkClosed(peer);
        }
        effects.add(new CoordinatorEffect.CloseBulkLinks(id, peer));
        return update(nowNanos);
    }

    /** Requests bulk links to members that can supply chunks; see {@code TransferEffect.LinksWanted}. */
    public List<CoordinatorEffect> bulkLinksWanted(long nowNanos, TransferId id) {
        return update(nowNanos, id, transfer -> transfer.restoreLinks());
    }

    /** Dials the pull peers; see {@code TransferEffect.PullPeersWanted}. */
    public List<CoordinatorEffect> pullPeersWanted(long nowNanos, TransferId id) {
        return update(nowNanos, id, transfer -> upstreams.startPulling(transfer, nowNanos));
    }

    /**
     * Dials {@link ParallelLinks} to a peer. Dials nothing if this node's part of the plan does not list the peer, or
     * specifies that the peer dials this node.
     */
    public List<CoordinatorEffect> parallelLinksWanted(long nowNanos, TransferId id, NodeId peer) {
        TransferRecord transfer = transfers.get(id);
        Optional<String> address = Optional.ofNullable(transfer == null ? null : transfer.routing)
                .filter(routing -> !routing.isDialledBy(peer))
                .flatMap(routing -> routing.peer(peer))
                .map(Routing.Peer::dataAddress);
        for (int i = 1; address.isPresent() && i < ParallelLinks.LINKS_PER_PEER; i++) {
            effects.add(new CoordinatorEffect.OpenBulkLink(id, peer, address));
        }
        return update(nowNanos);
    }

    /** Records this node's own progress or result; see {@link TransferEffect.Progressed}. */
    public List<CoordinatorEffect> localStateChanged(long nowNanos, TransferId id, MemberState state) {
        return update(nowNanos, id, transfer -> {
            transfer.results.setOwnState(state);
            transfer.header.kind().cacheKey().ifPresent(key -> leases.progressSeen(key, nowNanos));
        });
    }

    /**
     * Records the rates at which this node has received and sent a transfer ({@link TransferEffect.Measured}), unless this node is {@linkplain
     * #setStarved short of CPU time}. In either case, a slow download may offer its lease to a recipient.
     *
     * @param wasCpuBound whether the transfer had to wait for a CPU during the measurement. If so, the rates count only as a
     *     lower bound of the network's rates.
     */
    public List<CoordinatorEffect> ratesMeasured(long nowNanos, TransferId id, AccessRate rate, boolean wasCpuBound) {
        TransferRecord transfer = transfers.get(id);
        // The rates of a node that is short of CPU time reflect its CPU, and would cause needless replanning.
        if (transfer != null && !neighbourhood.isCpuStarved) {
            accessReports.recordWindow(transfer, rate, wasCpuBound, nowNanos);
        }
        if (transfer != null && slots.limitBitsPerSecond() == 0) {
            boolean isReliable = !wasCpuBound && !neighbourhood.isCpuStarved;
            handovers
                    .recordWindow(transfer, rate, isReliable, nowNanos)
                    .ifPresent(offer -> leases.onLeaseOffered(offer, true, nowNanos));
        }
        return update(nowNanos);
    }

    /** Sets the limit on this node's upload rate over all transfers. The initial value, 0, means no limit. */
    public List<CoordinatorEffect> setUploadLimit(long nowNanos, long bitsPerSecond) {
        accessReports.setUploadLimit(bitsPerSecond, nowNanos);
        return update(nowNanos);
    }

    /** Sets the rate limit between this node's site and others. The initial value, 0, means no limit. */
    public List<CoordinatorEffect> setCrossSiteLimit(long nowNanos, long bitsPerSecond) {
        if (bitsPerSecond != slots.limitBitsPerSecond()) {
            slots.setLimit(bitsPerSecond);
            for (TransferRecord transfer : transfers.readOnlyView()) {
                effects.add(new CoordinatorEffect.SetCrossSiteLimit(transfer.header.id(), bitsPerSecond));
            }
        }
        return update(nowNanos);
    }

    /** Returns the limit set by {@link #setCrossSiteLimit}, which a newly started transfer must apply. */
    public long crossSiteLimitBitsPerSecond() {
        return slots.limitBitsPerSecond();
    }

    /** Requests a slot under the cross-site limit. The response is {@link CoordinatorEffect.SlotGranted}. */
    public List<CoordinatorEffect> slotWanted(long nowNanos, TransferId id, SiteSlot.Request request) {
        slots.request(id, request, nowNanos);
        return update(nowNanos);
    }

    /**
     * Sets whether this node is short of CPU time. Such a node ignores its measured rates. If it is the root, it also
     * waits longer than usual before it makes a new plan or replaces a lease.
     */
    public void setStarved(boolean isStarved) {
        neighbourhood.isCpuStarved = isStarved;
    }

    /** Sets the members of the group, including this node and members that are not in its tree; initially none. */
    public List<CoordinatorEffect> setGroupMembers(long nowNanos, List<NodeId> members) {
        roster.setGroupMembers(members);
        return update(nowNanos);
    }

    /** At the root: adds members that have attached to the tree or moved in it. A new root passes its whole roster. */
    public List<CoordinatorEffect> membersAttached(long nowNanos, List<RosterMember> members) {
        roster.attached(members);
        return update(nowNanos);
    }

    /** At the root: handles members that have detached from the tree, each with its reason. */
    public List<CoordinatorEffect> membersDetached(long nowNanos, List<TreeEvent.MemberDetached> members) {
        roster.detached(members);
        return update(nowNanos);
    }

    public List<CoordinatorEffect> siteChanged(long nowNanos, Site site) {
        neighbourhood.site = site;
        roster.siteChanged(site);
        transfers.markAllDirty();
        return update(nowNanos);
    }

    /** Discards the roster, because this node is no longer the root. */
    public List<CoordinatorEffect> rootRoleLost(long nowNanos) {
        roster.discardRoster();
        return update(nowNanos);
    }

    /**
     * Starts a transfer, whose source must be this node. The response is {@link CoordinatorEffect.Start} or {@link
     * CoordinatorEffect.Refused}, possibly after {@link CoordinatorEffect.Queued}.
     *
     * @param limitBitsPerSecond the initial limit on the rate at which each member sends the transfer; 0 for no limit
     * @param content the whole file, if it is small enough to be sent inside its announcement
     */
    public List<CoordinatorEffect> send(
            long nowNanos, TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content) {
        lifecycle.send(header, limitBitsPerSecond, content, nowNanos);
        return update(nowNanos);
    }

    /**
     * Registers a local client's request for content from an origin. This node either receives the content from the
     * group, or gets a {@link CoordinatorEffect.FetchOrigin} to download it.
     *
     * @param mayFetch whether this node may be chosen to download the content
     */
    public List<CoordinatorEffect> want(long nowNanos, String key, boolean mayFetch) {
        leases.want(key, mayFetch, nowNanos);
        return update(nowNanos);
    }

    /**
     * Records that a client has proved its right to read the blob, instead of merely naming the digest. Call before
     * {@link #want} or {@link #preload}. Members then also look for the blob outside their caches.
     */
    public List<CoordinatorEffect> authorize(long nowNanos, String key) {
        leases.authorize(key, nowNanos);
        return List.of();
    }

    /**
     * Like {@link #want}, but if this node downloads the content, it also sends the content to members that have not
     * requested it.
     */
    public List<CoordinatorEffect> preload(long nowNanos, String key) {
        leases.preload(key, nowNanos);
        return update(nowNanos);
    }

    /**
     * Withdraws the request made with {@link #want} or {@link #preload}, because the content is complete or no local
     * client waits for it any longer.
     */
    public List<CoordinatorEffect> unwant(long nowNanos, String key) {
        leases.forget(key);
        return update(nowNanos);
    }

    /**
     * Handles the result of the search of this node's cache that {@link CoordinatorEffect.SearchCache} requested.
     *
     * @param found whether this node can serve the content from its cache
     */
    public List<CoordinatorEffect> cacheSearched(long nowNanos, String key, boolean found) {
        if (found) {
            Optional<Site> site = Optional.of(neighbourhood.site).filter(own -> !own.isNone());
            leases.onHolderReport(new TransferMessage.ContentKept(key, neighbourhood.self, site), null, nowNanos);
        }
        leases.cacheLookup.onLocalSearchEnded(key, false);
        return update(nowNanos);
    }

    /** Call instead of {@link #cacheSearched} for a bundle if this node has none of the parts and is not obtaining any. */
    public List<CoordinatorEffect> noBundlePartsFound(long nowNanos, String key) {
        leases.cacheLookup.onLocalSearchEnded(key, true);
        return update(nowNanos);
    }

    /** Returns the {@link Bundle#scope}, the identifier of this node's site in the cache keys of bundles. */
    public String bundleScope() {
        return Bundle.scopeOf(neighbourhood.site);
    }

    /**
     * Gives back a lease that was granted so that this node would serve the content from its cache. Call when the cache
     * entry is missing or damaged. The lease is kept if a local client still wants the content.
     */
    public List<CoordinatorEffect> declineLease(long nowNanos, String key, long grant) {
        leases.returnLease(key, grant, nowNanos);
        return update(nowNanos);
    }

    /**
     * Leaves the transfer of content that this node has evicted from its cache. If this node is the source, it
     * withdraws the transfer instead.
     */
    public List<CoordinatorEffect> contentEvicted(long nowNanos, String key) {
        TransferRecord transfer = transfers.newestDownload(key);
        if (transfer != null) {
            lifecycle.leaveDownload(transfer);
        }
        return update(nowNanos);
    }

    /**
     * Keeps this node's lease alive. Call when its download has made progress, or is still waiting for the origin's
     * first byte. If this node does not hold the lease, the call postpones its claim for the lease.
     */
    public List<CoordinatorEffect> downloadProgressed(long nowNanos, String key) {
        return downloadProgressed(nowNanos, key, 0);
    }

    /** Like {@link #downloadProgressed(long, String)}, for a download that has reached this offset. */
    public List<CoordinatorEffect> downloadProgressed(long nowNanos, String key, long downloadedBytes) {
        leases.ownProgressSeen(key, downloadedBytes, nowNanos);
        return update(nowNanos);
    }

    /** Accepts the lease that a {@link CoordinatorEffect.FetchOrigin} has offered, if it is still available. */
    public List<CoordinatorEffect> acceptLeaseOffer(long nowNanos, String key, long grant) {
        // Ignore the offer under a cross-site limit, because a download from the origin would bypass that limit.
        if (slots.limitBitsPerSecond() == 0) {
            leases.acceptOfferedLease(key, grant, nowNanos);
        }
        return update(nowNanos);
    }

    /** Records that this node's leased download is complete, or that the content was already cached. */
    public List<CoordinatorEffect> downloadCompleted(long nowNanos, String key) {
        leases.downloadCompleted(key, nowNanos);
        TransferRecord transfer = transfers.newestDownload(key);
        if (transfer != null) {
            transfer.results.contentComplete(nowNanos);
        }
        return update(nowNanos);
    }

    /**
     * Records that this node's download is about to fail because its content does not match the key. Members learn the
     * cause when the transfer ends.
     */
    public List<CoordinatorEffect> markWrongContent(long nowNanos, TransferId id) {
        TransferRecord transfer = transfers.get(id);
        if (transfer != null && transfer.isSource) {
            transfer.endCause = Optional.of(TransferEndCause.WRONG_CONTENT);
        }
        return update(nowNanos);
    }

    /** Records that the source has read all of its piped input; see {@code TransferEffect.StreamEnds}. */
    public List<CoordinatorEffect> pipedInputEnded(long nowNanos, TransferId id) {
        return update(nowNanos, id, transfer -> transfer.results.contentComplete(nowNanos));
    }

    /**
     * At the source: limits the rate at which each member sends the transfer. The response is {@link
     * CoordinatorEffect.SetSendLimit} or {@link CoordinatorEffect.Refused}, unless the limit is unchanged.
     *
     * @param bitsPerSecond 0 for no limit
     */
    public List<CoordinatorEffect> setRateLimit(long nowNanos, TransferId id, long bitsPerSecond) {
        TransferRecord transfer = transfers.get(id);
        if (transfer == null || !transfer.isSource) {
            if (!lifecycle.limitQueued(id, bitsPerSecond)) {
                lifecycle.refuse(id, "only the source of a running transfer can limit it");
            }
        } else if (bitsPerSecond != transfer.limit.bitsPerSecond()) {
            lifecycle.applyRateLimit(transfer, transfer.limit.next(bitsPerSecond), null);
        }
        return update(nowNanos);
    }

    /** Distributes the signature that the source has made after reading all of its content. */
    public List<CoordinatorEffect> distributeSignature(long nowNanos, TransferId id, TransferSignature signature) {
        TransferRecord transfer = transfers.get(id);
        if (transfer != null && transfer.isSource) {
            lifecycle.addSignature(transfer, signature, null);
        }
        return update(nowNanos);
    }

    /**
     * At the source: ends the transfer for the whole group. The response is {@link CoordinatorEffect.End} or {@link
     * CoordinatorEffect.Refused}, unless the transfer has already ended.
     */
    public List<CoordinatorEffect> end(long nowNanos, TransferId id, String reason) {
        TransferRecord transfer = transfers.get(id);
        if (transfer != null && transfer.isSource) {
            lifecycle.end(new TransferMessage.Ended(id, reason, false), null);
        } else if (lifecycle.removeQueued(id)) {
            lifecycle.refuse(id, reason);
        } else if (transfer != null || transfers.endMessage(id) == null) {
            lifecycle.refuse(id, "only the source of a running transfer can cancel it");
        }
        return update(nowNanos);
    }

    /** Handles a finished planning job, which the shell has run in response to {@link CoordinatorEffect.MakePlan}. */
    public List<CoordinatorEffect> planMade(long nowNanos, TransferId id, PlanJob job) {
        return update(nowNanos, id, transfer -> planning.jobFinished(transfer, job, nowNanos));
    }

    /** Begins this node's departure from the group. The response is {@link CoordinatorEffect.ReadyToLeave}. */
    public List<CoordinatorEffect> leave(long nowNanos) {
        gracefulLeave.begin(nowNanos);
        transfers.markAllDirty();
        return update(nowNanos);
    }

    /** Runs the work that is due. Call at {@link #nextWakeNanos}; an earlier call is harmless. */
    public List<CoordinatorEffect> tick(long nowNanos) {
        return update(nowNanos);
    }

    // ---- Processing after each input

    /** Applies an input to the transfer, unless the transfer is unknown or has ended. Then runs the work that is due. */
    private List<CoordinatorEffect> update(long nowNanos, TransferId id, Consumer<TransferRecord> input) {
        Optional.ofNullable(transfers.get(id)).ifPresent(input);
        return update(nowNanos);
    }

    private List<CoordinatorEffect> update(long nowNanos) {
        this.nowNanos = nowNanos;
        roster.tick(nowNanos);
        leases.update(nowNanos);
        slots.update(nowNanos);
        do {
            for (TransferRecord transfer : transfers.due(nowNanos)) {
                update(transfer);
                transfer.dueNanos = nextWakeNanos(transfer);
            }
            lifecycle.freeQuota(nowNanos);
        } while (lifecycle.startQueued(nowNanos));
        gracefulLeave.update(nowNanos);
        transfers.takeChangedResults(nowNanos).forEach(id -> effects.add(new CoordinatorEffect.ResultsChanged(id)));
        return effects.take();
    }

    private void update(TransferRecord transfer) {
        transfer.results.expire(nowNanos);
        if (gracefulLeave.hasBegun()) {
            transfer.results.leave();
        }
        List<NodeId> silent = transfer.results.takeSilent(nowNanos);
        if (!silent.isEmpty()) {
            lifecycle.askRootAbout(transfer, silent);
        }
        transfer.checkConnectivity(nowNanos);
        transfer.watchOrphan(nowNanos, roster::canRelay);
        transfer.scheduleEnd(nowNanos);
        if (transfer.endMessageIfDue(nowNanos).isPresent()
                && (lifecycle.sparesActive(transfer) || lifecycle.awaitsSupply(transfer))) {
            transfer.prolong(nowNanos);
        }
        Optional<TransferMessage.Ended> endMessage = transfer.endMessageIfDue(nowNanos);
        if (endMessage.isPresent()) {
            lifecycle.end(endMessage.get(), null);
            return;
        }
        transfer.announceIfSourceMoved();
        transfer.retryAnnouncements(nowNanos);
        planning.update(transfer, neighbourhood.isCpuStarved, nowNanos);
        transfer.dialIfDue(
                nowNanos,
                (peer, address) ->
                        effects.add(new CoordinatorEffect.OpenBulkLink(transfer.header.id(), peer, address)));
        transfer.sendResults(nowNanos);
        transfer.acknowledgeLeaves(nowNanos);
        if (transfer.results.takeOverflowWarning()) {
            effects.add(new CoordinatorEffect.Refused(
                    transfer.header.id(),
                    "cannot track the results of more than " + settings.membersMax()
                            + " members (banyan.bulk.max-members)"));
        }
    }

    /** The latest time for the next {@link #tick}, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long wake = Math.min(roster.nextWakeNanos(), gracefulLeave.nextWakeNanos());
        wake = Math.min(wake, leases.nextWakeNanos(nowNanos));
        wake = Math.min(wake, Math.min(transfers.nextResultsDueNanos(), slots.nextWakeNanos()));
        for (TransferRecord transfer : transfers.readOnlyView()) {
            wake = Math.min(wake, transfer.isDirty() ? nextWakeNanos(transfer) : transfer.dueNanos);
        }
        return wake;
    }

    private long nextWakeNanos(TransferRecord transfer) {
        return Math.min(transfer.nextWakeNanos(nowNanos), planning.nextWakeNanos(transfer, nowNanos));
    }

    /** Returns an epoch that is higher than that of any lease of the key that this node knows. */
    public long nextLeaseEpoch(String key) {
        return leases.highestEpoch(key) + 1;
    }

    /** Returns the outcome so far of a transfer whose source is this node; empty for other and unknown transfers. */
    public Optional<TransferOutcome> outcome(TransferId id) {
        return transfers.outcome(id);
    }

    /**
     * Whether the member may be in the current plan of the transfer. If the plan is distributed as routes, this node
     * cannot know, and the result is true for every member. False for an unknown transfer.
     */
    public boolean isPlanned(TransferId id, NodeId member) {
        TransferRecord transfer = transfers.get(id);
        return transfer != null
                && (transfer.routes.newestPlan != null || peer(id, member).isPresent());
    }

    /**
     * Returns the address and site of a member, from the part of the plan that concerns this node; empty if that part
     * does not list the member.
     */
    public Optional<Routing.Peer> peer(TransferId id, NodeId member) {
        return Optional.ofNullable(transfers.get(id))
                .map(transfer -> transfer.routing)
                .flatMap(routing -> routing.peer(member));
    }

    /** The members to which this node could not open a bulk link within the last hour, oldest failure first; at most 32. */
    public List<NodeId> unreachablePeers(long nowNanos) {
        return dialReports.unreachablePeers(nowNanos);
    }

    /**
     * Whether this node is still receiving a transfer, or is the source of a transfer and still waits for more content
     * or for members' results.
     */
    public boolean isUnderWay() {
        for (TransferRecord transfer : transfers.readOnlyView()) {
            if (transfer.results.isUnderWay()) {
                return true;
            }
        }
        return false;
    }
}
