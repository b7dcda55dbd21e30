package dev.banyan.overlay.net.actor;

import dev.banyan.overlay.net.link.LinkLoops;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.MessageDispatcherConfigurator;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;

/**
 * The Pekko dispatcher of one Netty event loop in one ActorSystem. A mailbox that receives a message on the loop runs at
 * the end of the same turn: after the loop has read its sockets, and before it flushes them. Thread-safe.
 */
final class LoopDispatcher extends MessageDispatcherConfigurator {
    /** The number of messages that an actor processes before it yields the loop to the sockets. */
    static final int THROUGHPUT = 256;

    /**
     * Every so many runs of a mailbox go through the loop's ordinary queue. The end of a turn has no time limit, so
     * actors that keep answering each other would otherwise starve the sockets.
     */
    private static final int RUNS_AT_END_OF_TURN_MAX = 64;

    private static final FiniteDuration SHUTDOWN_TIMEOUT = FiniteDuration.create(1, TimeUnit.SECONDS);

    /** The dispatcher IDs of the loops. Guarded by the class, as is {@link #loopCount}. */
    private static final Map<EventLoop, String> IDS = new WeakHashMap<>();

    private static int loopCount;

    private final Dispatcher dispatcher;
    private final Set<LoopActor<?>> actors = ConcurrentHashMap.newKeySet();

    private LoopDispatcher(Dispatchers dispatchers, String id, EventLoop loop) {
        super(dispatchers.defaultDispatcherConfig(), dispatchers.prerequisites());
        this.dispatcher = new Dispatcher(
                this, id, THROUGHPUT, Duration.Zero(), (_, _) -> () -> new LoopExecutor(loop), SHUTDOWN_TIMEOUT);
    }

    /** Returns the loop's dispatcher, which is created on first use. */
    static synchronized LoopDispatcher of(ActorSystem<?> system, EventLoop loop) {
        String id = IDS.computeIfAbsent(loop, _ -> "banyan-loop-" + ++loopCount);
        Dispatchers dispatchers = Adapter.toClassic(system).dispatchers();
        if (!dispatchers.hasDispatcher(id)) {
            LoopDispatcher created = new LoopDispatcher(dispatchers, id, loop);
            dispatchers.registerConfigurator(id, created);
            // An actor that is spawned while the system terminates may never start, and then receives no PostStop.
            var _ = system.getWhenTerminated().thenRun(() -> created.actors.forEach(LoopActor::abandon));
        }
        return (LoopDispatcher) dispatchers.lookup(id).configurator();
    }

    /** Returns the selector with which to spawn an actor on the loop. */
    DispatcherSelector selector() {
        return DispatcherSelector.fromConfig(dispatcher.id());
    }

    /** The actors that have been spawned on the loop and have not stopped. */
    Set<LoopActor<?>> actors() {
        return actors;
    }

    @Override
    public MessageDispatcher dispatcher() {
        return dispatcher;
    }

    /** Runs a task on the loop, or on another thread if the loop has stopped: its actors must still be able to terminate. */
    static void executeEvenIfStopped(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            ForkJoinPool.commonPool().execute(task);
        }
    }

    /** Adapts the loop to an executor service. Shutting it down leaves the loop running, because the link service owns the loop. */
    private static final class LoopExecutor extends AbstractExecutorService {
        private final EventLoop loop;
        private volatile boolean shutdown;

        // Confined to the loop.
        private @Nullable Runnable running;
        private int runCount;

        LoopExecutor(EventLoop loop) {
            this.loop = loop;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a mailbox resubmits itself if it has mail left
        public void execute(Runnable mailbox) {
            Runnable task = () -> run(mailbox);
            if (!loop.inEventLoop() || loop.isShuttingDown() || ++runCount % RUNS_AT_END_OF_TURN_MAX == 0) {
                executeEvenIfStopped(loop, task);
            } else if (mailbox == running) {
                LinkLoops.atEndOfTurn(loop, () -> executeEvenIfStopped(loop, task));
            } else {
                LinkLoops.atEndOfTurn(loop, task);
            }
        }

        private void run(Runnable mailbox) {
            running = mailbox;
            try {
                mailbox.run();
            } finally {
                running = null;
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
