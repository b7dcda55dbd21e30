package dev.banyan.overlay.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WarningBackoffTest {
    private final WarningBackoff backoff = new WarningBackoff();

    /** Returns the minutes in which a condition that occurs every minute is logged. */
    private List<Integer> logged(int fromMinute, int toMinute) {
        return IntStream.range(fromMinute, toMinute)
                .filter(minute -> backoff.shouldLog(TimeUnit.MINUTES.toNanos(minute)))
                .boxed()
                .toList();
    }

    @Test
    void theIntervalDoublesUpToAnHour() {
        assertThat(logged(0, 200)).containsExactly(0, 1, 3, 7, 15, 31, 63, 123, 183);
    }

    @Test
    void theIntervalStartsOverAfterAQuietHour() {
        logged(-200, -60);

        assertThat(logged(0, 5)).containsExactly(0, 1, 3);
    }
}
