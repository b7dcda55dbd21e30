package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Latencies;

/**
 * The results of one turn: a single measurement of one of the compared systems.
 *
 * @param startSeconds from the start of the processes until the first message was at every subscriber; NaN if the
 *     processes were started for an earlier turn, and infinite if a subscriber received nothing
 * @param slowestPerSecond messages per second at the slowest subscriber
 * @param cpuSeconds CPU time of all processes together during the measurement
 * @param residentBytes resident memory of all processes at the end of the measurement; 0 if the system does not report
 *     it
 * @param deliveries messages delivered to all subscribers together
 * @param latencies of all subscribers, from the scheduled send times; empty unless {@link Pace#measuresLatency}
 * @param lost messages of the whole turn that did not arrive, summed over the subscribers
 * @param repeated messages that arrived again
 * @param reordered messages that arrived after later ones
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

    /** Returns the CPU time of all processes per message and subscriber; infinite if no message arrived. */
    double cpuMicrosPerDelivery() {
        return cpuSeconds * MICROS_PER_SECOND / deliveries;
    }

    /** Returns the resident memory in units of 10^6 bytes; NaN if it is unknown. */
    double memoryMegabytes() {
        return residentBytes == 0 ? Double.NaN : residentBytes / 1e6;
    }
}
