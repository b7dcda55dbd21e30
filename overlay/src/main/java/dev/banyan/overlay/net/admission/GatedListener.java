package dev.banyan.overlay.net.admission;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.tree.config.Durations;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A proxy between Pekko's TCP listener and the server stream that asked for it. Accepts connections at once, so that
 * the backlog of the kernel never fills, hands them to the server when they have received data, and closes those that
 * are not authenticated in time or are evicted for newer ones. Each connection has a child, a {@link GatedConnection};
 * stopping the child closes the socket.
 */
final class GatedListener extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(PortGate.class);
    private static final String DISPATCHER = "pekko.actor.internal-dispatcher";
    private static final int BACKLOG = 1024;

    /** The connection that sends this message has received bytes. */
    record DataArrived() {}

    /** A connection has received enough to be handed to the server. */
    record Ready(ActorRef connection, Tcp.Connected addresses) {}

    record RequestReceived(InetSocketAddress peer) {}

    record Authenticated(InetSocketAddress peer) {}

    /** See {@link PortGate#markAuthenticatedUpToQuota}. */
    record AuthenticatedUpToQuota(InetSocketAddress peer, int quota) {}

    record EngineCreated(SSLEngine engine) {}

    record SessionVerified(SSLSession session) {}

    private record TimedOut(ActorRef connection) {}

    private enum Timer {
        /** Runs from the handover of a TLS connection until Pekko has created its {@code SSLEngine}. */
        ENGINE_AWAITED
    }

    private final PortGate gate;
    private final Tcp.Bind bind;
    private final ActorRef tcpManager;
    private final ActorRef server;
    private final PendingConnections<ActorRef> evictionPolicy;
    /** The connections that are not authenticated yet, each with its peer's address. */
    private final Map<ActorRef, InetSocketAddress> pending = new HashMap<>();

    private final Map<ActorRef, SSLEngine> engines = new HashMap<>();
    private final Set<ActorRef> exemptedByQuota = new HashSet<>();
    private final Queue<Ready> awaitingHandover = new ArrayDeque<>();
    private final WarningBackoff warnings = new WarningBackoff();
    private ActorRef tcpListener = getContext().getSystem().deadLetters();
    private @Nullable ActorRef awaitingEngine;
    private int demand;
    private int connectionCount;
    private long suppressedWarnings;
    private boolean unbinding;
    private boolean unbound;

    private GatedListener(PortGate gate, Tcp.Bind bind, ActorRef tcpManager) {
        this.gate = gate;
        this.bind = bind;
        this.tcpManager = tcpManager;
        this.server = bind.handler();
        this.evictionPolicy = new PendingConnections<>(
                PendingConnections.LIMIT,
                gate.handshake() == PortGate.Handshake.TLS ? PendingConnections.TLS_GRACE : Duration.ZERO,
                new SplittableRandom());
    }

    /** As in Pekko Streams, {@code bind} must use pull mode and have been sent by its {@code handler()}. */
    static Props props(PortGate gate, Tcp.Bind bind, ActorRef tcpManager) {
        return Props.create(GatedListener.class, () -> new GatedListener(gate, bind, tcpManager))
                .withDispatcher(DISPATCHER);
    }

    @Override
    public void preStart() {
        getContext().watch(server);
        tcpManager.tell(
                new Tcp.Bind(getSelf(), bind.localAddress(), BACKLOG, KeepAlive.addedTo(bind.options()), true),
                getSelf());
    }

    @Override
    public SupervisorStrategy supervisorStrategy() {
        return SupervisorStrategy.stoppingStrategy();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tcp.Bound.class, this::bound)
                .match(Tcp.CommandFailed.class, this::bindFailed)
                .match(Tcp.Connected.class, this::accepted)
                .match(Tcp.ResumeAccepting.class, resume -> {
                    demand = resume.batchSize();
                    handOver();
                })
                .matchEquals(TcpMessage.unbind(), unbind -> {
                    unbinding = true;
                    tcpListener.forward(unbind, getContext());
                })
                .match(DataArrived.class, _ -> evictionPolicy.markDataReceived(getSender()))
                .match(Ready.class, this::ready)
                .match(RequestReceived.class, request -> forPendingConnectionOf(request.peer(), this::startTimeout))
                .match(
                        Authenticated.class,
                        authenticated -> forPendingConnectionOf(authenticated.peer(), this::removePending))
                .match(AuthenticatedUpToQuota.class, this::exemptWithinQuota)
                .match(EngineCreated.class, created -> engineCreated(created.engine()))
                .match(SessionVerified.class, verified -> sessionVerified(verified.session()))
                .match(TimedOut.class, timeout -> timedOut(timeout.connection()))
                .match(Timer.class, _ -> handOver())
                .match(Terminated.class, end -> terminated(end.actor()))
                .build();
    }

    private void bound(Tcp.Bound bound) {
        tcpListener = getContext().watch(getSender());
        tcpListener.tell(TcpMessage.resumeAccepting(1), getSelf());
        server.tell(bound, getSelf());
    }

    private void bindFailed(Tcp.CommandFailed failure) {
        server.tell(failure, getSelf());
        getContext().stop(getSelf());
    }

    private void accepted(Tcp.Connected addresses) {
        ActorRef connection = getContext()
                .actorOf(GatedConnection.props(getSender(), addresses, gate).withDispatcher(DISPATCHER));
        getContext().watch(connection);
        connectionCount++;
        pending.put(connection, addresses.remoteAddress());
        startTimeout(connection);
        evictionPolicy
                .add(connection, host(addresses.remoteAddress()), System.nanoTime())
                .ifPresent(evicted -> {
                    warnOfEviction(evicted);
                    close(evicted);
                });
        tcpListener.tell(TcpMessage.resumeAccepting(1), getSelf());
    }

    private void startTimeout(ActorRef connection) {
        getTimers().startSingleTimer(connection, new TimedOut(connection), gate.timeout());
    }

    private void ready(Ready ready) {
        if (pending.containsKey(ready.connection())) {
            awaitingHandover.add(ready);
            handOver();
        }
    }

    /**
     * Hands ready connections to the server. TLS connections go one at a time, because Pekko does not say for which one
     * it creates an engine.
     */
    private void handOver() {
        while (demand > 0
                && !awaitingHandover.isEmpty()
                && !unbinding
                && !getTimers().isTimerActive(Timer.ENGINE_AWAITED)) {
            Ready next = awaitingHandover.remove();
            demand--;
            server.tell(next.addresses(), next.connection());
            if (gate.handshake() == PortGate.Handshake.ARTERY_FRAME) {
                removePending(next.connection());
            } else if (gate.handshake() == PortGate.Handshake.TLS) {
                awaitingEngine = next.connection();
                getTimers().startSingleTimer(Timer.ENGINE_AWAITED, Timer.ENGINE_AWAITED, gate.timeout());
            }
        }
    }

    private void engineCreated(SSLEngine engine) {
        if (awaitingEngine != null && pending.containsKey(awaitingEngine)) {
            engines.put(awaitingEngine, engine);
        }
        awaitingEngine = null;
        getTimers().cancel(Timer.ENGINE_AWAITED);
        handOver();
    }

    private void sessionVerified(SSLSession session) {
        keysOf(engines, engine -> engine.getSession().equals(session)).forEach(this::removePending);
    }

    private void exemptWithinQuota(AuthenticatedUpToQuota authenticated) {
        if (exemptedByQuota.size() < authenticated.quota()) {
            forPendingConnectionOf(authenticated.peer(), connection -> {
                exemptedByQuota.add(connection);
                removePending(connection);
            });
        }
    }

    private void forPendingConnectionOf(InetSocketAddress peer, Consumer<ActorRef> action) {
        keysOf(pending, peer::equals).forEach(action);
    }

    private static <V> List<ActorRef> keysOf(Map<ActorRef, V> map, Predicate<V> wanted) {
        return map.entrySet().stream()
                .filter(entry -> wanted.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Logs only at debug level, because health checks and browsers routinely leave connections idle, and an overloaded peer reconnects. */
    private void timedOut(ActorRef connection) {
        if (gate.areTimeoutsSuspended() && pending.containsKey(connection)) {
            startTimeout(connection);
            return;
        }
        LOG.debug(
                "{}: no handshake from {} within {}",
                gate.name(),
                pending.get(connection),
                Durations.format(gate.timeout()));
        close(connection);
    }

    private void warnOfEviction(ActorRef connection) {
        InetSocketAddress peer = pending.get(connection);
        if (peer == null || !warnings.shouldLog(System.nanoTime())) {
            suppressedWarnings++;
            return;
        }
        LOG.warn(
                "{}: closed a connection from {}: more than {} connections are unauthenticated; find out what opens"
                        + " them, or restrict the port with a firewall{}",
                gate.name(),
                host(peer),
                PendingConnections.LIMIT,
                suppressedWarnings == 0 ? "" : " (" + suppressedWarnings + " similar messages suppressed)");
        suppressedWarnings = 0;
    }

    private static String host(InetSocketAddress peer) {
        return peer.getAddress().getHostAddress();
    }

    private void close(ActorRef connection) {
        forget(connection);
        getContext().stop(connection);
    }

    private void forget(ActorRef connection) {
        removePending(connection);
        exemptedByQuota.remove(connection);
        awaitingHandover.removeIf(next -> next.connection().equals(connection));
    }

    private void removePending(ActorRef connection) {
        pending.remove(connection);
        engines.remove(connection);
        evictionPolicy.remove(connection);
        getTimers().cancel(connection);
    }

    /** After a deliberate unbind, this actor lives until its last connection closes, so that requests can finish. */
    private void terminated(ActorRef actor) {
        if (actor.equals(server)) {
            unbinding = true;
            tcpListener.tell(TcpMessage.unbind(), ActorRef.noSender());
        } else if (actor.equals(tcpListener)) {
            unbound = true;
        } else {
            connectionCount--;
            forget(actor);
        }
        if (unbound && (connectionCount == 0 || !unbinding)) {
            getContext().stop(getSelf());
        }
    }
}
