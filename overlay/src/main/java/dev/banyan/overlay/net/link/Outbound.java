package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.pacing.Pacer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes frames to a socket in order. A direct writer writes them immediately; a paced writer waits until its
 * {@link Pacer}s grant the bytes. Writes are flushed together at the end of each turn of the event loop; only
 * {@link #flush} and {@link #whenWritten} flush sooner. Confined to the connection's event loop.
 */
abstract class Outbound {
    /** A callback for bytes that the kernel has accepted ({@code sent}), or that were lost with the connection. */
    interface WriteListener {
        void written(long bytes, boolean sent);
    }

    private final Channel channel;
    private final WriteListener listener;
    private boolean flushScheduled;

    private Outbound(Channel channel, WriteListener listener) {
        this.channel = channel;
        this.listener = listener;
    }

    /** Creates a writer without rate limits. */
    static Outbound direct(Channel channel, WriteListener listener) {
        return new Direct(channel, listener);
    }

    /**
     * Creates a writer whose bytes must be granted by each pacer that has a limit.
     *
     * @param pacers in the order in which they are asked; at least one
     * @param weight see {@link Pacer.Sender#weight}
     */
    static Outbound paced(Channel channel, WriteListener listener, List<Pacer> pacers, int weight) {
        return new Paced(channel, listener, pacers, weight);
    }

    /** Writes a buffer and takes ownership of it. */
    final void write(ByteBuf buffer) {
        write(List.of(buffer));
    }

    /** Writes one or more buffers in order and takes ownership of them. */
    abstract void write(List<ByteBuf> buffers);

    /** Flushes now instead of at the end of the turn. Bytes that still wait for a pacer are not affected. */
    final void flush() {
        channel.flush();
    }

    /** Runs the callback once all earlier writes have been accepted by the kernel or lost. */
    abstract void whenWritten(Runnable then);

    /** Called when the socket becomes writable again. */
    abstract void onSocketWritable();

    /** Discards the queued buffers and all later writes, and reports them as lost. A direct writer does nothing. */
    abstract void discard();

    /** Whether any pacer has a limit. */
    boolean isLimited() {
        return false;
    }

    /** Whether bytes that the socket would accept are waiting for a pacer. Any thread. */
    boolean waitsForPacer() {
        return false;
    }

    final Channel channel() {
        return channel;
    }

    final void reportLost(long bytes) {
        listener.written(bytes, false);
    }

    /** Writes buffers to the channel. Writes complete in order, so a listener on the last buffer covers all of them. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed write surfaces as the end of the connection
    final void writeToSocket(List<ByteBuf> buffers) {
        long bytes = 0;
        for (int i = 0; i < buffers.size() - 1; i++) {
            bytes += buffers.get(i).readableBytes();
            channel.write(buffers.get(i));
        }
        ByteBuf last = buffers.getLast();
        long totalBytes = bytes + last.readableBytes();
        channel.write(last).addListener((ChannelFutureListener) done -> listener.written(totalBytes, done.isSuccess()));
        if (!flushScheduled) {
            flushScheduled = true;
            LinkLoops.atEndOfTurn(channel.eventLoop(), () -> {
                flushScheduled = false;
                channel.flush();
            });
        }
    }

    final void runAfterFlush(Runnable then) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener((ChannelFutureListener) _ -> then.run());
    }

    private static final class Direct extends Outbound {
        Direct(Channel channel, WriteListener listener) {
            super(channel, listener);
        }

        @Override
        void write(List<ByteBuf> buffers) {
            writeToSocket(buffers);
        }

        @Override
        void whenWritten(Runnable then) {
            runAfterFlush(then);
        }

        @Override
        void onSocketWritable() {}

        @Override
        void discard() {}
    }

    private static final class Paced extends Outbound {
        private static final int REQUESTED_BYTES_MAX = 262_144;

        private final List<PacerClient> clients = new ArrayList<>();
        private final ArrayDeque<ByteBuf> queue = new ArrayDeque<>();
        private final ArrayDeque<Runnable> onEmpty = new ArrayDeque<>();
        private final AtomicLong queuedBytes = new AtomicLong();
        private final int weight;
        /** The bytes that have been requested from the pacers and not yet granted by all of them. */
        private long requestedBytes;

        private boolean discarded;

        Paced(Channel channel, WriteListener listener, List<Pacer> pacers, int weight) {
            super(channel, listener);
            this.weight = weight;
            for (int i = 0; i < pacers.size(); i++) {
                clients.add(new PacerClient(i, pacers.get(i)));
            }
        }

        /** Represents this writer in the round-robin queue of one pacer. */
        private final class PacerClient implements Pacer.Sender {
            private final int index;
            private final Pacer pacer;

            PacerClient(int index, Pacer pacer) {
                this.index = index;
                this.pacer = pacer;
            }

            @Override
            public EventLoop loop() {
                return channel().eventLoop();
            }

            @Override
            public void granted(int bytes) {
                requestFromPacer(index + 1, bytes);
            }

            @Override
            public int weight() {
                return weight;
            }
        }

        /**
         * Requests the bytes from the first pacer at or after index {@code from} that has a limit. Without such a pacer, sends the bytes.
         */
        private void requestFromPacer(int from, int bytes) {
            for (int index = from; index < clients.size(); index++) {
                PacerClient client = clients.get(index);
                if (!discarded && client.pacer.rate() > 0) {
                    client.pacer.request(client, bytes);
                    return;
                }
            }
            writeGranted(bytes);
        }

        @Override
        boolean waitsForPacer() {
            return queuedBytes.get() > 0 && channel().isWritable();
        }

        @Override
        boolean isLimited() {
            for (PacerClient client : clients) {
                if (client.pacer.rate() > 0) {
                    return true;
                }
            }
            return false;
        }

        @Override
        void write(List<ByteBuf> buffers) {
            if (queue.isEmpty() && !discarded && !isLimited()) {
                writeToSocket(buffers);
                return;
            }
            for (ByteBuf buffer : buffers) {
                if (discarded) {
                    reportLost(buffer.readableBytes());
                    buffer.release();
                } else {
                    queue.add(buffer);
                    queuedBytes.addAndGet(buffer.readableBytes());
                }
            }
            if (!discarded) {
                requestQueued();
            }
        }

        @Override
        void whenWritten(Runnable then) {
            if (queue.isEmpty()) {
                runAfterFlush(then);
            } else {
                onEmpty.add(then);
            }
        }

        @Override
        void onSocketWritable() {
            requestQueued();
        }

        private void writeGranted(int bytes) {
            requestedBytes -= bytes;
            int remainingBytes = bytes;
            while (remainingBytes > 0 && !queue.isEmpty()) {
                ByteBuf head = queue.element();
                int part = Math.min(remainingBytes, head.readableBytes());
                if (part == head.readableBytes()) {
                    queue.remove();
                    writeToSocket(List.of(head));
                } else {
                    writeToSocket(List.of(head.readRetainedSlice(part)));
                }
                queuedBytes.addAndGet(-part);
                remainingBytes -= part;
            }
            if (queue.isEmpty()) {
                runOnEmpty();
            }
            requestQueued();
        }

        @Override
        void discard() {
            discarded = true;
            clients.forEach(client -> client.pacer.cancel(client));
            while (!queue.isEmpty()) {
                ByteBuf buffer = queue.remove();
                reportLost(buffer.readableBytes());
                buffer.release();
            }
            queuedBytes.set(0);
            runOnEmpty();
        }

        private void runOnEmpty() {
            while (!onEmpty.isEmpty()) {
                runAfterFlush(onEmpty.remove());
            }
        }

        /**
         * Requests the queued bytes from the pacers, up to {@link #REQUESTED_BYTES_MAX} in advance. A pacer serves the waiting
         * writers in rounds, and may run on another event loop. If this writer waited for each grant before it
         * requested more, its request would arrive too late for the next round, and other writers would get more than
         * their share.
         */
        private void requestQueued() {
            long more = Math.min(queuedBytes.get(), REQUESTED_BYTES_MAX) - requestedBytes;
            if (more > 0 && !discarded && channel().isWritable()) {
                requestedBytes += more;
                requestFromPacer(0, (int) more);
            }
        }
    }
}
