package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.OverlayException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class IdempotencyKeysTest {
    private final AtomicLong now = new AtomicLong();
    private final IdempotencyKeys<String> keys = new IdempotencyKeys<>(2, now::get);

    private CompletionStage<String> request(String key, CompletionStage<String> result) {
        return keys.executeOnce(TopicAccess.ADMIN, key, "content", () -> result, first -> first + " again");
    }

    private CompletionStage<String> request(String key, String result) {
        return request(key, CompletableFuture.completedFuture(result));
    }

    @Test
    void aRepetitionWaitsForTheFirstRequestHoweverLongItTakes() {
        CompletableFuture<String> first = new CompletableFuture<>();
        request("k", first);
        now.set(2 * IdempotencyKeys.RETENTION.toNanos());
        CompletionStage<String> second = request("k", "second");
        assertThat(second).isNotDone();

        first.complete("first");
        assertThat(second).isCompletedWithValue("first again");
    }

    @Test
    void aFullTableRefusesNewKeysUntilTheWindowHasPassed() {
        request("a", "first");
        request("b", "first");
        now.set(IdempotencyKeys.RETENTION.toNanos());
        assertThatThrownBy(() -> request("c", "first")).hasMessageContaining("limit of 2");
        assertThat(request("a", "second")).isCompletedWithValue("first again");

        now.incrementAndGet();
        assertThat(request("a", "third")).isCompletedWithValue("third");
    }

    @Test
    void aRequestWithoutEffectFreesItsKey() {
        assertThat(request("k", CompletableFuture.failedFuture(new OverlayException("no subscribers"))))
                .isCompletedExceptionally();
        assertThat(request("k", "second")).isCompletedWithValue("second");
    }
}
