package dev.banyan.overlay.base.threads;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** One owner's view of a {@link Shared} executor. Shutting it down only ends the lease. Thread-safe. */
public class LeasedExecutor<T extends Executor> extends AbstractExecutorService {
    protected final Shared<T>.Lease lease;

    public LeasedExecutor(Shared<T> shared) {
        this.lease = shared.lease();
    }

    @Override
    public void execute(Runnable task) {
        lease.get().execute(task);
    }

    @Override
    public void shutdown() {
        lease.end();
    }

    @Override
    public List<Runnable> shutdownNow() {
        lease.end();
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return lease.hasEnded();
    }

    @Override
    public boolean isTerminated() {
        return lease.hasEnded();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return lease.hasEnded();
    }
}
