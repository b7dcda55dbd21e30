package dev.banyan.overlay.net.link.emulation;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Emulates a one-way delay: queues a connection's incoming events, including the end of the connection, and delivers them in order when
 * they are due. One instance per connection, confined to the connection's event loop.
 */
public final class DelayLine {
    private record DelayedEvent(long dueNanos, int bytes, Runnable deliver, Runnable discard) {}

    private static final long PARTITION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Supplier<EventLoop> loop;
    private final LongSupplier nanoClock;
    private final long maxBytes;
    private final Consumer<Boolean> setReading;
    private final BooleanSupplier partitioned;
    private final ArrayDeque<DelayedEvent> queue = new ArrayDeque<>();
    private long delayNanos;
    private long queuedBytes;
    private boolean paused;
    private boolean scheduled;
    private boolean discarded;

    /**
     * Creates a delay line whose delay is 0 until {@link #setDelay} is called.
     *
     * @param loop supplies the connection's current event loop; an incoming connection can be moved to another loop
     *     during its handshake
     * @param maxBytes the queued bytes above which reading pauses
     * @param setReading enables or disables reading from the connection
     * @param partitioned nothing is delivered while this is true
     */
    public DelayLine(
            Supplier<EventLoop> loop,
            LongSupplier nanoClock,
            long maxBytes,
            Consumer<Boolean> setReading,
            BooleanSupplier partitioned) {
        this.partitioned = partitioned;
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.maxBytes = maxBytes;
        this.setReading = setReading;
    }

    /** Sets the delay for all later events. Must not be lowered while events are queued. */
    public void setDelay(long nanos) {
        delayNanos = nanos;
    }

    /**
     * Queues an event, or delivers it at once if no delay applies.
     *
     * @param bytes the size of the event's data, which counts towards the limit on queued bytes
     * @param deliver delivers the event
     * @param discard releases the event if it is never delivered
     */
    public void offer(int bytes, Runnable deliver, Runnable discard) {
        if (discarded) {
            discard.run();
            return;
        }
        if (delayNanos == 0 && queue.isEmpty() && !partitioned.getAsBoolean()) {
            deliver.run();
            return;
        }
        queue.add(new DelayedEvent(nanoClock.getAsLong() + delayNanos, bytes, deliver, discard));
        queuedBytes += bytes;
        if (queuedBytes > maxBytes && !paused) {
            paused = true;
            setReading.accept(false);
        }
        schedule();
    }

    /** Discards all queued and future events. */
    public void discard() {
        discarded = true;
        while (!queue.isEmpty()) {
            queue.remove().discard().run();
        }
        queuedBytes = 0;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task is never cancelled
    private void schedule() {
        DelayedEvent head = queue.peek();
        if (!scheduled && head != null) {
            scheduled = true;
            long waitNanos =
                    partitioned.getAsBoolean() ? PARTITION_POLL_NANOS : head.dueNanos() - nanoClock.getAsLong();
            loop.get().schedule(this::deliverDue, waitNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void deliverDue() {
        if (!loop.get().inEventLoop()) {
            loop.get().execute(this::deliverDue);
            return;
        }
        scheduled = false;
        DelayedEvent head = queue.peek();
        while (head != null && head.dueNanos() - nanoClock.getAsLong() <= 0 && !partitioned.getAsBoolean()) {
            queue.remove();
            queuedBytes -= head.bytes();
            head.deliver().run();
            head = queue.peek();
        }
        if (paused && queuedBytes <= maxBytes / 2) {
            paused = false;
            setReading.accept(true);
        }
        schedule();
    }
}
