package dev.banyan.overlay.engine.state.core;

import org.jspecify.annotations.Nullable;

/**
 * A compression dictionary of the {@link Seal}s most recently sent in one direction of a link, indexed by a hash of their owners. Both
 * ends keep the same table, so the sender omits a certificate chain or a whole seal that the receiver already has.
 */
final class SealTable {
    /** Part of the protocol: both ends must use the same size. */
    private static final int SLOTS = 1024;

    private static final Value OMITTED = new Value(new byte[0]);
    private static final Seal REPEATED = new Seal(OMITTED, OMITTED, OMITTED);

    /** Allocated lazily, when the first seal is seen. */
    private @Nullable Seal[] slots = new Seal[0];

    private int slotOf(Entry entry) {
        if (slots.length == 0) {
            slots = new Seal[SLOTS];
        }
        return (int) Digest.of(entry.owner()) & (SLOTS - 1);
    }

    /** Returns an entry without the parts of its seal that the receiver already has. */
    Entry abbreviate(Entry entry) {
        Seal seal = entry.seal().orElse(null);
        if (seal == null) {
            return entry;
        }
        int slot = slotOf(entry);
        Seal last = slots[slot];
        slots[slot] = seal;
        if (last == null || !last.certificates().equals(seal.certificates())) {
            return entry;
        }
        return entry.withSeal(last.equals(seal) ? REPEATED : seal.withCertificates(OMITTED));
    }

    /** Reverses {@link #abbreviate}. A field that cannot be restored stays empty, so the seal fails verification. */
    Entry restore(Entry entry) {
        Seal seal = entry.seal().orElse(null);
        if (seal == null) {
            return entry;
        }
        int slot = slotOf(entry);
        Seal last = slots[slot];
        if (last != null && seal.certificates().equals(OMITTED)) {
            seal = seal.equals(REPEATED) ? last : seal.withCertificates(last.certificates());
        }
        slots[slot] = seal;
        return entry.withSeal(seal);
    }
}
