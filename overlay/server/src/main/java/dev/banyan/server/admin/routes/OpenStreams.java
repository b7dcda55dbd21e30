package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.UnauthenticatedException;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.console.SessionKey;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.BadRequestException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.ws.BinaryMessage;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;

/** Counts and limits one group of streams, which are long-lived requests. Also reads uploads and WebSocket messages. */
final class OpenStreams extends AllDirectives {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    private static final String END_MARKER = "{\"end\":true}";

    /** Maximum size of one message of an upload; several may be buffered while the disk is busy. */
    private static final int UPLOAD_MESSAGE_BYTES_MAX = 1 << 20;

    /** The time allowed for the last bytes of an ended stream to reach its socket. */
    private static final Duration FLUSH_TIME = Duration.ofMillis(250);

    private final ActorSystem<?> system;
    private final Materializer materializer;
    private final Duration messageTimeout;
    private final int limit;
    private final String refusalSuffix;
    private final AtomicInteger openCount = new AtomicInteger();

    /** When a stream was last requested or ended. */
    private volatile long lastChangeNanos = System.nanoTime() - FLUSH_TIME.toNanos();

    /** Each future completes when a WebSocket's input ends. */
    private final Map<Object, CompletableFuture<Done>> openWebSockets = new ConcurrentHashMap<>();

    OpenStreams(ActorSystem<?> system, AdminSettings settings) {
        this(
                system,
                settings,
                settings.streamLimit(),
                "streams (subscriptions, publishers, uploads and downloads) is reached; close one, or raise banyan.admin.stream-limit");
    }

    /** Creates an instance with its own limit. The error message at that limit ends with {@code refusalSuffix}. */
    OpenStreams(ActorSystem<?> system, AdminSettings settings, int limit, String refusalSuffix) {
        this.system = system;
        this.materializer = Materializer.matFromSystem(system);
        this.messageTimeout = settings.requestTimeout();
        this.limit = limit;
        this.refusalSuffix = refusalSuffix;
    }

    /** Returns the route that {@code stream} supplies, or responds with status 503 if the limit is reached. */
    Route ifBelowLimit(Supplier<Route> stream) {
        lastChangeNanos = System.nanoTime();
        return openCount.get() < limit
                ? stream.get()
                : complete(Responses.error(
                                StatusCodes.SERVICE_UNAVAILABLE,
                                "the limit of " + limit + " concurrent " + refusalSuffix)
                        .addHeader(Connection.create("close")));
    }

    int openCount() {
        return openCount.get();
    }

    /** For {@code watchTermination}: counts the stream while it runs. */
    <T> T counted(T materialized, CompletionStage<Done> end) {
        openCount.incrementAndGet();
        end.whenCompleteAsync(
                (_, _) -> {
                    lastChangeNanos = System.nanoTime();
                    openCount.decrementAndGet();
                },
                Runnable::run);
        return materialized;
    }

    /**
     * Emits the binary messages of a WebSocket until the end marker arrives or the connection closes.
     *
     * @param sizeCheck applied to the bytes received so far of each message; throws if they are too many
     */
    Flow<Message, ByteString, NotUsed> messages(UnaryOperator<ByteString> sizeCheck) {
        return trackedWebSocketInput().map(Optional::of).via(payloadsUntilEndMarker(sizeCheck));
    }

    /** Passes the body through {@code upload}, and responds with the result. There is no time or size limit. */
    Route bodyUpload(Flow<ByteString, ?, NotUsed> upload, StatusCode success) {
        return ifBelowLimit(() ->
                withoutRequestTimeout(() -> extractRequestEntity(entity -> completeWithFuture(entity.withoutSizeLimit()
                        .getDataBytes()
                        .mapError(Throwable.class, _ -> new OverlayException("the upload has broken off"))
                        .via(upload.<Object>map(result -> result))
                        .watchTermination(this::counted)
                        .runWith(Sink.head(), materializer)
                        .thenApplyAsync(result -> Responses.json(success, result), system.executionContext())
                        .exceptionally(ErrorResponses::ofFailure)))));
    }

    /**
     * Upgrades to a WebSocket, passes its binary messages through {@code upload}, and reports the result or the failure. The upload fails if the
     * connection closes before the end marker.
     */
    Route socketUpload(Flow<ByteString, Object, NotUsed> upload) {
        Flow<Message, Message, NotUsed> flow = trackedWebSocketInput()
                .map(Optional::of)
                .concat(Source.single(Optional.<Message>empty()))
                .via(payloadsUntilEndMarker(OpenStreams::checkUploadMessageSize))
                .via(upload)
                .recover(OpenStreams.<Object>failureAsLastElement(UploadReport::error))
                .<Message>map(
                        report -> TextMessage.create(new String(Responses.toJson(report), StandardCharsets.UTF_8)))
                .watchTermination(this::counted);
        return ifBelowLimit(() -> extractOfferedWsProtocols(offered -> offered.contains(SessionKey.PROTOCOL)
                ? handleWebSocketMessagesForProtocol(flow, SessionKey.PROTOCOL)
                : handleWebSocketMessages(flow)));
    }

