package dev.banyan.overlay.engine.bulk.patch;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Deflater;

/**
 * Writes a patch in the {@link PatchFormat}. Values of one kind are collected in a <em>column</em>, which is compressed separately. A
 * <em>frame</em> holds the next part of every column. Nothing more is written once the patch exceeds a size limit.
 */
final class ColumnWriter implements Closeable {
    private static final int FRAME_BYTES = PatchFormat.FRAME_BYTES_MAX / 2;

    /**
     * Once the patch has this size, the fastest compression level is used, because speed then matters more than a
     * slightly smaller patch.
     */
    private static final int FAST_COMPRESSION_FROM_BYTES = 4 << 20;

    private final byte[][] columns = new byte[PatchFormat.COLUMN_COUNT][64];
    private final int[] sizes = new int[PatchFormat.COLUMN_COUNT];
    private final Deflater deflater = new Deflater();
    private final OutputStream out;
    private final long bytesMax;
    private long patchBytes;
    private int frameBytes;

    ColumnWriter(OutputStream out, long bytesMax) {
        this.out = out;
        this.bytesMax = bytesMax;
    }

    boolean isOverLimit() {
        return patchBytes > bytesMax;
    }

    void writeHeader(long baseBytes, long targetBytes) throws IOException {
        byte[] header = new byte[PatchFormat.HEADER_BYTES];
        ByteBuffer.wrap(header)
                .putInt(PatchFormat.MAGIC)
                .put((byte) PatchFormat.VERSION)
                .putLong(baseBytes)
                .putLong(targetBytes);
        write(header, header.length);
    }

    /** Appends a number to a column as an unsigned varint (LEB128). */
    void writeNumber(int column, long value) throws IOException {
        byte[] bytes = reserve(column, 10);
        int at = sizes[column];
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 128);
        }
        bytes[at++] = (byte) rest;
        frameBytes += at - sizes[column];
        sizes[column] = at;
    }

    /** Appends bytes to a column; at most {@link PatchFormat#WINDOW_BYTES} per call. */
    void writeBytes(int column, byte[] source, int from, int length) throws IOException {
        byte[] bytes = reserve(column, length);
        System.arraycopy(source, from, bytes, sizes[column], length);
        sizes[column] += length;
        frameBytes += length;
    }

    void endFrame() throws IOException {
        for (int column = 0; column < columns.length; column++) {
            int size = sizes[column];
            byte[] packed = new byte[size];
            int packedSize = compress(columns[column], packed);
            write(ByteBuffer.allocate(8).putInt(size).putInt(packedSize).array(), 8);
            write(packedSize < size ? packed : columns[column], packedSize);
            sizes[column] = 0;
        }
        frameBytes = 0;
    }

    /**
     * Compresses the first {@code packed.length} bytes of {@code plain} into {@code packed}. Returns the compressed
     * size, or {@code packed.length} if compression saves nothing.
     */
    private int compress(byte[] plain, byte[] packed) {
        deflater.reset();
        deflater.setLevel(
                patchBytes < FAST_COMPRESSION_FROM_BYTES ? Deflater.DEFAULT_COMPRESSION : Deflater.BEST_SPEED);
        deflater.setInput(plain, 0, packed.length);
        deflater.finish();
        int size = 0;
        while (size < packed.length && !deflater.finished()) {
            size += deflater.deflate(packed, size, packed.length - size);
        }
        return size;
    }

    private byte[] reserve(int column, int length) throws IOException {
        if (frameBytes + length > FRAME_BYTES) {
            endFrame();
        }
        if (sizes[column] + length > columns[column].length) {
            columns[column] = Arrays.copyOf(
                    columns[column], Words.clampedPowerOfTwo((long) sizes[column] + length, 1, FRAME_BYTES));
        }
        return columns[column];
    }

    private void write(byte[] bytes, int length) throws IOException {
        patchBytes += length;
        if (!isOverLimit()) {
            out.write(bytes, 0, length);
        }
    }

    @Override
    public void close() {
        deflater.end();
    }
}
