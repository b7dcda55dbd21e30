package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads that schedule and run a node's hooks. They start on demand and end when idle. Thread-safe. */
final class HookThreads {
    private static final Logger LOG = LoggerFactory.getLogger(HookThreads.class);
    /** The maximum number of concurrent hooks of transfers, each for a different file or directory name. */
    private static final int TRANSFER_RUNS_MAX = 4;
    /** The number of threads for the programs of deployments. Further programs queue with the hooks of transfers. */
    private static final int DEPLOYMENT_RUNS_MAX = 1024;

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);
    /** Longer than it takes to kill a program that ignores SIGTERM. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ThreadPoolExecutor scheduler;
    private final ThreadPoolExecutor transferPool;
    private final ThreadPoolExecutor deploymentPool;

    HookThreads(String node) {
        this.scheduler = pool(1, "banyan-" + node + "-hooks");
        this.transferPool = pool(TRANSFER_RUNS_MAX, "banyan-" + node + "-hook");
        this.deploymentPool =
                ThreadPools.direct(DEPLOYMENT_RUNS_MAX, IDLE_TIMEOUT.multipliedBy(2), transferPool.getThreadFactory());
        deploymentPool.setRejectedExecutionHandler((task, _) -> transferPool.execute(task));
    }

    private static ThreadPoolExecutor pool(int count, String name) {
        ThreadPoolExecutor threads = ThreadPools.queueing(
                count, IDLE_TIMEOUT, new LinkedBlockingQueue<>(), task -> LibraryThreads.daemon(name, task));
        // Tasks are discarded only after shutdown; their work resumes when the node restarts.
        threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return threads;
    }

    /** Runs a task on the scheduler thread, in order of submission. */
    void runOnScheduler(Runnable task) {
        scheduler.execute(task);
    }

    Executor forTransfers() {
        return transferPool;
    }

    /** Separate from {@link #forTransfers}, so that hanging hooks delay no health check or rollback. */
    Executor forDeployments() {
        return deploymentPool;
    }

    /**
     * Shuts down the pools, and waits up to {@link #STOP_TIMEOUT} for each. The scheduler ends last, because it records
     * the results of the others.
     */
    void stop() {
        shutDownAndWait(transferPool);
        shutDownAndWait(deploymentPool);
        shutDownAndWait(scheduler);
    }

    private static void shutDownAndWait(ThreadPoolExecutor threads) {
        threads.shutdown();
        if (ThreadPools.outlasts(threads, STOP_TIMEOUT)) {
            LOG.warn("hooks did not stop within {}", Durations.format(STOP_TIMEOUT));
        }
    }
}
