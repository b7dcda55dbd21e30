package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.topic.store.DurableTopics;
import dev.banyan.server.admin.backend.TopicBackend;
import dev.banyan.server.admin.json.PostReceipt;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Publishes the messages of one request that has an idempotency key, without duplicating an earlier attempt. On a durable topic,
 * each message carries a hash of the key, and the stores (the nodes that record the topic) decide which node may publish. The key is
 * also written to the {@link KeyJournal}. After a restart, a repeated request is answered with the journal's receipt,
 * or from a replay that shows what was published.
 */
final class KeyedPublication {
    /** The value of this header is {@link #keyAndContentHash}, a dot, and the index of the message in its request. */
    static final String KEY_HEADER_NAME = DurableTopics.KEY_HEADER;

    private static final int HASH_BYTES = 16;

    /**
     * A replay starts this long before the first request, in case the clock has stepped back. Shorter than {@link
     * IdempotencyKeys#RETENTION}, so that the replay does not reach expired uses of the key.
     */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    /**
     * A keyed request.
     *
     * @param key the idempotency key, prefixed with the namespace of the client's token
     * @param fingerprint a digest of the whole request
     * @param contentDigest a digest of the messages and recipients only, so that a retry may change its timeout
     */
    record Request(
            String key, String fingerprint, String contentDigest, PublishTarget target, List<PostedMessage> messages) {}

    /** The response to the first request with a key, as given to that request or to a repetition. */
    record Result(HttpResponse response, Instant began, boolean isRepeated) {
        Result repeated() {
            return new Result(PublishRoutes.withReplayedHeader(response), began, true);
        }
    }

    private final ActorSystem<?> system;
    private final TopicBackend backend;
    private final Optional<KeyJournal> journal;
    private final Request request;
    private final PublishTarget target;
    private final String journalKey;

    /**
     * The hash that the messages carry. It covers the content too, because clients of other nodes might use the same
     * key for different messages.
     */
    private final String keyAndContentHash;

    private final Function<List<PostedMessage>, CompletionStage<HttpResponse>> publish;

    /**
     * Prepares a request.
     *
     * @param journal empty without a state directory
     * @param publish publishes the messages; its stage fails only if none was published
     */
    KeyedPublication(
            ActorSystem<?> system,
            TopicBackend backend,
            Optional<KeyJournal> journal,
            Request request,
            Function<List<PostedMessage>, CompletionStage<HttpResponse>> publish) {
        this.system = system;
        this.backend = backend;
        this.journal = journal;
        this.request = request;
        this.target = request.target();
        this.publish = publish;
        this.journalKey = hash(request.key());
        this.keyAndContentHash = hash(request.key() + "\n" + request.contentDigest());
    }

