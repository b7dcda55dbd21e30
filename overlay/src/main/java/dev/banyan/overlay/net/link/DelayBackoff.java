package dev.banyan.overlay.net.link;

/**
 * Limits the send rate of a bulk link, so that the queueing delay on its path stays near a target, as in LEDBAT (RFC
 * 6817). Performs no I/O; not thread-safe.
 *
 * <p>There is no limit until the delay exceeds the target. The link then takes the rate at which its data was delivered
 * as its <em>share</em> of the bottleneck. This estimate is sound because, while a queue exists, the delivered rates of
 * all links through the bottleneck add up to its capacity. The link <em>drains</em> the queue by sending below its
 * share for a time computed from the excess delay, and then returns to its share. It makes its next decision after a
 * <em>round</em>, an interval long enough to yield a new measurement. Because a drain ends without waiting for a
 * measurement, late feedback does not leave the path idle.
 *
 * <p>Unlike LEDBAT, a link does not yield indefinitely. If draining leaves the delay unchanged, the delay is attributed
 * to <em>foreign traffic</em>, which does not back off. The target is then raised for the rest of the <em>epoch</em>, a
 * fixed period of {@link #EPOCH_NANOS}.
 */
final class DelayBackoff {
    static final long UNLIMITED = Long.MAX_VALUE;
    static final long TARGET_NANOS = 70_000_000;

    /**
     * The extra delay that a link tolerates if its rate is at most {@link #SLOW_BYTES_PER_SECOND}; faster links
     * tolerate less. The sum of this value and the default target, {@link #TARGET_NANOS}, is the maximum target of RFC
     * 6817.
     */
    private static final long ALLOWANCE_NANOS = 30_000_000;

    private static final long SLOW_BYTES_PER_SECOND = 40_000;

    /** The queue counts as empty below this delay, which is indistinguishable from measurement error. */
    private static final long EMPTY_QUEUE_NANOS = 15_000_000;

    /**
     * The length of an epoch. All links return to the default target together, at multiples of this time. Otherwise a
     * link that has just reset its target would mistake the queue of the other links for foreign traffic.
     */
    static final long EPOCH_NANOS = 20_000_000_000L;

    /**
     * The target after heavy loss in two successive rounds, which shows that the bottleneck's buffer is too small for
     * the default target. It is not used if {@link #hasDeepBuffer} is set, or if the target has been raised in this
     * epoch.
     */
    private static final long SHALLOW_TARGET_NANOS = 30_000_000;

    private static final double HEAVY_LOSS_FRACTION = 0.15;
    private static final long ROUND_NANOS_MIN = 200_000_000;
    private static final long ROUND_NANOS_MAX = 8_000_000_000L;
    private static final long UNLIMITED_ROUND_NANOS_MAX = 1_000_000_000;
    private static final long ROUND_BYTES_MIN = 12 << 10;

    /**
     * The largest fraction by which the share is lowered after a drain that had no effect. The share may be too high
     * because it was measured while other links were draining.
     */
    private static final double DECREASE_MAX = 0.05;

    /** The rate limit is removed after this time without data to send. */
    private static final long IDLE_NANOS = 2_000_000_000;

    /**
     * The lowest limit. The kernel sends paced segments in pairs, and at a lower rate the silence between two pairs
     * would make the peer suspect a failure.
     */
    private static final long BYTES_PER_SECOND_MIN = 6000;

    /**
     * The amount added to the share per second when there is no queueing delay. The amount shrinks to zero as the delay
     * approaches the target. This additive increase makes the shares of links converge.
     */
    private static final long STEP_BYTES_PER_SECOND = 1500;

    /** The fraction of its share at which a link sends while it drains the queue. */
    private static final double DRAIN_GAIN = 0.5;

    /** The fraction of the excess delay that one round drains. It is below 1 because other links may drain the same queue. */
    private static final double DRAINED_FRACTION = 0.7;

    /**
     * Controls how fast the share grows while the queue is empty: the relative growth per second rises by this much
     * each second. Growth depends on elapsed time rather than on the number of rounds, so a link with short rounds has
     * no advantage.
     */
    private static final double PROBE_ACCELERATION = 0.5;

    /**
     * The largest relative growth of the share in the first round with an empty queue; the n-th such round allows n
     * times as much. Without this cap, a link with long rounds would far exceed the capacity before it measures the
     * resulting delay.
     */
    private static final double PROBE_PER_ROUND = 0.08;

