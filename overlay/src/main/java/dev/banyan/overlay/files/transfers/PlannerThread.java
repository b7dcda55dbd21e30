package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.threads.LibraryThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Computes stripe plans for all nodes of this JVM on one thread, which exits when idle. */
final class PlannerThread {
    private static final int IDLE_SECONDS = 1;
    private static final ExecutorService EXECUTOR = newExecutor();

    private PlannerThread() {}

    /** The queue needs no limit, because each running transfer has at most one job at a time. */
    private static ExecutorService newExecutor() {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                LibraryThreads.factory("banyan-planner", true));
        executor.allowCoreThreadTimeOut(true);
        return LibraryThreads.endThreadsWithLastNode(executor);
    }

    /** Queues a job. The planner thread runs it, and then calls {@code done} with the job's exception, or null. */
    static void run(Runnable job, Consumer<@Nullable RuntimeException> done) {
        EXECUTOR.execute(() -> {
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
