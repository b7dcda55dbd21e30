package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.ExtraRelays;
import dev.banyan.overlay.engine.bulk.plan.PairReachability;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.Route;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the roster, the root's list of the members in the group's tree, and applies its changes to all transfers. The roster
 * determines which members are a transfer's recipients, which of them have gone, and whether the source is still in the group.
 */
final class MemberTracker {
    final CacheHolders holders = new CacheHolders();

    private RosterMember ownEntry;
    private final GroupView view;
    private final CoordinatorSettings settings;
    private final KnownTransfers transfers;
    private final DisconnectedMembers disconnected;
    final JoiningMembers joiningMembers;
    private final FailedDials failedDials = new FailedDials();
    private final IncrementalWork work = new IncrementalWork();
    private long nowNanos;
    /**
     * The roster, including this node; null unless this node is the root. Members other than this node are added and
     * removed only by actions that are queued in {@link #work}.
     */
    private @Nullable NavigableMap<NodeId, RosterMember> members;
    /** An immutable copy of {@link #members} for planning; created on demand. */
    private @Nullable SortedMap<NodeId, RosterMember> snapshot;
    /** Whether {@link #members} includes all members that the tree knew when this node became its root. */
    private boolean rosterLoaded;
    /** When a member last reattached to this root on another path. */
    private long lastRepairNanos = Long.MIN_VALUE;

    MemberTracker(Member self, CoordinatorSettings settings, KnownTransfers transfers, GroupView view) {
        this.view = view;
        this.ownEntry = new RosterMember(self, Optional.empty());
        this.settings = settings;
        this.transfers = transfers;
        this.disconnected = new DisconnectedMembers(settings.lostPatience().toNanos());
        this.joiningMembers = new JoiningMembers(settings.lostPatience());
    }

    /** Whether this node is the root and has finished loading the roster. */
    boolean isRootWithRoster() {
        return rosterLoaded;
    }

