package dev.banyan.overlay.release.receive;

import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.DirectoryCopy;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.release.manifest.ManifestIndex;
import dev.banyan.overlay.release.store.ContentId;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An arriving directory whose {@link ContentId} is computed while its chunks are written, so that little is left to read at the end. Chunks
 * that arrive out of order are read back from the page cache. Blocking; several threads.
 */
final class IdentifiedCopy implements DirectoryCopy {
    /** Most chunks hashed during one write. More than one, so that the digest catches up after a gap is filled. */
    private static final int CATCH_UP_CHUNKS = 8;

    private final TransferHeader header;
    private final DirectoryCopy tree;
    private final BitSet written = new BitSet();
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
        int chunk = (int) (position / header.chunkBytes());
        if (position != header.chunkOffset(chunk) || bytes.readableBytes() != header.chunkLength(chunk)) {
            return;
        }
        synchronized (written) {
            written.set(chunk);
        }
        if (hashing.tryLock()) {
            try {
                for (int count = 0; count < CATCH_UP_CHUNKS && isWritten(nextChunk); count++) {
                    if (nextChunk == chunk) {
                        id.add(bytes);
                        nextChunk++;
                    } else {
                        readBack();
                    }
                }
            } finally {
                hashing.unlock();
            }
        }
    }

    private boolean isWritten(int chunk) {
        synchronized (written) {
            return written.get(chunk);
        }
    }

    private void readBack() throws IOException {
        long from = header.chunkOffset(nextChunk);
        id.add(tree::read, from, from + header.chunkLength(nextChunk));
        nextChunk++;
    }

    @Override
    public void appear(BeforeName beforeName) throws IOException {
        // Before the files get their final modes, which may forbid this node to read them.
        hashing.lock();
        try {
            while (nextChunk < header.chunkCount()) {
                readBack();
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
    public void complete() throws IOException {
        tree.complete();
    }

    @Override
    public void remove() throws IOException {
        tree.remove();
    }

    @Override
    public void close() throws IOException {
        tree.close();
    }
}
