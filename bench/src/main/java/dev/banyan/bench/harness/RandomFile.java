package dev.banyan.bench.harness;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Generates reproducible input files, and verifies their copies. Failures throw a {@link BenchException}. */
public final class RandomFile {
    private static final int DEFAULT_SEED = 1;
    private static final int BLOCK_BYTES = 1 << 16;

    private RandomFile() {}

    public static void write(Path file, long bytes) {
        write(file, bytes, DEFAULT_SEED);
    }

    /** Writes a file whose content depends on the seed. */
    public static void write(Path file, long bytes, long seed) {
        Random random = new Random(seed);
        byte[] block = new byte[BLOCK_BYTES];
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            for (long left = bytes; left > 0; left -= BLOCK_BYTES) {
                random.nextBytes(block);
                out.write(block, 0, (int) Math.min(left, BLOCK_BYTES));
            }
        } catch (IOException e) {
            throw new BenchException("cannot write " + file + ": " + e, e);
        }
    }

    public static void requireIdentical(Path original, Path copy) {
        try {
            long offset = Files.mismatch(original, copy);
            if (offset >= 0) {
                throw new BenchException(copy + " differs from the original at byte " + offset);
            }
        } catch (IOException e) {
            throw new BenchException("cannot compare " + copy + " with the original: " + e, e);
        }
    }
}
