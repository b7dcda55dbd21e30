package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import java.util.function.LongSupplier;

/**
 * Detects whether an event loop is CPU-bound. Such a loop writes to its sockets in bursts. Each burst fills the send
 * buffers, so the links appear to be limited by the network although the uplink is mostly idle. Not thread-safe.
 */
final class LoopLoad {
    private static final long SAMPLE_INTERVAL_NANOS = 200_000_000;

    /** A loop is CPU-bound if it runs or waits for a CPU for more than this fraction of the time. */
    private static final double CPU_BOUND_FRACTION = 0.65;

    private final LongSupplier demandNanos;
    private long lastSampleAtNanos;
    private long lastDemandNanos;
    private double smoothedBusyFraction = Double.NaN;

    /**
     * @param demandNanos supplies the total time for which the loop's thread has run or waited for a CPU, starting at
     *     0; see {@link CpuDemand#nanos}
     */
    LoopLoad(long nowNanos, LongSupplier demandNanos) {
        this.lastSampleAtNanos = nowNanos;
        this.demandNanos = demandNanos;
    }

    boolean isCpuBound(long nowNanos) {
        if (nowNanos - lastSampleAtNanos >= SAMPLE_INTERVAL_NANOS) {
            long demand = demandNanos.getAsLong();
            double latestFraction = (double) (demand - lastDemandNanos) / (nowNanos - lastSampleAtNanos);
            smoothedBusyFraction = Double.isNaN(smoothedBusyFraction)
                    ? latestFraction
                    : (2 * smoothedBusyFraction + latestFraction) / 3;
            lastSampleAtNanos = nowNanos;
            lastDemandNanos = demand;
        }
        return smoothedBusyFraction > CPU_BOUND_FRACTION;
    }
}
