package dev.banyan.overlay;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private final CompletableFuture<String> stage = new CompletableFuture<>();

    @Test
    void acceptsTheLongestDuration() {
        stage.completeAsync(() -> "done");

        assertThat(Await.result(stage.minimalCompletionStage(), ChronoUnit.FOREVER.getDuration()))
                .isEqualTo("done");
    }

    @Test
    void unwrapsTheFailureOfADependentStage() {
        OverlayException failure = new OverlayException("no room");
        stage.completeExceptionally(failure);

        assertThatThrownBy(() -> Await.result(stage.thenApply(String::length), SOON))
                .isInstanceOf(OverlayException.class)
                .hasMessage("no room")
                .cause()
                .isSameAs(failure);
    }

    @Test
    void aTimeoutLeavesTheOperationRunning() {
        assertThatThrownBy(() -> Await.result(stage, Duration.ofMillis(1)))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("timed out after 1 ms");
        assertThat(stage).isNotDone();
    }

    @Test
    void keepsTheInterruptFlag() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> Await.result(stage, SOON))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void rejectsANegativeTimeout() {
        assertThatThrownBy(() -> Await.result(stage, Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("-1 s");
    }
}
