package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.admission.PendingConnections;
import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.backend.AdminBackend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server of the admin port or the remote port. It listens from the start, but loads Pekko HTTP and the routes only for its first
 * connection, because most nodes of a fleet rarely get a request. Runs on the threads of its ActorSystem.
 */
public final class AdminServer {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(1);

    private final PortGate gate;
    private final Supplier<AdminHttp> httpFactory;
    private final CompletableFuture<Tcp.ServerBinding> binding = new CompletableFuture<>();

    // Guarded by this object.
    private @Nullable AdminHttp http;
    private @Nullable CompletionStage<Done> stopped;

    private AdminServer(PortGate gate, Supplier<AdminHttp> httpFactory) {
        this.gate = gate;
        this.httpFactory = httpFactory;
    }

    /** Returns the HTTP layer, creating it on first use; empty if the server was stopped before its first connection. */
    private synchronized Optional<AdminHttp> http() {
        if (http == null && stopped == null) {
            http = httpFactory.get();
        }
        return Optional.ofNullable(http);
    }

    private synchronized boolean isHttpLoaded() {
        return http != null;
    }

    /** Calls {@link #serve}. Suspends timeouts while Pekko HTTP loads, which on a busy machine can outlast them. */
    private CompletionStage<Done> accept(Tcp.IncomingConnection connection, ActorSystem<?> system) {
        if (isHttpLoaded()) {
            return serve(connection, system);
        }
        gate.setTimeoutsSuspended(true);
        try {
            return serve(connection, system);
        } finally {
            gate.onRequest(connection.remoteAddress());
            gate.setTimeoutsSuspended(false);
        }
    }

    /** Serves a connection until it ends. The stage never fails, because that would close the port. */
    CompletionStage<Done> serve(Tcp.IncomingConnection connection, ActorSystem<?> system) {
        try {
            Optional<AdminHttp> loadedHttp = http();
            if (loadedHttp.isPresent()) {
                return loadedHttp.get().serve(connection);
            }
        } catch (RuntimeException e) {
            if (!isTerminating(system)) {
                LOG.error("the admin API cannot serve {}", connection.remoteAddress(), e);
            }
        }
        if (!isTerminating(system)) {
            connection.handleWith(Flow.fromSinkAndSource(Sink.cancelled(), Source.empty()), system);
        }
        return CompletableFuture.completedStage(Done.getInstance());
    }

    /** A terminating ActorSystem starts no streams, and closes its connections itself. */
    private static boolean isTerminating(ActorSystem<?> system) {
        return ((ExtendedActorSystem) system.classicSystem()).isTerminating();
    }

