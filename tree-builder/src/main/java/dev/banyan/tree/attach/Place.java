package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's place in the tree: its parent, root and ancestor path, and the age of the last root heartbeat (beacon). Only a
 * recent heartbeat proves that the node is attached. A responsive parent is no proof, because two orphans can adopt each
 * other.
 */
final class Place {
    /** Multiplies a starved node's heartbeat timeout, which then roughly equals its timeout for a silent link. */
    private static final int STARVED_TIMEOUT_FACTOR = 12;

    private final AttachContext context;
    private @Nullable NodeId parent;
    private String parentAddress = "";
    private boolean parentLeaving;
    private long parentRttNanos;
    private long attachNumber;
    /** Whether the attach number has changed and has not been reported to the parent yet. */
    private boolean attachNumberUnreported;

    private @Nullable Member root;
    private @Nullable Member successor;
    private List<NodeId> pathToParent = List.of();
    private long parentDelayNanos;
    private @Nullable Coordinate parentCoordinate;
    private Optional<Site> parentSite = Optional.empty();
    private long beaconNumber;
    private long beaconAtNanos;
    private long timeoutRestartedAtNanos;
    private long ancestorSearchAnnouncedAtNanos;
    private long ancestorSearchingNanos;
    /**
     * In a simulation, the source of heartbeats. If set, it overrides {@link #beaconNumber} and {@link #beaconAtNanos}.
     */
    private @Nullable RootHeartbeatStream stream;
    /** This node's stalls, and the heartbeat timeouts that occurred under a live root. They lengthen the timeout. */
    private final FalseAlarms falseAlarms = new FalseAlarms();

    private boolean beaconTimedOut;

    /** Whether {@link #recordStall} has already restarted the wait for the next heartbeat. */
    private boolean stallHandled;

    /** The interval between heartbeats while the tree is idle; 0 at the full rate. */
    private long idleIntervalNanos;

    /** The value of {@link #slackNanos()} before the heartbeat rate last changed, at {@link #rateChangedAtNanos}. */
    private long formerSlackNanos;

    private long rateChangedAtNanos = Long.MIN_VALUE;

    Place(AttachContext context) {
        this.context = context;
        long never = -context.settings.beaconTimeout().toNanos()
                - context.settings.orphanGrace().toNanos();
        this.beaconAtNanos = never;
        this.timeoutRestartedAtNanos = never;
        this.ancestorSearchAnnouncedAtNanos = never;
    }

    @Nullable
    NodeId parent() {
        return parent;
    }

    /** Returns the parent's link address; empty if unknown. */
    String parentAddress() {
        return parentAddress;
    }

    boolean hasParent(NodeId node) {
        return node.equals(parent);
    }

    @Nullable
    Member root() {
        return root;
    }

    @Nullable
    Member successor() {
        return successor;
    }

    boolean hasRoot(NodeId node) {
        return root != null && root.id().equals(node);
    }

    boolean isRoot() {
        return hasRoot(context.id());
    }

    /** Whether this node may join the tree of the given root. A root joins only a root that outranks it. */
    boolean mayFollow(Member other) {
        return !isRoot() || other.rank().isBetterThan(context.self.rank());
    }

    boolean isSuccessor() {
        return successor != null && successor.id().equals(context.id());
    }

    long attachNumber() {
        return attachNumber;
    }

    long parentRttNanos() {
        return parentRttNanos;
    }

    /** Delay from the root to the parent. */
    long parentDelayNanos() {
        return parentDelayNanos;
    }

    /** Returns the parent's network coordinate at the time when this node attached to it. */
    @Nullable
    Coordinate parentCoordinate() {
        return parentCoordinate;
    }

    /** Returns the parent's site; empty if the parent runs a version without sites. */
    Optional<Site> parentSite() {
        return parentSite;
    }

    /** Whether this node has a parent, and is either not behind NAT or on the same local network as that parent. */
    boolean hasLocalParent() {
        return parent != null && !context.isBehindNatFor(parentSite);
    }

    void parentSite(Site site) {
        parentSite = Optional.of(site);
    }

    /** Returns the path from the root to this node's parent; empty at the root. */
    List<NodeId> pathToParent() {
        return pathToParent;
    }

    boolean pathContains(NodeId node) {
        return pathToParent.contains(node) || hasParent(node);
    }

    /** Delay from the root to this node along the tree. */
    long delayNanos() {
        return isRoot() ? 0 : parentDelayNanos + parentRttNanos / 2;
    }

    /** Returns the cost of keeping the current parent; 0 at the root. */
    long costNanos(ParentCost cost, int subtreeSize) {
        return isRoot()
                ? 0
                : cost.nanos(parentDelayNanos, parentRttNanos, subtreeSize) + cost.sitePenaltyNanos(parentSite);
    }

