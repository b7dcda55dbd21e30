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
 * This node's place in the tree: its parent, the root it follows, the way from there to here, and how fresh that knowledge
 * is. A live parent proves nothing (two orphans can adopt each other); only a fresh beacon does.
 */
final class Place {
    /** A starved member waits this many beacon timeouts: about as long as its links wait. */
    private static final int STARVED_TIMEOUTS = 12;

    private final AttachContext context;
    private @Nullable NodeId parent;
    private String parentAddress = "";
    private boolean parentLeaving;
    private long parentRttNanos;
    private long attachNumber;
    /** The parent does not know the number yet. */
    private boolean renewed;

    private @Nullable Member root;
    private @Nullable Member successor;
    private List<NodeId> pathToParent = List.of();
    private long parentDelayNanos;
    private @Nullable Coordinate parentCoordinate;
    private Optional<Site> parentSite = Optional.empty();
    private long beaconNumber;
    private long beaconAtNanos;
    private long followedAtNanos;
    private long adriftAtNanos;
    private long adriftNanos;
    /** Where beacons are heard while a host carries them; what it says goes before the own number and time. */
    private @Nullable RootHeartbeatStream stream;
    /** Beacons that seemed lost, though the root was there. */
    private final FalseAlarms falseAlarms = new FalseAlarms();

    private boolean seemsLost;

    /** Whether a stall of this node has already extended the wait for the next beacon. */
    private boolean stallExcused;

    /** The interval between beacons while the tree is idle; 0 at the full rate. */
    private long idleIntervalNanos;

    /** The slack before the last change of the rate, and when that was. */
    private long formerSlackNanos;

    private long pacedAtNanos = Long.MIN_VALUE;

    Place(AttachContext context) {
        this.context = context;
        long never = -context.settings.beaconTimeout().toNanos()
                - context.settings.orphanGrace().toNanos();
        this.beaconAtNanos = never;
        this.followedAtNanos = never;
        this.adriftAtNanos = never;
    }

    @Nullable
    NodeId parent() {
        return parent;
    }

    /** Where the parent accepts links; empty if unknown. */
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

    /** Whether that root will do: a root follows only better ones. */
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

    /** Where the parent was when this node attached to it. */
    @Nullable
    Coordinate parentCoordinate() {
        return parentCoordinate;
    }

    /** Empty if the parent runs a version without sites. */
    Optional<Site> parentSite() {
        return parentSite;
    }

    /** Whether this node has a parent that no NAT router separates from it. */
    boolean hasLocalParent() {
        return parent != null && !context.isBehindNatFor(parentSite);
    }

    void parentSite(Site site) {
        parentSite = Optional.of(site);
    }

    /** The way from the root to this node's parent; empty at the root. */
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

    /** What this place costs a node with a subtree of that size. */
    long costNanos(ParentCost cost, int subtreeSize) {
        return isRoot() ? 0 : cost.nanos(parentDelayNanos, parentRttNanos, subtreeSize) + cost.ofSiteNanos(parentSite);
    }

    boolean isAttached() {
        return isRoot() || (parent != null && root != null && beaconAge() <= beaconTimeoutNanos());
    }

    /** How old the last beacon may be; longer while beacons are slow. */
    long beaconTimeoutNanos() {
        int factor = context.starved ? STARVED_TIMEOUTS : falseAlarms.factor();
        return factor * context.settings.beaconTimeout().toNanos() + slackNanos();
    }

    /** The extension of the heartbeat timeout in an idle tree. After the rate increases, the previous extension applies until the next heartbeat. */
    long slackNanos() {
        return Math.max(
                slackNanos(idleIntervalNanos), context.now() - beaconAge() < pacedAtNanos ? formerSlackNanos : 0);
    }

    /** More than one interval, so that the link to a frozen node becomes suspect before its subtree misses a beacon. */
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

    /** Sets the interval of an idle tree, or the full rate for 0. */
    void pace(long intervalNanos) {
        formerSlackNanos = slackNanos();
        pacedAtNanos = context.now();
        idleIntervalNanos = intervalNanos;
    }

    /** This node did not run for a while, so a beacon may be waiting unread. Extends the wait for it once. */
    void stalled() {
        if (parent != null && !stallExcused) {
            stallExcused = true;
            followedAtNanos = context.now();
            falseAlarms.add(context.now());
        }
    }

    /** The beacon counts as lost. If the next one is of the same root, it was merely late. */
    void beaconLost() {
        seemsLost = true;
    }

    /** Time has passed. */
    void tick() {
        falseAlarms.forget(context.now());
    }

    /** Whether to act on a missing beacon: it is late, and no ancestor has said that it is searching. */
    boolean isBeaconLost() {
        return parent != null && !isRoot() && context.now() >= beaconLostAt();
    }

