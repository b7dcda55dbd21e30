package dev.banyan.server.admin.routes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaType;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Ends the streamed response of one connection soon after its client has gone. Otherwise a departed subscriber would still
 * count in acknowledgements, and a departed responder would still get queries.
 *
 * <p>The end of the client's input does not prove a disconnect, because a client that has half-closed its connection still reads. Only
 * writing tells a close from a half-close: the first write to a closed socket causes a reset, and the next one fails. This class
 * therefore writes a few keep-alives when the input ends. Thread-safe.
 */
final class DisconnectProbe {
    /** The delay before each keep-alive. The longer delays allow for the round trip of the reset. */
    private static final List<Duration> DELAYS =
            List.of(Duration.ZERO, Duration.ofMillis(10), Duration.ofMillis(100), Duration.ofSeconds(1));

    private static final Map<MediaType, ByteString> KEEP_ALIVES = Map.of(
            Responses.NDJSON.mediaType(), Responses.LINE_END, MediaTypes.TEXT_EVENT_STREAM, EventStream.KEEP_ALIVE);

    /** Propagates a cancellation at once. By default each stage delays it, and the delays would add up to about a second. */
    private static final Attributes CANCEL_AT_ONCE =
            Attributes.apply(new Attributes.CancellationStrategy(Attributes.cancellationStrategyFailStage()));

    private final Signal inputEnded = new Signal();
    private final Signal outputEnded = new Signal();

    /** Returns the layer that observes the connection. It must be directly above the socket. */
    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> observer() {
        return BidiFlow.fromFlows(
                outputEnded.raiseOnTermination().addAttributes(CANCEL_AT_ONCE), inputEnded.raiseOnTermination());
    }

    /**
     * Makes a streamed response write keep-alives when the connection's input ends, and complete when its output ends.
     * A response whose format has no keep-alives is returned unchanged.
     */
    HttpResponse withKeepAlives(HttpResponse response) {
        ResponseEntity entity = response.entity();
        ByteString keepAlive =
                entity.isChunked() ? KEEP_ALIVES.get(entity.getContentType().mediaType()) : null;
        if (keepAlive == null) {
            return response;
        }
        Source<ByteString, NotUsed> keepAlives = inputEnded
                .whenRaised()
                .mapConcat(_ -> DELAYS)
                .flatMapConcat(delay -> Source.single(keepAlive).initialDelay(delay))
                .concat(Source.never());
        Source<ByteString, ?> body = entity.getDataBytes()
                .merge(keepAlives, true)
                .merge(outputEnded.whenRaised().mapConcat(_ -> List.<ByteString>of()), true)
                .addAttributes(CANCEL_AT_ONCE);
        return response.withEntity(HttpEntities.create(entity.getContentType(), body));
    }

    /** Signals the end of one direction of the connection. */
    private static final class Signal {
        /** Replaced for each response, because a shared future would retain all earlier responses of the connection. */
        private CompletableFuture<Done> raised = new CompletableFuture<>();

        Flow<ByteString, ByteString, NotUsed> raiseOnTermination() {
            return Flow.<ByteString>create().watchTermination((notUsed, end) -> {
                var _ = end.whenCompleteAsync((_, _) -> raise(), Runnable::run);
                return notUsed;
            });
        }

        private synchronized void raise() {
            raised.complete(Done.getInstance());
        }

        /** Returns a source that emits when this direction ends. Sources from earlier calls no longer emit. */
        synchronized Source<Done, NotUsed> whenRaised() {
            if (!raised.isDone()) {
                raised = new CompletableFuture<>();
            }
            return Source.completionStage(raised);
        }
    }
}
