package dev.banyan.overlay.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the group's root has said of owners, and until when the entries of those that have gone stay here. */
final class Presences {
    /** What is known of an owner whose entries are forgotten keeps older ones from coming back with a member that was cut off. */
    private static final int FORGOTTEN_MAX = 10_000;

    private static final long FORGOTTEN_NANOS = TimeUnit.HOURS.toNanos(1);

    private record End(long atNanos, Presence of) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : of.owner().compareTo(other.of.owner());
        }
    }

    private final Map<String, Presence> known = new LinkedHashMap<>();
    private final Map<String, Long> endsNanos = new LinkedHashMap<>();
    private final PriorityQueue<End> ends = new PriorityQueue<>();
    /** Owners whose entries are forgotten, and since when; oldest first. */
    private final LinkedHashMap<String, Long> forgotten = new LinkedHashMap<>();

    private long highestStamp;

    /** A stamp that is higher than all that were heard of. */
    long nextStamp() {
        return highestStamp + 1;
    }

    @Nullable
    Presence get(String owner) {
        return known.get(owner);
    }

    boolean isForgotten(String owner) {
        return forgotten.containsKey(owner);
    }

    /** As it is to be told now: with the rest of the grace time. */
    @Nullable
    Presence toTell(String owner, long nowNanos) {
        Presence presence = known.get(owner);
        Long end = endsNanos.get(owner);
        return presence == null || end == null
                ? presence
                : presence.withGrace(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - nowNanos)));
    }

    /** In the order in which their owners were first missed. */
    Iterable<Presence> all() {
        return known.values();
    }

    void put(Presence presence, long nowNanos) {
        String owner = presence.owner();
        highestStamp = Math.max(highestStamp, presence.stamp());
        known.put(owner, presence);
        endsNanos.remove(owner);
        forgotten.remove(owner);
        if (presence.gone() && presence.isVoid()) {
            forget(owner, nowNanos);
        } else if (presence.gone()) {
            long end = nowNanos + TimeUnit.MILLISECONDS.toNanos(presence.graceMillis());
            endsNanos.put(owner, end);
            ends.add(new End(end, presence));
        }
    }

    private void forget(String owner, long nowNanos) {
        forgotten.put(owner, nowNanos);
        if (forgotten.size() > FORGOTTEN_MAX) {
            dropOldest();
        }
    }

    private void dropOldest() {
        String oldest = forgotten.keySet().iterator().next();
        forgotten.remove(oldest);
        known.remove(oldest);
    }

    /** The next owner whose grace time is over; null if there is none. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // an equal but newer object must not match
    Presence takeOver(long nowNanos) {
        while (!forgotten.isEmpty() && nowNanos - forgotten.values().iterator().next() > FORGOTTEN_NANOS) {
            dropOldest();
        }
        while (!ends.isEmpty() && ends.element().atNanos() <= nowNanos) {
            Presence of = ends.remove().of();
            if (known.get(of.owner()) == of) {
                return of;
            }
        }
        return null;
    }

    long nextWakeNanos() {
        return ends.isEmpty() ? TreeProtocol.NEVER : ends.element().atNanos();
    }
}
