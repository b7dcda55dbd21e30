package dev.banyan.overlay.engine.bulk.disk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A file that is written in any order, and in which runs of zeros remain holes that occupy no disk space.
 *
 * <p>Nothing is written for a hole, so until {@link #extendToFullLength} the file may be too short for its trailing zeros. Reads
 * return those zeros anyway.
 *
 * <p>Blocking; several threads may read and write at once, as long as their writes do not overlap.
 */
public final class SparseFile implements IncomingContent {
    /** Holes are aligned to this size, the block size of most file systems. */
    public static final int BLOCK_BYTES = 4096;

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES);

    private final DirectFile file;
    private final FileChannel channel;
    private volatile long finalSizeBytes;
    /**
     * The length of the file when it was opened. That range may hold arbitrary old data; beyond it are only holes and
     * new writes.
     */
    private final long initialSizeBytes;
    /**
     * The end of the initial content or of the data written since, whichever is greater. If the file is shorter than
     * this, another process has truncated it.
     */
    private final AtomicLong writtenEnd;

    /**
     * Wraps an open file.
     *
     * @param channel the file, which may hold older content
     * @param finalSizeBytes the final size; for piped input, an upper bound until {@link #setFinalLength} is called
     */
    public SparseFile(FileChannel channel, long finalSizeBytes) throws IOException {
        this(DirectFile.buffered(channel), finalSizeBytes);
    }

    public SparseFile(DirectFile file, long finalSizeBytes) throws IOException {
        this.file = file;
        this.channel = file.channel();
        this.finalSizeBytes = finalSizeBytes;
        this.initialSizeBytes = channel.size();
        this.writtenEnd = new AtomicLong(initialSizeBytes);
    }

    /** Whether blocks of zeros make up at least a sixteenth of the bytes. Reads one byte per block of other content. */
    public static boolean hasHoles(ByteBuf bytes) {
        return 16L * countHoleBytes(bytes) >= bytes.readableBytes();
    }

    /** Whether there are bytes, and all are zeros. */
    public static boolean isHole(ByteBuf bytes) {
        return bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) == 0
                && countHoleBytes(bytes) == bytes.readableBytes();
    }

    private static int countHoleBytes(ByteBuf bytes) {
        int count = 0;
        for (ByteBuffer part : bytes.nioBuffers()) {
            for (int at = part.position(); at < part.limit(); at += BLOCK_BYTES) {
                int length = Math.min(part.limit() - at, BLOCK_BYTES);
                count += part.get(at) == 0 && isZeros(part.slice(at, length)) ? length : 0;
            }
        }
        return count;
    }

    /** Sets the final length of content whose size was not known in advance, and truncates older content beyond that length. */
    void setFinalLength(long bytes) throws IOException {
        requireNotTruncated();
        finalSizeBytes = bytes;
        if (initialSizeBytes > bytes) {
            channel.truncate(bytes);
            writtenEnd.set(bytes);
        }
    }

    /** Frees the space after the first {@code bytes} bytes. No other call may run at the same time. */
    public void truncate(long bytes) throws IOException {
        channel.truncate(bytes);
        writtenEnd.accumulateAndGet(bytes, Math::min);
    }

    @Override
    public void write(long position, ByteBuf bytes) throws IOException {
        int dataStart = 0;
        int scanned = 0;
        for (ByteBuffer part : bytes.nioBuffers()) {
            for (int at = part.position(); at < part.limit(); ) {
                int length = (int) Math.min(part.limit() - at, BLOCK_BYTES - (position + scanned) % BLOCK_BYTES);
                // The first byte quickly rejects most blocks that hold data.
                if (part.get(at) == 0 && isZeros(part.slice(at, length)) && readsAsZeros(position + scanned, length)) {
                    writeRange(position, bytes, dataStart, scanned);
                    dataStart = scanned + length;
                }
                at += length;
                scanned += length;
            }
        }
        writeRange(position, bytes, dataStart, scanned);
    }

    private void writeRange(long position, ByteBuf bytes, int from, int to) throws IOException {
        if (from < to) {
            file.write(position + from, bytes.slice(bytes.readerIndex() + from, to - from));
            writtenEnd.accumulateAndGet(position + to, Math::max);
        }
    }

    private static boolean isZeros(ByteBuffer block) {
        return block.equals(ZEROS.slice(0, block.remaining()));
    }

    /** Whether a range within one block already reads as zeros. Only then may a write of zeros be skipped. */
    private boolean readsAsZeros(long position, int length) throws IOException {
        if (position >= initialSizeBytes) {
            return true;
        }
        ByteBuf previous = Unpooled.wrappedBuffer(new byte[length]).clear();
        PositionalIo.readUpToEnd(channel, position, length, previous);
        return isZeros(previous.nioBuffer());
    }

    /** As {@link IncomingContent#read}; throws {@link EOFException} if another process has truncated the file. */
    @Override
    public void read(long position, int length, ByteBuf into) throws IOException {
        int missing = length - file.read(position, length, into);
        if (missing > 0) {
            requireNotTruncated();
            into.writeZero(missing);
        }
    }

    @Override
    public void extendToFullLength() throws IOException {
        requireNotTruncated();
        if (channel.size() < finalSizeBytes) {
            PositionalIo.write(channel, finalSizeBytes - 1, Unpooled.wrappedBuffer(new byte[1]));
        }
        if (channel.size() != finalSizeBytes) {
            throw new IOException("it has " + channel.size() + " bytes instead of " + finalSizeBytes
                    + "; another program may have modified it");
        }
    }

    /**
     * As {@link #write}. Returns a lower bound of the file's length, which holds unless another process has truncated
     * the file.
     */
    public long writeAndGetMinLength(long position, ByteBuf bytes) throws IOException {
        write(position, bytes);
        return writtenEnd.get();
    }

    private void requireNotTruncated() throws IOException {
        // Read writtenEnd before the file's size, because a concurrent write extends the file first.
        long written = writtenEnd.get();
        long size = channel.size();
        if (size < written) {
            throw new EOFException("it has " + size + " bytes, but " + written
                    + " were written; another program may have modified it");
        }
    }
}
