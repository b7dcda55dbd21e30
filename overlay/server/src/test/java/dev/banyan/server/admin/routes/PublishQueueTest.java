package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class PublishQueueTest {
    private static final PostedMessage MESSAGE = new PostedMessage(ByteString.fromString("m"), Headers.NONE);

    private final List<CompletableFuture<Receipt>> published = new ArrayList<>();
    private final Queue<Runnable> callbacks = new ArrayDeque<>();
    private final PublishQueue queue = new PublishQueue(
            message -> {
                published.add(new CompletableFuture<>());
                return published.get(published.size() - 1);
            },
            MESSAGE.bytes(),
            0,
            callbacks::add);

    private void runCallbacks() {
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
        }
    }

    @Test
    void aFailureEndsItsBatchAndLeavesTheWaitingOnesUnpublished() {
        CompletionStage<PublishQueue.Outcome> begun = queue.add(TopicAccess.ADMIN, List.of(MESSAGE, MESSAGE, MESSAGE));
        CompletionStage<PublishQueue.Outcome> waiting = queue.add(TopicAccess.ADMIN, List.of(MESSAGE));
        assertThat(published).hasSize(1);

        Receipt receipt = new Receipt("t", FakeBackend.PUBLISHER, 1, Ack.ALL, 1, List.of(), false);
        OverlayException failure = new OverlayException("the disk is full");
        published.get(0).complete(receipt);
        runCallbacks();
        published.get(1).completeExceptionally(failure);
        runCallbacks();

        assertThat(begun).isCompletedWithValue(new PublishQueue.Outcome(List.of(receipt), Optional.of(failure)));
        assertThat(waiting).isCompletedExceptionally();
        assertThat(published).hasSize(2);
    }
}
