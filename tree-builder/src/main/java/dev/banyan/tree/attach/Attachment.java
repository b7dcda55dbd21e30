package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.latency.Coordinate;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects and maintains this node's parent, and admits children up to the fan-out. Each group has one shared,
 * undirected tree. Transient cycles are possible while several nodes move; the members of a cycle receive no root
 * heartbeat, time out and search for new parents. Not thread-safe.
 */
public final class Attachment implements TreeProtocol {
    private final AttachParts parts;
    private final InputDispatcher inputs;
    /** The cached result of {@link #earliestTimer}, which costs more to compute than most messages cost to handle. */
    private long wakeNanos = NEVER;

    private long lastInputNanos;
    private long positionVersion;

    /**
     * Creates the state machine of one node.
     *
     * @param random the source of jitter and random choices; seeded by the host
     * @param hasBeenDialled whether the node has ever accepted a connection on its link port
     */
    public Attachment(Member self, AttachSettings settings, RandomGenerator random, BooleanSupplier hasBeenDialled) {
        this.parts = new AttachParts(self, settings, random, hasBeenDialled);
        this.inputs = new InputDispatcher(parts);
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        parts.context.beginInput(nowNanos);
        if (!parts.departure.hasLeft()) {
            detectStall();
            inputs.handle(input);
            if (!inputs.timersUnchanged() || parts.context.now() >= wakeNanos) {
                positionVersion++;
                tickComponents();
                wakeNanos = earliestTimer();
            }
        }
        return parts.context.takeEffects();
    }

    /** Extends the timeouts if this node runs very late: it is overloaded, and peers' messages may be unread. */
    private void detectStall() {
        AttachContext context = parts.context;
        context.overload.resetIfQuiet(context.now());
        // A component may request a wake-up time that has already passed, which is no sign of a stall.
        if (Math.max(wakeNanos, lastInputNanos)
                < context.now() - context.settings.beaconTimeout().toNanos() / 2) {
            context.overload.add(context.now());
            parts.place.recordStall();
        }
        lastInputNanos = context.now();
    }

    private void tickComponents() {
        if (!inputs.isStarted()) {
            return;
        }
        parts.reachability.recordMissedDials(parts.children.expireReservations());
        parts.handover.tick();
        parts.search.tick();
        parts.reconnect.tick();
        parts.claims.tick();
        parts.treeSwitch.tick();
        parts.changes.tick();
        parts.idle.tick();
        parts.rootDuty.tick();
        parts.roster.tick();
        parts.audit.tick();
        parts.linkSurvey.tick();
        parts.sites.tick();
        parts.reports.tick();
        parts.improvement.tick();
        parts.departure.tick();
    }

    @Override
    public long nextWakeNanos() {
        return wakeNanos;
    }

    /** Returns the earliest time at which any component must run. {@link #nextWakeNanos} caches the result. */
    long earliestTimer() {
        if (!inputs.isStarted() || parts.departure.hasLeft()) {
            return NEVER;
        }
        long next = Math.min(parts.search.nextWakeNanos(), parts.rootDuty.nextWakeNanos());
        next = Math.min(next, parts.children.nextExpiryNanos());
        next = Math.min(next, parts.handover.nextWakeNanos());
        next = Math.min(next, parts.roster.nextEvictionNanos());
        next = Math.min(next, parts.departure.nextWakeNanos());
        next = Math.min(next, parts.claims.nextWakeNanos());
        next = Math.min(next, parts.treeSwitch.nextWakeNanos());
        next = Math.min(next, parts.changes.nextWakeNanos());
        next = Math.min(next, parts.reports.nextWakeNanos());
        next = Math.min(next, parts.idle.nextWakeNanos());
        next = Math.min(next, parts.audit.nextWakeNanos());
        next = Math.min(next, Math.min(parts.sites.nextWakeNanos(), parts.linkSurvey.nextWakeNanos()));
        return Math.min(next, parts.improvement.nextWakeNanos());
    }

