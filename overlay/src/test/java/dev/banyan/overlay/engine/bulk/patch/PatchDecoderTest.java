package dev.banyan.overlay.engine.bulk.patch;

import static dev.banyan.overlay.engine.bulk.patch.Contents.concat;
import static dev.banyan.overlay.engine.bulk.patch.Contents.fixture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.Cases;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PatchDecoderTest {
    private final CheckedCodec codec;
    private final byte[] base;
    private final byte[] target;
    private final byte[] patch;

    PatchDecoderTest(@TempDir Path directory) throws IOException {
        codec = new CheckedCodec(directory);
        base = concat(fixture("gzip-1.gz"), fixture("pigz-1.gz"), fixture("go-1.gz"));
        target = concat(fixture("go-2.gz"), fixture("gzip-1.gz"), fixture("pigz-2.gz"), fixture("gzip-2.gz"));
        patch = fixture("format-1.bin");
    }

    static LongStream seeds() {
        return Cases.seedStream(80);
    }

    @Test
    void decodesStoredBytesOfFormat1() throws IOException {
        assertThat(codec.decode(base, patch, target.length)).isEqualTo(target);
    }

    @Test
    void rejectsAnotherFormatOtherLengthsAndTrailingBytes() {
        byte[] newer = patch.clone();
        newer[4] = 2;
        assertRejected(base, newer, target.length, "format 2");
        assertRejected(base, base, target.length, "magic");
        assertRejected(new byte[1], patch, target.length, "base length");
        assertRejected(base, patch, target.length + 1, "target length");
        assertRejected(base, concat(patch, new byte[1]), target.length, "trailing");
    }

    @Test
    void rejectsATruncatedPatch() {
        for (int length = patch.length - 1; length >= 0; length -= 7) {
            assertRejected(base, Arrays.copyOf(patch, length), target.length, "truncated");
        }
    }

    @Test
    void rejectsAPatchThatProducesAnotherLengthThanItStates() {
        ByteBuffer.wrap(patch).putLong(13, target.length - 1L);
        assertRejected(base, patch, target.length - 1, "more bytes");
        ByteBuffer.wrap(patch).putLong(13, target.length + 1L);
        assertRejected(base, patch, target.length + 1, "before the end");
    }

    @Test
    void rejectsAPatchThatTokenisesTheBaseRepeatedly() throws IOException {
        byte[] storedBlock = concat(new byte[] {0, 95, 0, ~95, -1}, new byte[95]);
        ByteArrayOutputStream hostile = new ByteArrayOutputStream();
        try (ColumnWriter columns = new ColumnWriter(hostile, Long.MAX_VALUE)) {
            columns.writeHeader(100, 10);
            columns.writeNumber(PatchFormat.PIECES, PatchFormat.RAW);
            columns.writeNumber(PatchFormat.PIECES, 10);
            columns.writeNumber(PatchFormat.INSERTS, 0);
            columns.writeNumber(PatchFormat.COPIES, 0);
            columns.writeNumber(PatchFormat.MOVES, 1);
            for (long value : new long[] {1, 0, 0, 1, PatchFormat.zigzag(-800), 0, 0}) {
                columns.writeNumber(PatchFormat.SPANS, value);
            }
            columns.writeNumber(PatchFormat.PIECES, PatchFormat.END);
            columns.endFrame();
        }
        assertRejected(storedBlock, hostile.toByteArray(), 10, "whole base");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void damageEndsWithAPatchExceptionOrTheExactLength(long seed) throws IOException, DataFormatException {
        Random random = new Random(seed * Words.HASH_MULTIPLIER);
        int rejectedCount = 0;
        for (int i = 0; i < 200; i++) {
            try {
                switch (i % 5) {
                    case 0 -> codec.decode(Contents.damaged(random, base), patch, target.length);
                    case 1 -> codec.decode(base, Contents.damaged(random, patch), target.length);
                    default -> codec.decode(base, withDamagedColumn(random), target.length);
                }
            } catch (PatchException rejected) {
                rejectedCount++;
            }
        }
        assertThat(rejectedCount).isGreaterThan(100);
    }

    /** Damages the values of a column, where zlib's checksum does not notice. */
    private byte[] withDamagedColumn(Random random) throws DataFormatException {
        ByteBuffer in = ByteBuffer.wrap(patch).position(PatchFormat.HEADER_BYTES);
        byte[] result = Arrays.copyOf(patch, PatchFormat.HEADER_BYTES);
        int chosen = random.nextInt(PatchFormat.COLUMN_COUNT);
        for (int column = 0; column < PatchFormat.COLUMN_COUNT; column++) {
            byte[] values = new byte[in.getInt()];
            int storedBytes = in.getInt();
            if (storedBytes == values.length) {
                in.get(values);
            } else {
                Inflater inflater = new Inflater();
                inflater.setInput(in);
                assertThat(inflater.inflate(values)).isEqualTo(values.length);
                inflater.end();
            }
            if (column == chosen) {
                values = random.nextInt(3) == 0 ? withHugeNumber(random, values) : Contents.damaged(random, values);
            }
            result = concat(
                    result,
                    ByteBuffer.allocate(8)
                            .putInt(values.length)
                            .putInt(values.length)
                            .array(),
                    values);
        }
        return result;
    }

    private static byte[] withHugeNumber(Random random, byte[] values) {
        byte[] digits = new byte[1 + random.nextInt(9)];
        Arrays.fill(digits, (byte) (-1 - random.nextInt(4)));
        int at = random.nextInt(values.length);
        return concat(Arrays.copyOf(values, at), digits, Arrays.copyOfRange(values, at, values.length));
    }

    private void assertRejected(byte[] from, byte[] bytes, int targetBytes, String message) {
        assertThatThrownBy(() -> codec.decode(from, bytes, targetBytes))
                .isInstanceOf(PatchException.class)
                .hasMessageContaining(message);
    }
}
