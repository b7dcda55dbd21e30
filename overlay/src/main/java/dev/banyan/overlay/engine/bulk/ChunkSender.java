package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.net.link.Link;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the chunks that {@link TransferCore} assigns to links. A chunk comes from memory if possible, and otherwise from the file.
 * It is read and compressed once for all links that wait for it. A link gets its next chunk only while it is writable.
 * A chunk is reported to the core as sent when its link has become writable again. Used on the transfer's event loop
 * only.
 */
final class ChunkSender {
    /**
     * A link counts as slow if its previous chunk took longer than this, or if it has sent no chunk yet. A slow link may carry {@link
     * ChunkFragments}.
     */
    private static final long SLOW_CHUNK_NANOS = 200_000_000;

    private final TransferRunner.Wiring wiring;
    private final CompressionPolicy policy;
    private final TransferFile file;
    private final DiskQueue disk;
    private final ChunkMemory memory;
    private final TransferMeter meter;
    private final Consumer<TransferCore.Call> calls;
    private final Map<Integer, List<Outgoing>> reading = new HashMap<>();
    private final Map<Integer, List<Outgoing>> compressing = new HashMap<>();

    ChunkSender(TransferParts parts) {
        this.wiring = parts.wiring();
        this.policy = new CompressionPolicy(wiring.settings().patch());
        this.file = parts.file();
        this.disk = parts.disk();
        this.memory = parts.memory();
        this.meter = parts.meter();
        this.calls = parts.driver()::batch;
    }

    /** The state of the chunk that a link is currently sending. */
    static final class Progress {
        /** The bytes of the chunk that have not yet been passed to the link. */
        private @Nullable ByteBuf rest;

        /** Reports the chunk's completion to the core; null while the link sends no chunk. */
        private TransferCore.@Nullable Call done;

        private int frameType;
        private long beganNanos;
        private boolean slow = true;
    }

    static final class Outgoing {
        private final BulkLinkPort port;
        private final int index;
        private @Nullable ByteBuf frame;
        private @Nullable ByteBuf compressed;
        private boolean compressionDecided;
        private boolean awaitsCompression;
        private boolean dropped;

        private Outgoing(BulkLinkPort port, int index) {
            this.port = port;
            this.index = index;
        }

        private void drop() {
            dropped = true;
            if (frame != null) {
                frame.release();
                frame = null;
            }
            if (compressed != null) {
                compressed.release();
                compressed = null;
            }
        }
    }

    /** Queues a chunk, which is sent once its bytes are in memory and the link is writable. */
    void send(BulkLinkPort port, int index) {
        Outgoing outgoing = new Outgoing(port, index);
        port.outbox().add(outgoing);
        ByteBuf frame = memory.find(index);
        if (frame != null) {
            outgoing.frame = frame.retain();
            pump(port);
        } else {
            read(outgoing);
        }
    }

    void pump(BulkLinkPort port) {
        Link link = port.link();
        if (link == null) {
            return;
        }
        if (port.compression().isPossible()) {
            port.outbox().forEach(this::considerCompression);
        }
        Outgoing next = port.outbox().peek();
        while (finishCurrent(port, link) && next != null && next.frame != null && !next.awaitsCompression) {
            if (next.compressed != null && port.compression().peer() == CompressionSupport.UNKNOWN) {
                port.compression().ask(link);
                break;
            }
            begin(next, next.frame);
            next = port.outbox().peek();
        }
        policy.linkFull(
                wiring.nanoClock().getAsLong(),
                port.number(),
                (next != null || port.sending().done != null) && !link.writable());
    }

    /** Continues the link's current chunk, and returns whether the link can take another. */
    private boolean finishCurrent(BulkLinkPort port, Link link) {
        Progress current = port.sending();
        while (current.rest != null && link.writable()) {
            ByteBuf rest = current.rest;
            if (current.slow && port.acceptsFragments() && rest.readableBytes() >= 2 * ChunkFragments.FRAGMENT_BYTES) {
                link.send(BulkCodec.FRAGMENT, rest.readSlice(ChunkFragments.FRAGMENT_BYTES));
            } else {
                current.rest = null;
                link.send(current.frameType, rest);
                rest.release();
            }
        }
        TransferCore.Call done = current.done;
        if (done != null && current.rest == null && link.writable()) {
            current.done = null;
            current.slow = wiring.nanoClock().getAsLong() - current.beganNanos > SLOW_CHUNK_NANOS;
            calls.accept(done);
        }
        return current.done == null && link.writable();
    }

