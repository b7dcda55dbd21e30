package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all owners that this member holds, in a hash table with linear probing. For anti-entropy, the owners are partitioned
 * into buckets, each with a digest. The highest bits of a hash are the bucket, so the entries of a bucket are adjacent.
 *
 * <p>Unlike a {@code HashMap}, the table allocates no node per entry. This saves memory in a simulation, which holds a
 * table for each of thousands of members.
 */
final class Entries {
    static final int BUCKETS = 256;

    private static final int BUCKET_SHIFT = Integer.SIZE - 8;
    private static final int WITHIN_BUCKET_MASK = (1 << BUCKET_SHIFT) - 1;
    /** These hash bits depend on the owner alone, so a search by owner can skip most other entries unread. */
    private static final int OWNER_TAG_MASK = 0xff;

    private static final int INITIAL_CAPACITY = 16;
    private static final int FREE_SLOT_HASH = 0;

    private final long[] digests = new long[BUCKETS];
    /** The capacity is a power of two, and the load factor at most 3/4. */
    private int[] hashes = new int[INITIAL_CAPACITY];

    private @Nullable Entry[] slots = new Entry[INITIAL_CAPACITY];
    private int count;
    private long valueBytes;
    private long memberTableBytes;

    static int bucketOf(String owner) {
        return (int) (Digest.mix(owner.hashCode()) >>> (Long.SIZE - 8));
    }

    /** The result is never {@link #FREE_SLOT_HASH}. {@link String#hashCode} is cached, and the same in every process. */
    private static int hash(String owner, String table) {
        int within = (int) Digest.mix(31L * owner.hashCode() + table.hashCode()) & WITHIN_BUCKET_MASK;
        return bucketOf(owner) << BUCKET_SHIFT | (within & ~OWNER_TAG_MASK) | tagOf(owner);
    }

    private static int tagOf(String owner) {
        return Math.max(1, (int) Digest.mix(owner.hashCode()) & OWNER_TAG_MASK);
    }

    /** The total size of all entries except those of {@link StateCore#MEMBER_TABLE}. */
    long valueBytes() {
        return valueBytes;
    }

    long memberTableBytes() {
        return memberTableBytes;
    }

    /** The XOR of the digests of a bucket's entries and presences. */
    long digest(int bucket) {
        return digests[bucket];
    }

    /** The digest of all buckets; 0 if they are empty. */
    long digest() {
        long sum = 0;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            sum += digests[bucket] == 0 ? 0 : Digest.mix(digests[bucket] + bucket);
        }
        return sum;
    }

    /** XORs a presence into its bucket's digest, so a second call removes it. */
    void toggleDigest(Presence presence) {
        digests[bucketOf(presence.owner())] ^= presence.digest();
    }

    @Nullable
    Entry get(String owner, String table) {
        return slots[findSlot(hash(owner, table), owner, table)];
    }

    /** Returns the entry's slot, or the free slot at which probing has ended. */
    private int findSlot(int hash, String owner, String table) {
        int slot = homeSlot(hash);
        while (hashes[slot] != FREE_SLOT_HASH && !(hashes[slot] == hash && hasKey(slots[slot], owner, table))) {
            slot = nextSlot(slot);
        }
        return slot;
    }

    private static boolean hasKey(@Nullable Entry entry, String owner, String table) {
        return entry != null && entry.owner().equals(owner) && entry.table().equals(table);
    }

    private int homeSlot(int hash) {
        return hash >>> (Integer.numberOfLeadingZeros(hashes.length) + 1);
    }

    private int nextSlot(int slot) {
        return slot + 1 & hashes.length - 1;
    }

    /** The number of probes from one slot to another, wrapping around. */
    private int distance(int from, int to) {
        return to - from & hashes.length - 1;
    }

    void put(Entry entry) {
        int hash = hash(entry.owner(), entry.table());
        int slot = findSlot(hash, entry.owner(), entry.table());
        Entry previous = slots[slot];
        if (previous != null) {
            updateDigestAndSize(previous, -1);
        } else if (++count > hashes.length / 4 * 3) {
            grow();
            slot = findSlot(hash, entry.owner(), entry.table());
        }
        hashes[slot] = hash;
        slots[slot] = entry;
        updateDigestAndSize(entry, 1);
    }

    /** @param sign 1 for an entry that is added, -1 for one that is removed */
    private void updateDigestAndSize(Entry entry, int sign) {
        digests[bucketOf(entry.owner())] ^= entry.digest();
        long change = (long) sign * entry.bytes();
        if (entry.isOfMemberTable()) {
            memberTableBytes += change;
        } else {
            valueBytes += change;
        }
    }

    private void grow() {
        int[] formerHashes = hashes;
        @Nullable Entry[] formerSlots = slots;
        hashes = new int[2 * formerSlots.length];
        slots = new Entry[2 * formerSlots.length];
        for (int i = 0; i < formerSlots.length; i++) {
            if (formerHashes[i] != FREE_SLOT_HASH) {
                int slot = homeSlot(formerHashes[i]);
                while (hashes[slot] != FREE_SLOT_HASH) {
                    slot = nextSlot(slot);
                }
                hashes[slot] = formerHashes[i];
                slots[slot] = formerSlots[i];
            }
        }
    }

    void remove(Entry entry) {
        int gap = findSlot(hash(entry.owner(), entry.table()), entry.owner(), entry.table());
        Entry held = slots[gap];
        if (held == null) {
            return;
        }
        updateDigestAndSize(held, -1);
        count--;
        // Backward-shift deletion: a later entry moves into the gap, unless the gap precedes that entry's home slot.
        for (int next = nextSlot(gap); hashes[next] != FREE_SLOT_HASH; next = nextSlot(next)) {
            if (distance(homeSlot(hashes[next]), next) >= distance(gap, next)) {
                hashes[gap] = hashes[next];
                slots[gap] = slots[next];
                gap = next;
            }
        }
        hashes[gap] = FREE_SLOT_HASH;
        slots[gap] = null;
    }

    List<Entry> ofOwner(String owner) {
        List<Entry> own = new ArrayList<>();
        forEach(bucketOf(owner), OWNER_TAG_MASK, tagOf(owner), entry -> {
            if (entry.owner().equals(owner)) {
                own.add(entry);
            }
        });
        return own;
    }

    /** Visits all entries in any order; the visitor must not change them. */
    void forEach(Consumer<Entry> visitor) {
        for (Entry entry : slots) {
            if (entry != null) {
                visitor.accept(entry);
            }
        }
    }

    void forEachByBucket(Consumer<Entry> visitor) {
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            forEach(bucket, visitor);
        }
    }

    /** Visits the entries of a bucket in any order; the visitor must not change them. */
    void forEach(int bucket, Consumer<Entry> visitor) {
        forEach(bucket, 0, 0, visitor);
    }

    /** Visits the entries of a bucket for which {@code (hash & mask) == bits}. */
    private void forEach(int bucket, int mask, int bits, Consumer<Entry> visitor) {
        int first = homeSlot(bucket << BUCKET_SHIFT);
        int last = homeSlot(bucket << BUCKET_SHIFT | WITHIN_BUCKET_MASK);
        int slot = first;
        for (int seen = 0; seen < hashes.length; seen++) {
            int hash = hashes[slot];
            if (hash == FREE_SLOT_HASH) {
                if (seen >= last - first) {
                    return;
                }
            } else if (hash >>> BUCKET_SHIFT == bucket && (hash & mask) == bits) {
                visitor.accept(Objects.requireNonNull(slots[slot]));
            }
            slot = nextSlot(slot);
        }
    }
}
