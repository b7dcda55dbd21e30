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

/** The state that all connections of one node share. Thread-safe. */
final class LinkRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(LinkRuntime.class);

    final LinkSettings settings;
    final Optional<NodeTls> tls;
    final LinkAcceptor acceptor;
    private final EmulatedNetwork emulation;
    final LongSupplier nanoClock;

    /** The send limit that all bulk links share. The traffic of other links reduces the rate left for them. */
    final Pacer upLimit;

    final Pacer downLimit;
    final LinkCounters counters;
    private final FaultLog faults = new FaultLog();
    final RefusedPeers refusedPeers = new RefusedPeers();

    /** This node's ID in each group that it has rejoined. In other groups, {@link #identity} applies. */
    final ConcurrentHashMap<String, NodeId> selfByGroup = new ConcurrentHashMap<>();

    final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connectionCount = new AtomicInteger();
    /** The number of open links that are not idle, excluding mail links. */
    final AtomicInteger fullRateLinks = new AtomicInteger();
    /** The accepted connections whose hello has not been validated. Guarded by its own monitor. */
    private final PendingConnections<AcceptStage> handshakes;

    volatile Identity identity;

    /** The number of tree links whose peers are starved, that is, short of CPU time. */
    final AtomicInteger starvedNeighbours = new AtomicInteger();

    volatile BooleanSupplier starved = () -> false;
    volatile boolean stopping;
    volatile boolean behindNat;
    /** The message with which a peer has refused this node as revoked; cleared when a link opens. */
    volatile Optional<String> revocationNotice = Optional.empty();

    volatile @Nullable SideChannel sideChannel;
    volatile @Nullable EnrolmentPort enrolment;

    LinkRuntime(LinkService.Wiring wiring, Pacer upLimit, Pacer downLimit) {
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
        this.upLimit = upLimit;
        this.downLimit = downLimit;
    }

    boolean isStarved() {
        return starved.getAsBoolean();
    }

    void setSelf(NodeId self) {
        identity = new Identity(identity.cluster(), self);
    }

    /** Returns this node's ID in a group, which differs from {@link #identity} if the node has rejoined that group. */
    NodeId selfIn(String group) {
        return selfByGroup.getOrDefault(group, identity.node());
    }

    @SuppressWarnings("ReferenceEquality") // NONE is a marker
    boolean isEmulated() {
        return emulation != EmulatedNetwork.NONE;
    }

    /** The emulated one-way delay from the named node to this node. */
    long emulatedDelayNanos(String nodeName) {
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

    /** The emulated network's interceptor for this node's outgoing frames; see {@link EmulatedNetwork#tap}. */
    Optional<FrameTap> tap() {
        return emulation.tap(identity.node().name());
    }

    /** The emulated duration of the TCP handshake with the named node: one round trip. */
    long emulatedDialNanos(String nodeName) {
        return emulation.oneWayNanos(identity.node().name(), nodeName) + emulatedDelayNanos(nodeName);
    }

    long now() {
        return nanoClock.getAsLong();
    }

    /** Changes the send limit and the receive limit that all bulk links share. May be called from any thread. */
    void setRateLimits(long upBitsPerSecond, long downBitsPerSecond) {
        upLimit.rate(uplinkRate(emulation, identity, upBitsPerSecond));
        downLimit.rate(downBitsPerSecond);
    }

    /** Returns the lower of the limit and the emulated uplink rate; 0 if neither is set. */
    static long uplinkRate(EmulatedNetwork emulation, Identity identity, long limitBitsPerSecond) {
        long emulated = emulation.uplinkBitsPerSecond(identity.node().name());
        return limitBitsPerSecond == 0
                ? emulated
                : emulated == 0 ? limitBitsPerSecond : Math.min(limitBitsPerSecond, emulated);
    }

    /** Releases the shared resources once all I/O has ended. */
    void release() {
        tls.ifPresent(NodeTls::close);
    }

    /** Assigns a slot to a handshake. If none is free, returns the handshake to evict, which may be the new one. */
    Optional<AcceptStage> beginHandshake(AcceptStage stage, String host) {
        synchronized (handshakes) {
            return handshakes.add(stage, host, now());
        }
    }

    void markDataReceived(AcceptStage stage) {
        synchronized (handshakes) {
            handshakes.markDataReceived(stage);
        }
    }

    /** Frees the slot of a handshake, if it has one. */
    void endHandshake(AcceptStage stage) {
        synchronized (handshakes) {
            handshakes.remove(stage);
        }
    }

    /** Reserves one of the {@code max-connections} connection slots; returns false if none is free. */
    boolean tryReserveConnectionSlot() {
        if (connectionCount.incrementAndGet() <= settings.maxConnections()) {
            return true;
        }
        connectionCount.decrementAndGet();
        return false;
    }

    void releaseConnectionSlot() {
        connectionCount.decrementAndGet();
    }

    /**
     * Whether this handshake may reach a machine other than its addressee, because different networks behind NAT reuse
     * the same private addresses. A handshake that fails for this reason is not logged as a fault.
     */
    boolean mayBeMisdirected(Hello hello) {
        return hello.group().equals(LinkKind.Mail.DIAL_BACK)
                || (behindNat && hello.to().isEdge());
    }

    /** Counts a handshake that has reached the wrong machine; see {@link #mayBeMisdirected}. */
    void countMisdirected(String peer, LinkReason reason, String detail) {
        counters.countEnd(reason);
        LOG.debug("link with {}: {}: {}", peer, reason, detail);
    }

    /** Counts the end of a link or connection without logging it. */
    void countQuietEnd(LinkReason reason) {
        counters.countEnd(reason);
    }

    /** Counts and logs a fault that ended a link or connection. A fault due to an expected race is logged only at debug level. */
    void reportFault(String peer, LinkReason reason, String detail) {
        counters.countEnd(reason);
        if (reason.isBenignRace()) {
            LOG.debug("link with {}: {}: {}", peer, reason, detail);
        } else {
            faults.log(now(), peer, reason, detail);
        }
    }
}
