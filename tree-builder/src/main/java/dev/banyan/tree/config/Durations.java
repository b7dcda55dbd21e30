package dev.banyan.tree.config;

import java.math.BigDecimal;
import java.time.Duration;

/**
 * Formats durations for messages, and validates timeouts. {@link Duration#toString} would print ISO 8601, such as
 * {@code PT5S}.
 */
public final class Durations {
    private static final long MINUTE_SECONDS = 60;
    private static final long HOUR_SECONDS = 3600;

    private static final Duration TIMEOUT_MAX = Duration.ofDays(100 * 365);

    private Durations() {}

    /**
     * Validates a caller's timeout, and shortens it to at most 100 years so that no conversion to nanoseconds
     * overflows.
     *
     * @param method the name of the called method, for the error message
     * @throws IllegalArgumentException if the timeout is negative
     */
    public static Duration checkedTimeout(String method, Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException(
                    "the timeout of " + method + " must not be negative, was " + format(timeout));
        }
        return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout;
    }

    /** Returns the exact value with a unit, such as {@code 250 ms}, {@code 1.5 s}, {@code 10 min} or {@code 24 h}. */
    public static String format(Duration duration) {
        long wholeSeconds = duration.getSeconds();
        if (duration.getNano() == 0 && wholeSeconds > MINUTE_SECONDS && wholeSeconds % MINUTE_SECONDS == 0) {
            return wholeSeconds % HOUR_SECONDS == 0
                    ? wholeSeconds / HOUR_SECONDS + " h"
                    : wholeSeconds / MINUTE_SECONDS + " min";
        }
        BigDecimal seconds = BigDecimal.valueOf(wholeSeconds).add(BigDecimal.valueOf(duration.getNano(), 9));
        return seconds.signum() != 0 && seconds.abs().compareTo(BigDecimal.ONE) < 0
                ? seconds.movePointRight(3).stripTrailingZeros().toPlainString() + " ms"
                : seconds.stripTrailingZeros().toPlainString() + " s";
    }

    /**
     * Returns a measured time at a precision that suits its size, such as {@code 0.4 ms}, {@code 41 ms}, {@code 11.3
     * s}, {@code 5 min 7 s} or {@code 2 h 3 min}. The value is rounded toward zero.
     */
    public static String formatRounded(Duration duration) {
        if (duration.isNegative()) {
            return "-" + formatRounded(duration.negated());
        }
        long seconds = duration.toSeconds();
        if (seconds >= HOUR_SECONDS) {
            int minutes = duration.toMinutesPart();
            return duration.toHours() + " h" + (minutes == 0 ? "" : " " + minutes + " min");
        }
        if (seconds >= MINUTE_SECONDS) {
            int rest = duration.toSecondsPart();
            return duration.toMinutes() + " min" + (rest == 0 ? "" : " " + rest + " s");
        }
        long nanos = duration.toNanos();
        long stepNanos = seconds > 0 ? 100_000_000 : duration.toMillis() >= 10 ? 1_000_000 : 100_000;
        return nanos < stepNanos ? "0 ms" : format(Duration.ofNanos(nanos - nanos % stepNanos));
    }
}
