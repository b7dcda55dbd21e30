package dev.banyan.overlay.engine.bulk.patch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/** Seeded contents and gzip streams for the codec's tests. */
final class Contents {
    private Contents() {}

    static byte[] noise(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns noise, runs, repetitions and skewed bytes, which give all kinds of blocks and long Huffman codes. */
    static byte[] mixed(Random random, int length) {
        byte[] bytes = noise(random, length);
        for (int at = 0; at < length; ) {
            int end = Math.min(length, at + 1 + random.nextInt(1 << random.nextInt(13)));
            int kind = random.nextInt(6);
            int distance = 1 + random.nextInt(1 << random.nextInt(16));
            for (; at < end; at++) {
                if (kind < 2 && at >= distance) {
                    bytes[at] = bytes[at - distance];
                } else if (kind < 5) {
                    bytes[at] = (byte) (PatchFormat.ESCAPE + 6 * random.nextGaussian());
                }
            }
        }
        return bytes;
    }

    /** Replaces three short ranges with noise of another length. */
    static byte[] edited(Random random, byte[] original) {
        byte[] bytes = original;
        for (int i = 0; i < 3; i++) {
            int from = random.nextInt(bytes.length + 1);
            int to = Math.min(bytes.length, from + random.nextInt(20));
            bytes = concat(
                    Arrays.copyOf(bytes, from),
                    noise(random, random.nextInt(20)),
                    Arrays.copyOfRange(bytes, to, bytes.length));
        }
        return bytes;
    }

    /** Flips one to three bits, preferably near the start, and sometimes truncates. */
    static byte[] damaged(Random random, byte[] original) {
        byte[] bytes = original.clone();
        for (int i = random.nextInt(3); i >= 0 && bytes.length > 0; i--) {
            int at = random.nextInt(random.nextBoolean() ? bytes.length : Math.min(100, bytes.length));
            bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(8)));
        }
        return random.nextInt(8) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)) : bytes;
    }

    static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    static byte[] gzipHeader(int flags) {
        return concat(
                new byte[] {0x1F, (byte) 0x8B, 8, (byte) flags, 0, 0, 0, 0, 0, 3},
                (flags & 4) != 0 ? new byte[] {4, 0, 'x', 'y', 0, 0} : new byte[0],
                (flags & 8) != 0 ? new byte[] {'a', 'p', 'p', 0} : new byte[0],
                (flags & 16) != 0 ? new byte[] {'c', 0} : new byte[0],
                new byte[flags & 2]);
    }

    static byte[] gzip(byte[] plain) {
        return gzip(plain, 0);
    }

    static byte[] gzip(byte[] plain, int flags) {
        return concat(gzipHeader(flags), deflate(plain, 6, Deflater.DEFAULT_STRATEGY, true), trailer(plain));
    }

    /** Compresses with any optional headers, in flushed parts of any level and strategy. */
    static byte[] anyGzip(Random random, byte[] plain) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(gzipHeader(random.nextInt(32)));
        int at = 0;
        do {
            int end = Math.min(plain.length, at + random.nextInt(1 << random.nextInt(20)));
            out.writeBytes(deflate(
                    Arrays.copyOfRange(plain, at, end), random.nextInt(10), random.nextInt(3), end == plain.length));
            at = end;
        } while (at < plain.length);
        return concat(out.toByteArray(), trailer(plain));
    }

    /** Returns deflate blocks that end at a byte boundary and refer to nothing before them. */
    static byte[] deflate(byte[] plain, int level, int strategy, boolean last) {
        Deflater deflater = new Deflater(level, true);
        byte[] out = new byte[2 * plain.length + 100];
        deflater.setStrategy(strategy);
        int size = deflater.deflate(out);
        deflater.setInput(plain);
        if (last) {
            deflater.finish();
        }
        size += deflater.deflate(out, size, out.length - size, Deflater.SYNC_FLUSH);
        deflater.end();
        return Arrays.copyOf(out, size);
    }

    static byte[] fixture(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(Contents.class.getResourceAsStream(name), name)) {
            return in.readAllBytes();
        }
    }

    private static byte[] trailer(byte[] plain) {
        CRC32 crc = new CRC32();
        crc.update(plain);
        byte[] trailer = new byte[8];
        Words.put(trailer, 0, crc.getValue() | ((long) plain.length << 32));
        return trailer;
    }
}
