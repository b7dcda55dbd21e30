package dev.banyan.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkersTest {
    private final Workers workers = new Workers("test", 2);
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final List<String> started = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        release.complete(null);
        workers.shutdown();
    }

    private Runnable submit(String name, CompletableFuture<Void> end) {
        Runnable task = () -> {
            started.add(name);
            end.join();
        };
        workers.execute(task);
        return task;
    }

    @Test
    void anIdleThreadTakesTheNextTask() {
        Thread first = CompletableFuture.supplyAsync(Thread::currentThread, workers::execute)
                .join();
        await().until(() -> first.getState() == Thread.State.TIMED_WAITING);

        assertThat(CompletableFuture.supplyAsync(Thread::currentThread, workers::execute)
                        .join())
                .isSameAs(first);
    }

    @Test
    void tasksBeyondTheLimitWaitInOrderUnlessTheyAreWithdrawn() {
        CompletableFuture<Void> firstEnds = new CompletableFuture<>();
        submit("a", firstEnds);
        submit("b", release);
        Runnable withdrawn = submit("c", release);
        submit("d", CompletableFuture.completedFuture(null));
        submit("e", release);
        await().until(() -> started.size() == 2);

        workers.remove(withdrawn);
        firstEnds.complete(null);

        await().until(() -> started.size() == 4);
        assertThat(started).containsExactlyInAnyOrder("a", "b", "d", "e").endsWith("d", "e");
    }
}
