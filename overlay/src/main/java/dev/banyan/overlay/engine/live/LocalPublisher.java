package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** A local publisher's stream. It queues commands from any thread, and executes them on the group's event loop. */
final class LocalPublisher implements OutgoingStream {
    private sealed interface Order {
        record Bytes(ByteBuf messages) implements Order {}

        record Receipt(long number, long end) implements Order {}

        record Close() implements Order {}
    }

    private final LiveShell shell;
    private final StreamId stream;
    private final PublisherListener listener;
    private final Queue<Order> orders = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean called = new AtomicBoolean();
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
    private long mayUntil;
    private long written;
    private boolean closing;
    private boolean over;
    private boolean failed;

    LocalPublisher(LiveShell shell, StreamId stream, PublisherListener listener) {
        this.shell = shell;
        this.stream = stream;
        this.listener = listener;
    }

    @Override
    public StreamId stream() {
        return stream;
    }

    @Override
    public void write(ByteBuf messages) {
        order(new Order.Bytes(messages));
    }

    @Override
    public void askReceipt(long number, long end) {
        order(new Order.Receipt(number, end));
    }

    @Override
    public void after(Duration delay, Runnable task) {
        shell.after(delay, task);
    }

    @Override
    public void close() {
        order(new Order.Close());
    }

    private void order(Order order) {
        orders.add(order);
        if (called.compareAndSet(false, true) && !shell.later(this::takeOrders)) {
            // The event loop has stopped, so the queued commands would never be executed.
            dropOrders();
        }
    }

    private void takeOrders() {
        called.set(false);
        for (Order order = orders.poll(); order != null; order = orders.poll()) {
            if (order instanceof Order.Bytes bytes) {
                take(bytes.messages());
            } else if (order instanceof Order.Receipt receipt && !over) {
                shell.tell((core, now) -> core.receiptAsked(now, stream, receipt.number(), receipt.end()));
            } else if (order instanceof Order.Close) {
                closing = true;
            }
        }
        writeOn();
    }

    private void take(ByteBuf messages) {
        if (over || closing) {
            messages.release();
        } else {
            waiting.add(messages);
        }
    }

    private void dropOrders() {
        for (Order order = orders.poll(); order != null; order = orders.poll()) {
            if (order instanceof Order.Bytes bytes) {
                bytes.messages().release();
            }
        }
    }

    /** Allows this publisher to append to the stream's log (the node's buffer of the stream) up to the given offset. */
    void may(long until) {
        mayUntil = until;
        writeOn();
    }

    private void writeOn() {
        long before = written;
        while (!over && !waiting.isEmpty() && written < mayUntil) {
            ByteBuf next = waiting.element();
            long room = mayUntil - written;
            ByteBuf part;
            if (next.readableBytes() <= room) {
                part = waiting.remove();
            } else {
                part = next.readRetainedSlice((int) room);
            }
            written += part.readableBytes();
            shell.append(stream, part);
        }
        if (written > before) {
            shell.published(stream, written - before);
            listener.written(written);
        }
        if (closing && waiting.isEmpty() && !over) {
            over = true;
            shell.tell((core, now) -> core.publisherClosed(now, stream));
        }
    }

    /** Whether any submitted bytes or commands are still pending. */
    boolean isWaiting() {
        return !waiting.isEmpty() || !orders.isEmpty();
    }

    /**
     * Stops accepting messages, after letting the listener submit those that it has buffered. Submitted messages are
     * still written.
     */
    void finish(String reason) {
        if (!failed) {
            listener.leaving(reason);
        }
        takeOrders();
        closing = true;
        writeOn();
    }

    /**
     * Whether {@code LiveCore}, the state machine that manages this node's streams, has accepted the stream. If so, it
     * decides when the stream's log is discarded; otherwise the caller must discard the log.
     */
    boolean wasAdmitted() {
        return mayUntil > 0;
    }

    PublisherListener listener() {
        return listener;
    }

    void fail(String reason) {
        over = true;
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        dropOrders();
        if (!failed) {
            failed = true;
            listener.failed(reason);
        }
    }
}
