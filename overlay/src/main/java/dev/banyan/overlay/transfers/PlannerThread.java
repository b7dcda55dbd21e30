package dev.banyan.overlay.transfers;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes plans for all nodes of this JVM on one thread, which ends when there is nothing to plan. */
final class PlannerThread {
    private static final int IDLE_SECONDS = 1;
    private static final ExecutorService THREAD = thread();

    private PlannerThread() {}

    /** What waits is bounded by the transfers that run here: each has one plan made at a time. */
    private static ExecutorService thread() {
        ThreadPoolExecutor thread = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("banyan-planner", true));
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }

    /** @param done is called on the thread that made the plan, with the fault if it failed */
    static void run(Runnable job, Consumer<@Nullable RuntimeException> done) {
        THREAD.execute(() -> {
            RuntimeException fault = null;
            try {
                job.run();
            } catch (RuntimeException e) {
                fault = e;
            }
            done.accept(fault);
        });
    }
}
