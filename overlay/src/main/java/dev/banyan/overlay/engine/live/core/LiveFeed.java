package dev.banyan.overlay.engine.live.core;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Queues the inputs of the <em>core</em> ({@link LiveCore}), the state machine for a group's publish/subscribe streams.
 * An <em>input</em> is a {@link Call} of the core. It returns <em>effects</em>, which are actions such as sending a
 * frame. The <em>host</em> ({@link StreamHost}) executes them.
 *
 * <p>Inputs are applied in order, with one exception. An input that reports bytes appended to a stream is applied
 * before the other kinds of queued inputs, because one of those may end the stream. An input that arrives while the
 * host is executing effects is applied after those effects.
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

    /**
     * Creates a feed.
     *
     * @param moved called at the end of each {@link #run}, with the time that was passed to that method
     */
    public LiveFeed(LiveCore core, StreamHost host, LongConsumer moved) {
        this.core = core;
        this.host = host;
        this.moved = moved;
    }

    /** Returns the core, for queries only. */
    public LiveCore core() {
        return core;
    }

    /** Queues an input and calls {@link #run}. */
    public void tell(long nowNanos, Call input) {
        add(input);
        run(nowNanos);
    }

    /** Queues an input for the next {@link #run}. */
    public void add(Call input) {
        if (!closed) {
            inputs.add(input);
        }
    }

    /**
     * Queues an input that reports bytes appended to a stream. It is applied before the inputs queued with {@link #add}
     * or {@link #tell}.
     */
    public void appended(Call what) {
        if (!closed) {
            appends.add(what);
        }
    }

    /** Whether any input is queued. */
    public boolean isWaiting() {
        return !inputs.isEmpty() || !appends.isEmpty();
    }

    /**
     * Applies the queued inputs and has the host execute their effects, until neither inputs nor effects remain. A
     * reentrant call does nothing.
     */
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

    /** Drops the queued inputs and ignores all later ones. */
    public void close() {
        closed = true;
        inputs.clear();
        appends.clear();
    }
}
