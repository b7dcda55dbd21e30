package dev.banyan.tree.attach;

import dev.banyan.tree.attach.ParentSearch.Goal;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason.Basis;
import dev.banyan.tree.protocol.TreeEvent.Cause;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node becomes the root or yields to another root. The successor replaces a lost root. Of two roots, the
 * higher-ranked one prevails. If there is neither a root nor a successor, the oldest responsive member starts a new
 * tree. A node that accepts no connections does not become the root in any of these ways.
 */
final class RootClaims {
    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;
    /** When this node, as the successor, decides whether to replace the root that it has probed. */
    private long decisionNanos = Long.MAX_VALUE;

    private boolean decisionPostponed;
    /** The root that this node, as its successor, has last probed. */
    private @Nullable Member probedRoot;

    private long heartbeatNumberAtProbe;
    /** The last root whose process was reported dead. Ignored when members that do not know this name it as root. */
    private @Nullable NodeId deadRoot;
    /** The leaving root that this node has replaced. Ignored when members name it as root, although it ranks higher. */
    private @Nullable NodeId abdicatedRoot;
    /** The higher-ranked root that this node last reported to its own root. Until {@link #nextReportNanos}, only a still better one is reported. */
    private @Nullable Member reportedRoot;

    private long nextReportNanos;

    RootClaims(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.place = parts.place;
    }

    long nextWakeNanos() {
        return decisionNanos;
    }

    /**
     * Handles the known or suspected loss of the root. If the root is known to be dead, the successor takes over
     * immediately. Otherwise the successor probes the root, and takes over if the probe times out.
     */
    void rootLost(boolean rootIsDead) {
        Member root = place.root();
        if (rootIsDead && root != null) {
            deadRoot = root.id();
        }
        if (!place.isSuccessor()) {
            return;
        }
        if (rootIsDead) {
            takeOverAsRoot(Cause.PARENT_LOST);
        } else {
            probeLostRoot();
        }
    }

    private void takeOverAsRoot(Cause cause) {
        if (context.id().isDialable()) {
            parts.changes.becomeRoot(cause, Basis.HEIR, Optional.empty());
        }
    }

    private void probeLostRoot() {
        Member root = place.root();
        if (root != null && decisionNanos == Long.MAX_VALUE) {
            decisionNanos = context.now() + context.extendedNanos(context.settings.probeTimeout());
            probedRoot = root;
            heartbeatNumberAtProbe = place.beaconNumber();
            context.send(root.id(), new AttachMessage.ProbeRequest(0));
        }
    }

    /** Cancels the pending decision to replace the root if the probe response came from the root. */
    void probeAnswered(NodeId from) {
        Member root = place.root();
        if (root != null && from.equals(root.id()) && !place.isRoot()) {
            cancelDecision();
        }
    }

    void cancelDecision() {
        decisionPostponed = false;
        decisionNanos = Long.MAX_VALUE;
    }

    void tick() {
        if (context.now() > decisionNanos && !decisionPostponed) {
            // The timer fired late, so the root's response may be waiting unread. Postpone the decision once.
            decisionPostponed = true;
            long lateNanos = context.now() - decisionNanos;
            decisionNanos = context.now() + Math.min(lateNanos, context.extendedNanos(context.settings.probeTimeout()));
        } else if (context.now() >= decisionNanos) {
            cancelDecision();
            if (place.isSuccessor() && isRootStillSilent()) {
                takeOverAsRoot(Cause.BEACON_LOST);
            }
        }
    }

    /**
     * Whether the probed root is still this node's root and has sent no newer heartbeat. Finding a new parent in the
     * meantime does not show that the root is alive.
     */
    private boolean isRootStillSilent() {
        Member root = place.root();
        return root != null && root.equals(probedRoot) && place.beaconNumber() <= heartbeatNumberAtProbe;
    }

