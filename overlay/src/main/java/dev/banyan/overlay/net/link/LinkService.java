package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.frame.FrameEncoder;
import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.HandshakeCodec;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.net.link.handshake.Identity;
import dev.banyan.overlay.net.link.pacing.Pacer;
import dev.banyan.overlay.net.proxy.ConnectExchange;
import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the links of one node: accepts them on the node's link port, and dials peers. Thread-safe. */
public final class LinkService implements AutoCloseable {
    /**
     * The dependencies of a link service.
     *
     * @param tls encrypts links and authenticates both ends; empty for plain text; closed with the service
     * @param emulation delays and rates for tests; {@link EmulatedNetwork#NONE} in production
     * @param nanoClock monotonic time; {@code System::nanoTime} in production
     * @param enrolment the service that issues certificates to new machines, if any. It is passed here so that it is
     *     available from the first connection: a new machine gives up if the port does not present the TLS key of
     *     the enrolment service.
     */
    public record Wiring(
            LinkSettings settings,
            Identity identity,
            Optional<NodeTls> tls,
            LinkAcceptor acceptor,
            EmulatedNetwork emulation,
            LongSupplier nanoClock,
            Optional<EnrolmentPort> enrolment) {
        /** Creates the wiring of a node that does not issue certificates. */
        public Wiring(
                LinkSettings settings,
                Identity identity,
                Optional<NodeTls> tls,
                LinkAcceptor acceptor,
                EmulatedNetwork emulation,
                LongSupplier nanoClock) {
            this(settings, identity, tls, acceptor, emulation, nanoClock, Optional.empty());
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(LinkService.class);
    private static final long STOP_TIMEOUT_MILLIS = 5_000;

    private final LinkRuntime runtime;
    private final LinkTransport transport;
    /** Empty if the node only dials out. */
    private final Optional<Channel> server;

    private final AtomicBoolean stopped = new AtomicBoolean();

    private LinkService(LinkRuntime runtime, LinkTransport transport, boolean listens) {
        this.runtime = runtime;
        this.transport = transport;
        runtime.tls.ifPresent(
                tls -> tls.trust().onTrustReduced(() -> notifyConnections(runtime, Connection::trustChanged)));
        this.server = listens ? Optional.of(bind()) : Optional.empty();
    }

    /**
     * Binds the link port and starts the service. Blocks until the port is bound.
     *
     * @throws LinkServiceException if the port cannot be bound, or epoll is configured and does not load
     */
    public static LinkService start(Wiring wiring) {
        return start(wiring, true);
    }

    /** Starts a service that only dials, and binds no port. */
    public static LinkService startOutbound(Wiring wiring) {
        return start(wiring, false);
    }

    private static LinkService start(Wiring wiring, boolean listens) {
        LinkTransport transport =
                new LinkTransport(wiring.settings(), wiring.identity().node().name());
        LinkRuntime runtime = new LinkRuntime(
                wiring,
                nodePacer(
                        wiring,
                        transport,
                        LinkRuntime.uplinkRate(
                                wiring.emulation(),
                                wiring.identity(),
                                wiring.settings().upLimitBitsPerSecond())),
                nodePacer(wiring, transport, wiring.settings().downLimitBitsPerSecond()));
        try {
            return new LinkService(runtime, transport, listens);
        } catch (LinkServiceException e) {
            runtime.release();
            transport.stop(0);
            throw e;
        }
    }

    private static Pacer nodePacer(Wiring wiring, LinkTransport transport, long bitsPerSecond) {
        return new Pacer(
                transport.fileLoops().next(), wiring.nanoClock(), bitsPerSecond, LinkSettings.UP_BURST.toNanos());
    }

    /** Changes the limits on the total send and receive rates of all bulk links; 0 for no limit. */
    public void setRateLimits(long upBitsPerSecond, long downBitsPerSecond) {
        if (!stopped.get()) {
            runtime.setRateLimits(upBitsPerSecond, downBitsPerSecond);
        }
    }

    /** The current combined send limit of all bulk links; 0 for no limit. */
    public long upLimitBitsPerSecond() {
        return runtime.upLimit.rate();
    }

    /** Whether the send limit is currently delaying a link. */
    public boolean isUpLimitReached() {
        return runtime.upLimit.isThrottling();
    }

    /** Whether the receive limit is currently pausing a link. */
    public boolean isDownLimitReached() {
        return runtime.downLimit.isThrottling();
    }

    /** The current combined receive limit of all bulk links; 0 for no limit. */
    public long downLimitBitsPerSecond() {
        return runtime.downLimit.rate();
    }

    /**
     * Creates an additional send limit for a subset of this service's bulk links; see {@link LinkListener#pacers}.
     *
     * @param loop an event loop of this service; using the links' own loop avoids hand-offs between threads
     * @param bitsPerSecond the initial rate; 0 for no limit
     */
    public Pacer newPacer(EventLoop loop, long bitsPerSecond) {
        return new Pacer(loop, runtime.nanoClock, bitsPerSecond, LinkSettings.UP_BURST.toNanos());
    }

    private Channel bind() {
        ListenSettings listen = runtime.settings.listen();
        InetSocketAddress address = new InetSocketAddress(listen.host(), listen.port());
        ChannelFuture bound = transport
                .serverBootstrap()
                .handler(new AcceptThrottle(runtime.counters))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        runtime.counters.decrementOnClose(channel);
                        acceptOrReject(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new LinkServiceException(
                    "cannot listen on " + address + " (banyan.link.host, banyan.link.port): "
                            + bound.cause().getMessage()
                            + "; "
                            + Hosts.unassignedAddressAdvice(address.getHostString())
                                    .or(() -> Hosts.privilegeAdvice(address.getPort(), bound.cause()))
                                    .orElse(
                                            "check that the port is free and the address belongs to this machine, or set the"
                                                    + " port to 0 to use any free port"),
                    bound.cause());
        }
        runtime.counters.countSocket(bound.channel());
        return bound.channel();
    }

    /**
     * Replaces the node's identity. Call before the first link opens. An edge node needs this because its identity
     * contains its link port, which may be known only after binding.
     */
    public void setSelf(NodeId self) {
        runtime.setSelf(self);
    }

    /**
     * The local address on which links are accepted.
     *
     * @throws java.util.NoSuchElementException if the service only dials
     */
    public InetSocketAddress boundAddress() {
        return (InetSocketAddress) server.orElseThrow().localAddress();
    }

    /** Longest payload in bytes of a control frame: {@code banyan.link.control-frame-limit}. */
    public int controlFrameLimit() {
        return runtime.settings.controlFrameLimit();
    }

    /** The link statistics since the service started. */
    public LinkCounters counters() {
        return runtime.counters;
    }

    /** Sets the condition under which this node is starved (short of CPU time). The condition must be cheap and thread-safe. */
    public void setStarvedCondition(BooleanSupplier condition) {
        runtime.starved = condition;
    }

    /** Sets whether this node is behind NAT. If so, misdirected dials to edge nodes are not logged as faults. */
    public void setBehindNat(boolean value) {
        runtime.behindNat = value;
    }

    public boolean isBehindNat() {
        return runtime.behindNat;
    }

    /** Whether the peer of some tree link is starved. */
    public boolean hasStarvedNeighbour() {
        return runtime.starvedNeighbours.get() > 0;
    }

    /**
     * Returns the message with which a peer refused this node because this node's certificate is revoked; empty if
     * there was no such refusal, or a link has opened since. The peer's statement is not verified.
     */
    public Optional<String> revocationNotice() {
        return runtime.revocationNotice;
    }

    /** Whether all links are idle, and so send only keep-alives. Mail links, which have no pings, are not counted. */
    public boolean isIdle() {
        return runtime.fullRateLinks.get() == 0;
    }

    /** Returns the next of the event loops that carry file transfers, round-robin. */
    public EventLoop nextFileLoop() {
        return transport.fileLoops().next();
    }

    /**
     * Returns a random one of the event loops that carry file transfers. Use this if several nodes in one JVM share the
     * loops: their round-robin counters advance alike, so {@link #nextFileLoop} could give all of them the same loop.
     */
    public EventLoop randomFileLoop() {
        List<EventLoop> loops = new ArrayList<>();
        transport.fileLoops().forEach(loop -> loops.add((EventLoop) loop));
        return loops.get(ThreadLocalRandom.current().nextInt(loops.size()));
    }

    /** All event loops that this service uses. */
    public List<Executor> loops() {
        List<Executor> loops = new ArrayList<>(List.of(groupLoop()));
        transport.fileLoops().forEach(loops::add);
        return loops;
    }

    /** The event loop that runs the tree links and protocols of this node's groups. No file work runs on it. */
    public EventLoop groupLoop() {
        return transport.groupLoop();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    private void acceptOrReject(Channel channel) {
        if (stopped.get()) {
            channel.close();
            return;
        }
        runtime.counters.countAccepted();
        LinkSettings settings = runtime.settings;
        if (!runtime.tryReserveConnectionSlot()) {
            reject(channel, LinkReason.TOO_MANY_CONNECTIONS, settings.maxConnections() + " connections");
        } else {
            accept(channel);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    private void accept(Channel channel) {
        Connection connection;
        try {
            connection = Connection.accepted(runtime, channel);
        } catch (RuntimeException e) {
            LOG.error("{} cannot accept a connection", runtime.identity.node(), e);
            runtime.countQuietEnd(LinkReason.INTERNAL_ERROR);
            runtime.releaseConnectionSlot();
            channel.close();
            return;
        }
        AcceptStage stage = new AcceptStage(runtime, connection);
        connection.setStage(stage);
        runtime.beginHandshake(stage, connection.remoteHost()).ifPresent(AcceptStage::evict);
        register(connection);
    }

    /**
     * Rejects a connection and closes it without waiting for the peer, so that a flood cannot hold sockets. The reason
     * is sent to the peer only if this node does not use TLS, because TLS would require a handshake first.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    private void reject(Channel channel, LinkReason reason, String limit) {
        String text = runtime.identity.node() + " has reached its limit of " + limit;
        runtime.reportFault(Connection.remoteHost(channel), reason, text);
        if (runtime.tls.isPresent()) {
            channel.eventLoop().execute(channel::close);
            return;
        }
        byte[] refused = HandshakeCodec.encode(
                new HandshakeCodec.Refused(reason, text, runtime.identity.node(), WireVersions.OWN));
        channel.eventLoop()
                .execute(() -> channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), FrameTypes.REFUSED, refused))
                        .addListener(ChannelFutureListener.CLOSE));
    }

    /**
     * Adds the connection to {@code runtime.connections} before checking {@link #stopped}. With this order, either a
     * concurrent abort finds the connection, or this method sees that the service has stopped.
     */
    private void register(Connection connection) {
        runtime.connections.add(connection);
        connection.addTo(connection.channel().pipeline());
        if (stopped.get()) {
            connection.abort();
        }
    }

    /** Sets the identity under which the links of a rejoined group are dialled and accepted, until {@link #removeSelfInGroup}. */
    public void setSelfInGroup(NodeId self, String group) {
        runtime.selfByGroup.put(group, self);
    }

    /** Runs the given protocol on the tree and mail links that open from now on. */
    public void attach(SideChannel channel) {
        runtime.sideChannel = channel;
    }

    /** Returns the certificate revocations that this node enforces against the named node; none without TLS. */
    public List<Revocation> revocationsOf(String node) {
        return runtime.tls.map(tls -> tls.trust().revocationsOf(node)).orElse(List.of());
    }

    /** Serves certificate requests on the connections that are accepted from now on. Has no effect without TLS. */
    public void attach(EnrolmentPort port) {
        runtime.enrolment = port;
    }

    private static void notifyConnections(LinkRuntime runtime, Consumer<Connection> event) {
        try {
            runtime.connections.forEach(event);
        } catch (RejectedExecutionException e) {
            LOG.debug("the links of {} have stopped", runtime.identity.node());
        }
    }

    /** Undoes {@link #setSelfInGroup} once {@code self} has left the group. A later incarnation's identity stays. */
    public void removeSelfInGroup(NodeId self, String group) {
        runtime.selfByGroup.remove(group, self);
    }

    /**
     * Opens a link. The listener receives {@code opened} on success, and only {@code closed} on failure.
     *
     * @param address the peer's link address. An unresolved host name is resolved on a separate thread or, if the
     *     connection goes through the HTTP proxy set in {@code banyan.link.proxy}, by that proxy
     * @param peer the expected peer; the dial fails if another node or another incarnation responds. A mail link may
     *     pass {@link LinkKind.Mail#ANY_NODE}.
     */
    public void dial(InetSocketAddress address, NodeId peer, String group, LinkKind kind, LinkListener listener) {
        EventLoop loop = listener.loop().orElseGet(this::nextFileLoop);
        NodeId self = runtime.selfIn(group);
        Hello hello = new Hello(
                WireVersions.OWN.oldest(),
                WireVersions.OWN.newest(),
                runtime.identity.cluster(),
                group,
                self,
                peer,
                kind);
        int helloBytes = HandshakeCodec.encode(hello).length;
        if (stopped.get()) {
            reportFailedDial(listener, LinkReason.CLOSED_HERE, "this node has stopped", false);
        } else if (peer.name().equals(self.name())) {
            reportFailedDialLater(loop, listener, LinkReason.SELF, self + " cannot connect to itself");
        } else if (helloBytes > FrameRules.HELLO_LIMIT) {
            reportFailedDialLater(
                    loop,
                    listener,
                    LinkReason.BAD_HANDSHAKE,
                    "the handshake message to " + peer + " has " + helloBytes + " bytes; at most "
                            + FrameRules.HELLO_LIMIT + " are allowed: use shorter names");
        } else if (runtime.emulatedNatAddress(peer.name()).isPresent()) {
            reportFailedDialLater(
                    loop,
                    listener,
                    LinkReason.CONNECT_FAILED,
                    "cannot connect to " + peer + ": it is behind emulated NAT");
        } else if (!runtime.tryReserveConnectionSlot()) {
            reportFailedDialLater(
                    loop,
                    listener,
                    LinkReason.TOO_MANY_CONNECTIONS,
                    "this node has reached its limit of " + runtime.settings.maxConnections()
                            + " connections (banyan.link.max-connections)");
        } else {
            long delayNanos = runtime.emulatedDialNanos(peer.name());
            Runnable connect = () -> connect(loop, address, new DialStage.Request(hello, listener));
            if (delayNanos == 0) {
                loop.execute(connect);
            } else {
                loop.schedule(connect, delayNanos, TimeUnit.NANOSECONDS).addListener(done -> {
                    if (done.isCancelled()) {
                        runtime.releaseConnectionSlot();
                        reportFailedDial(listener, LinkReason.ABORTED, "this node has stopped", false);
                    }
                });
            }
        }
    }

    private void connect(EventLoop loop, InetSocketAddress address, DialStage.Request request) {
        if (stopped.get()) {
            runtime.releaseConnectionSlot();
            reportFailedDial(request.listener(), LinkReason.ABORTED, "this node has stopped", false);
            return;
        }
        Optional<HttpProxy> proxy = runtime.settings.proxy().proxyFor(address);
        ChannelFuture dial = transport
                .clientBootstrap()
                .clone(loop)
                .resolver(
                        request.hello().to().equals(LinkKind.Mail.ANY_NODE)
                                ? HostLookup.RANDOM_ADDRESS
                                : HostLookup.INSTANCE)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        runtime.counters.countSocket(channel);
                        LinkKind kind = request.hello().kind();
                        Connection connection = Connection.dialled(
                                runtime, channel, kind, request.hello().to().name());
                        register(connection);
                        proxy.ifPresent(via -> ProxyTunnel.install(
                                connection, new ConnectExchange(via, address), runtime.settings.handshakeTimeout()));
                    }
                })
                .connect(proxy.map(HttpProxy::address).orElse(address));
        if (dial.isDone()) {
            // Handle a completed future directly. If no socket could be created, the channel has no event loop, and
            // Netty would start a thread of its own to call a listener.
            onConnectDone(dial, address, proxy, request);
        } else {
            dial.addListener((ChannelFutureListener) done -> onConnectDone(done, address, proxy, request));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    private void onConnectDone(
            ChannelFuture done, InetSocketAddress address, Optional<HttpProxy> proxy, DialStage.Request request) {
        Connection connection = done.channel().pipeline().get(Connection.class);
        if (done.isSuccess() && connection != null && !stopped.get()) {
            DialStage stage = new DialStage(runtime, connection, request);
            connection.setStage(stage);
            stage.sendHello();
            return;
        }
        if (connection == null) {
            runtime.releaseConnectionSlot();
        } else {
            connection.dialFailed();
        }
        if (done.channel().isRegistered()) {
            done.channel().close();
        }
        Throwable cause = done.cause();
        NodeId peer = request.hello().to();
        // If the dial went through a proxy, a refusal comes from the proxy and does not show that the peer is dead.
        boolean refused = proxy.isEmpty() && SocketErrors.isRefusal(cause);
        LinkReason reason = stopped.get()
                ? LinkReason.ABORTED
                : refused ? LinkReason.CONNECTION_REFUSED : LinkReason.CONNECT_FAILED;
        reportFailedDial(
                request.listener(),
                reason,
                "cannot connect to " + (peer.equals(LinkKind.Mail.ANY_NODE) ? "" : peer + " at ") + address + ": "
                        + (cause == null
                                ? "this node has stopped"
                                : proxy.map(via -> ProxyTunnel.describeFailure(via, cause))
                                        .orElseGet(() -> SocketErrors.describe(cause))),
                reason == LinkReason.CONNECTION_REFUSED);
    }

    private void reportFailedDialLater(EventLoop loop, LinkListener listener, LinkReason reason, String detail) {
        loop.execute(() -> reportFailedDial(listener, reason, detail, false));
    }

    private void reportFailedDial(LinkListener listener, LinkReason reason, String detail, boolean processGone) {
        runtime.countQuietEnd(reason);
        listener.closed(new LinkEnd(reason, detail, processGone));
    }

    /**
     * Resets every socket, as a crash would. Listeners are notified with {@link LinkReason#ABORTED}. Blocks until the
     * sockets are closed, except on an event loop of this service.
     */
    public void abort() {
        resetSockets();
        stopThreads();
    }

    /**
     * Performs the first half of {@link #abort}: resets all sockets and stops accepting connections. The event loops
     * keep running, so that their users can release their resources.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    public void resetSockets() {
        if (stopped.compareAndSet(false, true)) {
            runtime.stopping = true;
            server.ifPresent(Channel::close);
            List<Connection> connections = List.copyOf(runtime.connections);
            CountDownLatch open = new CountDownLatch(connections.size());
            for (Connection connection : connections) {
                connection.loop().execute(() -> {
                    connection.abort();
                    open.countDown();
                });
            }
            await(open);
        }
    }

    /**
     * Closes every link gracefully, and then closes the sockets and stops the threads. Each link may take up to {@link
     * LinkSettings#closeTimeout} to send its unsent data and a final BYE frame. Blocks, except on an event loop of this
     * service.
     */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    public void close() {
        if (stopped.get()) {
            return;
        }
        runtime.stopping = true;
        server.ifPresent(Channel::close);
        List<Connection> connections = List.copyOf(runtime.connections);
        CountDownLatch open = new CountDownLatch(connections.size());
        for (Connection connection : connections) {
            connection.channel().closeFuture().addListener(_ -> open.countDown());
            connection.loop().execute(connection::stop);
        }
        await(open);
        abort();
    }

    private void await(CountDownLatch latch) {
        if (transport.isOwnThread()) {
            return;
        }
        try {
            long millis = STOP_TIMEOUT_MILLIS + runtime.settings.closeTimeout().toMillis();
            if (!latch.await(millis, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "{} connections of {} are still open after {} ms",
                        latch.getCount(),
                        runtime.identity.node(),
                        millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopThreads() {
        runtime.release();
        transport.stop(STOP_TIMEOUT_MILLIS);
        if (!transport.isOwnThread()) {
            transport.awaitStop(2 * STOP_TIMEOUT_MILLIS);
        }
    }
}