    /**
     * Limits how fast the share grows while the delay is below the target: a link with shorter rounds than this grows
     * no faster per second than a link with rounds of this length.
     */
    private static final long APPROACH_NANOS = 500_000_000;

    private static final double GROWTH_FACTOR_MAX = 2;

    /** While the queue is empty, the limit is removed if it exceeds this many times the delivered rate. */
    private static final int UNUSED_FACTOR = 4;

    /**
     * The delay counts as unchanged while it stays above this fraction of its peak. The link adds up the delay that its
     * drains should have removed. If that sum exceeds {@link #FOREIGN_FACTOR} times the peak and the delay is still
     * unchanged, the delay is attributed to foreign traffic, and that multiple of the peak becomes the target.
     */
    private static final double UNCHANGED_FRACTION = 0.75;

    private static final double FOREIGN_FACTOR = 1.5;

    /**
     * The measurements of one interval in which the link had data to deliver.
     *
     * @param nanos the length of the interval
     * @param queueNanos the latest measurement of the queueing delay towards the peer
     * @param ageNanos the age of that measurement: the time since the measured bytes were sent
     */
    record Sample(
            long nanos, long deliveredBytes, long retransmittedBytes, long queueNanos, long ageNanos, long rttNanos) {}

    /** The link's share of the bottleneck in bytes per second; infinite while there is no limit. */
    private double share = Double.POSITIVE_INFINITY;

    private double lastDeliveredRate;
    private long drainEndNanos;
    private long targetNanos = TARGET_NANOS;
    private long lastSampleNanos;
    private long roundNanos;
    private long roundBytes;
    private long roundRetransmittedBytes;
    private int emptyRounds;
    private int lossyRounds;
    private boolean targetRaised;

    /**
     * Whether a delay in this epoch has exceeded the default target. Such a delay shows that the bottleneck's buffer
     * can hold a queue as long as that target.
     */
    private boolean hasDeepBuffer;

    /** The highest queueing delay in the current series of drains; 0 outside such a series. */
    private long peakNanos;

    private long drainedDelayNanos;

    /** The limit in bytes per second, or {@link #UNLIMITED}. */
    long bytesPerSecond() {
        return Math.max(BYTES_PER_SECOND_MIN, (long) (lastSampleNanos < drainEndNanos ? DRAIN_GAIN * share : share));
    }

    /**
     * Processes a sample, which may change {@link #bytesPerSecond}.
     *
     * @param nowNanos the end of the sample's interval; positive. Epochs coincide on nodes whose clocks agree.
     */
    void add(long nowNanos, Sample sample) {
        long previousNanos = lastSampleNanos;
        lastSampleNanos = nowNanos;
        if (nowNanos - sample.nanos() - previousNanos > IDLE_NANOS) {
            share = Double.POSITIVE_INFINITY;
            peakNanos = 0;
        }
        if (nowNanos / EPOCH_NANOS != previousNanos / EPOCH_NANOS) {
            beginEpoch(sample.queueNanos());
        }
        // A drain lowers the rate of acknowledgements until one round trip after its end. Samples from that period
        // would understate the share, so they are skipped.
        if (previousNanos < drainEndNanos + sample.rttNanos()) {
            return;
        }
        roundNanos += sample.nanos();
        roundBytes += sample.deliveredBytes();
        roundRetransmittedBytes += sample.retransmittedBytes();
        long feedbackNanos =
                Math.min(sample.ageNanos(), Double.isFinite(share) ? ROUND_NANOS_MAX : UNLIMITED_ROUND_NANOS_MAX);
        if (roundNanos >= Math.max(ROUND_NANOS_MIN, feedbackNanos)
                && roundBytes >= Math.min(ROUND_BYTES_MIN, bytesPerSecond())) {
            endRound(sample.queueNanos());
            roundNanos = 0;
            roundBytes = 0;
            roundRetransmittedBytes = 0;
        }
    }

    /**
     * Resets the target. If the link has a rate limit, it also drains the whole queue (up to the maximum target), as
     * LEDBAT++ does, so that a standing queue is never mistaken for the path's minimum delay.
     */
    private void beginEpoch(long queueNanos) {
        targetNanos = TARGET_NANOS;
        targetRaised = false;
        hasDeepBuffer = false;
        peakNanos = 0;
        if (Double.isFinite(share)) {
            drainDelay(Math.min(queueNanos, TARGET_NANOS + ALLOWANCE_NANOS) + EMPTY_QUEUE_NANOS);
        }
    }

