package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides whether a patch is worth its CPU time. No clock, no IO; not thread-safe. */
final class PatchPolicy {
    static final String DISABLED_REASON = "banyan.bulk.patch is never";

    /** The approximate rate at which an image layer is diffed and then restored. A faster link gains nothing from a patch. */
    static final long FAST_BITS_PER_SECOND = 400_000_000;

    private static final long FAST_RATE_EXPIRY_NANOS = Duration.ofDays(1).toNanos();

    /**
     * The patch mode and link conditions of the member that sends the content.
     *
     * @param always whether its {@code banyan.bulk.patch} is {@code always}
     * @param onLoopback whether it is reachable only from its own machine
     * @param limitBitsPerSecond the lowest limit on its sending; 0 if there is none
     */
    record Source(boolean always, boolean onLoopback, long limitBitsPerSecond) {
        /** Whether members accept this source's patches no matter how fast their own links are. */
        boolean ignoresRates() {
            return always || isLowLimit(limitBitsPerSecond);
        }
    }

    private final PatchMode mode;
    private OptionalLong lastFastDownloadNanos = OptionalLong.empty();

    PatchPolicy(PatchMode mode) {
        this.mode = mode;
    }

    /** Records a measured download rate. A low rate is ignored, as the sender or a CPU may have been the limit. */
    void recordDownloadRate(long nowNanos, long bitsPerSecond) {
        if (bitsPerSecond >= FAST_BITS_PER_SECOND) {
            lastFastDownloadNanos = OptionalLong.of(nowNanos);
        }
    }

    /**
     * Returns why this member declines patches from the source; empty if it accepts them.
     *
     * @param downLimit this member's download limit in bits per second; 0 if there is none
     */
    Optional<String> reasonToDecline(long nowNanos, Source source, boolean crossesSites, long downLimit) {
        if (mode == PatchMode.NEVER) {
            return Optional.of(DISABLED_REASON);
        }
        if (mode == PatchMode.ALWAYS || source.ignoresRates() || crossesSites || isLowLimit(downLimit)) {
            return Optional.empty();
        }
        boolean isFast = lastFastDownloadNanos.isPresent()
                && nowNanos - lastFastDownloadNanos.getAsLong() < FAST_RATE_EXPIRY_NANOS;
        return isFast || source.onLoopback()
                ? Optional.of("the link is faster than a patch (banyan.bulk.patch = auto)")
                : Optional.empty();
    }

    /**
     * Returns how long a transfer must have run before its content is worth retaining as a base. That is the time to
     * make and apply a patch, because a transfer that takes less would gain nothing from one. The delay is zero if the
     * source {@link Source#ignoresRates}, or if the content is too small for members to measure whether their links are
     * fast.
     */
    static Duration retentionDelay(Source source, long bytes) {
        long patchNanos = (long) (bytes * 8e9 / FAST_BITS_PER_SECOND);
        return source.ignoresRates() || patchNanos < AccessRate.WINDOW_NANOS
                ? Duration.ZERO
                : Duration.ofNanos(patchNanos);
    }

    private static boolean isLowLimit(long limit) {
        return limit > 0 && limit < FAST_BITS_PER_SECOND;
    }
}
