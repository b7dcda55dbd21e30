package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Appends to a file, and skips the blocks of zeros, so that they are holes that occupy no disk space. Trailing zeros
 * count toward the file's length only after {@link #flush} or {@link #close}. Blocking; not thread-safe.
 */
public final class SparseOutputStream extends OutputStream {
    private static final byte[] ZERO_BLOCK = new byte[4096];
    private static final int COPY_BYTES = 256 << 10;

    private final FileChannel file;
    private long length;

    /** @param file open for writing, but not for appending; it is closed with this stream */
    public SparseOutputStream(FileChannel file) throws IOException {
        this.file = file;
        this.length = file.size();
    }

    /** Opens a file, or creates it. */
    public static SparseOutputStream appendingTo(Path file) throws IOException {
        return new SparseOutputStream(FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    }

    /** Copies a regular file, but not its attributes, to a new private file. Follows no link. */
    public static void copy(Path from, Path to) throws IOException {
        try (InputStream in = Files.newInputStream(from, LinkOption.NOFOLLOW_LINKS);
                FileChannel out = PrivateFile.open(to, FileChannel::open)) {
            new SparseOutputStream(out).append(in);
        }
    }

    /** Writes the rest of a stream, and flushes. */
    public void append(InputStream in) throws IOException {
        byte[] buffer = new byte[COPY_BYTES];
        for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
            write(buffer, 0, count);
        }
        flush();
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        long positionOfArray = length - offset;
        int end = offset + count;
        int dataStart = offset;
        for (int at = offset; at < end; ) {
            int blockBytes = (int) Math.min(end - at, ZERO_BLOCK.length - (positionOfArray + at) % ZERO_BLOCK.length);
            if (Arrays.equals(bytes, at, at + blockBytes, ZERO_BLOCK, 0, blockBytes)) {
                writeAt(positionOfArray + dataStart, ByteBuffer.wrap(bytes, dataStart, at - dataStart));
                dataStart = at + blockBytes;
            }
            at += blockBytes;
        }
        writeAt(positionOfArray + dataStart, ByteBuffer.wrap(bytes, dataStart, end - dataStart));
        length += count;
    }

    private void writeAt(long position, ByteBuffer bytes) throws IOException {
        for (long at = position; bytes.hasRemaining(); ) {
            at += file.write(bytes, at);
        }
    }

    @Override
    public void flush() throws IOException {
        if (file.size() < length) {
            writeAt(length - 1, ByteBuffer.allocate(1));
        }
    }

    @Override
    public void close() throws IOException {
        if (file.isOpen()) {
            try (file) {
                flush();
            }
        }
    }
}
