package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.engine.live.MessageFormat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Feeds batches of messages to one publisher, in order and without overflowing its buffer. {@link PublishRoutes} bounds
 * the number of waiting batches. Thread-safe.
 */
final class PublishQueue {
    /**
     * The result of a batch whose publication has begun.
     *
     * @param receipts the receipts of the messages before the first that failed
     * @param failure if present, the remaining messages may or may not be delivered
     */
    record Outcome(List<Receipt> receipts, Optional<Throwable> failure) {}

    private static final class Batch {
        final TopicAccess access;
        final List<PostedMessage> messages;
        final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

        Batch(TopicAccess access, List<PostedMessage> messages) {
            this.access = access;
            this.messages = messages;
        }
    }

    private final Function<PostedMessage, CompletionStage<Receipt>> publisher;
    private final int bufferBytes;
    private final int overheadBytes;
    private final Executor callbackExecutor;
    private final Queue<Batch> waiting = new ArrayDeque<>();
    private long unacknowledgedBytes;

    /**
     * Creates an empty queue.
     *
     * @param overheadBytes the maximum number of bytes that the publisher adds to a message
     * @param callbackExecutor must not run a task on the calling thread
     */
    PublishQueue(
            Function<PostedMessage, CompletionStage<Receipt>> publisher,
            int bufferBytes,
            int overheadBytes,
            Executor callbackExecutor) {
        this.publisher = publisher;
        this.bufferBytes = bufferBytes;
        this.overheadBytes = overheadBytes;
        this.callbackExecutor = callbackExecutor;
    }

    /** Publishes one or more messages with consecutive numbers. The stage fails only if none of them was published. */
    synchronized CompletionStage<Outcome> add(TopicAccess access, List<PostedMessage> messages) {
        Batch batch = new Batch(access, messages);
        waiting.add(batch);
        publishWhileRoom();
        return batch.outcome;
    }

    private void publishWhileRoom() {
        while (!waiting.isEmpty()) {
            Batch batch = waiting.element();
            Optional<RefusedException> refusal = batch.access.revocationError();
            if (refusal.isPresent() && batch.receipts.isEmpty()) {
                waiting.remove();
                callbackExecutor.execute(() -> batch.outcome.completeExceptionally(refusal.get()));
                continue;
            }
            PostedMessage message = batch.messages.get(batch.receipts.size());
            int bytes = MessageFormat.HEADER_BYTES + message.bytes() + overheadBytes;
            if (unacknowledgedBytes > 0 && unacknowledgedBytes + bytes > bufferBytes) {
                return;
            }
            unacknowledgedBytes += bytes;
            CompletableFuture<Receipt> receipt = publisher.apply(message).toCompletableFuture();
            batch.receipts.add(receipt);
            if (batch.receipts.size() == batch.messages.size() || receipt.isCompletedExceptionally()) {
                completeAfterReceipts(waiting.remove(), Optional.empty());
            }
            var _ = receipt.whenCompleteAsync((_, failure) -> onReceiptOrFailure(bytes, failure), callbackExecutor);
        }
    }

    /** Frees the message's buffer space. A failure fails all waiting batches, so they do not time out one by one. */
    private synchronized void onReceiptOrFailure(int bytes, @Nullable Throwable failure) {
        unacknowledgedBytes -= bytes;
        while (failure != null && !waiting.isEmpty()) {
            Batch batch = waiting.remove();
            if (batch.receipts.isEmpty()) {
                OverlayException refusal =
                        new OverlayException("nothing was published, because an earlier request failed: "
                                + ErrorResponses.unwrap(failure).getMessage());
                callbackExecutor.execute(() -> batch.outcome.completeExceptionally(refusal));
            } else {
                completeAfterReceipts(batch, Optional.of(failure));
            }
        }
        publishWhileRoom();
    }

    private void completeAfterReceipts(Batch batch, Optional<Throwable> abortCause) {
        var _ = CompletableFuture.allOf(batch.receipts.toArray(CompletableFuture<?>[]::new))
                .whenCompleteAsync(
                        (_, failure) -> batch.outcome.complete(new Outcome(
                                batch.receipts.stream()
                                        .takeWhile(receipt -> !receipt.isCompletedExceptionally())
                                        .map(CompletableFuture::join)
                                        .toList(),
                                Optional.ofNullable(failure)
                                        .or(() -> abortCause)
                                        .map(ErrorResponses::unwrap))),
                        callbackExecutor);
    }
}
