package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.SparseFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.net.link.Link;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the chunks that {@link TransferCore} assigns to links. A chunk comes from memory if possible, and otherwise from the file.
 * It is read and compressed once for all links that wait for it. A link gets its next chunk only while it is writable.
 * A chunk is reported to the core as sent when its link has become writable again. Used on the transfer's event loop
 * only.
 */
final class ChunkSender {
    /**
     * A chunk may be split into {@link ChunkFragments} if the link's previous chunk took longer than this, or if the
     * link has sent no chunk yet.
     */
    private static final long SLOW_CHUNK_NANOS = 200_000_000;

    private final TransferParts parts;
    private final CompressionPolicy compressionPolicy;
    private final Map<Integer, List<QueuedChunk>> awaitingRead = new HashMap<>();
    private final Map<Integer, List<QueuedChunk>> awaitingCompression = new HashMap<>();

    ChunkSender(TransferParts parts) {
        this.parts = parts;
        this.compressionPolicy = new CompressionPolicy(parts.wiring().settings().patch());
    }

    /** The state of the chunk that a link is currently sending. Reused for all chunks of the link. */
    static final class CurrentSend {
        /** The bytes of the chunk that have not yet been passed to the link. */
        private @Nullable ByteBuf unsent;

        /** Reports the chunk's completion to the core; null while the link sends no chunk. */
        private TransferCore.@Nullable Call completionReport;

        private int frameType;
        private long beganNanos;
        private boolean mayFragment = true;
    }

    static final class QueuedChunk {
        private final BulkLinkPort port;
        private final int index;
        private @Nullable ByteBuf frame;
        private @Nullable ByteBuf compressed;
        private boolean hasHoles;
        private boolean compressionDecided;
        private boolean awaitsCompression;
        private boolean dropped;

        private QueuedChunk(BulkLinkPort port, int index) {
            this.port = port;
            this.index = index;
        }

        private void setFrame(ByteBuf plain) {
            frame = plain.retain();
            hasHoles = SparseFile.hasHoles(TransferFile.content(plain));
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
        QueuedChunk outgoing = new QueuedChunk(port, index);
        port.outbox().add(outgoing);
        ByteBuf frame = parts.memory().find(index);
        if (frame != null) {
            outgoing.setFrame(frame);
            sendWhileWritable(port);
        } else {
            read(outgoing);
        }
    }

    void sendWhileWritable(BulkLinkPort port) {
        Link link = port.link();
        if (port.compression().isPossible()) {
            port.outbox().forEach(this::considerCompression);
        }
        QueuedChunk next = port.outbox().peek();
        while (continueCurrentSend(port, link) && next != null && next.frame != null && !next.awaitsCompression) {
            if (next.compressed != null && port.compression().peerSupport() == CompressionSupport.UNKNOWN) {
                port.compression().sendQueryOnce(link);
                break;
            }
            beginSend(next, next.frame);
            next = port.outbox().peek();
        }
        compressionPolicy.setLinkFull(
                parts.nowNanos(),
                port.number(),
                (next != null || port.currentSend().completionReport != null) && !link.writable());
    }

    /** Continues the link's current chunk, and returns whether the link can take another. */
    private boolean continueCurrentSend(BulkLinkPort port, Link link) {
        CurrentSend current = port.currentSend();
        while (current.unsent != null && link.writable()) {
            ByteBuf unsent = current.unsent;
            if (current.mayFragment
                    && port.acceptsFragments()
                    && unsent.readableBytes() >= 2 * ChunkFragments.FRAGMENT_BYTES) {
                link.send(BulkCodec.FRAGMENT, unsent.readSlice(ChunkFragments.FRAGMENT_BYTES));
            } else {
                current.unsent = null;
                link.send(current.frameType, unsent);
                unsent.release();
            }
        }
        TransferCore.Call completionReport = current.completionReport;
        if (completionReport != null && current.unsent == null && link.writable()) {
            current.completionReport = null;
            current.mayFragment = parts.nowNanos() - current.beganNanos > SLOW_CHUNK_NANOS;
            parts.run().inputInBatch(completionReport);
        }
        return current.completionReport == null && link.writable();
    }

    private void beginSend(QueuedChunk chunk, ByteBuf plain) {
        BulkLinkPort port = chunk.port;
        port.outbox().remove();
        ByteBuf compressed = port.compression().isPossible() ? chunk.compressed : null;
        ByteBuf frame = compressed == null ? plain : compressed;
        int wireBytes = frame.readableBytes() - BulkCodec.INDEX_BYTES;
        CurrentSend current = port.currentSend();
        current.frameType = compressed == null ? BulkCodec.CHUNK : BulkCodec.COMPRESSED_CHUNK;
        current.unsent = frame.retainedSlice();
        current.beganNanos = parts.nowNanos();
        parts.meter().countSent(port, plain.readableBytes() - BulkCodec.INDEX_BYTES, wireBytes);
        compressionPolicy.setLinkFull(parts.nowNanos(), port.number(), false);
        compressionPolicy.recordSent(wireBytes);
        chunk.drop();
        current.completionReport = (core, now) -> compressed == null
                ? core.sendDone(now, port.number(), chunk.index)
                : core.compressedSendDone(now, port.number(), chunk.index, wireBytes, compressionPolicy.areLinksSlow());
    }

