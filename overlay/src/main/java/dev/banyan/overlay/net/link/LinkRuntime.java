package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.admission.PendingConnections;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.emulation.FrameTap;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that all connections of one node share. An established connection is a <em>link</em>. A <em>bulk link</em>
 * carries the chunks of a file transfer. A <em>tree link</em> connects a parent and a child in the distribution tree of
 * a <em>group</em>, a named set of nodes.
 */
final class LinkRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(LinkRuntime.class);

    private final LinkSettings settings;
    private final Optional<NodeTls> tls;
    private final LinkAcceptor acceptor;
    private final EmulatedNetwork emulation;
    private final LongSupplier nanoClock;
    private final Pacer uplink;
    private final Pacer downLimit;
    private final LinkCounters counters;
    private final FaultLog faults = new FaultLog();
    private final RefusedPeers refusedPeers = new RefusedPeers();
    private final ConcurrentHashMap<String, NodeId> selfByGroup = new ConcurrentHashMap<>();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connectionCount = new AtomicInteger();
    private final AtomicInteger fullRateLinks = new AtomicInteger();
    /** The accepted connections whose handshake is unfinished. Synchronize on this object to access it. */
    private final PendingConnections<AcceptStage> handshakes;

    private volatile Identity identity;
    private final AtomicInteger starvedNeighbours = new AtomicInteger();
    private volatile BooleanSupplier starved = () -> false;
    private volatile boolean stopping;
    private volatile boolean behindNat;
    private volatile Optional<String> revocationNotice = Optional.empty();
    private volatile @Nullable SideChannel side;
    private volatile @Nullable EnrolmentPort enrolment;

    LinkRuntime(LinkService.Wiring wiring, Pacer uplink, Pacer downLimit) {
        this.settings = wiring.settings();
        this.counters = new LinkCounters(settings.countedPeers());
        this.handshakes = new PendingConnections<>(
                settings.maxPendingHandshakes(), PendingConnections.TLS_GRACE, new SplittableRandom());
        this.identity = wiring.identity();
        this.tls = wiring.tls();
        this.acceptor = wiring.acceptor();
        this.enrolment = wiring.enrolment().orElse(null);
        this.emulation = wiring.emulation();
        this.nanoClock = wiring.nanoClock();
        this.uplink = uplink;
        this.downLimit = downLimit;
    }

    LinkSettings settings() {
        return settings;
    }

    /**
     * The number of open links that send regular pings, as opposed to infrequent keep-alives ({@link Link#pace}) or
     * none.
     */
    AtomicInteger fullRateLinks() {
        return fullRateLinks;
    }

    Identity identity() {
        return identity;
    }

    void starvedWhile(BooleanSupplier condition) {
        starved = condition;
    }

    /** The number of tree links whose peers are short of CPU time. */
    AtomicInteger starvedNeighbours() {
        return starvedNeighbours;
    }

    boolean isStarved() {
        return starved.getAsBoolean();
    }

    void identify(NodeId self) {
        identity = new Identity(identity.cluster(), self);
    }

    RefusedPeers refusedPeers() {
        return refusedPeers;
    }

    /**
     * Returns this node's ID in a group. It differs from the ID in {@link #identity} if the node has left that group
     * and joined it again.
     */
    NodeId selfIn(String group) {
        return selfByGroup.getOrDefault(group, identity.node());
    }

    /** This node's identities in the groups where they differ from {@link #identity}. */
    ConcurrentHashMap<String, NodeId> selfByGroup() {
        return selfByGroup;
    }

    Optional<NodeTls> tls() {
        return tls;
    }

    @Nullable
    SideChannel side() {
        return side;
    }

    void side(SideChannel channel) {
        side = channel;
    }

    @Nullable
    EnrolmentPort enrolment() {
        return enrolment;
    }

    void enrolment(EnrolmentPort port) {
        enrolment = port;
    }

    Optional<String> revocationNotice() {
        return revocationNotice;
    }

    void revocationNotice(Optional<String> notice) {
        revocationNotice = notice;
    }

    LinkAcceptor acceptor() {
        return acceptor;
    }

    boolean emulated() {
        return emulation != EmulatedNetwork.NONE;
    }

    /** The emulated one-way delay from the named node to this node. */
    long delayFromNanos(String nodeName) {
        return emulation.oneWayNanos(nodeName, identity.node().name());
    }

    /** Whether an emulated partition holds back data from the named node. */
    boolean isPartitionedFrom(String nodeName) {
        return emulation.isPartitioned(nodeName, identity.node().name());
    }

    /** See {@link EmulatedNetwork#natAddress}. */
    Optional<String> emulatedNatAddress(String nodeName) {
        return emulation.natAddress(nodeName, identity.node().name());
    }

    /** See {@link EmulatedNetwork#tap}. */
    Optional<FrameTap> tap() {
        return emulation.tap(identity.node().name());
    }

    /** The emulated round trip for connecting to the named node, before the first frame is sent. */
    long dialNanos(String nodeName) {
        return emulation.oneWayNanos(identity.node().name(), nodeName) + delayFromNanos(nodeName);
    }

    long now() {
        return nanoClock.getAsLong();
    }

    LongSupplier nanoClock() {
        return nanoClock;
    }

    /**
     * The send limit that all bulk links share. Other links are not limited, but their traffic reduces the rate left
     * for bulk links.
     */
    Pacer uplink() {
        return uplink;
    }

    /** Changes the send limit and the receive limit that all bulk links share. May be called from any thread. */
    void limit(long upBitsPerSecond, long downBitsPerSecond) {
        uplink.rate(uplinkRate(emulation, identity, upBitsPerSecond));
        downLimit.rate(downBitsPerSecond);
    }

    /** Returns the lower of the limit and the emulated uplink rate; 0 if neither is set. */
    static long uplinkRate(EmulatedNetwork emulation, Identity identity, long limitBitsPerSecond) {
        long emulated = emulation.uplinkBitsPerSecond(identity.node().name());
        return limitBitsPerSecond == 0
                ? emulated
                : emulated == 0 ? limitBitsPerSecond : Math.min(limitBitsPerSecond, emulated);
    }

    /** The receive limit that all bulk links share. */
    Pacer downLimit() {
        return downLimit;
    }

    /** Releases the shared resources once all I/O has ended. */
    void release() {
        tls.ifPresent(NodeTls::close);
    }

    LinkCounters counters() {
        return counters;
    }

    Set<Connection> connections() {
        return connections;
    }

    /**
     * Assigns one of the {@code maxPendingHandshakes} slots to a handshake. If none is free, returns the handshake to
     * evict, which may be the new one.
     */
    Optional<AcceptStage> beginHandshake(AcceptStage stage, String host) {
        synchronized (handshakes) {
            return handshakes.add(stage, host, now());
        }
    }

    /** Records that the handshake has received data. */
    void heardFrom(AcceptStage stage) {
        synchronized (handshakes) {
            handshakes.heardFrom(stage);
        }
    }

    /** Frees the slot of a handshake, if it has one. */
    void endHandshake(AcceptStage stage) {
        synchronized (handshakes) {
            handshakes.remove(stage);
        }
    }

    /** Reserves one of the {@code max-connections} connection slots; returns false if none is free. */
    boolean enter() {
        if (connectionCount.incrementAndGet() <= settings.maxConnections()) {
            return true;
        }
        connectionCount.decrementAndGet();
        return false;
    }

    /** Releases a connection slot. */
    void leave() {
        connectionCount.decrementAndGet();
    }

    boolean isBehindNat() {
        return behindNat;
    }

    void behindNat(boolean value) {
        behindNat = value;
    }

    /**
     * Whether this handshake may reach a machine other than its addressee, because different networks behind NAT reuse
     * the same private addresses. If it does reach another machine, it fails, but the failure is not logged as a fault.
     * This can happen in two cases:
     *
     * <ul>
     *   <li>The handshake is a dial-back: a node connects back to a joining node to test whether it is reachable.
     *   <li>This node is behind NAT, and the addressee is an edge node (a node that is not a full cluster member).
     * </ul>
     */
    boolean mayBeMisdirected(Hello hello) {
        return hello.group().equals(LinkKind.Mail.DIAL_BACK)
                || (behindNat && hello.to().isEdge());
    }

    /** Counts a handshake that has reached another machine; see {@link #mayBeMisdirected}. */
    void misdirected(String peer, LinkReason reason, String detail) {
        counters.countEnd(reason);
        LOG.debug("link with {}: {}: {}", peer, reason, detail);
    }

    boolean stopping() {
        return stopping;
    }

    void stopping(boolean value) {
        stopping = value;
    }

    /** Counts the end of a link or connection without logging it. */
    void end(LinkReason reason) {
        counters.countEnd(reason);
    }

    /**
     * Counts and logs the end of a link or connection that was caused by a fault. A reason that results from a normal
     * race between correct nodes is logged only at debug level.
     */
    void fault(String peer, LinkReason reason, String detail) {
        counters.countEnd(reason);
        if (reason.isRace()) {
            LOG.debug("link with {}: {}: {}", peer, reason, detail);
        } else {
            faults.log(now(), peer, reason, detail);
        }
    }
}
