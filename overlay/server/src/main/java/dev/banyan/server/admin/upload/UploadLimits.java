package dev.banyan.server.admin.upload;

import java.time.Duration;

/**
 * The limits of temporary uploads.
 *
 * @param bytesMax the maximum size of one upload, without the chunks that are holes
 */
public record UploadLimits(long bytesMax) {
    /** The name of the setting that configures {@link #bytesMax}. */
    public static final String SETTING = "banyan.remote.upload-limit";

    /** With its holes, an upload may be this many times {@link #bytesMax}, because they cost time to hash too. */
    static final int SPARSE_FACTOR = 16;

    /** An upload is deleted if for this long it gets no new chunk, is not resumed, and no command opens it. */
    public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(10);

    /** The number of uploads that one grant (a remote client's permissions) may have at a time. */
    public static final int PER_GRANT_MAX = 16;

    /** The number of uploads that all grants together may have at a time. */
    public static final int TOTAL_MAX = 64;

    /** At either count limit, a new upload evicts an upload of its grant that has been idle this long, such as that of a cancelled CI job. */
    public static final Duration REPLACEABLE_AFTER = Duration.ofMinutes(3);
}