    boolean isAttached() {
        return isRoot() || (parent != null && root != null && beaconAge() <= beaconTimeoutNanos());
    }

    /** Returns the age that the last heartbeat may reach while this node still counts as attached. */
    long beaconTimeoutNanos() {
        int factor = context.starved ? STARVED_TIMEOUT_FACTOR : falseAlarms.factor();
        return factor * context.settings.beaconTimeout().toNanos() + slackNanos();
    }

    /**
     * Returns the extension of the heartbeat timeout in an idle tree. After the heartbeat rate has increased, the
     * longer extension of the previous rate still applies until the next heartbeat arrives.
     */
    long slackNanos() {
        return Math.max(
                slackNanos(idleIntervalNanos), context.now() - beaconAge() < rateChangedAtNanos ? formerSlackNanos : 0);
    }

    /**
     * Returns the timeout extension for a heartbeat interval. It is longer than one interval, so that the children of
     * an unresponsive node detect the silent link first. They then start the repair before the heartbeat times out
     * further down the tree.
     */
    private static long slackNanos(long intervalNanos) {
        return intervalNanos + intervalNanos / 2;
    }

    boolean isIdle() {
        return idleIntervalNanos > 0;
    }

    long idleIntervalNanos() {
        return idleIntervalNanos;
    }

    long beaconIntervalNanos() {
        return isIdle() ? idleIntervalNanos : context.settings.beaconInterval().toNanos();
    }

    /** Sets the heartbeat interval of an idle tree; 0 restores the full rate. */
    void setIdleInterval(long intervalNanos) {
        formerSlackNanos = slackNanos();
        rateChangedAtNanos = context.now();
        idleIntervalNanos = intervalNanos;
    }

    /**
     * Restarts the wait for the next heartbeat after this node ran much later than scheduled, because a heartbeat may be
     * waiting unread. The stall counts as a false alarm. Applies at most once per heartbeat.
     */
    void recordStall() {
        if (parent != null && !stallHandled) {
            stallHandled = true;
            timeoutRestartedAtNanos = context.now();
            falseAlarms.add(context.now());
        }
    }

    /** Records a heartbeat timeout. It counts as a false alarm if another heartbeat of the same root arrives. */
    void recordBeaconTimeout() {
        beaconTimedOut = true;
    }

    void tick() {
        falseAlarms.resetIfQuiet(context.now());
    }

    /**
     * Whether the heartbeat is overdue. The timeout restarts whenever an ancestor announces that it is searching for a
     * parent, unless that search has lasted longer than the setting {@code orphan-grace}.
     */
    boolean isBeaconLost() {
        return parent != null && !isRoot() && context.now() >= beaconLostAt();
    }

    /**
     * Returns the time at which {@link #isBeaconLost} becomes true unless another message arrives. Deeper nodes wait
     * longer, so that the topmost affected node acts first and notifies its descendants.
     */
    long beaconLostAt() {
        if (stream != null) {
            return Long.MAX_VALUE;
        }
        long depthNanos = context.settings.depthDelay().toNanos() * Math.max(0, pathToParent.size() - 1);
        long timeout = beaconTimeoutNanos()
                + Math.min(depthNanos, context.settings.beaconTimeout().toNanos() / 2);
        // A new parent gets a full timeout to prove that it has a path to the root.
        long deadline = Math.max(beaconAtNanos, timeoutRestartedAtNanos) + timeout + 1;
        boolean ancestorSearches = ancestorSearchAnnouncedAtNanos > beaconAtNanos
                && ancestorSearchingNanos <= context.settings.orphanGrace().toNanos();
        return ancestorSearches ? Math.max(deadline, ancestorSearchAnnouncedAtNanos + timeout + 1) : deadline;
    }

    /** Returns the age of the last heartbeat, excluding its transit time. */
    long beaconAge() {
        return context.now() - (stream == null ? beaconAtNanos : stream.atNanos());
    }

    void becomeRoot() {
        unfollowHeartbeats();
        root = context.self;
        successor = null;
        parent = null;
        parentLeaving = false;
        pathToParent = List.of();
        parentDelayNanos = 0;
        parentRttNanos = 0;
        beaconAtNanos = context.now();
    }

    /** Updates {@link #root} after this node, which is the root, has changed its own {@link Member} description. */
    void refreshSelfAsRoot() {
        root = context.self;
    }

