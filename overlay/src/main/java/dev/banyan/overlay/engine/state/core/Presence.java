package dev.banyan.overlay.engine.state.core;

/**
 * Whether the owner of entries is a member of the group, by the word of the group's root. Of an owner that was never missed there is none. The
 * entries of one that has gone stay for a grace time, since it may come back.
 *
 * @param stamp the highest counts
 * @param root digest of the root that says it; the higher one counts where two roots gave the same stamp. See also {@link #canonical}.
 * @param gone whether the owner has left
 * @param graceMillis how long its entries stay from now on; 0 if they do not
 * @param life entries of the owner up to this {@link Entry#life} are void, if {@code isVoid}, or will be after the grace time
 * @param isVoid whether they are: an owner that is here writes its values anew
 */
public record Presence(String owner, long stamp, long root, boolean gone, long graceMillis, long life, boolean isVoid) {
    boolean isNewerThan(Presence other) {
        return stamp != other.stamp ? stamp > other.stamp : root > other.root;
    }

    /** Whether the owner has left and its entries are dropped. Neighbours do not compare such a presence. */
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

    /** Returns this with a {@code root} that encodes the content, so that two presences of one version cannot contradict each other. */
    Presence canonical(long newStamp) {
        long content = life << 2 | (gone ? 2 : isVoid ? 1 : 0);
        return new Presence(owner, newStamp, content, gone, graceMillis, life, isVoid);
    }

    Presence withGrace(long millis) {
        return new Presence(owner, stamp, root, gone, millis, life, isVoid);
    }

    /** After the grace time. */
    Presence over() {
        return new Presence(owner, stamp, root, gone, 0, life, true);
    }

    long digest() {
        return Digest.of(owner, Key.PRESENCE, stamp, root);
    }
}
