package dev.banyan.overlay.engine.bulk.transfer;

/**
 * The bytes of a transfer that one recipient did not have to receive, by cause.
 *
 * @param compression the bytes saved because chunks were received compressed
 * @param reuse the bytes found in a previous version or a partial copy
 * @param patch the bytes restored from a patch, less the size of the patch
 * @param notPatched why no patch was used; empty if one was, or if none was considered
 */
public record SavedBytes(long compression, long reuse, long patch, String notPatched) {
    public static final SavedBytes NONE = new SavedBytes(0, 0, 0, "");

    public SavedBytes {
        if (compression < 0 || reuse < 0 || patch < 0) {
            throw new IllegalArgumentException(
                    "saved bytes must not be negative: " + compression + ", " + reuse + ", " + patch);
        }
        notPatched = UntrustedText.sanitiseReason(notPatched);
    }

    /**
     * Adds the byte counts. The result has this record's {@code notPatched}, unless it is empty; then it has that of
     * {@code other}.
     */
    public SavedBytes plus(SavedBytes other) {
        return new SavedBytes(
                compression + other.compression,
                reuse + other.reuse,
                patch + other.patch,
                notPatched.isEmpty() ? other.notPatched : notPatched);
    }
}
