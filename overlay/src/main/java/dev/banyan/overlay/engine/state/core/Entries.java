package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All entries that a member has, in buckets by owner, with a digest of each bucket. One hash table holds them: an entry is at the first free place
 * from the one on that its hash names. The highest bits of a hash are the bucket, so the entries of a bucket are side by side.
 *
 * <p>Compact, since a simulation of thousands of members has the entries once and thousands of these.
 */
final class Entries {
    static final int BUCKETS = 256;

    private static final int BUCKET_SHIFT = Integer.SIZE - 8;
    private static final int WITHIN_BUCKET = (1 << BUCKET_SHIFT) - 1;
    /** The lowest bits of a hash depend on the owner alone, so that a search for an owner's entries reads few others. */
    private static final int OWNER_TAG = 0xff;

    private static final int FIRST_PLACES = 16;
    private static final int FREE = 0;

    private final long[] digests = new long[BUCKETS];
    /** A power of two, of which a quarter is free at least. */
    private int[] hashes = new int[FIRST_PLACES];

    private @Nullable Entry[] places = new Entry[FIRST_PLACES];
    private int count;
    private long bytes;
    private long memberTableBytes;

    static int bucketOf(String owner) {
        return (int) (Digest.mix(owner.hashCode()) >>> (Long.SIZE - 8));
    }

    /** Never {@link #FREE}. Texts remember their hash codes, which are the same in every process. */
    private static int hash(String owner, String table) {
        int within = (int) Digest.mix(31L * owner.hashCode() + table.hashCode()) & WITHIN_BUCKET;
        return bucketOf(owner) << BUCKET_SHIFT | (within & ~OWNER_TAG) | tagOf(owner);
    }

    private static int tagOf(String owner) {
        return Math.max(1, (int) Digest.mix(owner.hashCode()) & OWNER_TAG);
    }

    /** What all entries take, in bytes. */
    long bytes() {
        return bytes;
    }

    /** The part of {@link #bytes} that the member table takes. */
    long memberTableBytes() {
        return memberTableBytes;
    }

    /** Of all entries in the bucket, and of what {@link #toggle} has added. */
    long digest(int bucket) {
        return digests[bucket];
    }

    /** Adds something else to the digest of its bucket, or takes it out. */
    void toggle(int bucket, long digest) {
        digests[bucket] ^= digest;
    }

    @Nullable
    Entry get(String owner, String table) {
        return places[find(hash(owner, table), owner, table)];
    }

    /** Its place, or the free one where it belongs. */
    private int find(int hash, String owner, String table) {
        int place = home(hash);
        while (hashes[place] != FREE && !(hashes[place] == hash && isOf(places[place], owner, table))) {
            place = after(place);
        }
        return place;
    }

    private static boolean isOf(@Nullable Entry entry, String owner, String table) {
        return entry != null && entry.owner().equals(owner) && entry.table().equals(table);
    }

    private int home(int hash) {
        return hash >>> (Integer.numberOfLeadingZeros(hashes.length) + 1);
    }

    private int after(int place) {
        return place + 1 & hashes.length - 1;
    }

    /** How far one place is behind another, round the end of the table. */
    private int distance(int from, int to) {
        return to - from & hashes.length - 1;
    }

    /** Replaces the entry of that owner in that table. */
    void put(Entry entry) {
        int hash = hash(entry.owner(), entry.table());
        int place = find(hash, entry.owner(), entry.table());
        Entry before = places[place];
        if (before != null) {
            account(before, -1);
        } else if (++count > hashes.length / 4 * 3) {
            grow();
            place = find(hash, entry.owner(), entry.table());
        }
        hashes[place] = hash;
        places[place] = entry;
        account(entry, 1);
    }

    /** @param sign 1 for an entry that is added, -1 for one that is removed */
    private void account(Entry entry, int sign) {
        digests[bucketOf(entry.owner())] ^= entry.digest();
        long change = (long) sign * entry.bytes();
        bytes += change;
        if (entry.isOfMemberTable()) {
            memberTableBytes += change;
        }
    }

    private void grow() {
        int[] formerHashes = hashes;
        @Nullable Entry[] former = places;
        hashes = new int[2 * former.length];
        places = new Entry[2 * former.length];
        for (int i = 0; i < former.length; i++) {
            if (formerHashes[i] != FREE) {
                int place = home(formerHashes[i]);
                while (hashes[place] != FREE) {
                    place = after(place);
                }
                hashes[place] = formerHashes[i];
                places[place] = former[i];
            }
        }
    }

    void remove(Entry entry) {
        int free = find(hash(entry.owner(), entry.table()), entry.owner(), entry.table());
        Entry held = places[free];
        if (held == null) {
            return;
        }
        account(held, -1);
        count--;
        // Those behind it that it kept from a place nearer to their own move up.
        for (int next = after(free); hashes[next] != FREE; next = after(next)) {
            if (distance(home(hashes[next]), next) >= distance(free, next)) {
                hashes[free] = hashes[next];
                places[free] = places[next];
                free = next;
            }
        }
        hashes[free] = FREE;
        places[free] = null;
    }

    /** All entries of one owner; a new list. */
    List<Entry> of(String owner) {
        List<Entry> own = new ArrayList<>();
        forEach(bucketOf(owner), OWNER_TAG, tagOf(owner), entry -> {
            if (entry.owner().equals(owner)) {
                own.add(entry);
            }
        });
        return own;
    }

    /** All entries, in any order; the visitor must not change them. */
    void forEach(Consumer<Entry> visitor) {
        for (Entry entry : places) {
            if (entry != null) {
                visitor.accept(entry);
            }
        }
    }

    /** All entries of a bucket, in any order; the visitor must not change them. */
    void forEach(int bucket, Consumer<Entry> visitor) {
        forEach(bucket, 0, 0, visitor);
    }

    /** Visits the entries of a bucket whose hashes have {@code bits} under {@code mask}. */
    private void forEach(int bucket, int mask, int bits, Consumer<Entry> visitor) {
        int first = home(bucket << BUCKET_SHIFT);
        int last = home(bucket << BUCKET_SHIFT | WITHIN_BUCKET);
        int place = first;
        for (int seen = 0; seen < hashes.length; seen++) {
            int hash = hashes[place];
            if (hash == FREE) {
                if (seen >= last - first) {
                    return;
                }
            } else if (hash >>> BUCKET_SHIFT == bucket && (hash & mask) == bits) {
                visitor.accept(Objects.requireNonNull(places[place]));
            }
            place = after(place);
        }
    }
}
