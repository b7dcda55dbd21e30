package dev.banyan.tree.attach;

/**
 * Computes the minimum saving of delay that justifies a voluntary change of parent. The saving must exceed a fixed
 * minimum, a fraction of the delay from the root, and a multiple of the variation (spread) between repeated
 * measurements, so that a noisy network does not make the tree flap.
 */
final class MoveMargin {
    /** The minimum saving, as a multiple of the one-way spread, which is half of the round-trip spread. */
    private static final double SPREAD_MULTIPLE = 2.0;

    private static final int SMOOTHING_DIVISOR = 8;

    private final AttachSettings settings;
    private long rttSpreadNanos;

    MoveMargin(AttachSettings settings) {
        this.settings = settings;
    }

    /** Updates the smoothed spread with two successive round-trip times of the same peer. */
    void updateSpread(long beforeNanos, long latestNanos) {
        rttSpreadNanos += (Math.abs(latestNanos - beforeNanos) - rttSpreadNanos) / SMOOTHING_DIVISOR;
    }

    /** Returns the minimum saving for a node with the given delay from the root. */
    long minSavingNanos(long delayNanos) {
        long fractionOfDelay = (long) (settings.improveMargin() * delayNanos);
        long noise = (long) (SPREAD_MULTIPLE * rttSpreadNanos / 2);
        return Math.max(settings.improveMinimum().toNanos(), Math.max(fractionOfDelay, noise));
    }
}
