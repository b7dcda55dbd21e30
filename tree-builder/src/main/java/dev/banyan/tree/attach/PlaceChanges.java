package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.attach.ParentSearch.NewParent;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Handles changes of this node's {@link Place} in the tree: losing the parent, attaching, becoming the root, and losing a child. */
final class PlaceChanges {
    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;
    private long orphanedAtNanos;
    private @Nullable NodeId lostParent;
    private boolean lostParentIsDead;
    private long nextSearchAnnouncementNanos;
    private long nextAdriftForwardNanos = Long.MIN_VALUE;

    PlaceChanges(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.place = parts.place;
    }

    long nextWakeNanos() {
        boolean mayLoseBeacon = place.parent() != null && !parts.search.isPersistent() && !parts.departure.isLeaving();
        long beaconLostAtNanos = mayLoseBeacon ? place.beaconLostAt() : Long.MAX_VALUE;
        return mustAnnounceSearch() ? Math.min(beaconLostAtNanos, nextSearchAnnouncementNanos) : beaconLostAtNanos;
    }

    void tick() {
        place.tick();
        checkBeaconTimeout();
        announceSearch();
    }

    private void checkBeaconTimeout() {
        NodeId parent = place.parent();
        // A leaving node does not search, so it would report the same heartbeat timeout on every tick.
        if (parent == null || !place.isBeaconLost() || parts.search.isPersistent() || parts.departure.isLeaving()) {
            return;
        }
        parts.claims.rootLost(false);
        if (place.isRoot()) {
            return;
        }
        String detail = "no root heartbeat for "
                + Duration.ofNanos(place.beaconTimeoutNanos()).toMillis() + " ms";
        place.recordBeaconTimeout();
        orphaned(parent, Cause.BEACON_LOST, detail, false);
    }

    private boolean mustAnnounceSearch() {
        return lostParent != null && parts.search.isPersistent() && !place.isRoot() && parts.children.count() > 0;
    }

    private void announceSearch() {
        NodeId lost = lostParent;
        if (lost != null && mustAnnounceSearch() && context.now() >= nextSearchAnnouncementNanos) {
            nextSearchAnnouncementNanos =
                    context.now() + context.settings.beaconInterval().toNanos();
            // While redialling the parent, report this node as the lost one. The parent may be the root, and
            // reporting the root as lost would make a successor in this subtree take over.
            NodeId reportedLost = parts.reconnect.isTarget(lost) ? context.id() : lost;
            parts.rootDuty.sendToChildren(
                    new AttachMessage.Adrift(reportedLost, lostParentIsDead, parts.search.searchingNanos()));
        }
    }

    /**
     * Forwards an ancestor's announcement that it is searching for a parent, at most twice per heartbeat interval, and
     * not while this node announces a search of its own. Without these limits, a member would get one announcement from
     * each searching ancestor. An announcement that the root is lost is always forwarded, because the root's successor
     * acts on it.
     */
    void forwardAdrift(AttachMessage.Adrift message, boolean rootLost) {
        if (rootLost || (!mustAnnounceSearch() && context.now() >= nextAdriftForwardNanos)) {
            nextAdriftForwardNanos =
                    context.now() + context.settings.beaconInterval().toNanos() / 2;
            parts.rootDuty.sendToChildren(message);
        }
    }

    /**
     * Starts a search after the path to the root was lost, unless this node is leaving. The search first redials the
     * parent if {@link Reconnect} asks for that, and then tries the targets of the failover plan.
     */
    void orphaned(NodeId parent, Cause cause, String detail, boolean parentIsDead) {
        nextSearchAnnouncementNanos = context.now();
        lostParentIsDead = parentIsDead;
        if (parent.equals(lostParent) && parts.search.isPersistent()) {
            // The loss is already known, for example if a silent link now closes. The running search continues.
            return;
        }
        orphanedAtNanos = context.now();
        lostParent = parent;
        context.publish(new TreeEvent.Orphaned(parent, cause, detail));
        if (!parts.departure.isLeaving()) {
            List<NodeId> targets = new ArrayList<>(parts.failover.targets());
            if (parts.reconnect.isTarget(parent)) {
                targets.add(0, parent);
            }
            parts.search.begin(Goal.persistent(cause, Urgency.ORPHAN), targets);
        }
    }

    /**
     * Starts a search because the parent is leaving, unless a persistent search (one that retries) is running. The
     * parent keeps the link open until this node has moved or a timeout expires.
     */
    void parentLeaves() {
        place.markParentLeaving();
        if (!parts.search.isPersistent()) {
            parts.search.begin(Goal.persistent(Cause.PARENT_LEFT, Urgency.ORPHAN), parts.failover.targets());
        }
    }

    /**
     * Cancels the search because the parent has recovered before another parent was found. If a {@link
     * TreeEvent.Orphaned} event announced the loss of the parent, a {@link TreeEvent.ParentChanged} event announces the
     * recovery. If the parent is leaving, a new search starts.
     */
    void parentRecovered(String reason) {
        Optional<Cause> cause = parts.search.goal().map(Goal::cause);
        parts.search.cancel(reason);
        parts.claims.cancelDecision();
        NodeId parent = place.parent();
        if (lostParent != null && parent != null && cause.isPresent()) {
            publishParentChanged(parent, Optional.of(parent), cause.get(), place.parentRttNanos(), Optional.empty());
        }
        lostParent = null;
        if (place.isParentLeaving()) {
            parentLeaves();
        }
    }

