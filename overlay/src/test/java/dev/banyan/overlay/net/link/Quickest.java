package dev.banyan.overlay.net.link;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/**
 * For times with an upper bound. A busy machine makes them longer, and never shorter: one measurement within the bound shows that nothing
 * else does, and only when there is none for long does something.
 */
final class Quickest {
    /** Does something. @return how long it took, in nanoseconds */
    interface Measurement {
        long nanos() throws Exception;
    }

    private Quickest() {}

    /** None may be shorter than {@code leastNanos}, and one must not be longer than {@code mostNanos}. */
    static void assertBetween(long leastNanos, long mostNanos, Measurement measurement) throws Exception {
        long end = System.nanoTime() + SOON.toNanos();
        long quickest = measurement.nanos();
        while (quickest > mostNanos && System.nanoTime() - end < 0) {
            quickest = Math.min(quickest, measurement.nanos());
        }
        assertThat(Duration.ofNanos(quickest)).isBetween(Duration.ofNanos(leastNanos), Duration.ofNanos(mostNanos));
    }
}
