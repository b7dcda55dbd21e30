package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.node.time.NodeTimer;
import java.io.Closeable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A Pekko scheduler whose thread sleeps until a task is due; Pekko's default scheduler wakes at every tick. Tasks still run at
 * multiples of {@code pekko.scheduler.tick-duration}, so that those with nearby deadlines share a wake-up. Thread-safe.
 * The class is public because banyan-pekko.conf refers to it.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
    /** About 73 years. Longer delays are shortened to this, so that deadlines cannot overflow. */
    private static final long DELAY_MAX_NANOS = Long.MAX_VALUE / 4;

    private final LoggingAdapter log;
    private final long tickNanos;
    private final ScheduledExecutorService timer;

    /** The tasks with a run to come. This set's monitor guards all non-volatile state, including the tasks'. */
    private final Set<Task> pending = new HashSet<>();

    private boolean closed;

    /** Called by Pekko by reflection. */
    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        this.log = log;
        this.tickNanos = Math.max(1, config.getDuration("pekko.scheduler.tick-duration", TimeUnit.NANOSECONDS));
        this.timer = NodeTimer.of(NodeThreads.named(threads, config, ""), config.getBoolean("banyan.light"));
    }

    @Override
    public double maxFrequency() {
        return (double) TimeUnit.SECONDS.toNanos(1) / tickNanos;
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable runnable, ExecutionContext executor) {
        return start(new Task(runnable, executor, delay, 0));
    }

    /** Runs a task at a fixed rate. Runs never overlap, and the first one that throws is the last. */
    @Override
    @SuppressWarnings("deprecation") // a scheduler must implement it
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable runnable, ExecutionContext executor) {
        return start(new Task(runnable, executor, initialDelay, Math.max(1, nanos(interval))));
    }

    private static long nanos(FiniteDuration duration) {
        return Math.clamp(duration.toNanos(), 0, DELAY_MAX_NANOS);
    }

    private Task start(Task task) {
        synchronized (pending) {
            if (closed) {
                // Pekko recognises a closed scheduler by this cause.
                String message = "cannot schedule a task after the ActorSystem has terminated";
                throw new IllegalStateException(message, new SchedulerException(message));
            }
            pending.add(task);
        }
        task.scheduleNextRun();
        return task;
    }

    /** Cancels the pending tasks. Those marked {@code TaskRunOnClose}, such as the timeouts of Pekko's ask pattern, run at once. */
    @Override
    public void close() {
        List<Task> remaining;
        synchronized (pending) {
            closed = true;
            remaining = List.copyOf(pending);
        }
        for (Task task : remaining) {
            if (task.cancel() && task.runnable instanceof Scheduler.TaskRunOnClose) {
                try {
                    task.runnable.run();
                } catch (RuntimeException e) {
                    log.error(e, "a scheduled task failed while the ActorSystem terminated");
                }
            }
        }
        timer.shutdown();
    }

    private final class Task implements Cancellable {
        private final Runnable runnable;
        private final ExecutionContext executor;
        /** 0 for a task that runs once. */
        private final long intervalNanos;

        private volatile long dueNanos;
        private @Nullable Future<?> nextRun;
        private boolean cancelled;

        Task(Runnable runnable, ExecutionContext executor, FiniteDuration delay, long intervalNanos) {
            this.runnable = runnable;
            this.executor = executor;
            this.intervalNanos = intervalNanos;
            this.dueNanos = System.nanoTime() + nanos(delay);
        }

        void scheduleNextRun() {
            long now = System.nanoTime();
            long delay = dueNanos - now;
            if (delay <= 0 && intervalNanos == 0) {
                dispatch();
                return;
            }
            synchronized (pending) {
                if (pending.contains(this)) {
                    long aligned = delay <= 0 ? 0 : NodeTimer.alignedDelay(now, delay, tickNanos);
                    nextRun = timer.schedule(this::dispatch, aligned, TimeUnit.NANOSECONDS);
                }
            }
        }

        private void dispatch() {
            synchronized (pending) {
                if (!(intervalNanos == 0 ? pending.remove(this) : pending.contains(this))) {
                    return;
                }
            }
            try {
                executor.execute(intervalNanos == 0 ? runnable : this::runAndRepeat);
            } catch (RuntimeException e) {
                executor.reportFailure(e);
            }
        }

        private void runAndRepeat() {
            try {
                runnable.run();
            } catch (SchedulerException e) {
                // The receiver of a periodic message has terminated.
                cancel();
                return;
            } catch (RuntimeException e) {
                cancel();
                throw e;
            }
            long next = dueNanos + intervalNanos;
            dueNanos = next;
            scheduleNextRun();
        }

        @Override
        public boolean cancel() {
            synchronized (pending) {
                if (!pending.remove(this)) {
                    return false;
                }
                cancelled = true;
                if (nextRun != null) {
                    nextRun.cancel(false);
                }
                return true;
            }
        }

        @Override
        public boolean isCancelled() {
            synchronized (pending) {
                return cancelled;
            }
        }
    }
}
