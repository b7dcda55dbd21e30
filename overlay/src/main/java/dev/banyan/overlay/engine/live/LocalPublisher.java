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
    private final AtomicBoolean isRunScheduled = new AtomicBoolean();
    private final ArrayDeque<ByteBuf> unwritten = new ArrayDeque<>();
    private long limitOffset;
    private long writtenBytes;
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
    public void requestReceipt(long number, long end) {
        submit(new Command.Receipt(number, end));
    }

    @Override
    public void runAfter(Duration delay, Runnable task) {
        shell.runAfter(delay, task);
    }

    @Override
    public void close() {
        submit(new Command.Close());
    }

    private void submit(Command command) {
        commands.add(command);
        if (isRunScheduled.compareAndSet(false, true) && !shell.tryExecute(this::runCommands)) {
            // The event loop has stopped, so the queued commands would never be executed.
            dropCommands();
        }
    }

    private void runCommands() {
        isRunScheduled.set(false);
        for (Command command = commands.poll(); command != null; command = commands.poll()) {
            if (command instanceof Command.Bytes bytes) {
                addUnwritten(bytes.messages());
            } else if (command instanceof Command.Receipt receipt && !ended) {
                shell.feedAndRun((core, now) -> core.receiptRequested(now, stream, receipt.number(), receipt.end()));
            } else if (command instanceof Command.Close) {
                closing = true;
            }
        }
        writeUpToLimit();
    }

    private void addUnwritten(ByteBuf messages) {
        if (ended || closing) {
            messages.release();
        } else {
            unwritten.add(messages);
        }
    }

    private void dropCommands() {
        for (Command command = commands.poll(); command != null; command = commands.poll()) {
            if (command instanceof Command.Bytes bytes) {
                bytes.messages().release();
            }
        }
    }

    /** Allows this publisher to append to the log up to the given offset, and appends the waiting bytes that fit. */
    void allowUntil(long offset) {
        limitOffset = offset;
        writeUpToLimit();
    }

    private void writeUpToLimit() {
        long before = writtenBytes;
        while (!ended && !unwritten.isEmpty() && writtenBytes < limitOffset) {
            ByteBuf next = unwritten.element();
            long room = limitOffset - writtenBytes;
            ByteBuf part;
            if (next.readableBytes() <= room) {
                part = unwritten.remove();
            } else {
                part = next.readRetainedSlice((int) room);
            }
            writtenBytes += part.readableBytes();
            shell.append(stream, part);
        }
        if (writtenBytes > before) {
            shell.publishedBytesAppended(stream, writtenBytes - before);
            listener.written(writtenBytes);
        }
        if (closing && unwritten.isEmpty() && !ended) {
            ended = true;
            shell.feedAndRun((core, now) -> core.publisherClosed(now, stream));
        }
    }

    boolean hasPendingWork() {
        return !unwritten.isEmpty() || !commands.isEmpty();
    }

    /** Lets the listener submit its buffered messages, then closes the stream. Submitted messages are still written. */
    void closeOnLeave(String reason) {
        if (!failed) {
            listener.leaving(reason);
        }
        runCommands();
        closing = true;
        writeUpToLimit();
    }

    /** Whether the core has accepted the stream. If not, the core will not discard the log, so the shell must. */
    boolean wasAdmitted() {
        return limitOffset > 0;
    }

    PublisherListener listener() {
        return listener;
    }

    void fail(String reason) {
        ended = true;
        unwritten.forEach(ByteBuf::release);
        unwritten.clear();
        dropCommands();
        if (!failed) {
            failed = true;
            listener.failed(reason);
        }
    }
}
