package dev.banyan.server.admin.routes;

import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.admin.AdminSettings;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.impl.engine.server.GracefulTerminatorStage;
import org.apache.pekko.http.impl.engine.server.MasterServerTerminator;
import org.apache.pekko.http.impl.engine.server.ServerTerminator;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.HttpExt;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.stream.scaladsl.TLSPlacebo;
import org.apache.pekko.util.ByteString;
import scala.Option;
import scala.jdk.javaapi.DurationConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Runs Pekko HTTP, with or without TLS, on each TCP connection that an {@link AdminServer} has accepted. Thread-safe.
 *
 * <p>Pekko HTTP has a public API for graceful termination only on ports that it has bound itself, so this class uses its terminators directly.
 */
final class AdminHttp {
    /** The transport without TLS. Its first stage only upcasts {@code SessionBytes}, which Scala would do implicitly. */
    private static final BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> PLAIN_TEXT =
            BidiFlow.<SslTlsOutbound, SslTlsOutbound, SessionBytes, SslTlsInbound>fromFunctions(out -> out, in -> in)
                    .atop(TLSPlacebo.apply().asJava());

    private static final SslTlsOutbound WEBSOCKET_PING = new SendBytes(ByteString.fromInts(0x89, 0));

    private final ActorSystem<?> system;
    private final ServerSettings settings;
    private final PortRoutes routes;
    private final PortGate gate;
    private final Duration pingInterval;
    private final BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> transport;
    private final ConnectionLog log;
    private final MasterServerTerminator terminators;
    private final Function<HttpRequest, CompletionStage<HttpResponse>> respond;

    /** Delays stream cancellation, so that the handler sees a failure before the resulting cancellation. */
    private final Attributes delayedCancellation;

    /** @param tls creates the TLS engine of each connection; empty for plain HTTP */
    AdminHttp(
            ActorSystem<?> system,
            AdminSettings adminSettings,
            PortRoutes routes,
            PortGate gate,
            Optional<Supplier<SSLEngine>> tls) {
        this.transport =
                tls.map(engines -> TLS.create(engines, TLSClosing.eagerClose())).orElse(PLAIN_TEXT);
        this.system = system;
        this.settings = (ServerSettings) HttpSettings.of(
                        adminSettings, system.settings().config())
                // The routes of the remote port must see HEAD as HEAD, not as GET, so that they do not read a blob.
                .withTransparentHeadRequests(tls.isEmpty());
        this.routes = routes;
        this.gate = gate;
        this.pingInterval = HttpSettings.keepAlive(adminSettings);
        this.log = new ConnectionLog(system.classicSystem());
        this.terminators = new MasterServerTerminator(log);
        this.delayedCancellation =
                Attributes.apply(new Attributes.CancellationStrategy(Attributes.cancellationStrategyAfterDelay(
                        settings.streamCancellationDelay(), Attributes.cancellationStrategyFailStage())));
        var sealed = routes.sealedRoute().handler(system);
        this.respond = request -> sealed.apply(request).thenApplyAsync(HttpResponse.class::cast, Runnable::run);
    }

    /**
     * Answers one connection's requests, and suspends its idle timeout while a response is pending. The routes must
     * therefore time out slow request bodies themselves.
     */
    private Flow<HttpRequest, HttpResponse, Pair<CompletionStage<Done>, ServerTerminator>> handler(
            InetSocketAddress peer) {
        return Flow.<HttpRequest>create()
                .watchTermination(Keep.right())
                .mapAsync(settings.pipeliningLimit(), request -> {
                    CompletionStage<HttpResponse> response = respond.apply(request);
                    gate.allowIdleUntil(peer, response);
                    return response;
                })
                .watchTermination((requests, responses) -> requests.thenComposeAsync(_ -> responses, Runnable::run))
                .joinMat(
                        GracefulTerminatorStage.apply(system.classicSystem(), settings)
                                .asJava(),
                        Keep.both());
    }

    /** Serves a connection. The stage completes normally when the connection has ended, for whatever reason. */
    CompletionStage<Done> serve(Tcp.IncomingConnection connection) {
        BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> protocol = ((HttpExt)
                        Http.get(system))
                .serverLayer(settings, Option.apply(connection.remoteAddress()), log, transport != PLAIN_TEXT)
                .asJava();
        CompletableFuture<Done> upgraded = new CompletableFuture<>();
        DisconnectProbe probe = new DisconnectProbe();
        ChunkSplitter chunks = new ChunkSplitter();
        Flow<SslTlsInbound, SslTlsInbound, NotUsed> input = Flow.fromFunction(in ->
                in instanceof SessionBytes data ? new SessionBytes(data.session(), chunks.split(data.bytes())) : in);
        BidiFlow<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound, NotUsed> pings =
                BidiFlow.fromFlows(withPingsAfter(upgraded), input);
        AtomicReference<HttpRequest> currentRequest = new AtomicReference<>();
        BidiFlow<HttpResponse, HttpResponse, HttpRequest, HttpRequest, NotUsed> exchanges = BidiFlow.fromFunctions(
                response -> {
                    if (response.status().equals(StatusCodes.SWITCHING_PROTOCOLS)) {
                        upgraded.complete(Done.getInstance());
                    }
                    HttpRequest request = currentRequest.get();
                    return (HttpResponse)
                            probe.withKeepAlives(request == null ? response : routes.adaptResponse(request, response));
                },
                request -> {
                    currentRequest.set(request);
                    return request;
                });
        return handler(connection.remoteAddress())
                .join(exchanges.atop(protocol).atop(pings).atop(transport).atop(probe.observer()))
                .watchTermination((running, closed) -> {
                    terminators.registerConnection(running.second(), system.executionContext());
                    CompletionStage<Done> unregistered = closed.whenCompleteAsync(
                            (_, _) -> terminators.removeConnection(running.second()), system.executionContext());
                    // A WebSocket has no idle timeout: it may be silent for hours, as when its client reads a pipe.
                    var _ = upgraded.thenRun(() -> gate.allowIdleUntil(connection.remoteAddress(), unregistered));
                    return running.first();
                })
                .join(routes.connectionFlow(connection))
                .addAttributes(delayedCancellation)
                .run(system)
                .exceptionally(_ -> Done.getInstance());
    }

    /**
     * Adds pings to the output of a connection once it is a WebSocket. Under back-pressure, this node does not read far
     * enough to see that the peer has closed the connection, so only a failed write reveals that the peer is gone. Pekko's
     * own pings stop under back-pressure. Each element is a whole frame, so a ping fits between any two elements.
     */
    private Flow<SslTlsOutbound, SslTlsOutbound, NotUsed> withPingsAfter(CompletionStage<Done> upgraded) {
        Source<SslTlsOutbound, ?> pings = Source.completionStage(upgraded)
                .flatMapConcat(_ -> Source.tick(pingInterval, pingInterval, WEBSOCKET_PING));
        return Flow.<SslTlsOutbound>create().merge(pings, /* eagerComplete= */ true);
    }

    CompletionStage<Done> streamsDrained(Duration timeout) {
        return routes.streamsDrained(timeout);
    }

    /** Lets running requests finish, and aborts them after the timeout. */
    CompletionStage<Done> terminate(Duration timeout) {
        // Pekko HTTP does not wait for connections that have become WebSockets.
        CompletableFuture<Void> webSocketsClosed =
                routes.streams.webSocketsClosed().completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
        return webSocketsClosed.thenCombine(
                FutureConverters.asJava(
                        terminators.terminate(DurationConverters.toScala(timeout), system.executionContext())),
                (_, _) -> Done.getInstance());
    }
}
