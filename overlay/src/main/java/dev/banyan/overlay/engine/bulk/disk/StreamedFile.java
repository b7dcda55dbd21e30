package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Spools piped input to an unnamed file at the source. The first chunks are sent while the rest of the input is still
 * being read. The file lets the node send chunks again to members that have missed them.
 *
 * <p>Blocking. One thread appends; any thread may read and close.
 */
public final class StreamedFile implements ChunkFile {
    /** Observes the growth of the file. Called on the appending thread, or on the thread that calls {@link #attach}. */
    public interface Listener {
        /** Called when the next chunk is complete. */
        void chunkCompleted(int index, byte[] digest);

        /** Called when the input has ended. If the last chunk is shorter than the others, it is reported after this call. */
        void ended(BulkFrame.End end);

        /** Called when the input has failed. No more chunks follow. */
        void failed(String reason);
    }

    private final Path unlinkedPath;
    private final ScratchFile file;
    private final int chunkBytes;
    private final MessageDigest chunkDigest = Sha256.create();
    private final MessageDigest fileDigest = Sha256.create();
    private volatile long sizeBytes;
    private int chunkCount;

    private @Nullable Listener listener;
    /**
     * The events that occurred before a listener was attached. The listener is attached when the transfer starts, which
     * is after the first chunk has been read.
     */
    private List<Consumer<Listener>> pendingEvents = new ArrayList<>();

    /**
     * Wraps an empty spool file.
     *
     * @param unlinkedPath the path that the file had before it was unlinked
     * @param file closed by {@link #close}
     */
    public StreamedFile(Path unlinkedPath, ScratchFile file, int chunkBytes) {
        this.unlinkedPath = unlinkedPath;
        this.file = file;
        this.chunkBytes = chunkBytes;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** Whether the file can be written and read; false once its transfer is over. */
    public boolean isOpen() {
        return file.channel().isOpen();
    }

    /** Whether at least one full chunk is ready to be sent. */
    public boolean hasChunk() {
        return sizeBytes >= chunkBytes;
    }

    /**
     * Appends input.
     *
     * @throws IOException if the write fails, or the transfer has ended and closed this file
     */
    public void append(ByteBuffer bytes) throws IOException {
        file.write(sizeBytes, Unpooled.wrappedBuffer(bytes));
        while (bytes.hasRemaining()) {
            int length = (int) Math.min(bytes.remaining(), chunkBytes - sizeBytes % chunkBytes);
            chunkDigest.update(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            long end = sizeBytes + length;
            sizeBytes = end;
            if (end % chunkBytes == 0) {
                chunkEnded();
            }
        }
    }

    private void chunkEnded() {
        byte[] digest = chunkDigest.digest();
        fileDigest.update(digest);
        int index = chunkCount++;
        emit(observer -> observer.chunkCompleted(index, digest));
    }

    /** Ends the input, and reports its length and digest to the listener. */
    public void end() {
        boolean hasPartialChunk = sizeBytes % chunkBytes > 0;
        byte[] lastChunkDigest = hasPartialChunk ? chunkDigest.digest() : new byte[0];
        fileDigest.update(lastChunkDigest);
        BulkFrame.End end = BulkFrame.End.of(sizeBytes, HexFormat.of().formatHex(fileDigest.digest()));
        emit(observer -> observer.ended(end));
        if (hasPartialChunk) {
            int index = chunkCount++;
            emit(observer -> observer.chunkCompleted(index, lastChunkDigest));
        }
    }

    public void fail(String reason) {
        emit(observer -> observer.failed(reason));
    }

    private synchronized void emit(Consumer<Listener> event) {
        if (listener == null) {
            pendingEvents.add(event);
        } else {
            event.accept(listener);
        }
    }

    /** Sets the listener, and first replays the earlier events to it. */
    public synchronized void attach(Listener newListener) {
        pendingEvents.forEach(event -> event.accept(newListener));
        pendingEvents = List.of();
        listener = newListener;
    }

    /**
     * Converts this file into an ordinary source file of known length. This is for input that has ended before its
     * transfer was announced to the other members. Do not use this object afterwards.
     */
    public SourceFile toSourceFile() {
        return SourceFile.ofUnlinked(unlinkedPath, file.detach(sizeBytes), sizeBytes);
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        try {
            file.read(position, length, into);
        } catch (IOException e) {
            throw StoreException.of("read", unlinkedPath, e);
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            file.close();
        } catch (IOException e) {
            throw StoreException.of("close", unlinkedPath, e);
        }
    }
}
