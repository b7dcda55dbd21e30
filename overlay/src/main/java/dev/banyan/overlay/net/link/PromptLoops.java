package dev.banyan.overlay.net.link;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Netty 4.2 event loops that poll their sockets at least every {@value #TASKS_MILLIS_MAX} ms. By default, Netty runs
 * queued tasks for up to a second without reading. A node that publishes continuously always has a queued task, because
 * each write schedules a flush. In a measurement with 8 nodes at 20,000 messages per second on two processors, the
 * default loops made the publishing node read incoming messages and connection requests half a second late.
 *
 * <p>This is the only class that needs Netty 4.2; the others also run on 4.1.
 */
final class PromptLoops extends MultiThreadIoEventLoopGroup {
    /** The longest time for which a loop runs tasks between two polls; the smallest that Netty supports. */
    private static final long TASKS_MILLIS_MAX = 1;

    private PromptLoops(int threads, ThreadFactory factory, IoHandlerFactory handler) {
        super(threads, factory, handler);
    }

    static EventLoopGroup start(int threads, ThreadFactory factory, boolean epoll) {
        return new PromptLoops(threads, factory, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handler, Object... unused) {
        Promise<Boolean> terminated = ImmediateEventExecutor.INSTANCE.newPromise();
        Executor signalsTermination = loop -> executor.execute(() -> {
            try {
                loop.run();
            } finally {
                terminated.trySuccess(true);
            }
        });
        return new Loop(this, signalsTermination, handler, terminated);
    }

    /**
     * An event loop that sleeps for up to a minute while it has no timers. Netty's default loop wakes once a second, which
     * is needless because a new task or timer wakes the loop anyway.
     */
    private static final class Loop extends SingleThreadIoEventLoop {
        private static final long NO_TIMER = -1;
        private static final long SLEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

        /**
         * Replaces Netty's termination future, which notifies its listeners on Netty's global executor. That executor's
         * thread would outlive the node by a second.
         */
        private final Future<?> terminated;

        Loop(PromptLoops group, Executor executor, IoHandlerFactory handler, Future<?> terminated) {
            super(group, executor, handler, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TASKS_MILLIS_MAX);
            this.terminated = terminated;
        }

        @Override
        protected long delayNanos(long nowNanos) {
            return isIdleWithoutTimers() ? SLEEP_NANOS : super.delayNanos(nowNanos);
        }

        @Override
        protected long deadlineNanos() {
            return isIdleWithoutTimers() ? ticker().nanoTime() + SLEEP_NANOS : super.deadlineNanos();
        }

        @Override
        public Future<?> terminationFuture() {
            return terminated;
        }

        private boolean isIdleWithoutTimers() {
            return nextScheduledTaskDeadlineNanos() == NO_TIMER && !isShuttingDown();
        }
    }
}
