package dev.banyan.tree.config;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations for messages. {@link Duration#toString} would print ISO 8601, such as {@code PT5S}. */
public final class Durations {
    private static final long MINUTE_SECONDS = 60;
    private static final long HOUR_SECONDS = 3600;

    private Durations() {}

    /** Returns the exact value with a unit, such as {@code 250 ms}, {@code 1.5 s}, {@code 10 min} or {@code 24 h}. */
    public static String text(Duration duration) {
        long whole = duration.getSeconds();
        if (duration.getNano() == 0 && whole > MINUTE_SECONDS && whole % MINUTE_SECONDS == 0) {
            return whole % HOUR_SECONDS == 0 ? whole / HOUR_SECONDS + " h" : whole / MINUTE_SECONDS + " min";
        }
        BigDecimal seconds = BigDecimal.valueOf(whole).add(BigDecimal.valueOf(duration.getNano(), 9));
        return seconds.signum() != 0 && seconds.abs().compareTo(BigDecimal.ONE) < 0
                ? seconds.movePointRight(3).stripTrailingZeros().toPlainString() + " ms"
                : seconds.stripTrailingZeros().toPlainString() + " s";
    }
}
