package dev.banyan.overlay.deploy.core;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which remote requests may start a rollout of one deployment. Clients poll, so a cancelled job loses its place and never deploys. Not
 * thread-safe.
 */
public final class RequestQueue {
    /** The time for which a request keeps its place without being repeated. */
    public static final Duration LEASE = Duration.ofSeconds(30);

    /** The maximum number of requests. */
    public static final int SIZE_MAX = 100;

    private record Place(long seenNanos, boolean isExecuting) {}

    private final Map<String, Place> places = new LinkedHashMap<>();

    /**
     * Adds a request or renews its lease. The first one is executing from now on, unless a rollout is running; it then needs no lease, and must be
     * removed when it ends.
     *
     * @return the number of requests before it
     * @throws CommandRefusedException if the queue is full
     */
    public int poll(long nowNanos, String request, boolean isRolloutRunning) {
        expire(nowNanos);
        if (places.size() >= SIZE_MAX && !places.containsKey(request)) {
            throw new CommandRefusedException(
                    SIZE_MAX + " requests are already waiting for this deployment; try again later");
        }
        places.put(request, new Place(nowNanos, false));
        int ahead = List.copyOf(places.keySet()).indexOf(request);
        if (ahead == 0 && !isRolloutRunning) {
            places.put(request, new Place(nowNanos, true));
        }
        return ahead;
    }

    /** Ends a request, whether it has succeeded or failed. */
    public void remove(String request) {
        places.remove(request);
    }

    /** Whether no request waits or executes. */
    public boolean isEmpty(long nowNanos) {
        expire(nowNanos);
        return places.isEmpty();
    }

    private void expire(long nowNanos) {
        places.values().removeIf(place -> !place.isExecuting() && nowNanos - place.seenNanos() > LEASE.toNanos());
    }
}
