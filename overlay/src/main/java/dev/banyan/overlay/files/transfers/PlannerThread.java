package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Computes stripe plans for all nodes of this JVM on one thread, which exits when idle. */
final class PlannerThread {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    /** The queue needs no limit, because each running transfer has at most one job at a time. */
    private static final ExecutorService EXECUTOR = LibraryThreads.endThreadsWithLastNode(ThreadPools.queueing(
            1, IDLE_TIMEOUT, new LinkedBlockingQueue<>(), LibraryThreads.factory("banyan-planner", true)));

    private PlannerThread() {}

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
