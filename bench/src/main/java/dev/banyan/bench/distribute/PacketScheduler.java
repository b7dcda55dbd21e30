package dev.banyan.bench.distribute;

import dev.banyan.sim.NetworkShape.Rates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The model of an emulated network: decides when each packet arrives, or that it is dropped. A packet passes the sender's
 * uplink, random loss, the delays of both hosts and the receiver's downlink. Each link is a drop-tail queue, as in a router.
 * Times are monotonic nanoseconds from 0. Not thread-safe.
 *
 * @param <P> a packet
 */
final class PacketScheduler<P> {
    /**
     * The minimum queue capacity, as sending time. The capacity is also at least the host's longest RTT, so that TCP
     * can fill the link.
     */
    private static final long QUEUE_NANOS_MIN = 50_000_000;

    /** The minimum queue capacity in bytes: room for TCP's initial window on the slowest links. */
    private static final int QUEUE_BYTES_MIN = 16 * 1024;

    /** The access link of a host, with its one-way delay. */
    record AccessLink(Rates rates, long delayNanos) {}

    /** @param inDownlink whether the packet has entered the receiver's downlink, so that it arrives at {@code dueNanos} */
    private record InFlight<P>(long dueNanos, int to, int bytes, boolean inDownlink, P packet) {}

    private final List<AccessLink> hosts;
    private final double loss;
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<LinkQueue> uplinks = new ArrayList<>();
    private final List<LinkQueue> downlinks = new ArrayList<>();

    /** Bounded by the rates, the delays and the queue capacities. */
    private final Queue<InFlight<P>> inFlight = new PriorityQueue<>(Comparator.comparingLong(InFlight::dueNanos));

    /** @param loss the probability that a packet is lost */
    PacketScheduler(List<AccessLink> hosts, double loss) {
        this.hosts = List.copyOf(hosts);
        this.loss = loss;
        long farthestNanos =
                hosts.stream().mapToLong(AccessLink::delayNanos).max().orElse(0);
        for (AccessLink host : hosts) {
            long queueNanos = Math.max(QUEUE_NANOS_MIN, 2 * (host.delayNanos() + farthestNanos));
            uplinks.add(new LinkQueue(host.rates().uplinkBitsPerSecond(), queueNanos));
            downlinks.add(new LinkQueue(host.rates().downlinkBitsPerSecond(), queueNanos));
        }
    }

    /** Changes a host's rates. Packets that are already queued keep their times. */
    void setRates(int host, Rates rates) {
        uplinks.get(host).bitsPerSecond = rates.uplinkBitsPerSecond();
        downlinks.get(host).bitsPerSecond = rates.downlinkBitsPerSecond();
    }

    void send(long nowNanos, int from, int to, int bytes, P packet) {
        LinkQueue uplink = uplinks.get(from);
        if (uplink.offer(nowNanos, bytes) && random.nextDouble() >= loss) {
            long delayNanos = hosts.get(from).delayNanos() + hosts.get(to).delayNanos();
            inFlight.add(new InFlight<>(uplink.emptyAtNanos + delayNanos, to, bytes, false, packet));
        }
    }

    /** Removes and returns the next packet that has arrived by now; null if there is none. */
    @Nullable
    P poll(long nowNanos) {
        while (!inFlight.isEmpty() && inFlight.element().dueNanos() <= nowNanos) {
            InFlight<P> next = inFlight.remove();
            if (next.inDownlink()) {
                return next.packet();
            }
            LinkQueue downlink = downlinks.get(next.to());
            if (downlink.offer(next.dueNanos(), next.bytes())) {
                inFlight.add(new InFlight<>(downlink.emptyAtNanos, next.to(), next.bytes(), true, next.packet()));
            }
        }
        return null;
    }

    boolean isIdle() {
        return inFlight.isEmpty();
    }

    /** Returns the bytes that each host's uplink has accepted. */
    List<Long> sentBytes() {
        return uplinks.stream().map(link -> link.acceptedBytes).toList();
    }

    /** Returns the bytes that each host's downlink has accepted. */
    List<Long> receivedBytes() {
        return downlinks.stream().map(link -> link.acceptedBytes).toList();
    }

    private static final class LinkQueue {
        private final long queueNanos;
        private long bitsPerSecond;
        private long emptyAtNanos;
        private long acceptedBytes;

        LinkQueue(long bitsPerSecond, long queueNanos) {
            this.bitsPerSecond = bitsPerSecond;
            this.queueNanos = queueNanos;
        }

        /** Queues a packet, unless the queue is full. */
        boolean offer(long nowNanos, int bytes) {
            if (emptyAtNanos - nowNanos > Math.max(queueNanos, nanosFor(QUEUE_BYTES_MIN))) {
                return false;
            }
            emptyAtNanos = Math.max(emptyAtNanos, nowNanos) + nanosFor(bytes);
            acceptedBytes += bytes;
            return true;
        }

        private long nanosFor(int bytes) {
            return bytes * 8_000_000_000L / bitsPerSecond;
        }
    }
}
