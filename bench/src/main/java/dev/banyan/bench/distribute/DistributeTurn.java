package dev.banyan.bench.distribute;

import dev.banyan.bench.live.Summary;
import java.util.Collections;
import java.util.List;

/**
 * The measurements of one benchmark turn, in which a file is sent once to all recipients.
 *
 * @param seconds for each recipient, the time from the start of the send until it had the file
 * @param sourceCopies the bytes that the source sent, including headers, divided by the file size
 * @param cpuSecondsPerGigabyte the CPU time of all processes, per GB and recipient
 * @param firstCpuSecondsPerGigabyte the CPU time of the first recipient's process, per GB
 * @param settled whether JIT compilation took a negligible share of the CPU time
 * @param siteCopies the bytes that entered each site, including headers, divided by the file size; empty without sites
 */
record DistributeTurn(
        List<Double> seconds,
        double sourceCopies,
        double cpuSecondsPerGigabyte,
        double firstCpuSecondsPerGigabyte,
        boolean settled,
        List<Double> siteCopies) {
    /** Returns the longest time among the recipients with indexes from {@code from} to {@code to - 1}. */
    double secondsOfLast(int from, int to) {
        return Collections.max(seconds.subList(from, to));
    }

    double secondsOfLast() {
        return Collections.max(seconds);
    }

    double secondsP50() {
        return Summary.of(seconds).median();
    }
}
