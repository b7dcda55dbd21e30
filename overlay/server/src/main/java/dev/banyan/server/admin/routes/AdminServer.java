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

/** The admin interface of a node while it listens. Runs on the threads of its ActorSystem. */
public final class AdminServer {
    private static final Duration LAST_WORDS_TIME = Duration.ofSeconds(1);

    private final ServerBinding binding;
    private final AdminRoutes routes;

    private AdminServer(ServerBinding binding, AdminRoutes routes) {
        this.binding = binding;
        this.routes = routes;
    }

    /** When the system ends in good order, what was said last on connections is still read by whoever is there. */
    private AdminServer endingWith(ActorSystem<?> system) {
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                        "banyan-admin-" + address().getPort(),
                        () -> stop(LAST_WORDS_TIME));
        return this;
    }

    /**
     * Binds the port and answers from then on. Fails with an {@link OverlayException} if the port cannot be bound.
     *
     * @param system runs the server; when it ends, so does the server
     * @param backend answers; its stages may take as long as {@code banyan.admin.request-timeout}
     */
    public static CompletionStage<AdminServer> start(
            ActorSystem<?> system, AdminSettings settings, AdminToken token, AdminBackend backend) {
        return start(system, settings, token, new ConsoleSessions(), backend);
    }

    /** The same with sessions of the console that go on from a former server of the node. */
    public static CompletionStage<AdminServer> start(
            ActorSystem<?> system,
            AdminSettings settings,
            AdminToken token,
            ConsoleSessions sessions,
            AdminBackend backend) {
        InetAddress address;
        try {
            address = InetAddress.getByName(settings.host());
        } catch (UnknownHostException e) {
            return CompletableFuture.failedFuture(cannotListen(settings, "the host is unknown", e));
        }
        AdminRoutes routes =
                new AdminRoutes(system, settings, token, sessions, backend, new HostRule(settings.host(), address));
        return Http.get(system)
                .newServerAt(address.getHostAddress(), settings.port())
                .withSettings(
                        HttpSettings.of(settings, system.settings().config()).withSocketOptions(List.of(routes.gate())))
                .bind(routes.sealed())
                .thenApply(binding -> new AdminServer(binding, routes).endingWith(system))
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                        cannotListen(settings, ClassUtil.getRootCause(failure).getMessage(), failure)));
    }

    /**
     * Tries the port, so that what cannot listen fails before anything else has started.
     *
     * @throws OverlayException if it cannot listen there now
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
                "the admin interface cannot listen on " + settings.host() + ":" + settings.port()
                        + " (banyan.admin.host, banyan.admin.port): " + why + "; another process may use the port, or"
                        + " the address is not of this machine; choose another one, or port 0 for any free one",
                cause);
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return binding.localAddress();
    }

    /**
     * Gives the port back and lets requests that are under way end, and who publishes or hands over content read why no more is taken; done when
     * all connections are closed. A second call does nothing more.
     *
     * @param atMost after this time requests are cut off; connections of those end with the system
     */
    public CompletionStage<Done> stop(Duration atMost) {
        // Pekko HTTP does not wait for connections that have become WebSockets.
        CompletableFuture<Void> speakersGone =
                routes.speakersGone().completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS);
        return binding.terminate(atMost).thenCombine(speakersGone, (terminated, gone) -> Done.getInstance());
    }
}
