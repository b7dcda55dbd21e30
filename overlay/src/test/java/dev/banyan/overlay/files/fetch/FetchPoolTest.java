package dev.banyan.overlay.files.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FetchPoolTest {
    private final FetchPool pool = new FetchPool("test-fetch", 2, "downloads");
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void close() {
        release.complete(null);
        pool.close();
    }

    @Test
    void rejectsTasksOnlyWhileAllThreadsAreBusy() {
        pool.execute(release::join);
        pool.execute(release::join);

        assertThatThrownBy(() -> pool.execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessage("this node is at its limit of 2 concurrent downloads; try again later");

        release.complete(null);
        CompletableFuture<Void> ran = new CompletableFuture<>();
        await().untilAsserted(() -> {
            pool.offer(() -> ran.complete(null));
            assertThat(ran).isDone();
        });
    }

    @Test
    void aStepOfARunningDownloadWaitsForAFreeThread() {
        pool.execute(release::join);
        pool.execute(release::join);

        CompletableFuture<String> step = FetchPool.supplyWhenFree(() -> "part", pool);

        assertThat(step).isNotDone();
        release.complete(null);
        assertThat(step.join()).isEqualTo("part");
    }

    @Test
    void aClosedPoolReportsThatTheNodeHasStopped() {
        pool.close();

        assertThatThrownBy(() -> pool.execute(() -> {})).hasMessage("this node has stopped");
        assertThat(FetchPool.supplyWhenFree(() -> "part", pool)).isCompletedExceptionally();
    }
}
