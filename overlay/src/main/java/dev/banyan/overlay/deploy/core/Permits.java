package dev.banyan.overlay.deploy.core;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many members switch versions at once outside a wave: when they catch up, are repaired, or roll back. It
 * runs at the root of the tree, so it needs no driver. A permit controls the time of a switch, never the version, and
 * so needs no signature.
 *
 * <p>Permits are leases. A new root learns of the existing ones from their renewals. A pure state machine; not
 * thread-safe.
 */
public final class Permits {
    /** The interval at which a member renews its permit, repeats an unanswered request, or reports its failure. */
    static final long RENEW_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long RENEWAL_WAIT_NANOS = 3 * RENEW_INTERVAL_NANOS;
    private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    /** Scales the retry interval so that all waiting members together send about 100 requests per second. */
    private static final long RETRY_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int QUEUES_MAX = 256;

    /** The limit on the leases of all queues together. */
    private static final int LEASES_MAX = 50_000;

    /** A member's state with respect to a permit. The names are part of the wire format. */
    public enum Use {
        WAITING,
        ACTIVE,
        FAILED,
        DONE
    }

    /**
     * Requests, renews or returns a permit.
     *
     * @param queue identifies the members that share the limit
     * @param limit the number of members that may be active at once
     * @param maxFailures no permit is granted while more members than this have failed
     */
    public record Request(String queue, String member, Use use, int limit, int maxFailures) {}

    /**
     * The response to a request.
     *
     * @param retryNanos the time until a member without a permit asks again
     * @param blocker one of the failed members, if there are too many to grant permits; otherwise empty
     */
    public record Reply(boolean granted, long retryNanos, String blocker) {}

    /** The leases of the members that share a limit: for each use, the expiry time by member, earliest first. */
    private static final class Queue {
        final Map<Use, LinkedHashMap<String, Long>> leasesByUse = new EnumMap<>(Use.class);

        Map<String, Long> leasesIn(Use use) {
            return leasesByUse.computeIfAbsent(use, _ -> new LinkedHashMap<>());
        }

        int size() {
            return leasesByUse.values().stream().mapToInt(Map::size).sum();
        }

        void expire(long nowNanos) {
            for (Map<String, Long> leases : leasesByUse.values()) {
                Iterator<Long> oldest = leases.values().iterator();
                while (oldest.hasNext() && oldest.next() < nowNanos) {
                    oldest.remove();
                }
            }
        }
    }

    /** Least recently used first. */
    private final Map<String, Queue> queues = new LinkedHashMap<>(16, 0.75f, true);

    private long suspendedUntilNanos;

    public Permits(long nowNanos) {
        becameRoot(nowNanos);
    }

    /** Suspends new grants until a fixed delay after the given time, so that members can renew earlier permits. */
    public void becameRoot(long rootSinceNanos) {
        suspendedUntilNanos = rootSinceNanos + RENEWAL_WAIT_NANOS;
    }

    public Reply handle(long nowNanos, Request request) {
        Queue queue = queues.computeIfAbsent(request.queue(), _ -> new Queue());
        while (queues.size() > 1
                && (queues.size() > QUEUES_MAX
                        || queues.values().stream().mapToInt(Queue::size).sum() >= LEASES_MAX)) {
            queues.remove(queues.keySet().iterator().next());
        }
        queue.expire(nowNanos);
        // A member that already has a permit is granted it again, because the first response may have been lost.
        boolean hadPermit = queue.leasesIn(Use.ACTIVE).containsKey(request.member());
        queue.leasesByUse.values().forEach(leases -> leases.remove(request.member()));
        Set<String> failed = queue.leasesIn(Use.FAILED).keySet();
        String blocker = failed.size() > request.maxFailures()
                ? failed.stream().findFirst().orElse("")
                : "";
        boolean granted = request.use() == Use.WAITING
                && (hadPermit
                        || (nowNanos >= suspendedUntilNanos
                                && blocker.isEmpty()
                                && queue.leasesIn(Use.ACTIVE).size() < request.limit()));
        Map<String, Long> leases = queue.leasesIn(granted ? Use.ACTIVE : request.use());
        if (request.use() != Use.DONE && queue.size() < LEASES_MAX) {
            leases.put(request.member(), nowNanos + LEASE_NANOS);
        }
        long retryNanos = Math.max(
                blocker.isEmpty() ? RETRY_NANOS_MIN : RENEW_INTERVAL_NANOS,
                queue.leasesIn(Use.WAITING).size() * RETRY_NANOS_PER_MEMBER);
        return new Reply(granted, retryNanos, blocker);
    }
}
