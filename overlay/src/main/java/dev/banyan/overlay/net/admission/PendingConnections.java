package dev.banyan.overlay.net.admission;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Tracks one port's connections whose handshake is incomplete, and chooses which to close when there are too many.
 *
 * <p>Always refusing the newcomer would let idle connections lock real peers out. So connections are grouped by host and by whether
 * they have sent anything, and the oldest one of the largest group is closed. Always closing the oldest would let no handshake finish
 * when hundreds of real peers connect at once. So a connection that has sent data keeps its slot for a grace period,
 * unless its group holds more than half of the slots.
 *
 * <p>That dominant group may include a real peer that shares its address with a flood. With eviction in order of
 * arrival, every handshake of that peer would fail if it took longer than the flood needs to fill the slots. So each
 * connection ages at its own random rate, and the one that has aged most is closed. With {@code s} slots, a handshake
 * typically survives {@code s / 2} later arrivals, and survives {@code n} arrivals with a probability of about {@code
 * (s / 2n)^2}.
 *
 * <p>Not thread-safe.
 *
 * @param <C> identifies a connection
 */
public final class PendingConnections<C> {
    /** Default number of slots of a port. */
    public static final int LIMIT = 128;

    /** The grace period for TLS: long enough for a busy node to complete {@link #LIMIT} handshakes. */
    public static final Duration TLS_GRACE = Duration.ofSeconds(2);

    /** The key by which connections are grouped. */
    private record GroupKey(String host, boolean silent) {}

    /** @param number the connection's position in the order of arrival */
    private record Slot(GroupKey group, long acceptedNanos, long number, double ageingRate) {
        Slot withData() {
            return new Slot(new GroupKey(group.host(), false), acceptedNanos, number, ageingRate);
        }
    }

    private final int limit;
    private final long graceNanos;
    private final RandomGenerator random;
    /** Oldest first. */
    private final Map<C, Slot> slots = new LinkedHashMap<>();

    private long arrivalCount;

    /**
     * Creates an empty set.
     *
     * @param limit number of slots; at least 1
     * @param grace time from its acceptance for which a connection that has sent data keeps its slot
     */
    public PendingConnections(int limit, Duration grace, RandomGenerator random) {
        this.random = random;
        this.limit = limit;
        this.graceNanos = grace.toNanos();
    }

    /**
     * Adds a connection that has just been accepted.
     *
     * @param host the peer's address, without the port
     * @return the connection to close, which holds no slot and may be the new one; empty if a slot was free
     */
    public Optional<C> add(C connection, String host, long nowNanos) {
        Optional<C> evicted = slots.size() < limit
                ? Optional.empty()
                : Optional.of(chooseVictim(nowNanos).orElse(connection));
        slots.put(
                connection,
                new Slot(new GroupKey(host, true), nowNanos, arrivalCount++, Math.sqrt(random.nextDouble())));
        evicted.ifPresent(slots::remove);
        return evicted;
    }

    private Optional<C> chooseVictim(long nowNanos) {
        Map<GroupKey, Integer> sizes = new LinkedHashMap<>();
        slots.values().forEach(slot -> sizes.merge(slot.group(), 1, Integer::sum));
        Optional<Map.Entry<C, Slot>> oldest = Optional.empty();
        int largestGroupSize = 0;
        for (Map.Entry<C, Slot> entry : slots.entrySet()) {
            Slot slot = entry.getValue();
            int size = sizes.getOrDefault(slot.group(), 0);
            if ((size > limit / 2 || !isInGrace(slot, nowNanos)) && size > largestGroupSize) {
                oldest = Optional.of(entry);
                largestGroupSize = size;
            }
        }
        return oldest.map(entry -> isInGrace(entry.getValue(), nowNanos)
                ? mostAged(entry.getValue().group())
                : entry.getKey());
    }

    private boolean isInGrace(Slot slot, long nowNanos) {
        return !slot.group().silent() && nowNanos - slot.acceptedNanos() < graceNanos;
    }

    private C mostAged(GroupKey group) {
        return slots.entrySet().stream()
                .filter(entry -> entry.getValue().group().equals(group))
                .max(Map.Entry.comparingByValue(
                        Comparator.comparingDouble(slot -> (arrivalCount - slot.number()) * slot.ageingRate())))
                .orElseThrow()
                .getKey();
    }

    /** Records that a connection has sent data. Ignores one that holds no slot. */
    public void markDataReceived(C connection) {
        slots.computeIfPresent(connection, (_, slot) -> slot.withData());
    }

    /** Frees the slot of a connection that is authenticated or closed. Ignores one that holds no slot. */
    public void remove(C connection) {
        slots.remove(connection);
    }
}
