package dev.banyan.overlay.release.receive;

import dev.banyan.overlay.buffer.BufferPools;
import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.release.manifest.ManifestIndex;
import dev.banyan.overlay.release.store.ContentId;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An arriving directory whose {@link ContentId} is computed while its chunks are written, so that little is left to read at the end. Chunks
 * that arrive out of order wait in memory, and are read back only if there are too many. Blocking; several threads.
 */
final class IdentifiedCopy implements DirectoryCopy {
    /** Most chunks hashed for each written one. More than one, so that the digest catches up after a gap is filled. */
    private static final int CATCH_UP_CHUNKS = 8;

    /** Most bytes that wait in memory for an earlier chunk. */
    private static final int WAITING_BYTES_MAX = 16 << 20;

    private final TransferHeader header;
    private final DirectoryCopy tree;
    private final BitSet written = new BitSet();
    /** Copies of written chunks that are not hashed yet, by index. Guarded by {@link #written}, as is {@link #closed}. */
    private final Map<Integer, ByteBuf> waiting = new HashMap<>();

    private boolean closed;
    private final Lock hashing = new ReentrantLock();
    private final ContentId id = new ContentId();
    private int nextChunk;
    private String content = "";

    /** As {@link IncomingDirectory.Landing}, with the content ID. */
    @FunctionalInterface
    interface Landing {
        ChunkFile land(Path holder, ManifestIndex index, boolean withOwners, String content) throws IOException;
    }

    /** Creates the copy that stores the chunks. */
    @FunctionalInterface
    interface Factory {
        DirectoryCopy create(IncomingDirectory.Landing landing) throws IOException;
    }

    IdentifiedCopy(TransferHeader header, Factory factory, Landing landing) throws IOException {
        this.header = header;
        this.tree = factory.create((holder, index, withOwners) -> landing.land(holder, index, withOwners, content));
    }

    @Override
    public void write(long position, ByteBuf bytes) throws IOException {
        tree.write(position, bytes);
        if (position % header.chunkBytes() != 0) {
            return;
        }
        ByteBuf rest = bytes.slice();
        for (int chunk = (int) (position / header.chunkBytes());
                rest.isReadable() && rest.readableBytes() >= header.chunkLength(chunk);
                chunk++) {
            hash(chunk, rest.readSlice(header.chunkLength(chunk)));
        }
    }

    private void hash(int chunk, ByteBuf bytes) throws IOException {
        if (!hashing.tryLock()) {
            if (!hold(chunk, bytes)) {
                return;
            }
            hashing.lock();
        }
        try {
            if (chunk == nextChunk && !isWritten(chunk)) {
                synchronized (written) {
                    written.set(nextChunk++);
                }
                id.add(bytes);
            } else {
                hold(chunk, bytes);
            }
            for (int count = 0; count < CATCH_UP_CHUNKS && isWritten(nextChunk); count++) {
                hashNext();
            }
        } finally {
            hashing.unlock();
        }
    }

    /**
     * Keeps a chunk in memory if there is room. Returns whether the writer should wait for the digest, which lags although
     * no chunk is missing. Otherwise, one chunk that is read back would delay it enough to have the next ones read back too.
     */
    private boolean hold(int chunk, ByteBuf bytes) {
        int countMax = WAITING_BYTES_MAX / header.chunkBytes();
        synchronized (written) {
            if (!written.get(chunk) && !closed && waiting.size() < countMax) {
                // A copy, because the caller may reuse its buffer.
                waiting.put(
                        chunk,
                        BufferPools.FILES.directBuffer(bytes.readableBytes()).writeBytes(bytes.duplicate()));
            }
            written.set(chunk);
            return waiting.size() >= countMax / 2 && written.nextClearBit(0) > chunk;
        }
    }

    private boolean isWritten(int chunk) {
        synchronized (written) {
            return written.get(chunk);
        }
    }

    private void hashNext() throws IOException {
        ByteBuf held;
        synchronized (written) {
            held = waiting.remove(nextChunk);
        }
        if (held == null) {
            long from = header.chunkOffset(nextChunk);
            id.add(tree::read, from, from + header.chunkLength(nextChunk));
        } else {
            id.add(held);
            held.release();
        }
        nextChunk++;
    }

    @Override
    public void appear(BeforeName beforeName) throws IOException {
        // Before the files get their final modes, which may forbid this node to read them.
        hashing.lock();
        try {
            while (nextChunk < header.chunkCount()) {
                hashNext();
            }
            content = id.finish();
        } finally {
            hashing.unlock();
        }
        tree.appear(beforeName);
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws IOException {
        tree.read(position, length, into);
    }

    @Override
    public long entryBytes() {
        return tree.entryBytes();
    }

    @Override
    public boolean adoptsFiles() {
        return tree.adoptsFiles();
    }

    @Override
    public CompletionStage<?> manifestKnown() {
        return tree.manifestKnown();
    }

    @Override
    public BitSet adoptFiles(Room room) throws IOException {
        return tree.adoptFiles(room);
    }

    @Override
    public boolean isUntouched() {
        return tree.isUntouched();
    }

    @Override
    public void complete() throws IOException {
        tree.complete();
    }

    @Override
    public void remove() throws IOException {
        tree.remove();
    }

    @Override
    public void close() throws IOException {
        synchronized (written) {
            closed = true;
            waiting.values().forEach(ByteBuf::release);
            waiting.clear();
        }
        tree.close();
    }
}
