package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.NodeLimits;
import org.jspecify.annotations.Nullable;

/**
 * A node's bandwidth limits, in bits per second; 0 for no limit. See {@link NodeLimits}.
 *
 * @param crossSiteBitsPerSecond the rate into and out of the node's site; null from an older node
 */
public record LimitsReport(
        long upBitsPerSecond,
        long downBitsPerSecond,
        long sourceBitsPerSecond,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long crossSiteBitsPerSecond) {
    public static LimitsReport of(NodeLimits limits, long crossSiteBitsPerSecond) {
        return new LimitsReport(
                limits.upBitsPerSecond(),
                limits.downBitsPerSecond(),
                limits.sourceBitsPerSecond(),
                crossSiteBitsPerSecond);
    }
}