    private void endRound(long measuredNanos) {
        lossyRounds = roundRetransmittedBytes > HEAVY_LOSS_FRACTION * roundBytes ? lossyRounds + 1 : 0;
        hasDeepBuffer |= measuredNanos > TARGET_NANOS;
        // A single lossy round does not lower the target, because the end of TCP's slow start may cause one.
        if (hasDeepBuffer) {
            targetNanos = Math.max(targetNanos, TARGET_NANOS);
        } else if (!targetRaised && lossyRounds > 1) {
            targetNanos = SHALLOW_TARGET_NANOS;
        }
        double deliveredRate = 1e9 * roundBytes / roundNanos;
        emptyRounds = measuredNanos < EMPTY_QUEUE_NANOS ? emptyRounds + 1 : 0;
        long queueNanos = Math.max(0, measuredNanos - allowanceNanos(deliveredRate));
        if (queueNanos > targetNanos) {
            if (Double.isInfinite(share)) {
                // Start with the higher of the last two delivered rates as the share. If that is too high, the next
                // round lowers it.
                share = Math.max(lastDeliveredRate, deliveredRate);
            } else if (queueNanos >= UNCHANGED_FRACTION * peakNanos) {
                share = Math.min(share, deliveredRate);
                if (peakNanos > 0) {
                    share *= 1 - Math.min(DECREASE_MAX, (queueNanos - targetNanos) / (4.0 * roundNanos));
                }
            }
            drainOrRaiseTarget(queueNanos);
        } else {
            peakNanos = 0;
            growShare(queueNanos, deliveredRate);
        }
        lastDeliveredRate = deliveredRate;
    }

    /**
     * Returns the extra delay that a slow link tolerates, because single packets make its delay vary widely. Tolerating
     * more delay also lets a slow link gain share from faster links. The result is 0 unless {@link #hasDeepBuffer} is
     * set.
     */
    private long allowanceNanos(double deliveredRate) {
        return hasDeepBuffer
                ? (long) (ALLOWANCE_NANOS * Math.sqrt(Math.min(1, SLOW_BYTES_PER_SECOND / deliveredRate)))
                : 0;
    }

    private void growShare(long queueNanos, double deliveredRate) {
        double belowTargetNanos = targetNanos - queueNanos;
        double seconds = roundNanos / 1e9;
        double gain = Math.min(
                GROWTH_FACTOR_MAX,
                1 + belowTargetNanos * roundNanos / (2 * Math.pow((double) Math.max(roundNanos, APPROACH_NANOS), 2)));
        double emptyQueueGain = Math.min(
                GROWTH_FACTOR_MAX, 1 + emptyRounds * Math.min(PROBE_PER_ROUND, PROBE_ACCELERATION * seconds * seconds));
        share = Math.max(share * emptyQueueGain, deliveredRate * gain)
                + STEP_BYTES_PER_SECOND * Math.min(1, seconds) * belowTargetNanos / targetNanos;
        if (emptyRounds > 0 && share > UNUSED_FACTOR * deliveredRate) {
            share = Double.POSITIVE_INFINITY;
        }
    }

    private void drainOrRaiseTarget(long queueNanos) {
        if (peakNanos == 0 || queueNanos < UNCHANGED_FRACTION * peakNanos) {
            peakNanos = 0;
            drainedDelayNanos = 0;
        }
        peakNanos = Math.max(peakNanos, queueNanos);
        if (drainedDelayNanos > FOREIGN_FACTOR * peakNanos) {
            targetNanos = (long) (FOREIGN_FACTOR * peakNanos);
            targetRaised = true;
            peakNanos = 0;
        } else {
            drainDelay((long) (DRAINED_FRACTION * (queueNanos - targetNanos)));
        }
    }

    /**
     * Starts or extends a drain, during which the link sends fewer bytes than its share allows. The shortfall equals
     * the bytes that the share carries in {@code nanos}. If all links do the same, the queueing delay falls by {@code
     * nanos}.
     */
    private void drainDelay(long nanos) {
        drainedDelayNanos += nanos;
        drainEndNanos = Math.max(drainEndNanos, lastSampleNanos) + (long) (nanos / (1 - DRAIN_GAIN));
    }
}
