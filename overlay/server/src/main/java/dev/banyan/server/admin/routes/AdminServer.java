package dev.banyan.server.admin.routes;

import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.AdminToken;
import dev.banyan.server.admin.console.ConsoleSessions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.jspecify.annotations.Nullable;

/** The HTTP server of the admin API. Runs on the threads of its ActorSystem. */
public final class AdminServer {
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(1);

    private final ServerBinding binding;
    private final AdminRoutes routes;

    private AdminServer(ServerBinding binding, AdminRoutes routes) {
        this.binding = binding;
        this.routes = routes;
    }

    /** On a graceful shutdown, gives clients time to read the last messages. */
    private AdminServer stoppedWith(ActorSystem<?> system) {
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "banyan-admin-" + address().getPort(),
                        // Terminating closes a connection whose response has begun, and would cut off the end of a
                        // stream.
                        () -> routes.streamsDrained(SHUTDOWN_GRACE).thenCompose(drained -> stop(SHUTDOWN_GRACE)));
        return this;
    }

    /**
     * Binds the port and starts serving. The stage fails with an {@link OverlayException} if the port cannot be bound.
     *
     * @param system runs the server, which stops with it
     * @param backend its stages must complete within {@code banyan.admin.request-timeout}
     */
    public static CompletionStage<AdminServer> start(
            ActorSystem<?> system, AdminSettings settings, AdminToken token, AdminBackend backend) {
        return start(
                system,
                settings,
                token,
                new ConsoleSessions(),
                new TopicGateway(backend, new TopicTokens(settings.topicTokens())),
                backend);
    }

    /** Starts a server that continues the console sessions and the publishers of a previous server of the node. */
    public static CompletionStage<AdminServer> start(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            ConsoleSessions sessions,
            TopicGateway topics,
            AdminBackend backend) {
        InetAddress address;
        try {
            address = InetAddress.getByName(settings.host());
        } catch (UnknownHostException e) {
            return CompletableFuture.failedFuture(cannotListen(settings, "the host is unknown", e));
        }
        AdminRoutes routes = new AdminRoutes(
                system, settings, token, sessions, topics, backend, new HostRule(settings.host(), address));
        return Http.get(system)
                .newServerAt(address.getHostAddress(), settings.port())
                .withSettings(
                        HttpSettings.of(settings, system.settings().config()).withSocketOptions(List.of(routes.gate())))
                .bind(routes.sealed())
                .thenApply(binding -> new AdminServer(binding, routes).stoppedWith(system))
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        cannotListen(settings, ClassUtil.getRootCause(failure).getMessage(), failure)));
    }

    /**
     * Checks that the port can be bound, so that a conflict is reported before anything else starts.
     *
     * @throws OverlayException if the port cannot be bound
     */
    public static void requireFreePort(AdminSettings settings) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(settings.host(), settings.port()));
        } catch (IOException e) {
            throw cannotListen(settings, ClassUtil.getRootCause(e).getMessage(), e);
        }
    }

    private static OverlayException cannotListen(AdminSettings settings, @Nullable String why, Throwable cause) {
        return new OverlayException(
                "the admin API cannot listen on " + settings.host() + ":" + settings.port()
                        + " (banyan.admin.host, banyan.admin.port): " + why
                        + "; check that the port is free and the address belongs to this machine,"
                        + " or set port 0 for any free port",
                cause);
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return binding.localAddress();
    }

    /**
     * Releases the port, lets running requests finish, and lets WebSocket clients read their final message. Completes
     * when all connections are closed. Idempotent.
     *
     * @param timeout after this time requests are aborted; their connections close with the ActorSystem
     */
    public CompletionStage<Done> stop(Duration timeout) {
        // Pekko HTTP does not wait for connections that have become WebSockets.
        CompletableFuture<Void> webSocketsClosed =
                routes.webSocketsClosed().completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
        return binding.terminate(timeout).thenCombine(webSocketsClosed, (terminated, gone) -> Done.getInstance());
    }
}
