package dev.banyan.overlay.live.core;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Feeds the live streams of a group in order. What a log has got is told before every other input, one of which may be the end of that
 * stream. Calls that come while effects are carried out only add to what is to be told.
 */
public final class LiveFeed {
    /** One call of the core, with the time at which it is made. */
    @FunctionalInterface
    public interface Call {
        /** Makes the call and returns the core's effects. */
        List<LiveEffect> on(LiveCore core, long nowNanos);
    }

    private final LiveCore core;
    private final StreamHost host;
    private final LongConsumer moved;
    private final ArrayDeque<Call> inputs = new ArrayDeque<>();
    private final ArrayDeque<Call> appends = new ArrayDeque<>();
    private boolean running;
    private boolean closed;

    /** @param moved called with the time after each {@link #run} */
    public LiveFeed(LiveCore core, StreamHost host, LongConsumer moved) {
        this.core = core;
        this.host = host;
        this.moved = moved;
    }

    /** The streams, to be asked. */
    public LiveCore core() {
        return core;
    }

    /** Tells the streams, and has the host carry out what follows. */
    public void tell(long nowNanos, Call input) {
        add(input);
        run(nowNanos);
    }

    /** To be told with the next {@link #run}. */
    public void add(Call input) {
        if (!closed) {
            inputs.add(input);
        }
    }

    /** A log has got this: to be told before all that waits. */
    public void appended(Call what) {
        if (!closed) {
            appends.add(what);
        }
    }

    /** Whether something waits to be told. */
    public boolean isWaiting() {
        return !inputs.isEmpty() || !appends.isEmpty();
    }

    /** Tells all that waits, until nothing follows any more. */
    public void run(long nowNanos) {
        if (running) {
            return;
        }
        running = true;
        try {
            boolean more = true;
            while (more && !closed) {
                Call next = appends.isEmpty() ? inputs.poll() : appends.poll();
                core.paused(nowNanos, host.pausedNanos(nowNanos));
                List<LiveEffect> effects = next == null ? core.settle(nowNanos) : next.on(core, nowNanos);
                for (int i = 0; i < effects.size() && !closed; i++) {
                    effects.get(i).accept(host);
                }
                more = next != null || !effects.isEmpty();
            }
        } finally {
            running = false;
        }
        moved.accept(nowNanos);
        host.settled();
    }

    /** Nothing is told any more. */
    public void close() {
        closed = true;
        inputs.clear();
        appends.clear();
    }
}
