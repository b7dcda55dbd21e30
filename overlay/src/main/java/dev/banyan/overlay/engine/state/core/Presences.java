package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest {@link Presence} of each owner, and times the grace periods of departed owners. A departed owner is
 * "forgotten" once its entries are void, normally when its grace period ends. Presences are kept by bucket, so that
 * anti-entropy on one bucket does not visit the others.
 *
 * <p>Presences are stored in arrays, without a map entry for each. This saves memory in the simulator, where each of
 * thousands of members holds thousands of presences after a partition.
 */
final class Presences {
    /** The presences of forgotten owners are kept, so that a member that was partitioned cannot restore their entries. */
    private static final int FORGOTTEN_MAX = 10_000;

    private static final long FORGOTTEN_RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);
    /** Owners that are forgotten within this time of each other share one {@link Period}. */
    private static final long FORGOTTEN_TOGETHER_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A presence is forwarded unchanged if no more than this much of its grace time has elapsed here. */
    private static final long GRACE_TOLERANCE_MILLIS = 250;

    /** A grace period, or the retention time of forgotten owners. It may still list presences that were replaced. */
    private static final class Period {
        final long endNanos;
        final boolean forgotten;
        final ArrayDeque<Presence> presences = new ArrayDeque<>(1);

        Period(long endNanos, boolean forgotten) {
            this.endNanos = endNanos;
            this.forgotten = forgotten;
        }
    }

    /** One bucket's presences, in unordered parallel arrays. The period is null for an owner that has not departed. */
    private static final class Bucket {
        int size;
        int[] hashes = new int[2];
        Presence[] presences = new Presence[2];

        @Nullable
        Period[] periods = new Period[2];

        /** Returns -1 if the owner is not here. */
        int indexOf(String owner) {
            int hash = owner.hashCode();
            for (int i = 0; i < size; i++) {
                if (hashes[i] == hash && presences[i].owner().equals(owner)) {
                    return i;
                }
            }
            return -1;
        }

        int add(String owner) {
            if (size == hashes.length) {
                int capacity = size + size / 2;
                hashes = Arrays.copyOf(hashes, capacity);
                presences = Arrays.copyOf(presences, capacity);
                periods = Arrays.copyOf(periods, capacity);
            }
            hashes[size] = owner.hashCode();
            return size++;
        }

        void remove(int index) {
            size--;
            hashes[index] = hashes[size];
            presences[index] = presences[size];
            periods[index] = periods[size];
            periods[size] = null;
        }

        boolean isForgotten(int index) {
            Period period = periods[index];
            return period != null && period.forgotten;
        }

        Presence get(int index) {
            Presence presence = presences[index];
            return isForgotten(index) && !presence.isVoid() ? presence.afterGrace() : presence;
        }
    }

    private final @Nullable Bucket[] buckets = new Bucket[Entries.BUCKETS];
    /** By end time. */
    private final TreeMap<Long, Period> gracePeriods = new TreeMap<>();
    /** Oldest first. */
    private final ArrayDeque<Period> forgotten = new ArrayDeque<>();

    private int forgottenCount;
    private long highestStamp;

    /** A stamp that is higher than all known ones. */
    long nextStamp() {
        return highestStamp + 1;
    }

    @Nullable
    Presence get(String owner) {
        Bucket bucket = buckets[Entries.bucketOf(owner)];
        int index = bucket == null ? -1 : bucket.indexOf(owner);
        return bucket == null || index < 0 ? null : bucket.get(index);
    }

    /** Returns the owner's presence with the grace time that remains now; null if the owner has no presence. */
    @Nullable
    Presence getWithRemainingGrace(String owner, long nowNanos) {
        Bucket bucket = buckets[Entries.bucketOf(owner)];
        int index = bucket == null ? -1 : bucket.indexOf(owner);
        if (bucket == null || index < 0) {
            return null;
        }
        Presence presence = bucket.get(index);
        Period period = bucket.periods[index];
        if (period == null || period.forgotten) {
            return presence;
        }
        long remainingMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(period.endNanos - nowNanos));
        return presence.graceMillis() - remainingMillis <= GRACE_TOLERANCE_MILLIS
                ? presence
                : presence.withGrace(remainingMillis);
    }

    void forEachUnforgotten(int bucketIndex, Consumer<Presence> visitor) {
        Bucket bucket = buckets[bucketIndex];
        for (int i = 0; bucket != null && i < bucket.size; i++) {
            if (!bucket.isForgotten(i)) {
                visitor.accept(bucket.presences[i]);
            }
        }
    }

    void put(Presence presence, long nowNanos) {
        highestStamp = Math.max(highestStamp, presence.stamp());
        int bucketIndex = Entries.bucketOf(presence.owner());
        Bucket bucket = buckets[bucketIndex];
        if (bucket == null) {
            bucket = new Bucket();
            buckets[bucketIndex] = bucket;
        }
        int index = bucket.indexOf(presence.owner());
        if (index < 0) {
            index = bucket.add(presence.owner());
        } else if (bucket.isForgotten(index)) {
            forgottenCount--;
        }
        bucket.presences[index] = presence;
        bucket.periods[index] = null;
        if (presence.isForgotten()) {
            forget(bucket, index, nowNanos);
        } else if (presence.gone()) {
            long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(presence.graceMillis());
            Period grace = gracePeriods.computeIfAbsent(endNanos, end -> new Period(end, false));
            grace.presences.add(presence);
            bucket.periods[index] = grace;
        }
    }

    private void forget(Bucket bucket, int index, long nowNanos) {
        Period period = forgotten.peekLast();
        if (period == null || nowNanos + FORGOTTEN_RETENTION_NANOS - period.endNanos > FORGOTTEN_TOGETHER_NANOS) {
            period = new Period(nowNanos + FORGOTTEN_RETENTION_NANOS, true);
            forgotten.add(period);
        }
        period.presences.add(bucket.presences[index]);
        bucket.periods[index] = period;
        forgottenCount++;
        pruneForgotten(nowNanos);
    }

    private void pruneForgotten(long nowNanos) {
        while (!forgotten.isEmpty() && (forgottenCount > FORGOTTEN_MAX || forgotten.element().endNanos < nowNanos)) {
            Period oldest = forgotten.element();
            String owner = oldest.presences.remove().owner();
            if (oldest.presences.isEmpty()) {
                forgotten.remove();
            }
            Bucket bucket = buckets[Entries.bucketOf(owner)];
            int index = bucket == null ? -1 : bucket.indexOf(owner);
            if (bucket != null && index >= 0 && oldest.equals(bucket.periods[index])) {
                bucket.remove(index);
                forgottenCount--;
            }
        }
    }

    /** Forgets the next owner whose grace time is over, and returns its void presence; null if there is none. */
    @Nullable
    Presence pollExpired(long nowNanos) {
        pruneForgotten(nowNanos);
        while (nextWakeNanos() <= nowNanos) {
            Map.Entry<Long, Period> first = gracePeriods.firstEntry();
            Period grace = first.getValue();
            String owner = grace.presences.remove().owner();
            if (grace.presences.isEmpty()) {
                gracePeriods.remove(first.getKey());
            }
            Bucket bucket = buckets[Entries.bucketOf(owner)];
            int index = bucket == null ? -1 : bucket.indexOf(owner);
            if (bucket != null && index >= 0 && grace.equals(bucket.periods[index])) {
                Presence expired = bucket.presences[index].afterGrace();
                forget(bucket, index, nowNanos);
                return expired;
            }
        }
        return null;
    }

    long nextWakeNanos() {
        return gracePeriods.isEmpty() ? TreeProtocol.NEVER : gracePeriods.firstKey();
    }
}
