package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which remote requests may start a rollout of one deployment. A request expires unless its client keeps
 * polling, so a cancelled CI job loses its position and never deploys. Not thread-safe.
 */
public final class RequestQueue {
    /** The time for which a request keeps its position without being repeated. */
    public static final Duration LEASE = Duration.ofSeconds(30);

    public static final int SIZE_MAX = 100;

    private record Lease(long polledNanos, boolean isExecuting) {}

    private final Map<String, Lease> leases = new LinkedHashMap<>();

    /**
     * Adds a request or renews its lease. If the request is first in the queue and no rollout is running, it is marked as executing. An executing
     * request never expires, so the caller must {@link #remove} it once it has succeeded or failed.
     *
     * @return the number of requests ahead of this one
     * @throws CommandRefusedException if the queue is full
     */
    public int poll(long nowNanos, String requestId, boolean isRolloutRunning) {
        expire(nowNanos);
        if (leases.size() >= SIZE_MAX && !leases.containsKey(requestId)) {
            throw new CommandRefusedException(
                    SIZE_MAX + " requests are already waiting for this deployment; try again later");
        }
        leases.put(requestId, new Lease(nowNanos, false));
        int ahead = List.copyOf(leases.keySet()).indexOf(requestId);
        if (ahead == 0 && !isRolloutRunning) {
            leases.put(requestId, new Lease(nowNanos, true));
        }
        return ahead;
    }

    /** Ends a request, whether it has succeeded or failed. */
    public void remove(String requestId) {
        leases.remove(requestId);
    }

    public boolean isEmpty(long nowNanos) {
        expire(nowNanos);
        return leases.isEmpty();
    }

    private void expire(long nowNanos) {
        leases.values().removeIf(lease -> !lease.isExecuting() && nowNanos - lease.polledNanos() > LEASE.toNanos());
    }
}
