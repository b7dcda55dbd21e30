package dev.banyan.overlay.engine.bulk.coordinator;

/**
 * The limit, set by the source, on the rate at which each member sends a transfer.
 *
 * @param version orders the limits of one transfer; the limit with the highest version applies
 * @param bitsPerSecond 0 for no limit
 */
public record TransferLimit(long version, long bitsPerSecond) {
    public static final TransferLimit NONE = new TransferLimit(0, 0);

    /** Throws {@link IllegalArgumentException} if a component is negative, which is possible in a message from a peer. */
    public TransferLimit {
        if (version < 0 || bitsPerSecond < 0) {
            throw new IllegalArgumentException(
                    "invalid rate limit: version " + version + ", " + bitsPerSecond + " bits per second");
        }
    }

    static TransferLimit first(long bitsPerSecond) {
        return new TransferLimit(bitsPerSecond == 0 ? 0 : 1, bitsPerSecond);
    }

    TransferLimit next(long newBitsPerSecond) {
        return new TransferLimit(version + 1, newBitsPerSecond);
    }

    boolean isNewerThan(TransferLimit other) {
        return version > other.version;
    }
}
