package dev.banyan.server.access;

import java.util.HashMap;
import java.util.Map;

/**
 * Enforces a total quota on a resource, such as threads or bytes, and a quota per grant (a client's named set of
 * permissions), so that no grant takes all of the resource. Thread-safe.
 */
public final class GrantShares {
    private final long perGrantMax;
    private final long totalMax;
    private final Map<String, Long> usedByGrant = new HashMap<>();

    public GrantShares(long perGrantMax, long totalMax) {
        this.perGrantMax = perGrantMax;
        this.totalMax = totalMax;
    }

    public synchronized boolean hasRoom(String grant, long amount) {
        return usedByGrant.getOrDefault(grant, 0L) + amount <= perGrantMax
                && usedByGrant.values().stream().mapToLong(Long::longValue).sum() + amount <= totalMax;
    }

    /** Adds to a grant's usage, even beyond the quotas. */
    public synchronized void add(String grant, long amount) {
        usedByGrant.merge(grant, amount, Long::sum);
    }

    /** Adds to a grant's usage if both quotas allow it, and returns whether the amount was added. */
    public synchronized boolean tryAdd(String grant, long amount) {
        boolean hasRoom = hasRoom(grant, amount);
        if (hasRoom) {
            add(grant, amount);
        }
        return hasRoom;
    }

    public synchronized void release(String grant, long amount) {
        usedByGrant.computeIfPresent(grant, (_, before) -> before == amount ? null : before - amount);
    }
}
