package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.base.threads.LeasedExecutor;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.Shared;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * One thread pool for the dispatchers of all nodes of a JVM, used if {@code banyan.light} is set: with one pool each,
 * dozens of ActorSystems spend more time on context switches than on work. The constructor is public because
 * banyan-light.conf refers to this class.
 */
public final class SharedPool extends ExecutorServiceConfigurator {
    /**
     * The operating system shares CPU time equally among threads. With only one thread per processor, this pool would get too
     * little CPU time in competition with the link and disk threads of all nodes.
     */
    private static final int THREADS_PER_PROCESSOR = 8;

    private static final Shared<ForkJoinPool> POOL = new Shared<>(SharedPool::createPool, ForkJoinPool::shutdown);

    private static ForkJoinPool createPool() {
        return new ForkJoinPool(
                THREADS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(),
                pool -> {
                    var thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
                    thread.setName("banyan-shared-" + thread.getPoolIndex());
                    thread.setDaemon(true);
                    return LibraryThreads.track(thread);
                },
                (thread, fault) -> thread.getThreadGroup().uncaughtException(thread, fault),
                true);
    }

    /** Called by Pekko by reflection. */
    public SharedPool(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threadFactory) {
        return () -> new LeasedExecutor<>(POOL);
    }
}
