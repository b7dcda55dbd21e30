package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.backend.TopicBackend;
import dev.banyan.server.admin.json.PostReceipt;
import dev.banyan.server.admin.json.PublishReport;
import dev.banyan.server.admin.request.BadRequestException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The routes that publish: a POST request with one message or a batch, and a WebSocket with back-pressure. */
final class PublishRoutes extends AllDirectives {
    /** Maximum number of POST requests in progress. */
    static final int REQUESTS_MAX = 256;

    /** Maximum memory of the POST requests in progress: bodies, and the objects of batches. A request may exceed it if it is the only one. */
    private static final long TOTAL_BODY_BYTES_MAX = 64L << 20;

    private static final int KEY_LENGTH_MAX = 255;
    private static final String REPLAYED_HEADER = "Idempotent-Replayed";

    /** Maximum number of receipts in one WebSocket message to the client. */
    private static final int RECEIPTS_MAX = 256;

    private final ActorSystem<?> system;
    private final AdminSettings settings;
    private final TopicBackend backend;
    private final OpenStreams streams;
    private final SharedPublishers publishers;
    private final Optional<KeyJournal> journal;
    private final IdempotencyKeys<KeyedPublication.Result> idempotencyKeys =
            new IdempotencyKeys<>(IdempotencyKeys.KEYS_MAX, System::nanoTime);
    private final SharedBudget requestBudget = new SharedBudget(REQUESTS_MAX);
    private final SharedBudget bodyByteBudget = new SharedBudget(TOTAL_BODY_BYTES_MAX);

    PublishRoutes(
            ActorSystem<?> system,
            AdminSettings settings,
            TopicBackend backend,
            OpenStreams streams,
            Optional<Path> stateDirectory) {
        this.system = system;
        this.settings = settings;
        this.backend = backend;
        this.streams = streams;
        this.publishers = new SharedPublishers(backend, system.executionContext());
        // The executor's queue needs no limit, because only requests in progress add tasks.
        this.journal = stateDirectory.map(directory -> new KeyJournal(
                directory, new SerialExecutor(ListenerThreads.POOL), System::currentTimeMillis, System::nanoTime));
    }

    /** Publishes the body of a request, and responds with the receipt. */
    Route post(LocalRequest localRequest, boolean batch) {
        HttpRequest request = localRequest.http;
        TopicAccess access = localRequest.topicAccess();
        PublishTarget target = PublishTarget.of(localRequest.variable("topic"), localRequest.query());
        access.checkPublish(target.topic(), backend);
        int max = backend.messageBytesMax();
        long bytes = request.entity().getContentLengthOption().orElse(max);
        if (bytes > max) {
            return localRequest.refuseBody(tooLarge());
        }
        return withoutRequestTimeout(() -> {
            AtomicLong reserved = new AtomicLong();
            reserveBudget(access, reserved, 1, bytes);
            CompletionStage<HttpResponse> response = CompletableFuture.completedFuture(request.entity())
                    .thenCompose(entity -> entity.withSizeLimit(max)
                            .toStrict(settings.requestTimeout().toMillis(), Long.MAX_VALUE, system))
                    .exceptionallyCompose(failure -> CompletableFuture.failedStage(
                            ErrorResponses.unwrap(failure) instanceof EntityStreamSizeException ? tooLarge() : failure))
                    .thenComposeAsync(
                            strict -> {
                                ByteString body = strict.getData();
                                List<PostedMessage> messages = batch
                                        ? PostedMessage.batch(request, body)
                                        : PostedMessage.single(request, body);
                                if (batch) {
                                    reserveBudget(
                                            access,
                                            reserved,
                                            0,
                                            body.size()
                                                    + messages.stream()
                                                            .mapToLong(PostedMessage::objectBytes)
                                                            .sum());
                                }
                                return publishOnce(request, access, target, batch, body, messages);
                            },
                            system.executionContext())
                    .whenComplete((_, _) -> releaseBudget(access, reserved.get()));
            return onSuccess(response, this::complete);
        });
    }

    /** Publishes the body, unless the request has an idempotency key under which it was already published. */
    private CompletionStage<HttpResponse> publishOnce(
            HttpRequest request,
            TopicAccess access,
            PublishTarget target,
            boolean batch,
            ByteString body,
            List<PostedMessage> messages) {
        if (messages.stream().mapToLong(PostedMessage::bytes).sum() > backend.messageBytesMax()) {
            throw tooLarge();
        }
        Function<List<PostedMessage>, CompletionStage<HttpResponse>> publish = outgoing -> publishers
                .publish(access, target, recheckMessageSizes(outgoing))
                .thenApply(outcome -> response(outcome, target));
        String key = request.getHeader("Idempotency-Key").map(HttpHeader::value).orElse(null);
        if (key == null) {
            return publish.apply(messages);
        }
        if (key.isEmpty() || key.length() > KEY_LENGTH_MAX) {
            throw new BadRequestException(
                    "an Idempotency-Key must have 1 to " + KEY_LENGTH_MAX + " characters, was " + key.length());
        }
        String headers = PostedMessage.headersOf(request).toString();
        String fingerprint = digest(List.of(target.toString(), batch, headers), body);
        String contentDigest = digest(List.of(target.options().receivers(), batch, headers), body);
        KeyedPublication.Request keyed = new KeyedPublication.Request(
                IdempotencyKeys.qualified(access, key), fingerprint, contentDigest, target, messages);
        KeyedPublication publication = new KeyedPublication(system, backend, journal, keyed, publish);
        Instant began = Instant.now();
        return idempotencyKeys
                .executeOnce(
                        access,
                        key,
                        fingerprint,
                        () -> publication
                                .run()
                                .thenApply(response -> new KeyedPublication.Result(response, began, false)),
                        KeyedPublication.Result::repeated)
                .thenCompose(publication::confirmIfTimedOut);
    }

