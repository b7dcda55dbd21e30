package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import java.util.ArrayDeque;

/**
 * Estimates this node's download and upload rates from recent <em>windows</em>, the short intervals over which its
 * traffic is measured. It uses the highest rates, because other load can only lower a measurement.
 *
 * <p>Measurements expire after ten minutes. Without the expiry, a node that once measured a low upload rate would be
 * given no data to relay, and so would never measure its upload again. After the expiry, the node can be chosen as a
 * relay once more.
 */
final class AccessRateEstimator {
    private static final int WINDOWS_MAX = 8;
    private static final long EXPIRY_NANOS = 600_000_000_000L;
    /**
     * The highest measured upload rate is reported as the uplink's capacity if a window with a saturated uplink
     * exceeded this fraction of that rate. The fraction is below 1 because the highest measurement may be too high:
     * bytes count as sent as soon as they enter the send buffers.
     */
    private static final double SATURATED_RATE_SHARE = 0.75;

    private record Window(AccessRate rate, long nanos) {}

    private final ArrayDeque<Window> uploadWindows = new ArrayDeque<>();
    private long highestDown;
    private long downMeasuredNanos;
    /** The configured upload limit in bits per second, which overrides the measurements; 0 for none. */
    private long upLimit;

    void setUpLimit(long newUpLimit) {
        upLimit = newUpLimit;
    }

    /** Adds the rates of a finished measurement window, summed over all transfers. */
    void add(AccessRate window, long nowNanos) {
        AccessRate current = estimate(nowNanos);
        if (window.down() >= current.down()) {
            highestDown = window.down();
            downMeasuredNanos = nowNanos;
        }
        if (upLimit == 0 && (window.upFull() || window.up() > current.up())) {
            uploadWindows.add(new Window(window, nowNanos));
            if (uploadWindows.size() > WINDOWS_MAX) {
                uploadWindows.remove();
            }
        }
    }

    /** Discards expired measurements, and returns the current estimate. */
    AccessRate estimate(long nowNanos) {
        if (nowNanos - downMeasuredNanos >= EXPIRY_NANOS) {
            highestDown = 0;
        }
        uploadWindows.removeIf(window -> nowNanos - window.nanos() >= EXPIRY_NANOS);
        long up = 0;
        AccessRate saturated = AccessRate.UNKNOWN;
        for (Window window : uploadWindows) {
            AccessRate rate = window.rate();
            up = Math.max(up, rate.up());
            saturated = rate.upFull() && rate.up() >= saturated.up() ? rate : saturated;
        }
        if (upLimit > 0) {
            return new AccessRate(highestDown, upLimit, true);
        }
        return saturated.up() > SATURATED_RATE_SHARE * up
                ? new AccessRate(highestDown, up, true, saturated.onlyTo())
                : new AccessRate(highestDown, up, false);
    }
}
