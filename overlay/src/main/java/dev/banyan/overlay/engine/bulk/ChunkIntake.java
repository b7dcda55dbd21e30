package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds received chunks and digest pages until {@link TransferCore} decides whether to use them. This class then
 * verifies each chunk's digest, and passes valid chunks to {@link ChunkWrites}. A chunk is reported as verified before
 * it is written, so that relaying does not wait for the disk. Used on the transfer's event loop only.
 */
final class ChunkIntake {
    private final TransferParts parts;
    private final ChunkWrites writes;
    private final boolean verifiesOnEventLoop;
    private final Map<Long, Payload> payloadsByHandle = new HashMap<>();
    private long lastHandle;

    private record Payload(ByteBuf frame, boolean compressed) {}

    ChunkIntake(TransferParts parts, ChunkWrites writes) {
        TransferHeader header = parts.run().header();
        this.parts = parts;
        this.writes = writes;
        this.verifiesOnEventLoop = BulkSettings.verifiesOnEventLoop(header.fileBytes(), header.chunkBytes());
    }

    /** Takes ownership of a received payload, and returns the handle by which the core refers to it. */
    long hold(ByteBuf payload, boolean compressed) {
        lastHandle++;
        payloadsByHandle.put(lastHandle, new Payload(payload, compressed));
        return lastHandle;
    }

    /** Releases a received payload that the core does not need. */
    void drop(long handle) {
        take(handle).frame().release();
    }

    /** Adds a received page to {@link Pages}, and releases its payload. */
    void keepPage(int page, long handle) {
        ByteBuf frame = take(handle).frame();
        try {
            parts.pages().hold(page, frame);
        } finally {
            frame.release();
        }
    }

    /**
     * Verifies a received chunk against the digest in its page. A chunk that cannot be decompressed counts as corrupt.
     *
     * @param store whether to write the chunk to the file if it is valid
     */
    void verify(int index, long handle, boolean store) {
        Payload payload = take(handle);
        ByteBuf wireFrame = payload.frame();
        ByteBuf frame = payload.compressed()
                ? ChunkCompression.allocatePlain(wireFrame, parts.wiring().allocator())
                : wireFrame.retain();
        parts.memory().hold(index, frame);
        Pages.ChunkVerifier digestCheck = parts.pages().verifierOf(index);
        Pages.ChunkVerifier check = payload.compressed()
                ? plain -> ChunkCompression.decompress(wireFrame, plain) && digestCheck.matches(plain)
                : digestCheck;
        if (!verifiesOnEventLoop) {
            verifyOnPool(index, payload, frame.retain(), check, store);
            return;
        }
        try {
            boolean isValid = check.matches(frame);
            if (isValid && store) {
                writes.add(index, frame.retain(), !parts.run().core.lacksChunks());
            }
            onVerificationResult(index, payload, frame, isValid);
        } finally {
            wireFrame.release();
        }
    }

    private void verifyOnPool(int index, Payload payload, ByteBuf frame, Pages.ChunkVerifier check, boolean store) {
        parts.disk()
                .run(
                        () -> check.matches(frame),
                        isValid -> {
                            try {
                                if (isValid && store) {
                                    writes.add(index, frame.retain(), true);
                                }
                                onVerificationResult(index, payload, frame, isValid);
                            } finally {
                                frame.release();
                                payload.frame().release();
                            }
                        },
                        e -> {
                            frame.release();
                            payload.frame().release();
                            // This is an internal error, not a fault of the peer or the disk. The exception restarts
                            // the actor.
                            throw new IllegalStateException("chunk " + index + " could not be verified", e);
                        });
    }

    private void onVerificationResult(int index, Payload payload, ByteBuf frame, boolean isValid) {
        if (isValid) {
            parts.memory().cache.put(index, frame);
            if (payload.compressed()) {
                parts.memory().cache.putCompressed(index, payload.frame());
                parts.meter()
                        .savings()
                        .countCompressionSaving(
                                frame.readableBytes() - payload.frame().readableBytes());
            }
            parts.meter()
                    .countVerifiedFromNetwork(
                            parts.nowNanos(), TransferFile.content(frame).readableBytes());
            parts.run().inputInBatch((core, now) -> core.chunkVerified(now, index));
        } else {
            parts.memory().release(index);
            parts.run().inputInBatch((core, now) -> core.chunkRejected(now, index));
        }
    }

    /** Releases all payloads on which the core has not yet decided. */
    void close() {
        payloadsByHandle.values().forEach(payload -> payload.frame().release());
        payloadsByHandle.clear();
    }

    private Payload take(long handle) {
        Payload payload = payloadsByHandle.remove(handle);
        if (payload == null) {
            throw new IllegalStateException(
                    "payload " + handle + " of " + parts.run().header().id() + " is not in memory");
        }
        return payload;
    }
}
