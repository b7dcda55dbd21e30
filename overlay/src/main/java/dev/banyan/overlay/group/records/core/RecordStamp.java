package dev.banyan.overlay.group.records.core;

/**
 * Identifies one version of a record.
 *
 * @param sequence positive
 * @param digest SHA-256 of the signed fields, in hexadecimal digits
 */
public record RecordStamp(RecordId id, long sequence, String digest) {
    private static final int DIGEST_CHARS = 64;

    public RecordStamp {
        if (sequence < 1 || digest.length() != DIGEST_CHARS) {
            throw new IllegalArgumentException("a record needs a positive sequence and a SHA-256 digest");
        }
    }

    /** Whether this replaces the other version. The digest breaks a tie, so that nodes converge even if an author reuses a sequence. */
    boolean supersedes(RecordStamp other) {
        return sequence == other.sequence ? digest.compareTo(other.digest) > 0 : sequence > other.sequence;
    }
}
