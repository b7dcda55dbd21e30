package dev.banyan.overlay.engine.state.core;

/**
 * An announcement, normally by the root, that the owner of state entries has departed or returned. An owner that never
 * departed has none.
 *
 * @param stamp the version; the highest wins
 * @param root a tie-breaker for equal stamps: a hash of the announcing root or, if the group uses certificates, a value
 *     set by {@link #canonical}
 * @param gone whether the owner has departed
 * @param graceMillis how much longer the entries of a departed owner are retained
 * @param life the owner's highest life to which this applies
 * @param isVoid whether the entries up to that life are invalid; a departed owner's entries become invalid after the grace period
 */
public record Presence(String owner, long stamp, long root, boolean gone, long graceMillis, long life, boolean isVoid) {
    boolean isNewerThan(Presence other) {
        return stamp != other.stamp ? stamp > other.stamp : root > other.root;
    }

    /** Whether the owner has departed and its entries are void. Anti-entropy ignores such a presence. */
    boolean isForgotten() {
        return gone && isVoid;
    }

    boolean voids(Entry entry) {
        return isVoid && entry.life() <= life;
    }

    /** Whether entries that the replaced presence voided are valid under this one. */
    boolean revives(Presence replaced) {
        return replaced.isVoid && !(isVoid && life >= replaced.life);
    }

    /** Returns a copy whose tie-breaker encodes its life and state, so that presences that tie cannot disagree. */
    Presence canonical(long newStamp) {
        long content = life << 2 | (gone ? 2 : isVoid ? 1 : 0);
        return new Presence(owner, newStamp, content, gone, graceMillis, life, isVoid);
    }

    Presence withGrace(long millis) {
        return new Presence(owner, stamp, root, gone, millis, life, isVoid);
    }

    Presence afterGrace() {
        return new Presence(owner, stamp, root, gone, 0, life, true);
    }

    long digest() {
        return Digest.of(owner, Key.PRESENCE_TABLE, stamp, root);
    }
}
