package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.AdminSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Responds to requests whose result can take long. Empty lines keep the connection open until the result is known. */
final class DeferredResponses {
    /** Clients time out on a node that sends nothing for much longer. */
    private static final Duration KEEP_ALIVE_MAX = Duration.ofSeconds(5);

    private final OpenStreams streams;
    private final Duration keepAliveInterval;

    DeferredResponses(AdminSettings settings, OpenStreams streams) {
        this.streams = streams;
        Duration keepAlive = HttpSettings.keepAlive(settings);
        this.keepAliveInterval = keepAlive.compareTo(KEEP_ALIVE_MAX) < 0 ? keepAlive : KEEP_ALIVE_MAX;
    }

    /**
     * Returns an ordinary response if the result arrives soon. Otherwise the response has status 202, starts with empty
     * lines and ends with the result or an error.
     *
     * @param errorResponse maps an early failure to a response
     */
    CompletionStage<HttpResponse> of(CompletionStage<?> report, Function<Throwable, HttpResponse> errorResponse) {
        return of(report, StatusCodes.ACCEPTED, errorResponse);
    }

    /** As above, with another status for a result that arrives soon. */
    CompletionStage<HttpResponse> of(
            CompletionStage<?> report, StatusCode status, Function<Throwable, HttpResponse> errorResponse) {
        return report.toCompletableFuture()
                .thenApply(value -> Responses.json(status, value))
                .exceptionally(errorResponse)
                .completeOnTimeout(deferred(report), keepAliveInterval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private HttpResponse deferred(CompletionStage<?> report) {
        CompletableFuture<ByteString> bytes = report.toCompletableFuture()
                .thenApply(Responses::bytes)
                .exceptionally(failure -> Responses.bytes(ErrorResponses.body(failure, OpenStreams.describe(failure))))
                .thenApply(ByteString::fromArray);
        Source<ByteString, ?> body = Source.completionStage(bytes)
                .keepAlive(keepAliveInterval, () -> ByteString.fromString("\n"))
                .watchTermination(streams::counted);
        return HttpResponse.create()
                .withStatus(StatusCodes.ACCEPTED)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, body));
    }
}