    /** Returns a counter that increases with each input that may have changed the parent, the children or the root. */
    public long positionVersion() {
        return positionVersion;
    }

    /**
     * Records that the host has only now sent the control messages for a peer, because it had to open a connection
     * first. Round trips are timed from this moment, so that they exclude the handshakes.
     */
    public void delayedMailSent(long nowNanos, NodeId peer) {
        parts.probes.restartTiming(nowNanos, peer);
    }

    /** The parent; empty at the root, and while this node has not found a parent or has lost it. */
    public Optional<NodeId> parent() {
        return Optional.ofNullable(parts.place.parent());
    }

    /** The root this node follows; itself if it is the root. */
    public Optional<Member> root() {
        return Optional.ofNullable(parts.place.root());
    }

    /** The member that takes over when the root fails: the highest-ranked other member that accepts connections. */
    public Optional<Member> successor() {
        return Optional.ofNullable(parts.place.successor());
    }

    /** Whether this node is the root, or has a parent and a recent root heartbeat. */
    public boolean isAttached() {
        return parts.place.isAttached();
    }

    /**
     * Subscribes to a {@link RootHeartbeatStream} of the parent, from which this node then reads heartbeats instead of
     * receiving them as inputs. This makes large simulations cheaper. The subscription ends when the parent or root
     * changes, a heartbeat arrives as an input, or {@link #unfollowHeartbeats} is called.
     *
     * <p>The call has no effect while this node {@linkplain #hasLostHeartbeat searches because of a heartbeat timeout}. The
     * host must then deliver the heartbeat as an input, so that the heartbeat ends the search.
     *
     * @param from the sender of the heartbeats; the call is ignored unless it is the parent
     * @param parentDelayNanos the delay from the root to the parent
     * @return whether the host must repeat the call on the children, because the subscription is new or this node's
     *     delay from the root has changed
     */
    public boolean followHeartbeats(RootHeartbeatStream stream, NodeId from, long parentDelayNanos) {
        boolean changed = !parts.departure.hasLeft()
                && !hasLostHeartbeat()
                && parts.place.hasParent(from)
                && parts.place.followHeartbeats(stream, parentDelayNanos);
        if (changed) {
            wakeNanos = earliestTimer();
        }
        return changed;
    }

    /** Unsubscribes from the stream, and keeps its last heartbeat as if it had arrived as an input. */
    public void unfollowHeartbeats() {
        parts.place.unfollowHeartbeats();
        wakeNanos = earliestTimer();
    }

    /** The stream to which this node subscribes; null if there is none. */
    public @Nullable RootHeartbeatStream heartbeatStream() {
        return parts.place.stream();
    }

    /** Whether this node is searching for another parent because the root heartbeat timed out. */
    public boolean hasLostHeartbeat() {
        return parts.search.hasCause(TreeEvent.Cause.BEACON_LOST);
    }

    /** Whether this node expects root heartbeats at a reduced rate; see {@link IdleMode}. */
    public boolean isIdle() {
        return parts.place.isIdle();
    }

    /** Whether tree builders may pause: the membership is stable, or {@link #isIdle} is true. Data may still flow. */
    public boolean isSettled() {
        return parts.place.isIdle() || parts.idle.isSettled();
    }

    /** The current interval between root heartbeats, in nanoseconds. */
    public long heartbeatIntervalNanos() {
        return parts.place.beaconIntervalNanos();
    }

    /** The nanoseconds added to the heartbeat timeout while heartbeats are sent at a reduced rate. */
    public long heartbeatSlackNanos() {
        return parts.place.slackNanos();
    }

    /** Delay from the root along the tree in nanoseconds, as measured. */
    public long delayNanos() {
        return parts.place.delayNanos();
    }

    /** The children in the order of their ids. */
    public List<NodeId> children() {
        return parts.children.ids();
    }