    /** Records the binding, and registers a shutdown task that gives clients time to read the last messages. */
    private AdminServer onBound(Tcp.ServerBinding serverBinding, ActorSystem<?> system) {
        binding.complete(serverBinding);
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "banyan-admin-" + address().getPort(),
                        this::drainAndStop);
        return this;
    }

    /** Lets streamed responses end first, because stopping the server would truncate them. */
    private synchronized CompletionStage<Done> drainAndStop() {
        return http == null
                ? stop(SHUTDOWN_GRACE)
                : http.streamsDrained(SHUTDOWN_GRACE).thenCompose(_ -> stop(SHUTDOWN_GRACE));
    }

    /**
     * Binds the admin port and starts serving. Blocks.
     *
     * @param system runs the server, which stops with it
     * @param stateDirectory holds the idempotency keys of durable topics; if empty, they are kept only in memory
     * @param backend the stages that it returns must complete within {@code banyan.admin.request-timeout}
     * @throws OverlayException if the port cannot be bound
     */
    public static AdminServer start(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            TopicTokens topicTokens,
            Optional<Path> stateDirectory,
            AdminBackend backend) {
        return bind(
                system,
                adminPort(settings),
                settings,
                (address, gate) -> new AdminHttp(
                        system,
                        settings,
                        new AdminRoutes(
                                system,
                                settings,
                                token,
                                topicTokens,
                                stateDirectory,
                                backend,
                                new HostRule(settings.host(), address),
                                gate),
                        gate,
                        Optional.empty()));
    }

    /**
     * Like {@link #start}, but for the remote port.
     *
     * @param admin provides the timeouts and limits
     */
    public static AdminServer startRemote(
            ActorSystem<?> system, AdminSettings admin, RemoteGateway remote, AdminBackend backend) {
        return bind(
                system,
                remotePort(remote.settings()),
                admin,
                (_, gate) -> new AdminHttp(
                        system,
                        admin,
                        new RemoteRoutes(system, admin, remote, backend, gate),
                        gate,
                        Optional.of(remote.tls()::newEngine)));
    }

    private static AdminServer bind(
            ActorSystem<?> system,
            Port port,
            AdminSettings settings,
            BiFunction<InetAddress, PortGate, AdminHttp> createHttp) {
        InetAddress address;
        try {
            address = InetAddress.getByName(port.host);
        } catch (UnknownHostException e) {
            throw port.cannotListen("the host is unknown", e);
        }
        PortGate gate = PortGate.forHttp(port.section + " port", HttpSettings.idleTimeout(settings));
        AdminServer server = new AdminServer(gate, () -> createHttp.apply(address, gate));
        int backlog = system.settings().config().getInt("pekko.http.server.backlog");
        CompletionStage<Tcp.ServerBinding> bound = Tcp.get(system)
                .bind(address.getHostAddress(), port.number, backlog, List.of(gate), false, Optional.empty())
                .mapAsyncUnordered(port.connectionsMax, connection -> server.accept(connection, system))
                .to(Sink.ignore())
                .run(system);
        try {
            return server.onBound(Await.result(bound, NodeActors.START_TIMEOUT), system);
        } catch (OverlayException e) {
            throw port.cannotListen(ClassUtil.getRootCause(e).getMessage(), e);
        }
    }

    /**
     * Checks that the port can be bound, so that a conflict is reported before anything else starts.
     *
     * @throws OverlayException if the port cannot be bound
     */
    public static void requireFreePort(AdminSettings settings) {
        adminPort(settings).requireFree();
    }

    /** As {@link #requireFreePort(AdminSettings)}, for the remote port. */
    public static void requireFreeRemotePort(RemoteSettings settings) {
        remotePort(settings).requireFree();
    }

    private static Port adminPort(AdminSettings settings) {
        return new Port(
                "admin",
                settings.host(),
                settings.port(),
                HttpSettings.connectionsMax(settings),
                ", or set port 0 for any free port");
    }

    private static Port remotePort(RemoteSettings settings) {
        return new Port(
                "remote",
                settings.host(),
                settings.port(),
                RemoteRoutes.CONNECTIONS_MAX + PendingConnections.LIMIT,
                "");
    }

    /** @param section {@code admin} or {@code remote}: the configuration section below {@code banyan} that has the port's settings */
    private record Port(String section, String host, int number, int connectionsMax, String advice) {
        void requireFree() {
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(host, number));
            } catch (IOException e) {
                throw cannotListen(ClassUtil.getRootCause(e).getMessage(), e);
            }
        }

        OverlayException cannotListen(@Nullable String why, Throwable cause) {
            return new OverlayException(
                    "the " + section + " API cannot listen on " + host + ":" + number + " (banyan." + section
                            + ".host, banyan." + section + ".port): " + why
                            + "; check that the port is free and the address belongs to this machine" + advice,
                    cause);
        }
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return binding.join().localAddress();
    }

    /**
     * Releases the port, lets running requests finish, and lets WebSocket clients read their final message. Completes
     * when all connections are closed. Idempotent.
     *
     * @param timeout after this time requests are aborted; their connections close with the ActorSystem
     */
    public synchronized CompletionStage<Done> stop(Duration timeout) {
        if (stopped == null) {
            AdminHttp loadedHttp = http;
            stopped = ListenerThreads.detach(binding.join().unbind())
                    .thenCompose(_ -> loadedHttp == null
                            ? CompletableFuture.completedStage(Done.getInstance())
                            : loadedHttp.terminate(timeout));
        }
        return stopped;
    }
}
