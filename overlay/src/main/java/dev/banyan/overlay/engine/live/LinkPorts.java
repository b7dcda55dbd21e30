package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends topic frames on a group's tree links, which {@code LiveCore} identifies by number. Use it only on the group's event loop. */
final class LinkPorts {
    /**
     * The maximum size of a port's queue of waiting frames. Above this size, the oldest frames are passed to the link
     * even if it is not writable. The link then closes itself if the peer does not read them.
     */
    private static final long BACKLOG_BYTES_MAX = 32L << 20;

    private record QueuedFrame(int type, ByteBuf head, List<ByteBuf> parts, int bytes) {}

    /** One open link, with its decoder and its queue of frames that have not been passed to the link yet. */
    static final class Port {
        final int number;
        final Link link;
        final LiveDecoder decoder = new LiveDecoder();
        /**
         * Mirrors the core's estimate of the unsent bytes: the last result of {@link #measureUnsentBytes}, plus the
         * stream bytes sent since.
         */
        private long estimatedUnsentBytes;

        /**
         * The frames that wait for the link to become writable. The queue is needed because a new neighbour is sent one
         * {@link LiveFrame.Recovery} frame for each recently ended stream, and a report or confirmation of each
         * topic, which can be more than the link accepts at once.
         * Other frames join the queue only while it is not empty, so that all frames stay in order.
         */
        private final ArrayDeque<QueuedFrame> backlog = new ArrayDeque<>(0);

        private long backlogBytes;

        private Port(int number, Link link) {
            this.number = number;
            this.link = link;
        }

        boolean hasBacklog() {
            return !backlog.isEmpty();
        }

        private void enqueue(QueuedFrame frame) {
            backlog.add(frame);
            backlogBytes += frame.bytes();
            sendBacklog();
        }

        void sendBacklog() {
            while (hasBacklog() && (link.writable() || backlogBytes > BACKLOG_BYTES_MAX)) {
                QueuedFrame frame = backlog.remove();
                backlogBytes -= frame.bytes();
                link.send(frame.type(), frame.head(), frame.parts());
            }
        }

        private void dropBacklog() {
            for (QueuedFrame frame : backlog) {
                frame.head().release();
                frame.parts().forEach(ByteBuf::release);
            }
            backlog.clear();
        }

        NodeId peer() {
            return link.peer();
        }
    }

    private final LiveCodec codec;
    private final ByteBufAllocator allocator;
    private final int unsentLimitBytes;
    private final Map<Integer, Port> byNumber = new HashMap<>();
    /** The ports that were given data since the last {@link #flushData}, each at most once. */
    private final ArrayDeque<Port> unflushedPorts = new ArrayDeque<>();

    LinkPorts(LiveCodec codec, ByteBufAllocator allocator, int unsentLimitBytes) {
        this.codec = codec;
        this.allocator = allocator;
        this.unsentLimitBytes = unsentLimitBytes;
    }

    void open(int number, Link link) {
        byNumber.put(number, new Port(number, link));
    }

    /** Returns the port with that number; null if the link is not open. */
    @Nullable
    Port of(int number) {
        return byNumber.get(number);
    }

    void close(int number) {
        Port port = byNumber.remove(number);
        if (port != null) {
            unflushedPorts.remove(port);
            port.dropBacklog();
        }
    }

    void dropBacklogs() {
        byNumber.values().forEach(Port::dropBacklog);
    }

    void send(int number, LiveFrame frame) {
        Port port = byNumber.get(number);
        if (port != null) {
            List<ByteBuf> payloads = codec.encode(frame, port.link.version());
            boolean isBulky = payloads.size() > 1
                    || frame instanceof LiveFrame.Recovery
                    || frame instanceof LiveFrame.TopicSynced;
            for (ByteBuf payload : payloads) {
                if (port.hasBacklog() || isBulky) {
                    port.enqueue(new QueuedFrame(LiveCodec.LIVE_CONTROL, payload, List.of(), payload.readableBytes()));
                } else {
                    port.link.send(LiveCodec.LIVE_CONTROL, payload, List.of());
                }
            }
        }
    }

    /** Sends bytes of a stream. Returns whether the link is estimated to be full, in which case call {@link #flushFullLinks}. */
    boolean sendData(int number, int alias, long offset, int bytes, List<ByteBuf> parts) {
        Port port = byNumber.get(number);
        if (port == null) {
            parts.forEach(ByteBuf::release);
            return false;
        }
        port.estimatedUnsentBytes += bytes;
        ByteBuf header = LiveCodec.dataHeader(allocator, alias, offset);
        if (port.hasBacklog()) {
            port.enqueue(new QueuedFrame(LiveCodec.LIVE_DATA, header, parts, bytes));
        } else {
            port.link.send(LiveCodec.LIVE_DATA, header, parts);
            if (!unflushedPorts.contains(port)) {
                unflushedPorts.add(port);
            }
        }
        return isFull(port);
    }

    /**
     * Writes the data from {@link #sendData} to the sockets now, instead of at the end of the event-loop iteration.
     * Data that waits in a port's queue is not written.
     */
    void flushData() {
        for (Port port = unflushedPorts.poll(); port != null; port = unflushedPorts.poll()) {
            port.link.flush();
        }
    }

    /**
     * Flushes the full links, and calls {@code onRoomFreed} for each link that now has fewer unsent bytes than the core assumes.
     */
    void flushFullLinks(Consumer<Port> onRoomFreed) {
        for (Port port : List.copyOf(byNumber.values())) {
            if (isFull(port)) {
                port.link.flush();
                if (port.link.unsentBytes() + port.backlogBytes < port.estimatedUnsentBytes) {
                    onRoomFreed.accept(port);
                }
            }
        }
    }

    /** A link counts as full from half of the limit at which the core stops giving it data. */
    private boolean isFull(Port port) {
        return port.estimatedUnsentBytes >= unsentLimitBytes / 2;
    }

    /** Returns the actual number of unsent bytes, which the caller must pass to the core, and updates the estimate. */
    static long measureUnsentBytes(Port port) {
        port.estimatedUnsentBytes = port.link.unsentBytes() + port.backlogBytes;
        return port.estimatedUnsentBytes;
    }
}
