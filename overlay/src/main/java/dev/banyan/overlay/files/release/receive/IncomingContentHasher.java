package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.overlay.files.release.store.ContentId;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Computes the {@link ContentId} of an arriving directory while its chunks are written, so that little is left to read
 * at the end. Chunks that arrive out of order wait in memory; those that do not fit there are read back from disk.
 * Blocking and thread-safe.
 */
final class IncomingContentHasher {
    /** The most chunks hashed per written chunk. More than one, so that the digest catches up after a gap. */
    private static final int CATCH_UP_CHUNKS = 8;

    /** Most bytes that wait in memory for an earlier chunk. */
    private static final int WAITING_BYTES_MAX = 16 << 20;

    private final TransferHeader header;
    private final ManifestReader.Bytes storedBytes;
    private final BitSet writtenChunks = new BitSet();
    /** Copies of written chunks that are not hashed yet, by index. Guarded by {@link #writtenChunks}, as is {@link #closed}. */
    private final Map<Integer, ByteBuf> unhashedChunks = new HashMap<>();

    private boolean closed;
    private final Lock hashLock = new ReentrantLock();
    private final ContentId digest = new ContentId();
    private int nextChunk;

    IncomingContentHasher(TransferHeader header, ManifestReader.Bytes storedBytes) {
        this.header = header;
        this.storedBytes = storedBytes;
    }

    /** Adds newly stored whole chunks. May read chunks back, so the caller must hold no lock that reads need. */
    void add(long position, ByteBuf bytes) throws IOException {
        if (position % header.chunkBytes() != 0) {
            return;
        }
        ByteBuf rest = bytes.slice();
        for (int chunk = (int) (position / header.chunkBytes());
                rest.isReadable() && rest.readableBytes() >= header.chunkLength(chunk);
                chunk++) {
            hashOrBuffer(chunk, rest.readSlice(header.chunkLength(chunk)));
        }
    }

    private void hashOrBuffer(int chunk, ByteBuf bytes) throws IOException {
        if (!hashLock.tryLock()) {
            if (!bufferChunk(chunk, bytes)) {
                return;
            }
            hashLock.lock();
        }
        try {
            if (chunk == nextChunk && !isWritten(chunk)) {
                synchronized (writtenChunks) {
                    writtenChunks.set(nextChunk++);
                }
                digest.add(bytes);
            } else {
                bufferChunk(chunk, bytes);
            }
            for (int count = 0; count < CATCH_UP_CHUNKS && isWritten(nextChunk); count++) {
                hashNext();
            }
        } finally {
            hashLock.unlock();
        }
    }

    /**
     * Marks a chunk as written, and copies it if there is room. Returns whether the writer should wait for {@link
     * #hashLock}, because the copies are piling up although no earlier chunk is missing. If it did not wait, later
     * chunks would have to be read back from disk, and hashing would lag further.
     */
    private boolean bufferChunk(int chunk, ByteBuf bytes) {
        int countMax = WAITING_BYTES_MAX / header.chunkBytes();
        synchronized (writtenChunks) {
            if (!writtenChunks.get(chunk) && !closed && unhashedChunks.size() < countMax) {
                // A copy, because the caller may reuse its buffer.
                unhashedChunks.put(
                        chunk,
                        BufferPools.FILES.directBuffer(bytes.readableBytes()).writeBytes(bytes.duplicate()));
            }
            writtenChunks.set(chunk);
            return unhashedChunks.size() >= countMax / 2 && writtenChunks.nextClearBit(0) > chunk;
        }
    }

    private boolean isWritten(int chunk) {
        synchronized (writtenChunks) {
            return writtenChunks.get(chunk);
        }
    }

    private void hashNext() throws IOException {
        ByteBuf buffered;
        synchronized (writtenChunks) {
            buffered = unhashedChunks.remove(nextChunk);
        }
        if (buffered == null) {
            long from = header.chunkOffset(nextChunk);
            digest.add(storedBytes, from, from + header.chunkLength(nextChunk));
        } else {
            digest.add(buffered);
            buffered.release();
        }
        nextChunk++;
    }

    /** Hashes the remaining chunks, and returns the ID. Call once. */
    String finish() throws IOException {
        hashLock.lock();
        try {
            while (nextChunk < header.chunkCount()) {
                hashNext();
            }
            return digest.finish();
        } finally {
            hashLock.unlock();
        }
    }

    /** Releases the waiting chunks. */
    void close() {
        synchronized (writtenChunks) {
            closed = true;
            unhashedChunks.values().forEach(ByteBuf::release);
            unhashedChunks.clear();
        }
    }
}