    /**
     * Sets a new parent, whose link has just opened. The parent then sends the path from the root and a heartbeat on
     * that link. A new parent alone does not make this node attached. Otherwise, the members of a tree without a root
     * could stay attached indefinitely by changing parents.
     */
    void setParent(NodeId newParent, String dataAddress, long rttNanos, Position position) {
        unfollowHeartbeats();
        parent = newParent;
        parentAddress = dataAddress;
        parentLeaving = false;
        parentRttNanos = rttNanos;
        parentDelayNanos = position.delayNanos();
        parentCoordinate = position.coordinate();
        parentSite = position.site();
        position.root().filter(r -> !r.id().equals(context.id())).ifPresent(this::followRoot);
        if (isRoot()) {
            root = null;
        }
        pathToParent = List.of(newParent);
        attachNumber++;
        attachNumberUnreported = false;
        timeoutRestartedAtNanos = context.now();
    }

    /** Sets the root. Each root numbers its own heartbeats, so a change of root discards the last heartbeat. */
    private void followRoot(Member newRoot) {
        if (root == null || !root.id().equals(newRoot.id())) {
            unfollowHeartbeats();
            beaconNumber = -1;
            // Older than the longest possible timeout, so that this node does not count as attached.
            beaconAtNanos = context.now()
                    - STARVED_TIMEOUT_FACTOR * context.settings.beaconTimeout().toNanos()
                    - slackNanos(IdleSettings.INTERVAL_MAX.toNanos())
                    - 1;
            beaconTimedOut = false;
            // The first heartbeat of a new root arrives after the message that names that root, so restart the timeout.
            timeoutRestartedAtNanos = context.now();
        }
        root = newRoot;
    }

    void loseParent() {
        unfollowHeartbeats();
        parent = null;
        parentLeaving = false;
    }

    /** Records that the parent has announced its departure. */
    void markParentLeaving() {
        parentLeaving = true;
    }

    boolean isParentLeaving() {
        return parentLeaving;
    }

    void setParentRtt(long rttNanos) {
        parentRttNanos = rttNanos;
    }

    /** Records a heartbeat. Returns false if it is stale or invalid. */
    boolean recordBeacon(AttachMessage.RootHeartbeat beacon) {
        if (beacon.number() <= beaconNumber() || beacon.delayNanos() < 0 || beacon.heldNanos() < 0) {
            return false;
        }
        unfollowHeartbeats();
        beaconNumber = beacon.number();
        parentDelayNanos = beacon.delayNanos();
        beaconAtNanos = context.now() - beacon.heldNanos();
        stallHandled = false;
        if (beaconTimedOut) {
            beaconTimedOut = false;
            falseAlarms.add(context.now());
        }
        return true;
    }

    /**
     * Reads heartbeats from the given stream from now on. Switches to a different stream only if its latest heartbeat
     * is newer than this node's, and otherwise does nothing. Returns whether the stream or the delay from the root to
     * the parent has changed.
     */
    boolean followHeartbeats(RootHeartbeatStream newStream, long newParentDelayNanos) {
        if (stream != newStream && newStream.number() <= beaconNumber()) {
            return false;
        }
        boolean changed = stream != newStream || parentDelayNanos != newParentDelayNanos;
        stream = newStream;
        parentDelayNanos = newParentDelayNanos;
        return changed;
    }

    /** Stops reading from the stream, and keeps its last heartbeat as if it had been received directly. */
    void unfollowHeartbeats() {
        if (stream != null) {
            beaconNumber = stream.number();
            beaconAtNanos = stream.atNanos();
            stream = null;
        }
    }

    @Nullable
    RootHeartbeatStream stream() {
        return stream;
    }

    void setAncestorPath(AttachMessage.AncestorPath ancestorPath) {
        followRoot(ancestorPath.root());
        successor = ancestorPath.successor().orElse(null);
        pathToParent = ancestorPath.path();
    }

    void successor(@Nullable Member newSuccessor) {
        successor = newSuccessor;
    }

    /** Records that an ancestor has announced a search for a parent, which has lasted {@code searchingNanos} so far. */
    void recordAncestorSearch(long searchingNanos) {
        ancestorSearchAnnouncedAtNanos = context.now();
        ancestorSearchingNanos = searchingNanos;
    }

    long beaconNumber() {
        return stream == null ? beaconNumber : stream.number();
    }

    /**
     * Advances the attach number without a change of parent, for example after a failed attempt to connect to a new
     * parent.
     *
     * <p>If the current number is n, that attempt carried the number n + 1. The intended parent may have reported to
     * its ancestors that this node attached and then detached under n + 1. That report would supersede the current
     * parent's record, which has the number n. This node therefore continues with n + 2, and must report that number to
     * its parent. A node without a parent advances to n + 1, so that its next parent gets n + 2.
     */
    void advanceAttachNumber() {
        attachNumber += parent == null ? 1 : 2;
        attachNumberUnreported = parent != null;
    }

    boolean mustReportAttachNumber() {
        return attachNumberUnreported;
    }

    void markAttachNumberReported() {
        attachNumberUnreported = false;
    }

    /** Returns the attach number for the next parent. */
    long nextAttachNumber() {
        return attachNumber + 1;
    }
}