    void attachedTo(NewParent found) {
        long costNanos = parts.cost.nanos(found.position(), found.rttNanos(), parts.roster.sizeWithSelf());
        Optional<NodeId> oldRoot = Optional.ofNullable(place.root()).map(Member::id);
        NodeId oldParent = leaveParent("moved to " + found.node());
        place.setParent(found.node(), found.dataAddress(), found.rttNanos(), found.position());
        parts.rootDuty.stop();
        parts.idle.placeChanged(isOptimisation(found.goal().cause()));
        parts.reports.reportAll();
        parts.linkSurvey.parentChanged();
        parts.improvement.resetInterval();
        parts.lastResort.resetBlockedTime();
        parts.reachability.attachedToParent();
        publishParentChanged(
                oldParent,
                Optional.of(found.node()),
                found.goal().cause(),
                found.rttNanos(),
                Optional.of(found.reason().withCost(costNanos)));
        Optional<NodeId> newRoot = Optional.ofNullable(place.root()).map(Member::id);
        if (!newRoot.equals(oldRoot)) {
            newRoot.ifPresent(r -> context.publish(new TreeEvent.RootChanged(r)));
        }
        parts.failover.refresh();
    }

    private static boolean isOptimisation(Cause cause) {
        return cause == Cause.CLOSER || cause == Cause.DISPLACED || cause == Cause.EXCHANGED;
    }

    /**
     * Makes this node the root.
     *
     * @param replacedRoot the former root, if this node replaces it because this node ranks higher; otherwise empty
     */
    void becomeRoot(Cause cause, PlaceReason.Basis basis, Optional<NodeId> replacedRoot) {
        parts.search.cancel("this node is now the root");
        NodeId oldParent = leaveParent("this node is now the root");
        parts.claims.cancelDecision();
        Member oldRoot = place.root();
        place.becomeRoot();
        parts.roster.dropRecordsToReport();
        publishParentChanged(oldParent, Optional.empty(), cause, 0, Optional.of(new PlaceReason(basis, replacedRoot)));
        context.publish(new TreeEvent.RootChanged(context.id()));
        parts.rootDuty.passOnAncestorPath();
        parts.rootDuty.start();
        parts.idle.placeChanged(false);
        if (oldRoot != null && !oldRoot.id().equals(context.id())) {
            parts.rootDuty.askForRoot(oldRoot.id());
        }
        parts.failover.refresh();
    }

    /** Handles a change of this node's rank, fan-out, site or connectivity. */
    void ownDescriptionChanged(String reason) {
        // Cancel the search, as its attach request carries the old description. A persistent one is restarted below.
        Optional<Goal> persistentGoal = parts.search.goal().filter(Goal::persistent);
        parts.search.cancel(reason);
        if (place.isRoot()) {
            place.refreshSelfAsRoot();
            parts.rootDuty.passOnAncestorPath();
        } else {
            place.advanceAttachNumber();
        }
        persistentGoal.ifPresent(goal -> parts.search.begin(goal, List.of()));
    }

    private @Nullable NodeId leaveParent(String reason) {
        NodeId oldParent = place.parent();
        if (oldParent != null) {
            context.sendOnLink(oldParent, new AttachMessage.Detached(false));
            context.addEffect(new Effect.CloseLink(oldParent, reason));
        }
        return oldParent;
    }

    private void publishParentChanged(
            @Nullable NodeId oldParent, Optional<NodeId> to, Cause cause, long rttNanos, Optional<PlaceReason> reason) {
        NodeId before = oldParent != null ? oldParent : lostParent;
        long detachedNanos = oldParent == null && lostParent != null ? context.now() - orphanedAtNanos : 0;
        lostParent = null;
        context.publish(new TreeEvent.ParentChanged(
                Optional.ofNullable(before), to, cause, rttNanos, place.delayNanos(), detachedNanos, reason));
    }

    /** Removes a child and closes its link. If the child is alive, it searches for another parent. */
    void disconnectChild(NodeId child, String reason) {
        context.addEffect(new Effect.CloseLink(child, reason));
        removeChild(child, reason, false, false);
    }

    /** Removes a child without closing its link. {@link MembershipRecord} describes {@code gone} and {@code left}. */
    void removeChild(NodeId child, String reason, boolean gone, boolean left) {
        Child removed = parts.children.remove(child);
        if (removed == null) {
            return;
        }
        context.publish(new TreeEvent.ChildDetached(child, reason));
        parts.roster.apply(
                child, new MembershipRecord(removed.member, removed.attachNumber, Optional.empty(), gone, left));
        if (gone || removed.isSuspected) {
            // Tree builders pause while the tree is idle, so end the idle state everywhere to let them see the loss.
            parts.idle.treeChanged();
        }
        parts.rootDuty.pollSoon();
        parts.handover.childGone(child);
        parts.linkSurvey.markStale();
        parts.failover.refresh();
    }
}
