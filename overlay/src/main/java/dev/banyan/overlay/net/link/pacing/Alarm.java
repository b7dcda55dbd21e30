package dev.banyan.overlay.net.link.pacing;

import dev.banyan.tree.protocol.TreeProtocol;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A one-shot timer that fires at the earliest deadline requested since it last fired. Requesting a later deadline does
 * not postpone the alarm: callers may move their deadline with every message, and a spurious wake-up costs less than
 * rescheduling each time. Confined to one event loop.
 */
public final class Alarm {
    /**
     * The minimum delay before the next attempt if the event loop's timer fires before {@code nanoClock} has reached
     * the deadline. Prevents busy-waiting while that clock is stopped.
     */
    private static final long EARLY_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final EventExecutor loop;
    private final LongSupplier nanoClock;
    private final Runnable action;
    private long dueNanos = TreeProtocol.NEVER;
    private @Nullable Future<?> timer;

    /** Creates an alarm without a deadline, which runs its action on the loop. */
    public Alarm(EventExecutor loop, LongSupplier nanoClock, Runnable action) {
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.action = action;
    }

    /**
     * Schedules the alarm for {@code nanos}, unless an earlier deadline is set. A past deadline fires without delay;
     * {@link TreeProtocol#NEVER} has no effect.
     */
    public void fireBy(long nanos) {
        if (nanos >= dueNanos) {
            return;
        }
        cancel();
        dueNanos = nanos;
        long delay = Math.max(0, nanos - nanoClock.getAsLong());
        timer = loop.schedule(this::onTimer, delay, TimeUnit.NANOSECONDS);
    }

    /** Clears the deadline. */
    public void cancel() {
        dueNanos = TreeProtocol.NEVER;
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void onTimer() {
        long due = dueNanos;
        cancel();
        if (due > nanoClock.getAsLong()) {
            // The timer fired early. This can happen because nanoClock may exclude the time for which the process was
            // stalled, whereas the event loop's clock includes it.
            dueNanos = due;
            long delay = Math.max(EARLY_RETRY_NANOS, due - nanoClock.getAsLong());
            timer = loop.schedule(this::onTimer, delay, TimeUnit.NANOSECONDS);
        } else {
            action.run();
        }
    }
}
