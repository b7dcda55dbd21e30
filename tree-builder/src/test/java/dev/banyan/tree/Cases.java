package dev.banyan.tree;

/**
 * The number of cases that a randomized test runs. A test states its full number, which the profile {@code long} runs; other builds run
 * an eighth of it, rounded up. A system property overrides both.
 */
public final class Cases {
    private static final int SHORT_RUN_DIVISOR = 8;

    private Cases() {}

    /** Returns the number of seeds, or the value of {@code banyan.seeds}. */
    public static int seeds(int full) {
        return count("banyan.seeds", full);
    }

    /** Returns the number of damaged messages for a decoder, or the value of {@code banyan.fuzz}. */
    public static int damagedMessages() {
        return count("banyan.fuzz", 100_000);
    }

    /** Returns the number of cases, or the value of {@code property}. */
    public static int count(String property, int full) {
        int shortRun = (full + SHORT_RUN_DIVISOR - 1) / SHORT_RUN_DIVISOR;
        return Integer.getInteger(property, Boolean.getBoolean("banyan.long") ? full : shortRun);
    }
}
