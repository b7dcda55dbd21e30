package dev.banyan.overlay.engine.live.core;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Queues the inputs of a {@link LiveCore}, and has a {@link StreamHost} execute their effects.
 *
 * <p>Inputs are applied in order, except that those which report bytes appended to a stream come first, because another
 * input may end that stream. An input that arrives while the host is executing effects is applied after those effects.
 */
public final class LiveFeed {
    /** One input: a deferred call of the core. */
    @FunctionalInterface
    public interface Call {
        /** Makes the call and returns the core's effects. */
        List<LiveEffect> applyTo(LiveCore core, long nowNanos);
    }

    private final LiveCore core;
    private final StreamHost host;
    private final LongConsumer afterRun;
    private final ArrayDeque<Call> inputs = new ArrayDeque<>();
    private final ArrayDeque<Call> appends = new ArrayDeque<>();
    private boolean running;
    private boolean closed;

    /** Creates a feed that calls {@code afterRun} at the end of each {@link #run}, with the time of that run. */
    public LiveFeed(LiveCore core, StreamHost host, LongConsumer afterRun) {
        this.core = core;
        this.host = host;
        this.afterRun = afterRun;
    }

    /** Returns the core, for queries only. */
    public LiveCore core() {
        return core;
    }

    /** Queues an input and calls {@link #run}. */
    public void addAndRun(long nowNanos, Call input) {
        add(input);
        run(nowNanos);
    }

    /** Queues an input for the next {@link #run}. */
    public void add(Call input) {
        if (!closed) {
            inputs.add(input);
        }
    }

    /** Queues an input that reports appended bytes, ahead of all inputs from {@link #add}. */
    public void addAppendInput(Call input) {
        if (!closed) {
            appends.add(input);
        }
    }

    /** Whether any input is queued. */
    public boolean hasQueuedInput() {
        return !inputs.isEmpty() || !appends.isEmpty();
    }

    /** Applies the queued inputs and executes their effects until none remain. A reentrant call does nothing. */
    public void run(long nowNanos) {
        if (running) {
            return;
        }
        running = true;
        try {
            boolean more = true;
            while (more && !closed) {
                Call next = appends.isEmpty() ? inputs.poll() : appends.poll();
                core.setPausedNanos(nowNanos, host.pausedNanos(nowNanos));
                List<LiveEffect> effects = next == null ? core.settle(nowNanos) : next.applyTo(core, nowNanos);
                for (int i = 0; i < effects.size() && !closed; i++) {
                    host.execute(effects.get(i));
                }
                more = next != null || !effects.isEmpty();
            }
        } finally {
            running = false;
        }
        afterRun.accept(nowNanos);
        host.settled();
    }

    /** Drops the queued inputs and ignores all later ones. */
    public void close() {
        closed = true;
        inputs.clear();
        appends.clear();
    }
}
