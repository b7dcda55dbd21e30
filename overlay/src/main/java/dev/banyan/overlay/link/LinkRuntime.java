package dev.banyan.overlay.link;

import dev.banyan.overlay.admission.PendingConnections;
import dev.banyan.overlay.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.link.emulation.FrameTap;
import dev.banyan.overlay.link.frame.LinkKind;
import dev.banyan.overlay.link.frame.LinkReason;
import dev.banyan.overlay.link.handshake.Hello;
import dev.banyan.overlay.link.handshake.Identity;
import dev.banyan.overlay.link.pacing.DownLimit;
import dev.banyan.overlay.link.pacing.Pacer;
import dev.banyan.overlay.security.NodeTls;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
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

/** What all connections of one node share. */
final class LinkRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(LinkRuntime.class);

    private final LinkSettings settings;
    private final Optional<NodeTls> tls;
    private final LinkAcceptor acceptor;
    private final EmulatedNetwork emulation;
    private final LongSupplier nanoClock;
    private final Pacer uplink;
    private final DownLimit downLimit;
    private final LinkCounters counters;
    private final FaultLog faults = new FaultLog();
    private final ConcurrentHashMap<String, NodeId> selfByGroup = new ConcurrentHashMap<>();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connectionCount = new AtomicInteger();
    private final AtomicInteger fullRateLinks = new AtomicInteger();
    /** Guarded by itself. */
    private final PendingConnections<AcceptStage> handshakes;

    private volatile Identity identity;
    private volatile WireVersions versions = WireVersions.OWN;
    private final AtomicInteger starvedNeighbours = new AtomicInteger();
    private volatile BooleanSupplier starved = () -> false;
    private volatile boolean stopping;
    private volatile boolean behindNat;
    private volatile Optional<String> revocationNotice = Optional.empty();
    private volatile @Nullable SideChannel side;
    private volatile @Nullable EnrolmentPort enrolment;

    LinkRuntime(LinkService.Wiring wiring, Pacer uplink, DownLimit downLimit) {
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

    /** The number of open links that ping at the full rate. */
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

    /** The protocol versions that this node speaks now. */
    WireVersions versions() {
        return versions;
    }

    void versions(WireVersions spoken) {
        versions = spoken;
    }

    /** Who this node is in a group. */
    NodeId selfIn(String group) {
        return selfByGroup.getOrDefault(group, identity.node());
    }

    /** Who this node is in the groups where it is another than by its identity. */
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

    /** Emulated delay of what comes from a node. */
    long delayFromNanos(String nodeName) {
        return emulation.oneWayNanos(nodeName, identity.node().name());
    }

    /** Whether an emulated partition holds back what comes from a node. */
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

    /** Emulated round trip that a dial to a node costs before its first frame. */
    long dialNanos(String nodeName) {
        return emulation.oneWayNanos(identity.node().name(), nodeName) + delayFromNanos(nodeName);
    }

    long now() {
        return nanoClock.getAsLong();
    }

    LongSupplier nanoClock() {
        return nanoClock;
    }

    /** What all bulk links send together, within what tree links leave of it. */
    Pacer uplink() {
        return uplink;
    }

    /** Changes what all bulk links send and take together. From any thread. */
    void limit(long upBitsPerSecond, long downBitsPerSecond) {
        uplink.rate(uplinkRate(emulation, identity, upBitsPerSecond));
        downLimit.rate(downBitsPerSecond);
    }

    /** The limit, or the rate of an emulated uplink if that is less; 0 for neither. */
    static long uplinkRate(EmulatedNetwork emulation, Identity identity, long limitBitsPerSecond) {
        long emulated = emulation.uplinkBitsPerSecond(identity.node().name());
        return limitBitsPerSecond == 0
                ? emulated
                : emulated == 0 ? limitBitsPerSecond : Math.min(limitBitsPerSecond, emulated);
    }

    /** What all bulk links take together. */
    DownLimit downLimit() {
        return downLimit;
    }

    /** Nothing is read or written any more. */
    void release() {
        downLimit.release();
        tls.ifPresent(NodeTls::close);
    }

    LinkCounters counters() {
        return counters;
    }

    Set<Connection> connections() {
        return connections;
    }

    /** Gives a handshake a slot. Returns the handshake to end for lack of one, which may be this one. */
    Optional<AcceptStage> beginHandshake(AcceptStage stage, String host) {
        synchronized (handshakes) {
            return handshakes.add(stage, host, now());
        }
    }

    /** The handshake has received data. */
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

    /** Takes a place for one more connection; false if there is none. */
    boolean enter() {
        if (connectionCount.incrementAndGet() <= settings.maxConnections()) {
            return true;
        }
        connectionCount.decrementAndGet();
        return false;
    }

    /** Gives a place back. */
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
     * Whether this handshake may well reach another machine than the one it names, which is then no fault: networks behind NAT use the same
     * private addresses.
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

    /** Counts the end of a link or connection that is nobody's fault. */
    void end(LinkReason reason) {
        counters.countEnd(reason);
    }

    /** Counts and logs the end of a link or connection that a peer brought about by breaking a rule. */
    void fault(String peer, LinkReason reason, String detail) {
        counters.countEnd(reason);
        if (reason.isRace()) {
            LOG.debug("link with {}: {}: {}", peer, reason, detail);
        } else {
            faults.log(now(), peer, reason, detail);
        }
    }
}