    /**
     * Takes over from a leaving root, unless this node is leaving too. The root sends this notice only to its
     * successor, so this node acts on it even if the ancestor path does not name it as the successor yet.
     */
    void rootAbdicated(NodeId from) {
        Member root = place.root();
        if (root != null && from.equals(root.id()) && !parts.departure.isLeaving()) {
            abdicatedRoot = from;
            takeOverAsRoot(Cause.PARENT_LEFT);
        }
    }

    /**
     * Handles the root that a peer has named as its own. This node may replace a root that it outranks. Otherwise, a
     * root tries to join the named root's tree. Any other attached node notifies its own root if the named root ranks
     * higher; an edge node then also schedules a move to the other tree.
     */
    void heardOfRoot(Member root, NodeId from) {
        if (from.equals(deadRoot)) {
            deadRoot = null;
        }
        if (root.id().equals(context.id())
                || root.id().equals(deadRoot)
                || root.id().equals(abdicatedRoot)) {
            return;
        }
        if (context.id().isDialable() && context.self.rank().isBetterThan(root.rank())) {
            heardOfWorseRoot(root, from);
        } else if (place.isRoot() && !parts.roster.contains(root.id())) {
            parts.reachability.heardOfOtherTree(root.id(), from);
            if (!parts.search.isActive()) {
                parts.search.begin(Goal.once(Cause.BETTER_ROOT, Urgency.JOIN), List.of(root.id(), from));
            }
        } else {
            Member currentRoot = place.root();
            if (place.isAttached() && currentRoot != null && root.rank().isBetterThan(currentRoot.rank())) {
                reportBetterRoot(root, currentRoot.id());
                parts.treeSwitch.scheduleMove(root, from);
            }
        }
    }

    /**
     * Notifies this node's root of a higher-ranked root. These reports are rate-limited, because a receiver that is no
     * longer a root forwards them to its own root. While many trees merge, the reports would otherwise circulate among
     * former roots.
     */
    private void reportBetterRoot(Member better, NodeId ownRoot) {
        if (reportedRoot == null
                || better.rank().isBetterThan(reportedRoot.rank())
                || context.now() >= nextReportNanos) {
            reportedRoot = better;
            nextReportNanos = context.now() + context.settings.probeTimeout().toNanos();
            context.send(ownRoot, new AttachMessage.RootReply(better));
        }
    }

    private void heardOfWorseRoot(Member root, NodeId from) {
        // This node outranks the named root. An orphan waits, because that root may be about to yield to a better one.
        // After claimAfter the orphan must become the root, because a tree refuses a child that outranks its root.
        boolean joining = parts.search.hasCause(Cause.JOINED);
        boolean attachedUnderWorseRoot = place.isAttached() && !isFollowingBetterThanSelf();
        boolean searchFailed = parts.search.isPersistent() && isLongSearch();
        if (!place.isRoot() && !parts.departure.isLeaving() && (joining || attachedUnderWorseRoot || searchFailed)) {
            parts.changes.becomeRoot(Cause.BETTER_ROOT, Basis.RANK, Optional.of(root.id()));
        }
        if (place.isRoot() && !root.id().equals(from)) {
            parts.rootDuty.askForRoot(root.id());
        }
    }

    private boolean isLongSearch() {
        return parts.search.searchingNanos() >= context.extendedNanos(context.settings.claimAfter());
    }

    private boolean isFollowingBetterThanSelf() {
        Member root = place.root();
        return root != null && root.rank().isBetterThan(context.self.rank());
    }

    /**
     * Starts a new tree if this node has searched for {@link AttachSettings#claimAfter} (longer under overload), and
     * all older contacts are unresponsive.
     */
    void startTreeIfOldest() {
        if (parts.departure.isLeaving()
                || place.isRoot()
                || !isLongSearch()
                || !context.id().isDialable()) {
            return;
        }
        for (NodeId contact : parts.rootDuty.contacts()) { // oldest first
            if (contact.equals(context.id())) {
                parts.changes.becomeRoot(Cause.PARENT_LOST, Basis.OLDEST, Optional.empty());
                return;
            }
            if (!parts.search.isSilent(contact)) {
                return;
            }
        }
    }
}
