package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;

import dev.banyan.server.admin.AdminSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Responds to requests whose result can take long. Empty lines keep the connection open until the result is known. */
final class DeferredResponses {
    /** The longest keep-alive interval. Clients time out if the node is silent for much longer. */
    private static final Duration KEEP_ALIVE_MAX = Duration.ofSeconds(5);

    private final OpenStreams streams;
    private final Duration keepAliveInterval;

    DeferredResponses(AdminSettings settings, OpenStreams streams) {
        this.streams = streams;
        Duration keepAlive = HttpSettings.keepAlive(settings);
        this.keepAliveInterval = keepAlive.compareTo(KEEP_ALIVE_MAX) < 0 ? keepAlive : KEEP_ALIVE_MAX;
    }

    /** Starts work unless too many streams are open. Responds like {@link #responseFor}, without request timeout. */
    Route start(Supplier<CompletionStage<?>> work, StatusCode status, Function<Throwable, HttpResponse> errorResponse) {
        return streams.ifBelowLimit(
                () -> withoutRequestTimeout(() -> completeWithFuture(responseFor(work.get(), status, errorResponse))));
    }

    /** Starts a command, whose response has status 202. */
    Route start(Supplier<CompletionStage<?>> command) {
        return start(command, StatusCodes.ACCEPTED, ErrorResponses::ofFailure);
    }

    /**
     * Returns an ordinary response if the result arrives within one keep-alive interval. Otherwise the response has
     * status 202, starts with empty lines and ends with the result or an error.
     *
     * @param status the status of the response if the result arrives within the interval
     * @param errorResponse maps a failure within the interval to a response
     */
    CompletionStage<HttpResponse> responseFor(
            CompletionStage<?> result, StatusCode status, Function<Throwable, HttpResponse> errorResponse) {
        return result.toCompletableFuture()
                .thenApply(value -> Responses.json(status, value))
                .exceptionally(errorResponse)
                .completeOnTimeout(keepAliveResponse(result), keepAliveInterval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private HttpResponse keepAliveResponse(CompletionStage<?> result) {
        CompletableFuture<ByteString> bytes = result.toCompletableFuture()
                .thenApply(Responses::toJson)
                .exceptionally(failure ->
                        Responses.toJson(ErrorResponses.body(failure, OpenStreams.messageForClient(failure))))
                .thenApply(ByteString::fromArray);
        Source<ByteString, ?> body = Source.completionStage(bytes)
                .keepAlive(keepAliveInterval, () -> ByteString.fromString("\n"))
                .watchTermination(streams::counted);
        return HttpResponse.create()
                .withStatus(StatusCodes.ACCEPTED)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, body));
    }
}
