package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reports the gaps of a subscription that has no gap listener. A wrong codec turns every message into a gap, so the number of warnings is limited. One thread at a time.
 */
final class GapLog {
    private static final int WARNINGS_PER_PERIOD = 10;
    private static final Duration PERIOD = Duration.ofMinutes(1);

    private final LongSupplier nanoClock;
    private final Consumer<String> warn;
    private long periodStartNanos;
    private int warnings;
    private long missingCount;

    GapLog(LongSupplier nanoClock, Consumer<String> warn) {

        this.nanoClock = nanoClock;
        this.warn = warn;
    }

    void report(String topic, Delivery.Gap<?> gap) {
        missingCount += gap.to() - gap.from() + 1;
        long now = nanoClock.getAsLong();
        if (warnings == 0 || now - periodStartNanos >= PERIOD.toNanos()) {
            periodStartNanos = now;
            warnings = 0;
        }
        if (warnings < WARNINGS_PER_PERIOD) {
            warnings++;
            warn.accept("a subscription to topic " + topic
                    + (gap.marksInterruption()
                            ? " was interrupted, and may have missed messages; "
                            : " missed messages " + gap.from() + " to " + gap.to() + " of publisher " + gap.publisher()
                                    + " (" + gap.reason() + "), " + missingCount + " in total; ")
                    + (warnings < WARNINGS_PER_PERIOD
                            ? "pass a gap listener to onMessage to handle gaps"
                            : "further gaps are only counted for up to " + Durations.text(PERIOD)));
        }
    }
}
