package dev.banyan.tree.sim;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Models delay, jitter, loss and partitions between nodes, and computes the arrival times of messages. */
final class Network {
    private static final int PURGE_SIZE_MIN = 1024;

    private final SimSettings settings;
    private final SimDelay delay;
    private final RandomGenerator random;
    private final SimMetrics metrics;
    private final long jitterNanos;
    private final long retransmitNanos;
    /**
     * The latest arrival time for each ordered pair of nodes, so that jitter does not reorder their datagrams. Past
     * times are purged whenever the table has doubled, so its size follows the number of datagrams in flight.
     */
    final Map<Long, Long> lastArrivalNanos = new LinkedHashMap<>();

    private int purgeSize = PURGE_SIZE_MIN;

    private final List<SimPartition> partitions = new ArrayList<>();
    private boolean partitionsSettled;

    Network(SimSettings settings, SimDelay delay, RandomGenerator random, SimMetrics metrics) {
        this.settings = settings;
        this.delay = delay;
        this.random = random;
        this.metrics = metrics;
        this.jitterNanos = settings.jitterMax().toNanos();
        this.retransmitNanos = settings.retransmitDelay().toNanos();
    }

    void add(SimPartition partition) {
        partitions.add(partition);
        partitionsSettled = false;
    }

    /** Records that no open link crosses the current partitions, so that {@link #isCalm} ignores them. */
    void settlePartitions() {
        partitionsSettled = true;
    }

    boolean remove(SimPartition partition) {
        return partitions.remove(partition);
    }

    List<SimPartition> partitions() {
        return List.copyOf(partitions);
    }

    boolean isBlocked(int from, int to) {
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).separates(from, to)) {
                return true;
            }
        }
        return false;
    }

    /** Whether links have no jitter and no loss, and all partitions are {@linkplain #settlePartitions settled}. */
    boolean isCalm() {
        return (partitions.isEmpty() || partitionsSettled) && jitterNanos == 0 && settings.linkLoss() == 0;
    }

    boolean losesDatagram() {
        return settings.datagramLoss() > 0 && random.nextDouble() < settings.datagramLoss();
    }

    /** Returns the one-way delay without jitter. */
    long oneWayNanos(int from, int to) {
        long nanos = delay.oneWayNanos(from, to);
        if (nanos < 0) {
            throw new IllegalStateException(
                    "the delay from node " + from + " to node " + to + " must not be negative, was " + nanos + " ns");
        }
        return nanos;
    }

    /** Returns the arrival time of a datagram that is sent now. Datagrams between the same two nodes stay in order. */
    long datagramArrival(long nowNanos, int from, int to) {
        long arrival = nowNanos + oneWayNanos(from, to);
        if (jitterNanos == 0) {
            return arrival;
        }
        if (lastArrivalNanos.size() >= purgeSize) {
            lastArrivalNanos.values().removeIf(last -> last < nowNanos);
            purgeSize = Math.max(PURGE_SIZE_MIN, 2 * lastArrivalNanos.size());
        }
        // Unique like a shift by 32 bits, whose keys would have few distinct hash codes.
        return lastArrivalNanos.merge(from * 0x9E3779B9L + to, arrival + jitter(), Math::max);
    }

    /** Returns the arrival time of a link message. The caller must keep it from overtaking earlier ones. */
    long linkArrival(long departureNanos, int from, int to) {
        long oneWay = oneWayNanos(from, to);
        long arrival = departureNanos + oneWay + jitter();
        if (settings.linkLoss() > 0 && random.nextDouble() < settings.linkLoss()) {
            metrics.linkRetransmitted();
            arrival += retransmitNanos + 2 * oneWay;
        }
        return arrival;
    }

    private long jitter() {
        return jitterNanos == 0 ? 0 : (long) (random.nextDouble() * jitterNanos);
    }
}
