package dev.banyan.server.admin.registry;

import dev.banyan.server.access.GrantShares;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs each registry request on its own thread. No single access grant can take all the threads. Thread-safe. */
final class RequestThreads implements AutoCloseable {
    /** High enough for the image builder Jib, which uploads all layers of an image at once. */
    static final int PER_GRANT_MAX = 128;

    static final int TOTAL_MAX = 384;

    private final ExecutorService workers =
            Executors.newCachedThreadPool(new DefaultThreadFactory("banyan-registry", true));
    private final GrantShares runningByGrant = new GrantShares(PER_GRANT_MAX, TOTAL_MAX);

    /** Starts the request on a thread. Returns false instead if a limit has been reached, or after {@link #close}. */
    synchronized boolean tryRun(String grant, Runnable request) {
        if (workers.isShutdown() || !runningByGrant.tryAdd(grant, 1)) {
            return false;
        }
        workers.execute(() -> {
            try {
                request.run();
            } finally {
                runningByGrant.release(grant, 1);
            }
        });
        return true;
    }

    /** Interrupts the requests in progress. */
    @Override
    public synchronized void close() {

        workers.shutdownNow();
    }
}