    /**
     * When {@link #isBeaconLost} becomes true if nothing more is heard. The deeper a node the longer it waits, so that the
     * topmost of a line acts first and the others hear that it does.
     */
    long beaconLostAt() {
        if (stream != null) {
            return Long.MAX_VALUE;
        }
        long patience = context.settings.depthPatience().toNanos() * Math.max(0, pathToParent.size() - 1);
        long timeout = beaconTimeoutNanos()
                + Math.min(patience, context.settings.beaconTimeout().toNanos() / 2);
        // A new parent gets as long as an old one to prove that it has a way to the root.
        long plain = Math.max(beaconAtNanos, followedAtNanos) + timeout + 1;
        boolean patient = adriftAtNanos > beaconAtNanos
                && adriftNanos <= context.settings.orphanGrace().toNanos();
        return patient ? Math.max(plain, adriftAtNanos + timeout + 1) : plain;
    }

    /** How long ago the last beacon was sent, the time on the way not counted. */
    long beaconAge() {
        return context.now() - (stream == null ? beaconAtNanos : stream.atNanos());
    }

    void becomeRoot() {
        leaveStream();
        root = context.self;
        successor = null;
        parent = null;
        parentLeaving = false;
        pathToParent = List.of();
        parentDelayNanos = 0;
        parentRttNanos = 0;
        beaconAtNanos = context.now();
    }

    /** This node is the root, and its own description has changed. */
    void rootChanged() {
        root = context.self;
    }

    /**
     * Takes a parent whose link has just opened; its ancestor path and beacon follow on the link. A new parent does not make this node
     * attached: if it did, members of a tree without a root would keep each other attached for ever by moving about.
     */
    void follow(NodeId newParent, String dataAddress, long rttNanos, Position position) {
        leaveStream();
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
        renewed = false;
        followedAtNanos = context.now();
    }

    /** Beacon numbers count per root, so those of another one start anew. */
    private void followRoot(Member newRoot) {
        if (root == null || !root.id().equals(newRoot.id())) {
            leaveStream();
            beaconNumber = -1;
            beaconAtNanos = context.now()
                    - STARVED_TIMEOUTS * context.settings.beaconTimeout().toNanos()
                    - slackNanos(IdleSettings.INTERVAL_MAX.toNanos())
                    - 1;
            seemsLost = false;
            // The first beacon of a root comes behind the word of it.
            followedAtNanos = context.now();
        }
        root = newRoot;
    }

    void loseParent() {
        leaveStream();
        parent = null;
        parentLeaving = false;
    }

    /** The parent has said that it takes its leave. */
    void parentLeaves() {
        parentLeaving = true;
    }

    boolean isParentLeaving() {
        return parentLeaving;
    }

    void parentRtt(long rttNanos) {
        parentRttNanos = rttNanos;
    }

    /** Returns whether the beacon is new. */
    boolean beacon(AttachMessage.RootHeartbeat beacon) {
        if (beacon.number() <= beaconNumber() || beacon.delayNanos() < 0 || beacon.heldNanos() < 0) {
            return false;
        }
        leaveStream();
        beaconNumber = beacon.number();
        parentDelayNanos = beacon.delayNanos();
        beaconAtNanos = context.now() - beacon.heldNanos();
        stallExcused = false;
        if (seemsLost) {
            seemsLost = false;
            falseAlarms.add(context.now());
        }
        return true;
    }

    /** Hears beacons there from now on, if the last one there is news or was; returns whether anything has changed by that. */
    boolean hear(RootHeartbeatStream of, long newParentDelayNanos) {
        if (stream != of && of.number() <= beaconNumber()) {
            return false;
        }
        boolean news = stream != of || parentDelayNanos != newParentDelayNanos;
        stream = of;
        parentDelayNanos = newParentDelayNanos;
        return news;
    }

    /** Goes on as if the last beacon of the stream had come here. */
    void leaveStream() {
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

    void ancestorPath(AttachMessage.AncestorPath ancestorPath) {
        followRoot(ancestorPath.root());
        successor = ancestorPath.successor().orElse(null);
        pathToParent = ancestorPath.path();
    }

    void successor(@Nullable Member newSuccessor) {
        successor = newSuccessor;
    }

    void adrift(long searchingNanos) {
        adriftAtNanos = context.now();
        adriftNanos = searchingNanos;
    }

    long beaconNumber() {
        return stream == null ? beaconNumber : stream.number();
    }

    /**
     * A dial that carried the next attach number came to nothing. Whoever accepted it may have claimed this member under that number and
     * taken the claim back, which is newer than what the parent says: so this attachment gets a newer one, and the parent is to be told.
     * Without a parent the next one gets it.
     */
    void renew() {
        attachNumber += parent == null ? 1 : 2;
        renewed = parent != null;
    }

    boolean isRenewed() {
        return renewed;
    }

    /** The parent knows the number now. */
    void told() {
        renewed = false;
    }

    /** The attach number the next parent gets. */
    long nextAttachNumber() {
        return attachNumber + 1;
    }
}
