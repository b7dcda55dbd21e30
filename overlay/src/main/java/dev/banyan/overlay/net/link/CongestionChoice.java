package dev.banyan.overlay.net.link;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a bulk link switches to the configured TCP congestion control algorithm. Any algorithm other than BBR is
 * selected immediately. BBR is selected only once the path proves to have a long round trip or random packet loss. On
 * other paths, BBR is slower than CUBIC to take over capacity that another link of the same transfer has just freed.
 * Not thread-safe.
 */
final class CongestionChoice {
    private static final long LONG_RTT_NANOS = 50_000_000;

    /** The minimum round-trip time of a path that can count as lossy. On a shorter path, TCP recovers quickly. */
    private static final long LOSSY_RTT_NANOS_MIN = 5_000_000;

    /**
     * The path counts as lossy after this many losses that congestion does not explain. The count restarts whenever the
     * queueing delay exceeds a quarter of the minimum round-trip time, because such a delay indicates congestion.
     */
    private static final int LOSSY_THRESHOLD = 3;

    private final Predicate<String> trySelect;
    private Optional<String> pendingAlgorithm;
    private boolean usesBbr;
    private int randomLosses;
    private long lastLossNanos;

    /**
     * Selects the algorithm at once, unless it is BBR and the round trip is short.
     *
     * @param trySelect selects an algorithm, and returns whether the kernel accepted it; called at most once
     */
    CongestionChoice(Optional<String> algorithm, Predicate<String> trySelect, long minRttNanos) {
        this.trySelect = trySelect;
        this.pendingAlgorithm = algorithm;
        if (minRttNanos >= LONG_RTT_NANOS
                || algorithm.filter(CongestionChoice::isBbr).isEmpty()) {
            selectPending();
        }
    }

    /**
     * Records a measurement of the connection, and selects the algorithm if the path now counts as lossy.
     *
     * @param queueNanos the current queueing delay
     * @param retransmitted whether anything was retransmitted since the previous measurement
     */
    void recordSample(long nowNanos, long minRttNanos, long queueNanos, boolean retransmitted) {
        if (minRttNanos < LOSSY_RTT_NANOS_MIN || queueNanos > minRttNanos / 4) {
            randomLosses = 0;
        } else if (retransmitted && nowNanos - lastLossNanos > 2 * (minRttNanos + queueNanos)) {
            lastLossNanos = nowNanos;
            randomLosses = Math.min(LOSSY_THRESHOLD, randomLosses + 1);
        }
        if (isLossLimited()) {
            selectPending();
        }
    }

    /** Whether the path is lossy and the link has not switched to BBR, which tolerates random loss. */
    boolean isLossLimited() {
        return !usesBbr && randomLosses == LOSSY_THRESHOLD;
    }

    private void selectPending() {
        usesBbr = pendingAlgorithm
                .filter(trySelect)
                .filter(CongestionChoice::isBbr)
                .isPresent();
        pendingAlgorithm = Optional.empty();
    }

    private static boolean isBbr(String algorithm) {
        return algorithm.startsWith("bbr");
    }
}
