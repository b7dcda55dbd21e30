package dev.banyan.server.admin.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RequestThreadsTest {
    @Test
    void aGrantAtItsLimitIsRefusedUntilARequestEndsAndDoesNotBlockOthers() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        try (RequestThreads threads = new RequestThreads()) {
            for (int count = 0; count < RequestThreads.PER_GRANT_MAX; count++) {
                assertThat(threads.tryRun("ci", end::join)).isTrue();
            }
            assertThat(threads.tryRun("ci", () -> {})).isFalse();
            assertThat(threads.tryRun("other", () -> {})).isTrue();

            end.complete(null);
            await().until(() -> threads.tryRun("ci", () -> {}));
        } finally {
            end.complete(null);
        }
    }
}
