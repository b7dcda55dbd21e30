package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.admin.AdminSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.ws.BinaryMessage;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;

/** The connections of the admin interface that last: how many there may be, and what comes over those that are WebSockets. */
final class OpenStreams extends AllDirectives {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final String END = "{\"end\":true}";

    private final ActorSystem<?> system;
    private final Materializer materializer;
    private final Duration partsWithin;
    private final int limit;
    private final AtomicInteger open = new AtomicInteger();
    /** Of each WebSocket: done when nothing more comes from there. */
    private final Set<CompletableFuture<Done>> listening = ConcurrentHashMap.newKeySet();

    OpenStreams(ActorSystem<?> system, AdminSettings settings) {
        this.system = system;
        this.materializer = Materializer.matFromSystem(system);
        this.partsWithin = settings.requestTimeout();
        this.limit = settings.streamLimit();
    }

    /** Answers with the stream, or with a refusal where there are too many. */
    Route ifRoom(Supplier<Route> stream) {
        return open.get() < limit
                ? stream.get()
                : complete(Responses.error(
                        StatusCodes.SERVICE_UNAVAILABLE,
                        "the node has " + limit
                                + " subscriptions, publishers and files coming in over its admin interface, and takes no more; end"
                                + " one of them, or raise banyan.admin.stream-limit"));
    }

    /** For {@code watchTermination}: the stream counts as long as it runs. */
    <T> T counted(T materialized, CompletionStage<Done> end) {
        open.incrementAndGet();
        end.whenComplete((done, failure) -> open.decrementAndGet());
        return materialized;
    }

    /**
     * The binary messages of a WebSocket until a text says that no more comes, or the connection ends.
     *
     * @param checked applied to each message while its parts come; throws if that is too much
     */
    Flow<Message, ByteString, NotUsed> messages(UnaryOperator<ByteString> checked) {
        return heard().map(Optional::of).via(values(checked));
    }

    /** The same for what is worth something only as a whole: fails where the connection ends before that text. */
    Flow<Message, ByteString, NotUsed> wholeMessages(UnaryOperator<ByteString> checked) {
        return heard().map(Optional::of)
                .concat(Source.single(Optional.<Message>empty()))
                .via(values(checked));
    }

    private Flow<Message, Message, NotUsed> heard() {
        return Flow.<Message>create()
                .watchTermination(this::listening)
                .via(new WebSocketDrain(materializer, partsWithin));
    }

    private Flow<Optional<Message>, ByteString, NotUsed> values(UnaryOperator<ByteString> checked) {
        return Flow.<Optional<Message>>create()
                .mapAsync(1, message -> value(message, checked))
                .takeWhile(Optional::isPresent)
                .map(Optional::get);
    }

    private <T> T listening(T materialized, CompletionStage<Done> end) {
        CompletableFuture<Done> heardOut = end.toCompletableFuture();
        listening.add(heardOut);
        heardOut.whenComplete((done, failure) -> listening.remove(heardOut));
        return materialized;
    }

    /** Done when everybody who speaks over a WebSocket now has closed it, and so has read what it wants to. */
    CompletableFuture<Void> speakersGone() {
        return CompletableFuture.allOf(listening.toArray(CompletableFuture[]::new))
                .exceptionally(brokenOff -> null);
    }

    /**
     * The bytes of a message; empty: no more comes.
     *
     * @param next empty where the connection has ended
     */
    private CompletionStage<Optional<ByteString>> value(Optional<Message> next, UnaryOperator<ByteString> checked) {
        Message message = next.orElseThrow(() ->
                new BadRequestException("the connection ended before the text " + END + ", so something is missing"));
        if (message.isText()) {
            TextMessage text = message.asTextMessage();
            if (text.isStrict() && text.getStrictText().equals(END)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            WebSocketDrain.drop(message, materializer);
            throw new BadRequestException("messages are binary; the only text is " + END + ", behind the last of them");
        }
        BinaryMessage binary = message.asBinaryMessage();
        if (binary.isStrict()) {
            return CompletableFuture.completedFuture(Optional.of(checked.apply(binary.getStrictData())));
        }
        return binary.getStreamedData()
                .completionTimeout(partsWithin)
                .runFold(ByteString.emptyByteString(), (parts, more) -> checked.apply(parts.concat(more)), system)
                .thenApply(Optional::of);
    }

    /** For {@code recover}: what a failure is to whoever uses the stream. */
    static <T> PartialFunction<Throwable, T> failed(Function<String, T> report) {
        return new PFBuilder<Throwable, T>()
                .matchAny(failure -> report.apply(sentence(failure)))
                .build();
    }

    private static String sentence(Throwable failure) {
        Throwable cause = ErrorResponses.cause(failure);
        if (cause instanceof OverlayException || cause instanceof BadRequestException) {
            return String.valueOf(cause.getMessage());
        }
        LOG.warn("a stream of the admin interface failed", cause);
        return "the node failed to go on; its log says why";
    }
}
