package dev.banyan.overlay.engine.bulk.transfer;

import java.util.OptionalInt;

/**
 * The metadata that recipients apply to their copy of a single file.
 *
 * @param mode the nine POSIX permission bits, 0..0777, never setuid or setgid; -1 if the source has none
 * @param modifiedNanos modification time in nanoseconds since 1970; {@link Long#MIN_VALUE} if unknown
 */
public record FileMetadata(int mode, long modifiedNanos) {
    /** No metadata: each recipient uses the defaults of its file system. */
    public static final FileMetadata UNKNOWN = new FileMetadata(-1, Long.MIN_VALUE);

    private static final int MODE_MAX = 0777;

    public FileMetadata {
        if (mode < -1 || mode > MODE_MAX) {
            throw new IllegalArgumentException(
                    "the mode of a file must be 0..0777, was 0" + Integer.toOctalString(mode));
        }
    }

    /** Returns the metadata of piped input, which has no modification time. */
    public static FileMetadata ofStream(OptionalInt mode) {
        return new FileMetadata(mode.orElse(UNKNOWN.mode), UNKNOWN.modifiedNanos);
    }

    public boolean hasMode() {
        return mode >= 0;
    }

    public boolean hasModifiedTime() {
        return modifiedNanos != Long.MIN_VALUE;
    }
}