    private void begin(Outgoing first, ByteBuf plain) {
        BulkLinkPort port = first.port;
        port.outbox().remove();
        ByteBuf compressed = port.compression().isPossible() ? first.compressed : null;
        ByteBuf frame = compressed == null ? plain : compressed;
        int wireBytes = frame.readableBytes() - BulkCodec.INDEX_BYTES;
        Progress current = port.sending();
        current.frameType = compressed == null ? BulkCodec.CHUNK : BulkCodec.COMPRESSED_CHUNK;
        current.rest = frame.retainedSlice();
        current.beganNanos = wiring.nanoClock().getAsLong();
        meter.sent(port, plain.readableBytes() - BulkCodec.INDEX_BYTES, wireBytes);
        policy.linkFull(wiring.nanoClock().getAsLong(), port.number(), false);
        policy.sent(wireBytes);
        first.drop();
        current.done = (core, now) -> compressed == null
                ? core.sendDone(now, port.number(), first.index)
                : core.compressedSendDone(now, port.number(), first.index, wireBytes, policy.areLinksSlow());
    }

    /**
     * Decides whether to compress a queued chunk. If compression is not worthwhile yet, the decision stays open while
     * the chunk waits, because its link may turn out to be the bottleneck.
     */
    private void considerCompression(Outgoing outgoing) {
        ByteBuf plain = outgoing.frame;
        if (plain == null || outgoing.compressionDecided) {
            return;
        }
        ByteBuf cached = memory.hot.getCompressed(outgoing.index);
        if (cached != null) {
            outgoing.compressionDecided = true;
            outgoing.compressed = cached.retain();
        } else if (policy.paysOn(outgoing.port.isRemote(), outgoing.port.limitBitsPerSecond())) {
            outgoing.compressionDecided = true;
            compress(outgoing, plain);
        }
    }

    private void compress(Outgoing outgoing, ByteBuf plain) {
        int index = outgoing.index;
        List<Outgoing> waiting = compressing.get(index);
        if (waiting != null) {
            outgoing.awaitsCompression = true;
            waiting.add(outgoing);
        } else if (policy.attemptsNext()) {
            outgoing.awaitsCompression = true;
            compressing.put(index, new ArrayList<>(List.of(outgoing)));
            ByteBuf shared = plain.retainedSlice();
            disk.run(
                    () -> ChunkCompression.compress(shared, wiring.allocator()),
                    result -> compressDone(index, shared, result),
                    failure -> compressDone(index, shared, Optional.empty()));
        }
    }

    private void compressDone(int index, ByteBuf plain, Optional<ByteBuf> result) {
        policy.attempted(plain.readableBytes(), result.isPresent());
        plain.release();
        List<Outgoing> waiting = takeWaiting(compressing, index);
        result.ifPresent(frame -> {
            memory.hot.putCompressed(index, frame);
            waiting.forEach(outgoing -> outgoing.compressed = frame.retain());
            frame.release();
        });
        waiting.forEach(outgoing -> outgoing.awaitsCompression = false);
        waiting.forEach(outgoing -> pump(outgoing.port));
    }

    /** Releases the queued and partly sent chunks of a closed link. */
    void dropAll(BulkLinkPort port) {
        port.outbox().forEach(Outgoing::drop);
        port.outbox().clear();
        Progress current = port.sending();
        if (current.rest != null) {
            current.rest.release();
            current.rest = null;
        }
        current.done = null;
        policy.linkFull(wiring.nanoClock().getAsLong(), port.number(), false);
    }

    private void read(Outgoing outgoing) {
        int index = outgoing.index;
        List<Outgoing> waiting = reading.get(index);
        if (waiting != null) {
            waiting.add(outgoing);
            return;
        }
        reading.put(index, new ArrayList<>(List.of(outgoing)));
        disk.run(() -> file.read(index), frame -> readDone(index, frame), e -> readFailed(index, e.getMessage()));
    }

    private void readDone(int index, ByteBuf frame) {
        try {
            memory.hot.put(index, frame);
            List<Outgoing> waiting = takeWaiting(reading, index);
            waiting.forEach(outgoing -> outgoing.frame = frame.retain());
            waiting.forEach(outgoing -> pump(outgoing.port));
        } finally {
            frame.release();
        }
    }

    private void readFailed(int index, @Nullable String reason) {
        for (Outgoing outgoing : takeWaiting(reading, index)) {
            outgoing.port.outbox().remove(outgoing);
            int link = outgoing.port.number();
            calls.accept((core, now) -> core.sendFailed(now, link, index, String.valueOf(reason)));
            pump(outgoing.port);
        }
    }

    private static List<Outgoing> takeWaiting(Map<Integer, List<Outgoing>> tasks, int index) {
        List<Outgoing> waiting = tasks.remove(index);
        if (waiting == null) {
            throw new IllegalStateException("no link is waiting for chunk " + index);
        }
        waiting.removeIf(outgoing -> outgoing.dropped);
        return waiting;
    }
}