    private static String hash(String text) {
        byte[] digest = Sha256.create().digest(text.getBytes(StandardCharsets.UTF_8));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest, HASH_BYTES));
    }

    /** Executes a request whose key is not in {@link IdempotencyKeys}. Fails only if this request has published nothing. */
    CompletionStage<HttpResponse> run() {
        return journal.map(keyJournal -> keyJournal.findFromEarlierRun(journalKey))
                .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()))
                .thenComposeAsync(
                        entry -> entry.map(this::handleRepetitionAfterRestart).orElseGet(this::publishWithNewKey),
                        system.executionContext());
    }

    /**
     * If the first request timed out but its messages are now found to be stored, answers a repetition with success, so
     * that the client does not publish them again. Otherwise, returns the first response.
     */
    CompletionStage<HttpResponse> confirmIfTimedOut(Result first) {
        if (!first.isRepeated()
                || !first.response().status().equals(StatusCodes.GATEWAY_TIMEOUT)
                || target.durableCopies() == 0
                || target.awaitsMembers()
                || !target.options().receivers().isEmpty()) {
            return CompletableFuture.completedStage(first.response());
        }
        return findPublished(first.began().minus(CLOCK_MARGIN))
                .thenCompose(found -> found.size() < request.messages().size()
                        ? CompletableFuture.completedStage(first.response())
                        : awaitStoredCopies(found).thenCompose(all -> markedAsRepetition(response(all))))
                .exceptionally(_ -> first.response());
    }

    private CompletionStage<HttpResponse> publishWithNewKey() {
        return target.copies() > 0
                ? claimAndPublish()
                : backend.stores()
                        .isStored(target.topic())
                        .thenComposeAsync(
                                stored -> stored ? claimAndPublish() : publish.apply(request.messages()),
                                system.executionContext());
    }

    /** Claims the key at the stores and publishes, unless some node has already published under the key. */
    private CompletionStage<HttpResponse> claimAndPublish() {
        CompletableFuture<Boolean> claimEnded = new CompletableFuture<>();
        return respondFromEarlierOrElse(
                        backend.stores()
                                .claim(
                                        target.topic(),
                                        keyAndContentHash,
                                        request.messages().size(),
                                        timeout(),
                                        claimEnded),
                        this::publishJournalled)
                .whenComplete((_, _) -> claimEnded.complete(true));
    }

    private CompletionStage<HttpResponse> respondFromEarlierOrElse(
            CompletionStage<List<Receipt>> earlier, Supplier<CompletionStage<HttpResponse>> otherwise) {
        return earlier.thenCompose(
                        found -> found.isEmpty() ? CompletableFuture.completedStage(found) : awaitStoredCopies(found))
                .exceptionally(failure -> {
                    throw unconfirmedError(ErrorResponses.unwrap(failure));
                })
                .thenComposeAsync(
                        found -> found.isEmpty() ? otherwise.get() : markedAsRepetition(response(found)),
                        system.executionContext());
    }

    private CompletionStage<HttpResponse> publishJournalled() {
        List<PostedMessage> tagged = IntStream.range(0, request.messages().size())
                .mapToObj(index -> request.messages()
                        .get(index)
                        .withReservedHeader(KEY_HEADER_NAME, keyAndContentHash + "." + index))
                .toList();
        if (journal.isEmpty()) {
            return publish.apply(tagged);
        }
        KeyJournal keyJournal = journal.get();
        return keyJournal
                .begin(journalKey, request.fingerprint())
                .thenComposeAsync(_ -> publish.apply(tagged), system.executionContext())
                .whenComplete((response, failure) -> keyJournal.end(
                        journalKey,
                        failure == null ? KeyJournal.State.ENDED : KeyJournal.State.ABANDONED,
                        failure == null
                                        && response.status().isSuccess()
                                        && response.entity() instanceof HttpEntity.Strict body
                                ? body.getData().utf8String()
                                : null));
    }

    private CompletionStage<HttpResponse> handleRepetitionAfterRestart(KeyJournal.Entry entry) {
        if (!entry.fingerprint().equals(request.fingerprint())) {
            throw IdempotencyKeys.keyReusedError();
        }
        // Messages with selected recipients cannot be looked up, because a replay on this node skips those for other
        // members.
        boolean isSelective = !target.options().receivers().isEmpty();
        String receipt = entry.receipt();
        // If no confirmation was requested, the message may have been lost in the restart despite its receipt. Such a
        // receipt is used only if the message cannot be looked up.
        if (receipt != null && (target.wantsConfirmation() || isSelective)) {
            return markedAsRepetition(Responses.of(
                    StatusCodes.OK, ContentTypes.APPLICATION_JSON, receipt.getBytes(StandardCharsets.UTF_8)));
        }
        if (isSelective) {
            return markedAsRepetition(PublishRoutes.unacknowledged(
                    "the node restarted before the first request with this key was acknowledged", 0));
        }
        return respondFromEarlierOrElse(
                findPublished(Instant.ofEpochMilli(entry.beganMillis()).minus(CLOCK_MARGIN)), this::claimAndPublish);
    }

    /** Replays the topic, and returns receipts for the messages that the first request with this key has published, in order. */
    private CompletionStage<List<Receipt>> findPublished(Instant since) {
        return backend.subscribe(target.topic(), ListenOptions.since(since))
                .concatLazy(Source.lazySingle(() -> {
                    throw new IllegalStateException("the node is leaving its group");
                }))
                .takeWhile(delivery -> !delivery.marksEndOfReplay())
                .mapConcat(delivery -> receiptOf(delivery).stream().toList())
                .take(request.messages().size())
                .completionTimeout(timeout())
                .runWith(Sink.seq(), system);
    }

    /** Only this node's messages count, because all receipts must have the same publisher. {@link #claimAndPublish} finds those of other nodes. */
    private Optional<Receipt> receiptOf(Delivery<byte[]> delivery) {
        return delivery instanceof Delivery.Message<byte[]> message
                        && message.publisher().node().equals(backend.nodeName())
                        && message.headers().text(KEY_HEADER_NAME).orElse("").startsWith(keyAndContentHash + ".")
                ? Optional.of(new Receipt(
                        target.topic(), message.publisher(), message.number(), Ack.SENT, 0, List.of(), false))
                : Optional.empty();
    }

    /** Waits until enough stores have synced the messages, because a replay does not show how many have. */
    private CompletionStage<List<Receipt>> awaitStoredCopies(List<Receipt> found) {
        return target.durableCopies() == 0
                ? CompletableFuture.completedStage(found)
                : backend.stores()
                        .awaitStored(found.getFirst(), found.getLast().number(), target.durableCopies(), timeout())
                        .thenApply(_ -> found);
    }

    private HttpResponse response(List<Receipt> found) {
        Receipt first = found.getFirst();
        String summary = "the first request with this key published " + found.size() + " of "
                + request.messages().size() + " messages, from number " + first.number() + " of " + first.publisher();
        if (target.awaitsMembers()) {
            return PublishRoutes.unacknowledged(summary + "; it is unknown which members received them", 0);
        }
        return found.size() == request.messages().size()
                ? Responses.json(StatusCodes.OK, PostReceipt.of(found, target.durableCopies()))
                : PublishRoutes.unacknowledged(summary, found.size());
    }

    private RefusedException unconfirmedError(Throwable cause) {
        return new RefusedException(
                StatusCodes.SERVICE_UNAVAILABLE,
                "this request has published nothing, because the stores cannot confirm whether its Idempotency-Key has taken effect: "
                        + (cause instanceof TimeoutException
                                ? "their replay has not ended in time"
                                : cause.getMessage())
                        + "; check 'banyan topic list', and retry with the same key, or with none if a duplicate is acceptable");
    }

    private Duration timeout() {
        return target.options().timeout().orElse(backend.topicSettings().receiptTimeout());
    }

    private static CompletionStage<HttpResponse> markedAsRepetition(HttpResponse response) {
        return CompletableFuture.completedStage(PublishRoutes.withReplayedHeader(response));
    }
}