    /**
     * Decides whether to compress a queued chunk. Holes are always left out in this way. If compression is not worthwhile yet, the decision stays open while
     * the chunk waits, because its link may turn out to be the bottleneck.
     */
    private void considerCompression(QueuedChunk outgoing) {
        ByteBuf plain = outgoing.frame;
        if (plain == null || outgoing.compressionDecided) {
            return;
        }
        boolean paysOff =
                compressionPolicy.isWorthCompressing(outgoing.port.isCrossSite(), outgoing.port.limitBitsPerSecond());
        ByteBuf cached = parts.memory().cache.getCompressed(outgoing.index);
        if (cached != null) {
            outgoing.compressionDecided = true;
            outgoing.compressed = cached.retain();
        } else if (paysOff || outgoing.hasHoles) {
            outgoing.compressionDecided = true;
            compress(outgoing, plain, !paysOff);
        }
    }

    private void compress(QueuedChunk outgoing, ByteBuf plain, boolean onlyHoles) {
        int index = outgoing.index;
        List<QueuedChunk> waiting = awaitingCompression.get(index);
        if (waiting != null) {
            outgoing.awaitsCompression = true;
            waiting.add(outgoing);
        } else if (outgoing.hasHoles || compressionPolicy.attemptOrSkipNextChunk()) {
            outgoing.awaitsCompression = true;
            awaitingCompression.put(index, new ArrayList<>(List.of(outgoing)));
            ByteBuf shared = plain.retainedSlice();
            parts.disk()
                    .run(
                            () -> ChunkCompression.compress(
                                    shared, onlyHoles, parts.wiring().allocator()),
                            result -> compressDone(index, shared, result),
                            _ -> compressDone(index, shared, Optional.empty()));
        }
    }

    private void compressDone(int index, ByteBuf plain, Optional<ByteBuf> result) {
        compressionPolicy.recordAttempt(plain.readableBytes(), result.isPresent());
        plain.release();
        List<QueuedChunk> waiting = takeWaiting(awaitingCompression, index);
        result.ifPresent(frame -> {
            parts.memory().cache.putCompressed(index, frame);
            waiting.forEach(outgoing -> outgoing.compressed = frame.retain());
            frame.release();
        });
        waiting.forEach(outgoing -> outgoing.awaitsCompression = false);
        waiting.forEach(outgoing -> sendWhileWritable(outgoing.port));
    }

    /** Releases the queued and partly sent chunks of a closed link. */
    void dropAll(BulkLinkPort port) {
        port.outbox().forEach(QueuedChunk::drop);
        port.outbox().clear();
        CurrentSend current = port.currentSend();
        if (current.unsent != null) {
            current.unsent.release();
            current.unsent = null;
        }
        current.completionReport = null;
        compressionPolicy.setLinkFull(parts.nowNanos(), port.number(), false);
    }

    private void read(QueuedChunk outgoing) {
        int index = outgoing.index;
        List<QueuedChunk> waiting = awaitingRead.get(index);
        if (waiting != null) {
            waiting.add(outgoing);
            return;
        }
        awaitingRead.put(index, new ArrayList<>(List.of(outgoing)));
        parts.disk()
                .run(
                        () -> parts.file().read(index),
                        frame -> readDone(index, frame),
                        e -> readFailed(index, e.getMessage()));
    }

    private void readDone(int index, ByteBuf frame) {
        try {
            parts.memory().cache.put(index, frame);
            List<QueuedChunk> waiting = takeWaiting(awaitingRead, index);
            waiting.forEach(outgoing -> outgoing.setFrame(frame));
            waiting.forEach(outgoing -> sendWhileWritable(outgoing.port));
        } finally {
            frame.release();
        }
    }

    private void readFailed(int index, @Nullable String reason) {
        for (QueuedChunk outgoing : takeWaiting(awaitingRead, index)) {
            outgoing.port.outbox().remove(outgoing);
            int linkNumber = outgoing.port.number();
            parts.run().inputInBatch((core, now) -> core.sendFailed(now, linkNumber, index, String.valueOf(reason)));
            sendWhileWritable(outgoing.port);
        }
    }

    private static List<QueuedChunk> takeWaiting(Map<Integer, List<QueuedChunk>> waitingByIndex, int index) {
        List<QueuedChunk> waiting = waitingByIndex.remove(index);
        if (waiting == null) {
            throw new IllegalStateException("no link is waiting for chunk " + index);
        }
        waiting.removeIf(outgoing -> outgoing.dropped);
        return waiting;
    }
}
