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
    private sealed interface Command {
        record Bytes(ByteBuf messages) implements Command {}

        record Receipt(long number, long end) implements Command {}

        record Close() implements Command {}
    }

    private final LiveShell shell;
    private final StreamId stream;
    private final PublisherListener listener;
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
    private long limit;
    private long written;
    private boolean closing;
    private boolean ended;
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
        submit(new Command.Bytes(messages));
    }

    @Override
    public void askReceipt(long number, long end) {
        submit(new Command.Receipt(number, end));
    }

    @Override
    public void after(Duration delay, Runnable task) {
        shell.after(delay, task);
    }

    @Override
    public void close() {
        submit(new Command.Close());
    }

    private void submit(Command command) {
        commands.add(command);
        if (scheduled.compareAndSet(false, true) && !shell.later(this::runCommands)) {
            // The event loop has stopped, so the queued commands would never be executed.
            dropCommands();
        }
    }

    private void runCommands() {
        scheduled.set(false);
        for (Command command = commands.poll(); command != null; command = commands.poll()) {
            if (command instanceof Command.Bytes bytes) {
                enqueue(bytes.messages());
            } else if (command instanceof Command.Receipt receipt && !ended) {
                shell.tell((core, now) -> core.receiptAsked(now, stream, receipt.number(), receipt.end()));
            } else if (command instanceof Command.Close) {
                closing = true;
            }
        }
        writeWaiting();
    }

    private void enqueue(ByteBuf messages) {
        if (ended || closing) {
            messages.release();
        } else {
            waiting.add(messages);
        }
    }

    private void dropCommands() {
        for (Command command = commands.poll(); command != null; command = commands.poll()) {
            if (command instanceof Command.Bytes bytes) {
                bytes.messages().release();
            }
        }
    }

    /** Allows this publisher to append to the log up to the given offset. */
    void allowUntil(long until) {
        limit = until;
        writeWaiting();
    }

    private void writeWaiting() {
        long before = written;
        while (!ended && !waiting.isEmpty() && written < limit) {
            ByteBuf next = waiting.element();
            long room = limit - written;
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
        if (closing && waiting.isEmpty() && !ended) {
            ended = true;
            shell.tell((core, now) -> core.publisherClosed(now, stream));
        }
    }

    boolean isWaiting() {
        return !waiting.isEmpty() || !commands.isEmpty();
    }

    /** Lets the listener submit its buffered messages, and accepts no more. Submitted messages are still written. */
    void finish(String reason) {
        if (!failed) {
            listener.leaving(reason);
        }
        runCommands();
        closing = true;
        writeWaiting();
    }

    /** Whether the core has accepted the stream. If not, the core will not discard the log, so the shell must. */
    boolean wasAdmitted() {
        return limit > 0;
    }

    PublisherListener listener() {
        return listener;
    }

    void fail(String reason) {
        ended = true;
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        dropCommands();
        if (!failed) {
            failed = true;
            listener.failed(reason);
        }
    }
}
