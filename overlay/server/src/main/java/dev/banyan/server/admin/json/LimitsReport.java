package dev.banyan.server.admin.json;

import dev.banyan.overlay.NodeLimits;

/**
 * A node's bandwidth limits, in bits per second; 0 for no limit. See {@link NodeLimits}.
 *
 * @param crossSiteBitsPerSecond the limit on transfers that enter or leave the node's site
 */
public record LimitsReport(
        long upBitsPerSecond, long downBitsPerSecond, long sourceBitsPerSecond, long crossSiteBitsPerSecond) {
    public static LimitsReport of(NodeLimits limits, long crossSiteBitsPerSecond) {
        return new LimitsReport(
                limits.upBitsPerSecond(),
                limits.downBitsPerSecond(),
                limits.sourceBitsPerSecond(),
                crossSiteBitsPerSecond);
    }
}
