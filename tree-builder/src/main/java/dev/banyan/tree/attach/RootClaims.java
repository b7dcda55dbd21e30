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
 * Who may be root: the successor when the root is lost, the better of two roots, and the oldest member that answers when there is
 * neither root nor successor.
 */
final class RootClaims {
    private final AttachParts parts;
    private final AttachContext context;
    private final Place place;
    private long decisionNanos = Long.MAX_VALUE;
    private boolean decisionPostponed;
    /** The root that the pending decision is about, and its last heartbeat when it was probed. */
    private @Nullable Member askedRoot;

    private long askedAtHeartbeat;
    /** The last root whose process seems to have ended. Members that have not heard of that yet still name it. */
    private @Nullable NodeId deadRoot;
    /** The root that has handed over to this node. It still ranks higher, and members that have not moved yet still name it. */
    private @Nullable NodeId abdicatedRoot;
    /** The better root that this node last reported to its own, and when it may report that one or a worse one again. */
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

    /** The root is lost to somebody; this node, if it is the successor, takes over: at once if it is dead, else unless it answers. */
    void rootLost(boolean rootIsGone) {
        Member root = place.root();
        if (rootIsGone && root != null) {
            deadRoot = root.id();
        }
        if (!place.isSuccessor()) {
            return;
        }
        if (rootIsGone) {
            inherit(Cause.PARENT_LOST);
        } else {
            askRoot();
        }
    }

    private void inherit(Cause cause) {
        if (context.id().isDialable()) {
            parts.changes.becomeRoot(cause, Basis.HEIR, Optional.empty());
        }
    }

    private void askRoot() {
        Member root = place.root();
        if (root != null && decisionNanos == Long.MAX_VALUE) {
            decisionNanos = context.now() + context.patient(context.settings.probeTimeout());
            askedRoot = root;
            askedAtHeartbeat = place.beaconNumber();
            context.send(root.id(), new AttachMessage.ProbeRequest(0));
        }
    }

    /** Somebody answered a probe; if it is the root, its successor has nothing to claim. */
    void answered(NodeId from) {
        Member root = place.root();
        if (root != null && from.equals(root.id()) && !place.isRoot()) {
            withdraw();
        }
    }

    void withdraw() {
        decisionPostponed = false;
        decisionNanos = Long.MAX_VALUE;
    }

    void tick() {
        if (context.now() > decisionNanos && !decisionPostponed) {
            // This node is late itself, so the root's answer may be waiting unread.
            decisionPostponed = true;
            long lateNanos = context.now() - decisionNanos;
            decisionNanos = context.now() + Math.min(lateNanos, context.patient(context.settings.probeTimeout()));
        } else if (context.now() >= decisionNanos) {
            withdraw();
            if (place.isSuccessor() && isRootStillSilent()) {
                inherit(Cause.BEACON_LOST);
            }
        }
    }

    /** A new parent does not show that the root is alive; only a newer heartbeat through that parent does. */
    private boolean isRootStillSilent() {
        Member root = place.root();
        return root != null && root.equals(askedRoot) && place.beaconNumber() <= askedAtHeartbeat;
    }

    /** The root sends this only to its successor, so it counts even if it overtakes the announcement of the successor. */
    void abdicated(NodeId from) {
        Member root = place.root();
        if (root != null && from.equals(root.id()) && !parts.departure.isLeaving()) {
            abdicatedRoot = from;
            inherit(Cause.PARENT_LEFT);
        }
    }

    /** Somebody named a root: perhaps this node is better, or follows a worse one. */
    void heardOf(Member root, NodeId from) {
        if (from.equals(deadRoot)) {
            deadRoot = null;
        }
        if (root.id().equals(context.id())
                || root.id().equals(deadRoot)
                || root.id().equals(abdicatedRoot)) {
            return;
        }
        if (context.id().isDialable() && context.self.rank().isBetterThan(root.rank())) {
            heardOfWorse(root, from);
        } else if (place.isRoot() && !parts.roster.contains(root.id())) {
            parts.reachability.heardOfOtherTree(root.id(), from);
            if (!parts.search.isActive()) {
                parts.search.begin(Goal.once(Cause.BETTER_ROOT, Urgency.JOIN), List.of(root.id(), from));
            }
        } else {
            Member mine = place.root();
            if (place.isAttached() && mine != null && root.rank().isBetterThan(mine.rank())) {
                report(root, mine.id());
                parts.otherTree.heardOf(root, from);
            }
        }
    }

    /** Rate-limited: former roots forward these reports, and while many trees merge they would circulate among them. */
    private void report(Member better, NodeId ownRoot) {
        if (reportedRoot == null
                || better.rank().isBetterThan(reportedRoot.rank())
                || context.now() >= nextReportNanos) {
            reportedRoot = better;
            nextReportNanos = context.now() + context.settings.probeTimeout().toNanos();
            context.send(ownRoot, new AttachMessage.RootReply(better));
        }
    }

    private void heardOfWorse(Member root, NodeId from) {
        // Who has only just lost its parent must not claim by hearsay: it may be hearing of a root that is about to
        // step back. But
        // a root that ranks lower takes nobody who ranks higher, so after a while in vain there is no other way.
        boolean joining =
                parts.search.goal().filter(g -> g.cause() == Cause.JOINED).isPresent();
        boolean settled = place.isAttached() && !isFollowingBetterThanSelf();
        boolean inVain = parts.search.isPersistent() && isLongSearch();
        if (!place.isRoot() && !parts.departure.isLeaving() && (joining || settled || inVain)) {
            parts.changes.becomeRoot(Cause.BETTER_ROOT, Basis.RANK, Optional.of(root.id()));
        }
        if (place.isRoot() && !root.id().equals(from)) {
            parts.rootDuty.present(root.id());
        }
    }

    private boolean isLongSearch() {
        return parts.search.searchingNanos() >= context.patient(context.settings.claimAfter());
    }

    private boolean isFollowingBetterThanSelf() {
        Member root = place.root();
        return root != null && root.rank().isBetterThan(context.self.rank());
    }

    /** Without a root for long, the oldest member that answers founds the tree anew. */
    void foundAnewIfOldest() {
        if (parts.departure.isLeaving()
                || place.isRoot()
                || !isLongSearch()
                || !context.id().isDialable()) {
            return;
        }
        for (NodeId older : parts.rootDuty.contacts()) {
            if (older.equals(context.id())) {
                parts.changes.becomeRoot(Cause.PARENT_LOST, Basis.OLDEST, Optional.empty());
                return;
            }
            if (!parts.search.isSilent(older)) {
                return;
            }
        }
    }
}
