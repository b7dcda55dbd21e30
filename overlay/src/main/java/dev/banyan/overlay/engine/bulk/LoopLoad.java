package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.CpuDemand;
import java.util.function.LongSupplier;

/**
 * Detects whether an event loop is CPU-bound. Such a loop writes to its sockets in bursts. Each burst fills the send
 * buffers, so the links appear to be limited by the network although the uplink is mostly idle. Not thread-safe.
 */
final class LoopLoad {
    private static final long INTERVAL_NANOS = 200_000_000;

    /** A loop is CPU-bound if it runs or waits for a CPU for more than this fraction of the time. */
    private static final double CPU_BOUND_FRACTION = 0.65;

    private final LongSupplier demandNanos;
    private long sampledNanos;
    private long sampledDemandNanos;
    private double busyFraction = Double.NaN;

    /**
     * @param demandNanos supplies the total time for which the loop's thread has run or waited for a CPU, starting at
     *     0; see {@link CpuDemand#nanos}
     */
    LoopLoad(long nowNanos, LongSupplier demandNanos) {
        this.sampledNanos = nowNanos;
        this.demandNanos = demandNanos;
    }

    boolean isCpuBound(long nowNanos) {
        if (nowNanos - sampledNanos >= INTERVAL_NANOS) {
            long demand = demandNanos.getAsLong();
            double latest = (double) (demand - sampledDemandNanos) / (nowNanos - sampledNanos);
            busyFraction = Double.isNaN(busyFraction) ? latest : (2 * busyFraction + latest) / 3;
            sampledNanos = nowNanos;
            sampledDemandNanos = demand;
        }
        return busyFraction > CPU_BOUND_FRACTION;
    }
}
