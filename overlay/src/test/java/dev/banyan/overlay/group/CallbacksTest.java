package dev.banyan.overlay.group;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallbacksTest {
    @Test
    void callbacksThatWaitForAnotherStageDoNotKeepItFromCompleting() {
        CompletableFuture<String> awaited = new CompletableFuture<>();
        CompletionStage<String> told = Callbacks.onCallbackThread(awaited);
        List<CompletableFuture<Integer>> before = Stream.generate(CompletableFuture<Integer>::new)
                .limit(4L * Runtime.getRuntime().availableProcessors())
                .toList();
        List<CompletableFuture<String>> waiting = before.stream()
                .map(stage -> Callbacks.onCallbackThread(stage)
                        .thenApply(value -> told.toCompletableFuture().join())
                        .toCompletableFuture())
                .toList();
        before.forEach(stage -> stage.complete(1));

        awaited.complete("done");

        assertThat(waiting).allSatisfy(stage -> assertThat(stage).succeedsWithin(SOON));
    }

    @Test
    void callbacksThatBlockOtherwiseDoNotKeepStagesFromCompleting() {
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Integer> first = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> blocked = Stream.generate(() -> Callbacks.onCallbackThread(first)
                        .thenApply(value -> isReleased(released))
                        .toCompletableFuture())
                .limit(4L * Runtime.getRuntime().availableProcessors())
                .toList();
        first.complete(1);

        CompletableFuture<Integer> second = new CompletableFuture<>();
        CompletionStage<Integer> told = Callbacks.onCallbackThread(second);
        second.complete(2);

        assertThat(told.toCompletableFuture()).succeedsWithin(SOON);
        released.countDown();
        assertThat(blocked).allSatisfy(stage -> assertThat(stage).succeedsWithin(SOON));
    }

    private static boolean isReleased(CountDownLatch latch) {
        try {
            return latch.await(2 * SOON.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
