package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.json.UploadReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Answers to orders that may take long to begin. Until there is something to say, empty lines keep the connection open. */
final class DeferredResponses {
    /** Longest time until something is said. A client takes a node that says nothing for dead. */
    private static final Duration LINE_EVERY_MOST = Duration.ofSeconds(5);

    private final OpenStreams streams;
    private final Duration lineEvery;

    DeferredResponses(AdminSettings settings, OpenStreams streams) {
        this.streams = streams;
        Duration keepAlive = HttpSettings.keepAlive(settings);
        this.lineEvery = keepAlive.compareTo(LINE_EVERY_MOST) < 0 ? keepAlive : LINE_EVERY_MOST;
    }

    /**
     * The answer, if it comes soon; else one that begins with empty lines, and may end with an error.
     *
     * @param refused the answer to a failure that comes soon
     */
    CompletionStage<HttpResponse> of(CompletionStage<?> report, Function<Throwable, HttpResponse> refused) {
        return report.toCompletableFuture()
                .thenApply(told -> Responses.json(StatusCodes.ACCEPTED, told))
                .exceptionally(refused)
                .completeOnTimeout(later(report), lineEvery.toMillis(), TimeUnit.MILLISECONDS);
    }

    private HttpResponse later(CompletionStage<?> report) {
        CompletableFuture<ByteString> bytes =
                report.toCompletableFuture().thenApply(Responses::bytes).thenApply(ByteString::fromArray);
        Source<ByteString, ?> body = Source.completionStage(bytes)
                .recover(OpenStreams.failed(
                        sentence -> ByteString.fromArray(Responses.bytes(UploadReport.error(sentence)))))
                .keepAlive(lineEvery, () -> ByteString.fromString("\n"))
                .watchTermination(streams::counted);
        return HttpResponse.create()
                .withStatus(StatusCodes.ACCEPTED)
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, body));
    }
}
