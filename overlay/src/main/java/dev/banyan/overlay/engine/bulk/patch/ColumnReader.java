package dev.banyan.overlay.engine.bulk.patch;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reads a patch's values in the order in which {@link ColumnWriter} received them. Keeps one {@link PatchFormat} frame in memory. */
final class ColumnReader implements Closeable {
    private final byte[][] columns = new byte[PatchFormat.COLUMN_COUNT][0];
    private final int[] positions = new int[PatchFormat.COLUMN_COUNT];
    private final Inflater inflater = new Inflater();
    private final InputStream in;

    ColumnReader(InputStream in) {
        this.in = in;
    }

    void checkHeader(long baseBytes, long targetBytes) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(read(PatchFormat.HEADER_BYTES));
        expect("magic number", header.getInt(), PatchFormat.MAGIC);
        expect("format", header.get() & 255, PatchFormat.VERSION);
        expect("base length", header.getLong(), baseBytes);
        expect("target length", header.getLong(), targetBytes);
    }

    private static void expect(String field, long actual, long expected) throws PatchException {
        if (actual != expected) {
            throw new PatchException("the patch has the " + field + " " + actual + ", expected " + expected);
        }
    }

    static long requireInRange(long value, long min, long max) throws PatchException {
        if (value < min || value > max) {
            throw new PatchException("the patch has the value " + value + " where " + min + " to " + max + " is valid");
        }
        return value;
    }

    long readNumber(int column, long min, long max) throws IOException {
        return requireInRange(readNumber(column), min, max);
    }

    /** Reads the column's next number, which is LEB128-encoded and never negative. */
    long readNumber(int column) throws IOException {
        byte[] bytes = columnWithRemaining(column, 1);
        long value = 0;
        int at = positions[column];
        for (int shift = 0; shift < 63 && at < bytes.length; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 127L) << shift;
            if (next >= 0) {
                positions[column] = at;
                return value;
            }
        }
        throw new PatchException("the patch has an unterminated number");
    }

    void readBytes(int column, byte[] into, int from, int length) throws IOException {
        byte[] bytes = columnWithRemaining(column, length);
        System.arraycopy(bytes, positions[column], into, from, length);
        positions[column] += length;
    }

    void checkEnd() throws IOException {
        checkFrameConsumed();
        if (in.read() >= 0) {
            throw new PatchException("the patch has trailing bytes");
        }
    }

    /** Returns a column with at least {@code length} unread bytes, reading the next frame if necessary. */
    private byte[] columnWithRemaining(int column, int length) throws IOException {
        if (length > columns[column].length - positions[column]) {
            readFrame();
            requireInRange(length, 0, columns[column].length);
        }
        return columns[column];
    }

    private void checkFrameConsumed() throws PatchException {
        for (int column = 0; column < columns.length; column++) {
            expect("column length", columns[column].length, positions[column]);
        }
    }

    private void readFrame() throws IOException {
        checkFrameConsumed();
        int room = PatchFormat.FRAME_BYTES_MAX;
        for (int column = 0; column < columns.length; column++) {
            ByteBuffer sizes = ByteBuffer.wrap(read(8));
            int size = (int) requireInRange(sizes.getInt(), 0, room);
            byte[] packed = read((int) requireInRange(sizes.getInt(), 0, size));
            columns[column] = packed.length == size ? packed : inflate(packed, size);
            positions[column] = 0;
            room -= size;
        }
    }

    private byte[] inflate(byte[] packed, int size) throws PatchException {
        byte[] plain = new byte[size];
        inflater.reset();
        inflater.setInput(packed);
        try {
            if (inflater.inflate(plain) != size || !inflater.finished() || inflater.getRemaining() > 0) {
                throw new PatchException("a column of the patch has the wrong length");
            }
        } catch (DataFormatException e) {
            throw new PatchException("a column of the patch is damaged: " + e.getMessage());
        }
        return plain;
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = new byte[length];
        if (in.readNBytes(bytes, 0, length) < length) {
            throw new PatchException("the patch is truncated");
        }
        return bytes;
    }

    @Override
    public void close() {
        inflater.end();
    }
}