    /** Returns a snapshot of the roster; null if this node is not the root or is still loading the roster. */
    @Nullable
    SortedMap<NodeId, RosterMember> members() {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster != null && rosterLoaded && snapshot == null) {
            snapshot = Collections.unmodifiableSortedMap(new TreeMap<>(roster));
        }
        return snapshot;
    }

    Site siteOf(NodeId node) {
        RosterMember member = members == null ? null : members.get(node);
        return Optional.ofNullable(member)
                .flatMap(known -> known.member().site())
                .or(() -> view.siteOf(node))
                .orElse(Site.NONE);
    }

    void siteChanged(Site site) {
        ownEntry = ownEntry.withSite(site);
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster != null) {
            work.enqueue(() -> {
                roster.computeIfPresent(ownEntry.id(), (_, known) -> known.withSite(site));
                propagateRosterChange(roster);
            });
        }
    }

    /** Queues a member's route to be sent again, if this node is the root and the plan is sent as routes. */
    void resendRoute(TransferRecord transfer, NodeId member) {
        if (transfer.routes.newestPlan != null && members != null && members.containsKey(member)) {
            transfer.routes.membersToResend.add(member);
            transfer.markDirty();
        }
    }

    /**
     * Returns a member's route, without the peers that have left the roster; empty if this node has no plan or does not
     * know the member.
     */
    Optional<Route> routeOf(TransferRecord transfer, NodeId node) {
        NavigableMap<NodeId, RosterMember> roster = members;
        StripePlan plan = transfer.plan;
        RosterMember member = roster == null ? null : roster.get(node);
        return roster == null || plan == null || member == null
                ? Optional.empty()
                : Optional.of(
                        Route.of(plan, member, transfer.selectionTest().test(node), other -> !roster.containsKey(other))
                                .withPullPeers(plan, member.site(), transfer.header));
    }

    /**
     * Returns the members to include in the transfer's plan: the recipients, the source, the {@link CacheHolders} and
     * the {@link ExtraRelays}. Returns null unless this node is the root and has loaded the roster.
     */
    @Nullable
    SortedMap<NodeId, RosterMember> membersToPlan(TransferRecord transfer) {
        SortedMap<NodeId, RosterMember> roster = members();
        if (roster == null || transfer.header.isForAll()) {
            return roster;
        }
        NavigableMap<NodeId, RosterMember> participants = new TreeMap<>(roster);
        participants.keySet().removeIf(member -> !transfer.involves(member));
        holders.addHoldersTo(participants, transfer, roster);
        ExtraRelays.addTo(participants, transfer.header.source(), roster, transfer.plan);
        return participants;
    }

    /** On the root, adds the members that have joined a download to the transfer's results and its next plan. */
    void recipientsJoined(TransferRecord transfer, List<NodeId> recipients) {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster != null) {
            work.enqueueForEach(recipients, member -> {
                if (roster.containsKey(member)) {
                    recordMemberState(transfer, member, new MemberState.Waiting());
                }
            });
            work.enqueue(() -> {
                transfer.schedule.rosterChanged();
                transfer.markDirty();
            });
        }
    }

    /** Whether the member is in the roster, accepts connections and is allowed to have children in the tree. */
    boolean canRelay(NodeId node) {
        RosterMember member = members == null ? null : members.get(node);
        return member != null && node.isDialable() && member.member().slots() > 0;
    }

    /** Whether this node is the root and has loaded the roster, and the member is absent from the roster (it has left or died). */
    boolean isEvicted(NodeId member) {
        NavigableMap<NodeId, RosterMember> roster = members;
        return roster != null && rosterLoaded && !roster.containsKey(member);
    }

    /** Whether this node is a root whose tree has a majority of the group; see {@link JoiningMembers#isMajority}. */
    boolean hasMajorityAttached() {
        NavigableMap<NodeId, RosterMember> roster = members;
        return roster != null && joiningMembers.isMajority(ownEntry.id(), roster.keySet());
    }

    /** The number of members in the roster, including this node; 0 if this node is not the root. */
    int size() {
        return members == null ? 0 : members.size();
    }

    /** The number of members in the roster that have lost their path to this root, but may still be running. */
    int disconnectedCount() {
        return members == null ? 0 : view.disconnectedDescendantCount() + disconnected.countAmong(members.keySet());
    }

    /**
     * Returns the latest time at which this root's tree was under repair. That is the current time while {@link
     * #disconnected} lists any member, and otherwise the time at which a member last reattached. It is {@link
     * Long#MIN_VALUE} if no member has ever had to reattach.
     */
    long lastRepairNanos() {
        return disconnected.isEmpty() ? lastRepairNanos : nowNanos;
    }

    /**
     * Adds members that have attached to the tree or moved in it. The first call on a new root passes the whole roster.
     * A new member is not added if the roster already has {@link CoordinatorSettings#membersMax} members.
     */
    void attached(List<RosterMember> attached) {
        NavigableMap<NodeId, RosterMember> known = members;
        NavigableMap<NodeId, RosterMember> roster = known == null ? new TreeMap<>() : known;
        if (known == null) {
            members = roster;
            roster.put(ownEntry.id(), ownEntry);
            work.enqueue(() -> {
                joiningMembers.becameRoot(nowNanos);
                disconnected.rosterGrew(nowNanos);
            });
        }
        work.enqueueForEach(attached, member -> addMember(member, roster));
        if (known == null) {
            transfers.allForUpdate().forEach(transfer -> startTimeoutsForAbsent(roster, transfer));
        }
        work.enqueue(() -> {
            rosterLoaded = true;
            propagateRosterChange(roster);
        });
    }

    private void addMember(RosterMember member, NavigableMap<NodeId, RosterMember> roster) {
        RosterMember before = roster.get(member.id());
        if (before != null) {
            lastRepairNanos = nowNanos;
        } else {
            disconnected.rosterGrew(nowNanos);
        }
        if (before != null || roster.size() < settings.membersMax()) {
            roster.put(member.id(), before == null ? member : member.withAccess(before.access()));
        }
        disconnected.remove(member.id());
        recordMemberState(member.id(), new MemberState.Waiting());
        transfers.allForUpdate().forEach(transfer -> resendIfSelected(transfer, member.id()));
    }

    /**
     * Resends a member's route if the member belongs to the transfer's selection. Such a member learns only from its
     * route that it is a recipient, so it would not ask for a route that it has missed.
     */
    private void resendIfSelected(TransferRecord transfer, NodeId member) {
        if (transfer.selectedNames.contains(member.name())) {
            resendRoute(transfer, member);
        }
    }

    /**
     * Starts the disconnection timeout for the transfer's unsettled members that are not in this new root's roster.
     * They were lost with the previous root, so no other node would report them as gone.
     */
    private void startTimeoutsForAbsent(NavigableMap<NodeId, RosterMember> roster, TransferRecord transfer) {
        work.enqueueForEach(() -> transfer.results.unsettled().iterator(), member -> {
            if (!roster.containsKey(member)) {
                disconnected.addDisconnected(member, nowNanos);
            }
        });
    }

    /**
     * Handles a source's query about members that have stopped reporting, by starting a timeout for those that are not
     * in the roster. Those members may have been lost with the previous root, in which case no other node would report them as
     * gone.
     *
     * @return whether this node is the root, and so has handled the query
     */
    boolean checkSilentMembers(TransferRecord transfer, List<NodeId> silent) {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster == null) {
            return false;
        }
        work.enqueueForEach(silent, member -> {
            if (!roster.containsKey(member)) {
                recordMemberState(transfer, member, new MemberState.Waiting());
                disconnected.addUnreported(member, nowNanos);
            } else {
                resendIfSelected(transfer, member);
            }
        });
        return true;
    }

    void detached(List<TreeEvent.MemberDetached> detached) {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster == null) {
            return;
        }
        failedDials.forget(
                detached.stream().map(TreeEvent.MemberDetached::member).collect(Collectors.toCollection(TreeSet::new)));
        work.enqueueForEach(detached, member -> {
            if (member.departure() != TreeEvent.Departure.LOST) {
                joiningMembers.exited(member.member());
            }
            switch (member.departure()) {
                case LOST -> disconnected.addDisconnected(member.member(), nowNanos);
                case GONE -> evict(member.member(), new MemberState.Gone(), roster);
                case LEFT -> evict(member.member(), new MemberState.Left(), roster);
            }
        });
        work.enqueue(() -> propagateRosterChange(roster));
    }

    /**
     * Continues the queued work, evicts disconnected members that have not reattached in time, and ends expired waits
     * for joining members.
     */
    void tick(long now) {
        nowNanos = now;
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster == null) {
            return;
        }
        List<NodeId> overdue = disconnected.takeOverdue(nowNanos);
        if (!overdue.isEmpty()) {
            work.enqueueForEach(overdue, member -> evict(member, new MemberState.Gone(), roster));
            work.enqueue(() -> propagateRosterChange(roster));
        }
        work.runTurn(1
                + transfers.readOnlyView().size()); // The cost of one action: it updates the roster and each transfer.
        if (rosterLoaded && joiningMembers.nextWakeNanos() <= nowNanos) {
            transfers.allForUpdate().forEach(transfer -> updateCoverage(transfer, roster));
            joiningMembers.discardExpired(nowNanos);
        }
    }

    long nextWakeNanos() {
        return work.isDone() ? Math.min(disconnected.nextOverdueNanos(), joiningMembers.nextWakeNanos()) : nowNanos;
    }

    /** Sets the list of all members of the group, including those that have not attached to the tree. */
    void setGroupMembers(List<NodeId> group) {
        joiningMembers.setGroupMembers(group);
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster != null && rosterLoaded) {
            work.enqueue(() -> transfers.allForUpdate().forEach(transfer -> updateCoverage(transfer, roster)));
        }
    }

    private void evict(NodeId member, MemberState state, NavigableMap<NodeId, RosterMember> roster) {
        disconnected.remove(member);
        roster.remove(member);
        recordMemberState(member, state);
        for (TransferRecord transfer : transfers.allForUpdate()) {
            if (transfer.header.source().equals(member)) {
                transfer.markSourceGone(nowNanos);
            }
        }
    }

    private void recordMemberState(NodeId member, MemberState state) {
        transfers.allForUpdate().forEach(transfer -> recordMemberState(transfer, member, state));
    }

    /**
     * Records the member's state in one transfer's results, if the member takes part in it. A departure is recorded
     * only if the transfer's results already list the member.
     */
    private void recordMemberState(TransferRecord transfer, NodeId member, MemberState state) {
        boolean shouldRecord = !state.isFinal() || transfer.results.knows(member);
        if (shouldRecord && transfer.involves(member)) {
            transfer.results.merge(new ResultEntry(member, 0, state), nowNanos);
            transfer.markDirty();
        }
    }

    private void propagateRosterChange(NavigableMap<NodeId, RosterMember> roster) {
        snapshot = null;
        for (TransferRecord transfer : transfers.allForUpdate()) {
            transfer.schedule.rosterChanged();
            updateCoverage(transfer, roster);
        }
    }

    /**
     * Marks the transfer's results as including every recipient in the roster, and records whether the source is in the
     * roster. For a supply, a disconnected source counts as absent even while it is in the roster.
     *
     * <p>So that the transfer does not end without some recipients, the mark is delayed until this node knows the names
     * of all recipients and {@link JoiningMembers} has stopped waiting for members to attach. Members attach late
     * because a forming group briefly has several roots, and because the children of a failed root need time to find
     * the new root.
     */
    private void updateCoverage(TransferRecord transfer, NavigableMap<NodeId, RosterMember> roster) {
        TransferId id = transfer.header.id();
        boolean awaitsNamed =
                joiningMembers.awaitsNamedRecipients(id, recipientNames(transfer), roster.keySet(), nowNanos);
        if (!joiningMembers.awaitsMissingMembers(id, roster.keySet(), nowNanos)
                && !awaitsNamed
                && transfer.knowsRecipients()) {
            transfer.results.markRosterCovered();
        }
        NodeId source = transfer.header.source();
        if (transfer.header.kind().isSupply() && disconnected.isDisconnected(source)) {
            transfer.supplierDisconnected(nowNanos);
        } else {
            transfer.setSourceInGroup(roster.containsKey(source), nowNanos);
        }
        transfer.markDirty();
    }

    private static Collection<String> recipientNames(TransferRecord transfer) {
        RecipientSet recipients = transfer.header.recipients();
        return recipients.isSelection() ? transfer.selectedNames : recipients.names();
    }

    /** Discards the roster, because this node is no longer the root. */
    void discardRoster() {
        members = null;
        snapshot = null;
        rosterLoaded = false;
        work.clear();
        disconnected.clear();
        joiningMembers.clear();
        transfers.allForUpdate().forEach(transfer -> transfer.setSourceInGroup(true, nowNanos));
    }

    /** On the root, adds a new transfer's recipients to its results. Called again once a selection is complete. */
    void transferBegan(TransferRecord transfer) {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster != null) {
            NodeId source = transfer.header.source();
            failedDials.expire(nowNanos);
            // If members receive the content only on request (see recipientsJoined), only the source is added here.
            NavigableMap<NodeId, RosterMember> candidates =
                    transfer.header.kind().distribution().namesRecipients()
                            ? roster
                            : roster.subMap(source, true, source, true);
            work.enqueueForEach(
                    candidates.keySet(), member -> recordMemberState(transfer, member, new MemberState.Waiting()));
            work.enqueue(() -> {
                if (!transfer.header.recipients().includesEveryone()) {
                    joiningMembers.startWaitForNamedRecipients(transfer.header.id(), nowNanos);
                }
                updateCoverage(transfer, roster);
            });
        }
    }

    /**
     * Called on the source of a new transfer, which need not be the root. The root might not know the nodes that
     * have recently joined the group, or that cannot reach its tree. So a transfer to all members does not end until those nodes appear in its results
     * or depart, or a timeout expires.
     */
    void expectRecentMembers(TransferRecord transfer, long now) {
        if (transfer.header.isForAll()) {
            transfer.results.expect(
                    new ExpectedMembers(view, now + settings.lostPatience().toNanos()));
        }
    }

    /** Returns which pairs of members can connect. Call it only while {@link #members()} does not return null. */
    PairReachability reachability() {
        return failedDials.reachabilityAmong(Objects.requireNonNull(members()));
    }

    /** Records a member's report of whether it could connect to a peer, and returns whether this node is the root. */
    boolean recordReachability(TransferMessage.Reachability report) {
        RosterMember member = members == null ? null : members.get(report.member());
        RosterMember peer = members == null ? null : members.get(report.peer());
        boolean isolated = report.isolated().orElse(false);
        if (member != null
                && peer != null
                && failedDials.recordOutcome(member, peer, report.reachable(), isolated, nowNanos)) {
            for (TransferRecord transfer : transfers.allForUpdate()) {
                transfer.schedule.reachabilityChanged(nowNanos);
                transfer.markDirty();
            }
        }
        return members != null;
    }

    /** Records the rates that a member has reported, and returns whether this node is the root. */
    boolean recordRate(NodeId member, AccessRate rate) {
        NavigableMap<NodeId, RosterMember> roster = members;
        if (roster == null) {
            return false;
        }
        work.enqueue(() -> recordRate(member, rate, roster));
        return true;
    }

    private void recordRate(NodeId member, AccessRate rate, NavigableMap<NodeId, RosterMember> roster) {
        RosterMember before = roster.get(member);
        if (before != null) {
            roster.put(member, before.withAccess(rate));

            snapshot = null;
            transfers.allForUpdate().forEach(transfer -> transfer.schedule.ratesChanged());
        }
    }
}