    private static String digest(List<Object> fields, ByteString body) {
        MessageDigest digest = Sha256.create();
        digest.update(Responses.toJson(fields));
        body.getByteBuffers().forEach(digest::update);
        return Base64.getEncoder().encodeToString(digest.digest());
    }

    /** Checks the sizes again, because the idempotency header that the node adds counts towards the size of a message. */
    private List<PostedMessage> recheckMessageSizes(List<PostedMessage> messages) {
        if (messages.stream().anyMatch(message -> message.bytes() > backend.messageBytesMax())) {
            throw new RefusedException(
                    StatusCodes.CONTENT_TOO_LARGE,
                    "with the header that the Idempotency-Key adds, a message exceeds " + backend.messageBytesMax()
                            + " bytes, a quarter of banyan.live.window; split it, or send it as a file");
        }
        return messages;
    }

    static HttpResponse withReplayedHeader(HttpResponse first) {
        return first.removeHeader(REPLAYED_HEADER).addHeader(RawHeader.create(REPLAYED_HEADER, "true"));
    }

    /** The response to a request whose first {@code acknowledged} messages have succeeded, while the others may or may not arrive. */
    static HttpResponse unacknowledged(String error, int acknowledged) {
        return Responses.json(
                StatusCodes.GATEWAY_TIMEOUT,
                new TreeMap<>(Map.<String, Object>of("error", error, "acknowledged", acknowledged)));
    }

    private static HttpResponse response(PublishQueue.Outcome outcome, PublishTarget target) {
        return outcome.failure()
                .map(failure -> unacknowledged(
                        String.valueOf(failure.getMessage()), outcome.receipts().size()))
                .orElseGet(() -> Responses.json(StatusCodes.OK, PostReceipt.of(outcome.receipts(), target.copies())));
    }

    /** Counts further requests, and replaces a request's {@code reserved} bytes. */
    private synchronized void reserveBudget(TopicAccess access, AtomicLong reserved, int requests, long bytes) {
        bodyByteBudget.release(access, reserved.getAndSet(0));
        if ((requests > 0 && !requestBudget.hasRoom(access, requests)) || !bodyByteBudget.hasRoom(access, bytes)) {
            throw new RefusedException(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "nothing was published, because the limit of " + REQUESTS_MAX + " requests or "
                            + TOTAL_BODY_BYTES_MAX
                            + " bytes in progress, or this token's share of it, is reached; retry later");
        }
        requestBudget.take(access, requests);
        reserved.set(bytes);
        bodyByteBudget.take(access, bytes);
    }

    private synchronized void releaseBudget(TopicAccess access, long bytes) {
        requestBudget.release(access, 1);
        bodyByteBudget.release(access, bytes);
    }

    private RefusedException tooLarge() {
        return new RefusedException(
                StatusCodes.CONTENT_TOO_LARGE,
                "the body, or the sum of its messages with their headers, exceeds " + backend.messageBytesMax()
                        + " bytes, a quarter of banyan.live.window; split it, or send it as a file");
    }

    /** Publishes each binary message of a WebSocket until the client marks the end of its input. */
    Route publishOverSocket(LocalRequest request) {
        PublishTarget target = PublishTarget.of(request.variable("topic"), request.query());
        request.topicAccess().checkPublish(target.topic(), backend);
        Flow<byte[], Receipt, NotUsed> publisher =
                backend.publish(target.topic(), target.options(), target.requirement());
        AtomicLong published = new AtomicLong();
        Flow<Message, Message, NotUsed> flow = streams.messages(this::checkSocketMessageSize)
                .map(ByteString::toArray)
                .via(publisher)
                .map(receipt -> {
                    published.set(receipt.number());
                    return receipt;
                })
                .via(
                        target.wantsConfirmation()
                                ? receiptReports(target.copies())
                                : Flow.<Receipt>create().mapConcat(_ -> List.of()))
                .concatLazy(Source.lazySingle(() -> PublishReport.published(published.get())))
                .recover(OpenStreams.failureAsLastElement(PublishReport::error))
                .<Message>map(
                        report -> TextMessage.create(new String(Responses.toJson(report), StandardCharsets.UTF_8)))
                .watchTermination(streams::counted);
        return streams.ifBelowLimit(() -> handleWebSocketMessages(flow));
    }

    private static Flow<Receipt, PublishReport, NotUsed> receiptReports(int copies) {
        return Flow.<Receipt>create()
                .<List<Receipt>>batch(RECEIPTS_MAX, first -> new ArrayList<>(List.of(first)), (receipts, next) -> {
                    receipts.add(next);
                    return receipts;
                })
                .map(receipts -> PublishReport.receipts(receipts, copies));
    }

    private ByteString checkSocketMessageSize(ByteString bytes) {
        int max = backend.messageBytesMax();
        if (bytes.size() > max) {
            throw new BadRequestException(
                    "a message exceeds " + max + " bytes, a quarter of banyan.live.window; split it,"
                            + " raise that setting on all members, or send it as a file");
        }
        return bytes;
    }
}