    private static ByteString checkUploadMessageSize(ByteString payload) {
        if (payload.size() > UPLOAD_MESSAGE_BYTES_MAX) {
            throw new BadRequestException("a message exceeds " + UPLOAD_MESSAGE_BYTES_MAX
                    + " bytes; split the content into smaller messages");
        }
        return payload;
    }

    private Flow<Message, Message, NotUsed> trackedWebSocketInput() {
        return Flow.<Message>create()
                .watchTermination(this::trackWebSocket)
                .via(new WebSocketDrain(materializer, messageTimeout));
    }

    private Flow<Optional<Message>, ByteString, NotUsed> payloadsUntilEndMarker(UnaryOperator<ByteString> sizeCheck) {
        return Flow.<Optional<Message>>create()
                .mapAsync(1, message -> payloadOf(message, sizeCheck))
                .takeWhile(Optional::isPresent)
                .map(Optional::get);
    }

    private <T> T trackWebSocket(T materialized, CompletionStage<Done> end) {
        CompletableFuture<Done> closed = end.toCompletableFuture();
        Object key = new Object();
        openWebSockets.put(key, closed);
        end.whenCompleteAsync((_, _) -> openWebSockets.remove(key), Runnable::run);
        return materialized;
    }

    /** Completes when no stream is open and the last one has had time to flush, or soon after the timeout. */
    CompletableFuture<Done> drained(Duration timeout) {
        boolean isQuiet = openCount.get() == 0 && System.nanoTime() - lastChangeNanos >= FLUSH_TIME.toNanos();
        if (isQuiet || !timeout.isPositive()) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        return new CompletableFuture<Done>()
                .completeOnTimeout(Done.getInstance(), FLUSH_TIME.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(_ -> drained(timeout.minus(FLUSH_TIME)));
    }

    /** Completes when the input of every currently open WebSocket has ended. */
    CompletableFuture<Void> webSocketsClosed() {
        return CompletableFuture.allOf(openWebSockets.values().toArray(CompletableFuture[]::new))
                .exceptionally(_ -> null);
    }

    /**
     * Returns the bytes of a message, or empty for the end marker.
     *
     * @param next empty if the connection has closed
     */
    private CompletionStage<Optional<ByteString>> payloadOf(
            Optional<Message> next, UnaryOperator<ByteString> sizeCheck) {
        Message message = next.orElseThrow(() -> new BadRequestException(
                "the upload is incomplete: the connection closed before the text message " + END_MARKER));
        if (message.isText()) {
            TextMessage text = message.asTextMessage();
            if (text.isStrict() && text.getStrictText().equals(END_MARKER)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            WebSocketDrain.drop(message, materializer);
            throw new BadRequestException(
                    "unexpected text message; send binary messages, followed by the text " + END_MARKER);
        }
        BinaryMessage binary = message.asBinaryMessage();
        if (binary.isStrict()) {
            return CompletableFuture.completedFuture(Optional.of(sizeCheck.apply(binary.getStrictData())));
        }
        return binary.getStreamedData()
                .completionTimeout(messageTimeout)
                .runFold(
                        ByteString.emptyByteString(),
                        (received, more) -> sizeCheck.apply(received.concat(more)),
                        system)
                .thenApplyAsync(Optional::of, Runnable::run);
    }

    /** For {@code recover}: turns a failure into the last element of a stream. */
    static <T> PartialFunction<Throwable, T> failureAsLastElement(Function<String, T> report) {
        return new PFBuilder<Throwable, T>()
                .matchAny(failure -> report.apply(messageForClient(failure)))
                .build();
    }

    /** Describes a failure to the client. An unexpected failure is logged, and gets only a generic message. */
    static String messageForClient(Throwable failure) {
        Throwable cause = ErrorResponses.unwrap(failure);
        if (cause instanceof OverlayException
                || cause instanceof BadRequestException
                || cause instanceof ForbiddenException
                || cause instanceof UnauthenticatedException) {
            return String.valueOf(cause.getMessage());
        }
        if (ErrorResponses.isShutdown(cause)) {
            return ErrorResponses.STOPPING;
        }
        LOG.warn("an admin API stream failed", cause);
        return "the stream failed; see the node's log";
    }
}
