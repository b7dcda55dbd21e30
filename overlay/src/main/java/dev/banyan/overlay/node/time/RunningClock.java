package dev.banyan.overlay.node.time;

import dev.banyan.overlay.net.link.LinkService;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Monotonic time in nanoseconds that excludes pauses of the process, such as garbage collections, suspension and CPU
 * starvation. A pause shows as an overdue tick. If the clock included the pause, all timeouts would expire at once on resumption, before
 * the responses that arrived meanwhile are read. The failure detectors of Pekko and Cassandra discount local pauses for
 * the same reason.
 *
 * <p>Any thread; the time never decreases.
 */
public final class RunningClock implements NodeClock {
    /** Ticks per pause threshold. More would measure a pause more exactly, but wake an idle node more often. */
    private static final int TICKS_PER_THRESHOLD = 2;

    /** An idle node ticks this many times less often. It may miss a short pause, but its timeouts are longer too. */
    private static final int IDLE_SLOWDOWN = 8;

    /** The number of pauses, and their total length. */
    public record Pauses(int count, long nanos) {}

    /** The source's time at the last state update, the current tick period, and all earlier pauses. */
    private record State(long readNanos, long periodNanos, Pauses pauses) {}

    private final LongSupplier source;
    private final long thresholdNanos;
    private final Consumer<Duration> onPause;
    private final AtomicReference<State> state;
    private final Starvation starvation;
    private volatile boolean ticking;

    /** When the next tick is due, in the source's time. Used by one thread at a time. */
    private long dueNanos;

    /**
     * Creates a clock that equals its source until {@link #startTicking}.
     *
     * @param source monotonic time that does not stop
     * @param pauseThreshold a longer gap between reads counts as a pause; on an idle node, the limit is higher by as
     *     much as the tick period is longer
     * @param onPause receives the length of each pause, on the thread that detects it
     */
    public RunningClock(LongSupplier source, Duration pauseThreshold, Consumer<Duration> onPause) {
        this.source = source;
        this.thresholdNanos = pauseThreshold.toNanos();
        this.onPause = onPause;
        this.state = new AtomicReference<>(new State(source.getAsLong(), tickNanos(), new Pauses(0, 0)));
        this.starvation = new Starvation(source.getAsLong());
    }

    /** The tick period of a busy node. */
    long tickNanos() {
        return thresholdNanos / TICKS_PER_THRESHOLD;
    }

    @Override
    public long getAsLong() {
        return read(0);
    }

    /** Reads the clock, and returns the time in nanoseconds within which this method must be called again. */
    long tick(boolean idle) {
        long periodNanos = idle ? IDLE_SLOWDOWN * tickNanos() : tickNanos();
        read(periodNanos);
        long nowNanos = source.getAsLong();
        starvation.recordTick(nowNanos, dueNanos);
        dueNanos = nowNanos + NodeTimer.alignedDelay(nowNanos, 1, periodNanos);
        return periodNanos;
    }

    /** Reads the clock. A tick passes its new period and always updates the state; other readers pass 0. */
    @SuppressWarnings("ReferenceEquality") // asks whether the state was replaced
    private long read(long periodNanos) {
        while (true) {
            State known = state.get();
            long nanos = source.getAsLong();
            long gapNanos = nanos - known.readNanos();
            if ((periodNanos == 0 && gapNanos <= known.periodNanos()) || !ticking) {
                if (state.get() == known) {
                    return nanos - known.pauses().nanos();
                }
                // A tick may have shortened the period meanwhile.
                continue;
            }
            // Readers that find the tick overdue agree on the pause by compare-and-set; otherwise, time could go back.
            Pauses pauses = known.pauses();
            long overdueNanos = gapNanos - known.periodNanos();
            long pausedNanos = overdueNanos > thresholdNanos - tickNanos() ? overdueNanos : 0;
            if (pausedNanos > 0) {
                pauses = new Pauses(pauses.count() + 1, pauses.nanos() + pausedNanos);
            }
            if (state.compareAndSet(
                    known, new State(nanos, periodNanos == 0 ? known.periodNanos() : periodNanos, pauses))) {
                if (pausedNanos > 0) {
                    onPause.accept(Duration.ofNanos(pausedNanos));
                }
                return nanos - pauses.nanos();
            }
        }
    }

    /** Starts detecting pauses; the caller must then call {@link #tick} periodically. Call once. */
    void startTicking() {
        state.set(new State(source.getAsLong(), tickNanos(), new Pauses(0, 0)));
        dueNanos = source.getAsLong();
        ticking = true;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a tick is rejected only after the node has stopped
    private void keepTicking(ScheduledExecutorService timer, BooleanSupplier idle) {
        if (ticking) {
            tick(idle.getAsBoolean());
            timer.schedule(() -> keepTicking(timer, idle), dueNanos - source.getAsLong(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void stop() {
        ticking = false;
    }

    @Override
    public void start(ScheduledExecutorService timer, LinkService links) {
        startTicking();
        keepTicking(timer, links::isIdle);
    }

    @Override
    public boolean isStarved() {
        return starvation.isStarved();
    }

    @Override
    public Pauses pauses() {
        return state.get().pauses();
    }
}
