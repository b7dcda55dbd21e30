package dev.banyan.server.admin.routes;

import dev.banyan.overlay.net.admission.PortGate;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.backend.AdminBackend;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/** Serves the {@link RouteTable} on one port of an {@link AdminServer}, and holds the state that its handlers share. */
abstract class PortRoutes extends AllDirectives {
    final ActorSystem<?> system;
    final AdminSettings settings;
    final AdminBackend backend;
    final PortGate gate;
    final OpenStreams streams;
    final DeferredResponses deferredResponses;

    /** The memory for large bodies that are being received or parsed. It has room for the largest. */
    final Semaphore bodyBytes = new Semaphore((int) StorageRoutes.PIN_REQUEST_BYTES_MAX);

    PortRoutes(
            ActorSystem<?> system, AdminSettings settings, AdminBackend backend, PortGate gate, OpenStreams streams) {
        this.system = system;
        this.settings = settings;
        this.backend = backend;
        this.gate = gate;
        this.streams = streams;
        this.deferredResponses = new DeferredResponses(settings, streams);
    }

    /** Returns the complete route, which turns all rejections and exceptions into responses. */
    abstract Route sealedRoute();

    /** Adapts a response to its client, for example with CORS headers. Also called for the responses that the server creates while it stops. */
    HttpResponse adaptResponse(HttpRequest request, HttpResponse response) {
        return response;
    }

    /** Returns the byte flow of a new connection. A subclass may wrap the flow, so that it can abort the connection. */
    Flow<ByteString, ByteString, NotUsed> connectionFlow(Tcp.IncomingConnection connection) {
        return connection.flow();
    }

    /** Completes when no stream is open, or soon after the timeout; see {@link OpenStreams#drained}. */
    CompletableFuture<Done> streamsDrained(Duration timeout) {
        return streams.drained(timeout);
    }

    static Optional<InetSocketAddress> peer(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(remote -> remote.getAddress().map(host -> new InetSocketAddress(host, remote.getPort())));
    }
}
