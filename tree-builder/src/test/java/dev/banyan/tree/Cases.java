package dev.banyan.tree;

import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Selects the cases of a randomized test. A test states its full number, which runs with {@code -Dbanyan.all-seeds=true}. Other builds run one
 * slice of an eighth, rounded up, which {@code -Dbanyan.rotation=N} selects. {@code -Dbanyan.seed=N} runs a single seed.
 */
public final class Cases {
    private static final int SLICES = 8;

    private Cases() {}

    /** Returns the seeds to run out of 1 to {@code full}; {@code banyan.seeds} overrides their number. */
    public static int[] seeds(int full) {
        return seeds("banyan.seeds", full);
    }

    /** Returns the seeds to run out of 1 to {@code full}; {@code property} overrides their number. */
    public static int[] seeds(String property, int full) {
        Integer only = Integer.getInteger("banyan.seed");
        return only != null
                ? new int[] {only}
                : slice(full, count(property, full), Integer.getInteger("banyan.rotation", 0));
    }

    /** Returns {@link #seeds(int)} as the arguments of a parameterized test. */
    public static LongStream seedStream(int full) {
        return IntStream.of(seeds(full)).asLongStream();
    }

    /** Runs a scenario for each seed, and names the seed in a failure. */
    public static void forEach(int[] seeds, IntConsumer scenario) {
        for (int seed : seeds) {
            try {
                scenario.accept(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dbanyan.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Returns {@code count} consecutive seeds. Successive rotations cover 1 to {@code full}; the last slice may overlap the one before. */
    static int[] slice(int full, int count, int rotation) {
        int slices = (full + count - 1) / count;
        int skipped = Math.min(Math.floorMod(rotation, slices) * count, Math.max(0, full - count));
        return IntStream.rangeClosed(skipped + 1, skipped + count).toArray();
    }

    /** Returns the number of damaged messages for a decoder, or the value of {@code banyan.fuzz}. */
    public static int damagedMessages() {
        return count("banyan.fuzz", 100_000);
    }

    /** Returns the number of cases, or the value of {@code property}. */
    public static int count(String property, int full) {
        return Integer.getInteger(
                property, Boolean.getBoolean("banyan.all-seeds") ? full : (full + SLICES - 1) / SLICES);
    }
}