    /** The peers that this node knows, in ascending order: its parent, its children and its candidate parents. */
    public List<NodeId> knownPeers() {
        TreeSet<NodeId> peers = new TreeSet<>(parts.table.nodes());
        peers.addAll(children());
        parent().ifPresent(peers::add);
        peers.remove(parts.context.self.id());
        return List.copyOf(peers);
    }

    /** The fan-out: the number of ordinary slots. */
    public int slots() {
        return parts.context.self.slots();
    }

    /** The number of occupied or reserved ordinary slots; at most {@link #slots}. */
    public int usedSlots() {
        return parts.children.used();
    }

    /** The number of occupied or reserved outbound slots; at most {@link AttachSettings#outboundSlots}. */
    public int usedOutboundSlots() {
        return parts.children.used(Children.Slot.OUTBOUND);
    }

    /** Measured round trip time to a tree neighbour in nanoseconds; 0 if unknown. */
    public long rttNanos(NodeId neighbour) {
        Child child = parts.children.get(neighbour);
        return child != null ? child.rttNanos : parts.place.hasParent(neighbour) ? parts.place.parentRttNanos() : 0;
    }

    /** The round-trip time to any node in nanoseconds, from its link or a recent probe; empty if unknown. */
    public OptionalLong measuredRttNanos(NodeId node) {
        long neighbourNanos = rttNanos(node);
        long nanos = neighbourNanos == 0 ? parts.table.recentRttNanos(node) : neighbourNanos;
        return nanos == 0 ? OptionalLong.empty() : OptionalLong.of(nanos);
    }

    /**
     * Returns the round-trip time in nanoseconds that this node's coordinate and the given one predict; empty if the
     * given coordinate is implausible, or if either coordinate is too uncertain.
     */
    public OptionalLong predictedRttNanos(Coordinate theirs) {
        Coordinate mine = coordinate();
        return parts.vivaldi.isPlausible(theirs) && Math.max(mine.error(), theirs.error()) < 1
                ? OptionalLong.of(mine.rttNanos(theirs))
                : OptionalLong.empty();
    }

    /** Visits every descendant with its parent, in insertion order. */
    public void forEachInSubtree(BiConsumer<Member, NodeId> visitor) {
        parts.roster.forEach(visitor);
    }

    /** Whether a member is below this node. */
    public boolean hasInSubtree(NodeId member) {
        return parts.roster.contains(member);
    }

    /** The child in whose subtree a member is; empty if it is not below this node. */
    public Optional<NodeId> childTowards(NodeId member) {
        return Optional.ofNullable(parts.roster.via(member));
    }

    /** This node's current description, as published to the group. */
    public Member self() {
        return parts.context.self;
    }

    /** This node's site. */
    public Site site() {
        return parts.context.site();
    }

    /** The site of the parent or of a descendant; empty for other members, and for members whose protocol version has no sites. */
    public Optional<Site> siteOf(NodeId member) {
        return parts.place.hasParent(member)
                ? parts.place.parentSite()
                : parts.roster
                        .memberRecord(member)
                        .flatMap(known -> known.member().site());
    }

    /** The number of descendants that have lost their path to this node and have not been evicted yet. */
    public int missingDescendantCount() {
        return parts.roster.missingCount();
    }

    /** The number of members in the subtree, excluding this node. */
    public int subtreeSize() {
        return parts.roster.size();
    }

    /** This node's current network coordinate. */
    public Coordinate coordinate() {
        return parts.vivaldi.coordinate();
    }

    /** The median relative error of recent round-trip time predictions; empty before the first probe response. */
    public OptionalDouble coordinateErrorP50() {
        return parts.vivaldi.relativeErrorP50();
    }

    /** The number of round-trip times and peer coordinates that were rejected as implausible. */
    public long implausibleSampleCount() {
        return parts.vivaldi.rejectedCount();
    }
}
