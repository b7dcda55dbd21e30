package dev.banyan.overlay.bulk.disk;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A file that is written piece by piece, in any order, and in which runs of zeros stay holes: they take no room on disk.
 *
 * <p>Nothing is written for a hole, so until {@link #complete} the file may end before its last zeros do. They are read as if they were there.
 *
 * <p>Blocking; several threads may read and write at once, as long as no two write the same piece.
 */
public final class SparseFile implements CopyContent {
    /** Holes begin and end where the blocks of most file systems do. */
    static final int BLOCK_BYTES = 4096;

    private static final byte[] ZEROS = new byte[BLOCK_BYTES];
    private static final ByteBuf ZERO_BLOCK = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(ZEROS));

    private final FileChannel channel;
    private volatile long sizeBytes;
    /** What was there before, which may be anything. Behind it there are only holes and what is written here. */
    private final long previousBytes;
    /** Where the last bytes end that were written: a file that is shorter was cut by somebody else. */
    private final AtomicLong writtenBytes;

    /**
     * @param channel of the file, which may hold older content
     * @param sizeBytes what the file will have; of a stream the most that it may have, until {@link #endsAt}
     */
    public SparseFile(FileChannel channel, long sizeBytes) throws IOException {
        this.channel = channel;
        this.sizeBytes = sizeBytes;
        this.previousBytes = channel.size();
        this.writtenBytes = new AtomicLong(previousBytes);
    }

    /** The stream has so many bytes: what there was before behind them goes. */
    void endsAt(long bytes) throws IOException {
        requireUncut();
        sizeBytes = bytes;
        if (previousBytes > bytes) {
            channel.truncate(bytes);
            writtenBytes.set(bytes);
        }
    }

    /** Frees the space behind the first {@code bytes} bytes. No other call may run at the same time. */
    public void truncate(long bytes) throws IOException {
        channel.truncate(bytes);
        writtenBytes.accumulateAndGet(bytes, Math::min);
    }

    /** Writes all readable bytes at {@code position}; the indices of {@code bytes} stay as they are. */
    @Override
    public void write(long position, ByteBuf bytes) throws IOException {
        int length = bytes.readableBytes();
        int from = 0;
        while (from < length) {
            boolean zeros = isZeroBlock(position, bytes, from);
            int to = blockEnd(position, from, length);
            while (to < length && isZeroBlock(position, bytes, to) == zeros) {
                to = blockEnd(position, to, length);
            }
            if (!zeros || !readsAsZeros(position + from, to - from)) {
                Positional.write(channel, position + from, bytes.slice(bytes.readerIndex() + from, to - from));
                writtenBytes.accumulateAndGet(position + to, Math::max);
            }
            from = to;
        }
    }

    private static int blockEnd(long position, int from, int length) {
        return (int) Math.min(length, from + BLOCK_BYTES - (position + from) % BLOCK_BYTES);
    }

    /** Whether there are only zeros up to the end of the block; other content mostly shows that with its first bytes. */
    private static boolean isZeroBlock(long position, ByteBuf bytes, int from) {
        if (bytes.getByte(bytes.readerIndex() + from) != 0) {
            return false;
        }
        int length = blockEnd(position, from, bytes.readableBytes()) - from;
        return ByteBufUtil.equals(bytes, bytes.readerIndex() + from, ZERO_BLOCK, 0, length);
    }

    /** Older content has to be looked at: it would stay where nothing is written. */
    private boolean readsAsZeros(long position, int length) throws IOException {
        long end = Math.min(position + length, previousBytes);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        long at = position;
        while (at < end) {
            int count = channel.read(block.clear().limit((int) Math.min(BLOCK_BYTES, end - at)), at);
            if (count > 0 && !Arrays.equals(block.array(), 0, count, ZEROS, 0, count)) {
                return false;
            }
            at = count < 0 ? end : at + count;
        }
        return true;
    }

    /**
     * Appends {@code length} bytes from {@code position} on to {@code into}, whose capacity must suffice; they must have been written.
     *
     * @throws EOFException if the file was cut short by somebody else
     */
    @Override
    public void read(long position, int length, ByteBuf into) throws IOException {
        int missing = length - Positional.readUpToEnd(channel, position, length, into);
        if (missing > 0) {
            requireUncut();
            into.writeZero(missing);
        }
    }

    /**
     * Gives the file its whole length, once all of it was written.
     *
     * @throws IOException also if somebody else has changed its length
     */
    @Override
    public void complete() throws IOException {
        requireUncut();
        if (channel.size() < sizeBytes) {
            Positional.write(channel, sizeBytes - 1, ZERO_BLOCK.slice(0, 1));
        }
        if (channel.size() != sizeBytes) {
            throw new IOException("it has " + channel.size() + " bytes instead of " + sizeBytes
                    + "; another program may have modified it");
        }
    }

    private void requireUncut() throws IOException {
        long size = channel.size();
        long written = writtenBytes.get();
        if (size < written) {
            throw new EOFException("it has " + size + " bytes, but " + written
                    + " were written; another program may have modified it");
        }
    }
}
