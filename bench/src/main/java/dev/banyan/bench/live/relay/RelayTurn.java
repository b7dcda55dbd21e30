package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Reading;
import java.util.List;

/**
 * The results of one turn: a single measurement of one relay.
 *
 * @param cpuSecondsPerGb the CPU time of the relay's process, per GB of messages that it received
 * @param megabytesPerSecond the rate at which the relay received messages
 */
record RelayTurn(double cpuSecondsPerGb, double megabytesPerSecond) {
    private static final double BYTES_PER_GB = 1e9;
    private static final double BYTES_PER_MB = 1e6;

    /**
     * Computes the figures from the readings at the start and end of the measurement. The source sends throughout, and
     * each process's figure is a rate over its own interval, so the processes need not be read at the same instant. The
     * relay's input rate is taken to be the mean of the rates at its leaves.
     *
     * @throws BenchException if the leaves received nothing
     */
    static RelayTurn between(
            Reading<?> relayBegin,
            Reading<?> relayEnd,
            List<Reading<Long>> leavesBegin,
            List<Reading<Long>> leavesEnd) {
        double bytesPerSecond = 0;
        for (int i = 0; i < leavesBegin.size(); i++) {
            Reading<Long> begin = leavesBegin.get(i);
            Reading<Long> end = leavesEnd.get(i);
            bytesPerSecond += (end.value() - begin.value()) / end.secondsSince(begin) / leavesBegin.size();
        }
        if (bytesPerSecond <= 0) {
            throw new BenchException("the leaves received nothing during a measurement");
        }
        double gigabytes = bytesPerSecond * relayEnd.secondsSince(relayBegin) / BYTES_PER_GB;
        return new RelayTurn(relayEnd.cpuSecondsSince(relayBegin) / gigabytes, bytesPerSecond / BYTES_PER_MB);
    }
}
