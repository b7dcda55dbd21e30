package dev.banyan.bench.live.fanout;

/**
 * The limits on the publisher's rate.
 *
 * @param perSecond messages per second; 0 for as fast as the system accepts them
 * @param aheadMax the most messages by which the publisher may lead the slowest subscriber; 0 for no limit
 */
public record Pace(long perSecond, int aheadMax) {
    /** Returns whether latency is measured. With neither limit, latency would show only the size of the system's buffers. */
    public boolean measuresLatency() {
        return perSecond > 0 || aheadMax > 0;
    }
}
