package dev.banyan.overlay.files.fetch.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetriesTest {
    @Test
    void aNodeReportsALongRetryAfterBeforeTheFirstByteAndAClientObeysIt() {
        Optional<Duration> asked = Optional.of(Duration.ofSeconds(30));
        assertThat(Retries.forNode().delayAfterOutage(true, asked, 0, 0)).isEmpty();
        assertThat(Retries.forNode().delayAfterOutage(true, asked, 1, 0)).isEqualTo(asked);
        assertThat(Retries.forClient(Duration.ofMinutes(1)).delayAfterOutage(true, asked, 0, 0))
                .isEqualTo(asked);
        assertThat(Retries.forClient(Duration.ofSeconds(29)).delayAfterOutage(true, asked, 0, 0))
                .isEmpty();
    }

    private long nowNanos = 7;
    private final Retries retries = Retries.forNode();

    /** Waits as it is told to, with so much there, until it is to give up. @return the waits in milliseconds */
    private List<Long> waits(long bytes) {
        List<Long> waits = new ArrayList<>();
        Optional<Duration> next = retries.delayAfterOutage(false, Optional.empty(), bytes, nowNanos);
        while (next.isPresent()) {
            waits.add(next.get().toMillis());
            nowNanos += next.get().toNanos();
            next = retries.delayAfterOutage(false, Optional.empty(), bytes, nowNanos);
        }
        return waits;
    }

    @Test
    void aServerThatNeverAnswersIsGivenUpSoon() {
        assertThat(waits(0)).containsExactly(500L, 1000L, 2000L);
    }

    @Test
    void aServerThatHasSentSomethingIsAskedAgainForAMinute() {
        assertThat(waits(1))
                .containsExactly(500L, 1000L, 2000L, 4000L, 8000L, 8000L, 8000L, 8000L, 8000L, 8000L, 8000L);
    }

    @Test
    void theMinuteCountsFromTheLastByteWhoeverBroughtIt() {
        retries.recordProgress(9, nowNanos);
        nowNanos += Duration.ofSeconds(50).toNanos();
        assertThat(waits(8)).containsExactly(500L, 1000L, 2000L, 4000L, 8000L);
    }

    @Test
    void whatComesMeanwhileBeginsTheWaitAnew() {
        int first = waits(1).size();
        assertThat(waits(1)).isEmpty();
        assertThat(waits(2)).hasSize(first);
    }
}
