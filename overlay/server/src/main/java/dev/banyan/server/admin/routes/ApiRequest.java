package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.server.access.Caller;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.request.RequestReader;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.javadsl.Sink;
import scala.Option;

/**
 * A request that matches an {@link ApiRoute}. A handler that takes this type can serve the admin port and the remote
 * port. A handler that accepts a file path on the node or a URL to fetch must take a {@link LocalRequest}, so that the
 * compiler keeps it off the remote port.
 */
abstract class ApiRequest {
    /** A smaller body is bounded by the number of connections instead of {@link PortRoutes#bodyBytes}. */
    private static final int UNRESERVED_BYTES_MAX = 64 << 10;

    private static final long DISCARDED_BYTES_MAX = 16 << 20;
    private static final Duration DISCARD_IDLE_TIMEOUT = Duration.ofMillis(500);

    final HttpRequest http;
    final ApiRoute route;
    final Map<String, String> pathVariables;
    private volatile byte[] body = {};

    ApiRequest(HttpRequest http, ApiRoute route, Map<String, String> pathVariables) {
        this.http = http;
        this.route = route;
        this.pathVariables = pathVariables;
    }

    abstract PortRoutes port();

    /** Whether the remote caller satisfies the predicate. Always true on the admin port, whose clients have no access grant. */
    abstract boolean callerSatisfies(Predicate<Caller> test);

    AdminBackend backend() {
        return port().backend;
    }

    /** Returns the decoded value of a variable in the route's path. */
    String variable(String name) {
        return Objects.requireNonNull(pathVariables.get(name), name);
    }

    /** Returns the value of the path variable <code>{name}</code>. */
    String name() {
        return variable("name");
    }

    QueryParameters query() {
        return new QueryParameters(http.getUri().query().toMultiMap());
    }

    /** If the route lists its parameters, rejects unknown and repeated ones, so that a mistake is not ignored. */
    void checkQueryParameters() {
        route.parameters.ifPresent(known -> query().requireKnownAndUnrepeated(known));
    }

    /** Buffers the body, then runs {@code next}. The size limit is the route's, or else {@link HttpSettings}'s. */
    Route readBodyThen(Supplier<Route> next) {
        long max = route.bodyBytesMax.orElse((long) port().settings.requestLimitBytes());
        long bytes = http.entity().getContentLengthOption().orElse(max);
        if (bytes > max) {
            return refuseBody(new EntityStreamSizeException(max, Option.empty()));
        }
        int reserved = bytes > UNRESERVED_BYTES_MAX ? (int) bytes : 0;
        if (!port().bodyBytes.tryAcquire(reserved)) {
            throw new RefusedException(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "the node is receiving too many large requests at once; retry later");
        }
        CompletionStage<Route> handled = CompletableFuture.completedFuture(http.entity())
                .thenCompose(entity -> entity.withSizeLimit(max)
                        .toStrict(port().settings.requestTimeout().toMillis(), Long.MAX_VALUE, port().system))
                .thenApplyAsync(
                        strict -> {
                            body = strict.getData().toArrayUnsafe();
                            return next.get();
                        },
                        port().system.executionContext())
                .whenComplete((_, _) -> port().bodyBytes.release(reserved));
        return onSuccess(handled, result -> result);
    }

    /**
     * Fails the request because its announced body is too long. First discards a body of moderate length while it keeps
     * arriving, because a client that is still writing when the connection closes gets a reset instead of the response.
     */
    Route refuseBody(RuntimeException cause) {
        boolean isOnItsWay = http.entity().getContentLengthOption().orElse(Long.MAX_VALUE) <= DISCARDED_BYTES_MAX
                && http.getHeader("Expect").isEmpty();
        if (!isOnItsWay) {
            throw cause;
        }
        CompletionStage<Boolean> discarded = http.entity()
                .withoutSizeLimit()
                .getDataBytes()
                .idleTimeout(DISCARD_IDLE_TIMEOUT)
                .completionTimeout(port().settings.requestTimeout().dividedBy(2))
                .runWith(Sink.ignore(), port().system)
                .handle((_, _) -> true);
        return onSuccess(discarded, _ -> {
            throw cause;
        });
    }

    /** Returns the body; empty if {@link #readBodyThen} was not called, as for a streamed route. */
    byte[] body() {
        return body;
    }

    <T extends Record> T body(Class<T> type) {
        return RequestReader.read(body, type);
    }

    void requireEmptyBody() {
        RequestReader.requireEmpty(body);
    }

    Optional<String> header(String name) {
        return http.getHeader(name).map(HttpHeader::value);
    }
}
