package dev.banyan.overlay;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bytes that recipients did not have to receive, summed over the recipients. Each byte is attributed to only one cause.
 *
 * @param compressionBytes saved because chunks arrived compressed
 * @param reuseBytes found in a previous version or a partial copy
 * @param patchBytes restored from a patch, less the size of the patch
 * @param notPatched the number of recipients that used no patch, by reason; excludes recipients for which no patch was considered
 * @param unreported the number of recipients whose savings are unknown, for example because they or a relay run an older Banyan version
 */
public record Savings(
        long compressionBytes, long reuseBytes, long patchBytes, Map<String, Integer> notPatched, int unreported) {
    /** Nothing was saved. */
    public static final Savings NONE = new Savings(0, 0, 0, Map.of(), 0);

    public Savings {
        notPatched = Collections.unmodifiableMap(new TreeMap<>(notPatched));
    }

    /** Returns the sum of the bytes saved by compression, reuse and patches. */
    public long totalBytes() {
        return compressionBytes + reuseBytes + patchBytes;
    }
}
