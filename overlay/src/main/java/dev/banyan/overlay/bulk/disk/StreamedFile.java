package dev.banyan.overlay.bulk.disk;

import dev.banyan.overlay.bulk.transfer.BulkFrame;
import dev.banyan.overlay.digest.Sha256;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What an application sends as a stream, in a file without a name, so that members can take again what they have missed. Its chunks leave
 * while the rest still comes.
 *
 * <p>Blocking. One thread appends, any may read and close.
 */
public final class StreamedFile implements ChunkFile {
    /** Hears how the file grows, on the thread that appends or that {@link #attach} is called on. */
    public interface Listener {
        /** The next chunk is there. */
        void chunk(int index, byte[] digest);

        /** The file is whole; told before the last chunk, if that is shorter than others. */
        void ended(BulkFrame.End end);

        /** There will be no more. */
        void failed(String reason);
    }

    private final Path previousPath;
    private final FileChannel channel;
    private final int chunkBytes;
    private final MessageDigest chunk = Sha256.create();
    private final MessageDigest all = Sha256.create();
    private volatile long sizeBytes;
    private int chunkCount;

    private @Nullable Listener listener;
    /** What the listener is yet to be told: that of the moment between the first chunk and the begin of its transfer. */
    private List<Consumer<Listener>> untold = new ArrayList<>();

    /**
     * @param previousPath the path that the file had
     * @param channel open for reading and writing; closed with this
     */
    public StreamedFile(Path previousPath, FileChannel channel, int chunkBytes) {
        this.previousPath = previousPath;
        this.channel = channel;
        this.chunkBytes = chunkBytes;
    }

    /** How much has come. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Whether it can be written and read; false once its transfer is over. */
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether a chunk can leave. */
    public boolean hasChunk() {
        return sizeBytes >= chunkBytes;
    }

    /**
     * Adds what has come.
     *
     * @throws IOException if it cannot be written, or the transfer is over and has closed this
     */
    public void append(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int room = (int) Math.min(bytes.remaining(), chunkBytes - sizeBytes % chunkBytes);
            ByteBuffer part = bytes.slice(bytes.position(), room);
            chunk.update(part.duplicate());
            long position = sizeBytes;
            while (part.hasRemaining()) {
                position += channel.write(part, position);
            }
            bytes.position(bytes.position() + room);
            sizeBytes = position;
            if (position % chunkBytes == 0) {
                chunkEnded();
            }
        }
    }

    private void chunkEnded() {
        byte[] digest = chunk.digest();
        all.update(digest);
        int index = chunkCount++;
        tell(to -> to.chunk(index, digest));
    }

    /** That was all. */
    public void end() {
        boolean endsWithin = sizeBytes % chunkBytes > 0;
        byte[] last = endsWithin ? chunk.digest() : new byte[0];
        all.update(last);
        BulkFrame.End end = BulkFrame.End.of(sizeBytes, HexFormat.of().formatHex(all.digest()));
        tell(to -> to.ended(end));
        if (endsWithin) {
            int index = chunkCount++;
            tell(to -> to.chunk(index, last));
        }
    }

    /** There will be no more, though that was not all. */
    public void fail(String reason) {
        tell(to -> to.failed(reason));
    }

    private synchronized void tell(Consumer<Listener> news) {
        if (listener == null) {
            untold.add(news);
        } else {
            news.accept(listener);
        }
    }

    /** Whoever sends it hears how it grows from now on, and first how it has. */
    public synchronized void attach(Listener sender) {
        untold.forEach(news -> news.accept(sender));
        untold = List.of();
        listener = sender;
    }

    /** The same file once it is whole, where nobody has been told of it yet: this is not to be used any more. */
    public SourceFile whole() {
        return SourceFile.nameless(previousPath, channel, sizeBytes);
    }

    @Override
    public void read(long position, int length, ByteBuf into) throws StoreException {
        try {
            Positional.read(channel, position, length, into);
        } catch (IOException e) {
            throw StoreException.of("read", previousPath, e);
        }
    }

    @Override
    public void close() throws StoreException {
        try {
            channel.close();
        } catch (IOException e) {
            throw StoreException.of("close", previousPath, e);
        }
    }
}
