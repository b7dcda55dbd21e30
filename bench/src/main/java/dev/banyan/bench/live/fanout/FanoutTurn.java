package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Latencies;

/**
 * What one contestant did in one window.
 *
 * @param startSeconds from the start of the processes until the first message was at every subscriber; NaN if the processes have had an earlier turn
 * @param slowestPerSecond messages per second at the slowest subscriber
 * @param cpuSeconds of all processes together
 * @param residentBytes resident memory of all processes at the end of the window; 0 if the system does not report it
 * @param deliveries to all subscribers together
 * @param latencies from when messages were due, of all subscribers; of nothing unless the pace was bounded
 * @param lost messages of the whole turn that did not come, summed over the subscribers
 * @param repeated messages that came again
 * @param reordered messages that came after later ones
 */
record FanoutTurn(
        double startSeconds,
        double slowestPerSecond,
        double cpuSeconds,
        long residentBytes,
        long deliveries,
        Latencies.Figures latencies,
        long lost,
        long repeated,
        long reordered) {
    private static final double MICROS_PER_SECOND = 1e6;

    /** Of all processes, for one message at one subscriber; infinite if none came. */
    double cpuMicrosPerDelivery() {
        return cpuSeconds * MICROS_PER_SECOND / deliveries;
    }

    /** Returns the resident memory in units of 10^6 bytes; NaN if it is unknown. */
    double memoryMegabytes() {
        return residentBytes == 0 ? Double.NaN : residentBytes / 1e6;
    }
}
