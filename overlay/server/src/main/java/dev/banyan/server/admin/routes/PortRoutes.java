package dev.banyan.server.admin.routes;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/** The routes behind an {@link AdminServer}. */
interface PortRoutes {
    /** Returns the complete route, which turns all rejections and exceptions into responses. */
    Route sealed();

    /** Adapts a response to its client. It also gets those that the server creates while it stops. */
    default HttpResponse finished(HttpRequest request, HttpResponse response) {
        return response;
    }

    /** Returns the bytes of a new connection, through which the routes may abort it. */
    default Flow<ByteString, ByteString, NotUsed> supervised(Tcp.IncomingConnection connection) {
        return connection.flow();
    }

    /** As {@link OpenStreams#webSocketsClosed}. */
    CompletableFuture<Void> webSocketsClosed();

    /** See {@link OpenStreams#drained}. */
    CompletableFuture<Done> streamsDrained(Duration timeout);
}
