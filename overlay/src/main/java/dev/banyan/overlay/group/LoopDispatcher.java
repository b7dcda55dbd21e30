package dev.banyan.overlay.group;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.ExecutorServiceFactory;
import org.apache.pekko.dispatch.ExecutorServiceFactoryProvider;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.MessageDispatcherConfigurator;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;

/** A Pekko dispatcher that runs actors on a Netty event loop, which outlives their ActorSystem. */
final class LoopDispatcher extends MessageDispatcherConfigurator implements ExecutorServiceFactoryProvider {
    /** The number of messages that an actor processes before it yields the loop to the sockets. */
    private static final int THROUGHPUT = 5;

    private static final FiniteDuration SHUTDOWN_TIMEOUT = FiniteDuration.create(1, TimeUnit.SECONDS);

    private final String id;
    private final EventLoop loop;

    private LoopDispatcher(Dispatchers dispatchers, String id, EventLoop loop) {
        super(dispatchers.defaultDispatcherConfig(), dispatchers.prerequisites());
        this.id = id;
        this.loop = loop;
    }

    /** Returns the selector with which to spawn an actor on the loop. */
    static DispatcherSelector of(ActorSystem<?> system, EventLoop loop) {
        // The thread names of event loops are unique.
        String id = "banyan."
                + ((SingleThreadEventExecutor) loop).threadProperties().name();
        Dispatchers dispatchers = Adapter.toClassic(system).dispatchers();
        // Only the first registration of an ID in an ActorSystem takes effect.
        dispatchers.registerConfigurator(id, new LoopDispatcher(dispatchers, id, loop));
        return DispatcherSelector.fromConfig(id);
    }

    @Override
    public MessageDispatcher dispatcher() {
        return new Dispatcher(this, id, THROUGHPUT, Duration.Zero(), this, SHUTDOWN_TIMEOUT);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String name, ThreadFactory threads) {
        return () -> new LoopExecutor(loop);
    }

    /** Adapts the loop to an executor service. Shutting it down leaves the loop running, because the link service owns the loop. */
    private static final class LoopExecutor extends AbstractExecutorService {
        private final EventLoop loop;
        private volatile boolean shutdown;

        LoopExecutor(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public void execute(Runnable task) {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                // The loop has stopped before the actors, which must still be able to terminate.
                ForkJoinPool.commonPool().execute(task);
            }
        }

        @Override
        public void shutdown() {
            shutdown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutdown;
        }

        @Override
        public boolean isTerminated() {
            return shutdown;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return shutdown;
        }
    }
}
