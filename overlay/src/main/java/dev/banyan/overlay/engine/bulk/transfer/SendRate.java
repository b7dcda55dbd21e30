package dev.banyan.overlay.engine.bulk.transfer;

/**
 * Compares a node's current send rate with the highest rate that it has recently sustained. Rates are chunks per
 * {@link SendLoad#PERIOD_NANOS}.
 */
final class SendRate {
    /** The factor by which a peak rate decays in each period. It halves the peak in about 17 s. */
    static final double PEAK_DECAY = 0.99;

    /** The time constant, in periods, of the exponential moving average {@link #sustainedRate}. */
    private static final int SUSTAINED_PERIODS = 4;

    private static final double LOW_FRACTION_OF_PEAK = 0.8;
    private static final double NEAR_FRACTION_OF_PEAK = 0.9;

    private double current;
    private double sustainedRate;
    private double peak;

    void endPeriod(int sentCount, double currentRate) {
        current = currentRate;
        sustainedRate += (sentCount - sustainedRate) / SUSTAINED_PERIODS;
        peak = Math.max(PEAK_DECAY * peak, sustainedRate);
    }

    boolean isLow() {
        return current < LOW_FRACTION_OF_PEAK * peak;
    }

    boolean isNearPeak() {
        return current >= NEAR_FRACTION_OF_PEAK * peak;
    }
}
