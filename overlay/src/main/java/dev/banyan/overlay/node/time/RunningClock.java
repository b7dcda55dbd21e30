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
 * Monotonic time during which the node ran, in nanoseconds. When nobody has read it for longer than a pause though {@link #tickNanos}
 * says how often somebody must, the process stood still: a collection of garbage, a stopped process, a machine without time for it. Such
 * time does not count, or all that the node waits for would seem to have failed at once when it goes on, while the answers that came
 * meanwhile are yet to be read. Pekko's and Cassandra's failure detectors pass over pauses of their own for the same reason.
 *
 * <p>Any thread; two reads, one after the other, never go back.
 */
public final class RunningClock implements NodeClock {
    /** More would tell the length of a pause more exactly, and wake an idle node more often. */
    private static final int TICKS_PER_PAUSE = 2;

    /** An idle node ticks this many times less often. Its timeouts are longer, so it can overlook a short pause. */
    private static final int IDLE_SLOWDOWN = 8;

    /**
     * How often and how long the process stood still.
     *
     * @param count number of pauses
     * @param nanos all of them together
     */
    public record Pauses(int count, long nanos) {}

    /** The last recorded read in the source's time, the time within which the next tick is due, and all earlier pauses. */
    private record State(long readNanos, long periodNanos, Pauses pauses) {}

    private final LongSupplier source;
    private final long pauseNanos;
    private final Consumer<Duration> paused;
    private final AtomicReference<State> state;
    private final Starvation starvation;
    private volatile boolean ticking;

    /** When the next tick is due, in the source's time. Used by one thread at a time. */
    private long dueNanos;

    /**
     * Runs with its source until {@link #startTicking}.
     *
     * @param source monotonic time that does not stop
     * @param pause what nobody has read for so long stood still
     * @param paused told how long, by the thread that finds out
     */
    public RunningClock(LongSupplier source, Duration pause, Consumer<Duration> paused) {
        this.source = source;
        this.pauseNanos = pause.toNanos();
        this.paused = paused;
        this.state = new AtomicReference<>(new State(source.getAsLong(), tickNanos(), new Pauses(0, 0)));
        this.starvation = new Starvation(source.getAsLong());
    }

    /** How often it must be read for the node to count as running. */
    long tickNanos() {
        return pauseNanos / TICKS_PER_PAUSE;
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
        starvation.ticked(nowNanos, dueNanos);
        dueNanos = nowNanos + NodeTimer.alignedDelay(nowNanos, 1, periodNanos);
        return periodNanos;
    }

    /** Reads the clock. A tick passes its new period and is always recorded; other readers pass 0. */
    @SuppressWarnings("ReferenceEquality") // asks whether the state was replaced
    private long read(long periodNanos) {
        while (true) {
            State known = state.get();
            long nanos = source.getAsLong();
            long silence = nanos - known.readNanos();
            if ((periodNanos == 0 && silence <= known.periodNanos()) || !ticking) {
                if (state.get() == known) {
                    return nanos - known.pauses().nanos();
                }
                // A tick may have shortened the period meanwhile.
                continue;
            }
            // Whoever is late has to agree with all others on what stood still; else time could go back between two
            // readers.
            Pauses pauses = known.pauses();
            long late = silence - known.periodNanos();
            long stood = late > pauseNanos - tickNanos() ? late : 0;
            if (stood > 0) {
                pauses = new Pauses(pauses.count() + 1, pauses.nanos() + stood);
            }
            if (state.compareAndSet(
                    known, new State(nanos, periodNanos == 0 ? known.periodNanos() : periodNanos, pauses))) {
                if (stood > 0) {
                    paused.accept(Duration.ofNanos(stood));
                }
                return nanos - pauses.nanos();
            }
        }
    }

    /** From now on somebody reads it as often as {@link #tickNanos} says. Once. */
    void startTicking() {
        state.set(new State(source.getAsLong(), tickNanos(), new Pauses(0, 0)));
        dueNanos = source.getAsLong();
        ticking = true;
    }

    /** Starts ticking on a timer, until {@link #stop}. The clocks on one timer tick together. Call it once. */
    void tickOn(ScheduledExecutorService timer, BooleanSupplier idle) {
        startTicking();
        keepTicking(timer, idle);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a tick is rejected only after the node has stopped
    private void keepTicking(ScheduledExecutorService timer, BooleanSupplier idle) {
        if (ticking) {
            tick(idle.getAsBoolean());
            timer.schedule(() -> keepTicking(timer, idle), dueNanos - source.getAsLong(), TimeUnit.NANOSECONDS);
        }
    }

    /** Nobody has to read it any more; it runs with its source again. */
    @Override
    public void stop() {
        ticking = false;
    }

    @Override
    public void start(ScheduledExecutorService timer, LinkService links) {
        tickOn(timer, links::isIdle);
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
