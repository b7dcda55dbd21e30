package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendAheadTest {
    private static final long MILLI = 1_000_000;
    private final SendAhead ahead = new SendAhead(100 * MILLI, 128 << 10, 0);
    private long nowNanos;
    private long ackedBytes;

    private long limitAfter(long millis, long bytesPerMilli) {
        for (int i = 0; i < millis; i++) {
            nowNanos += MILLI;
            ackedBytes += bytesPerMilli;
            ahead.acked(nowNanos, ackedBytes);
        }
        return ahead.limitBytes();
    }

    @Test
    void growsAtOnceOnAFastLinkAndThenDoubles() {
        assertThat(limitAfter(3, 100_000)).isEqualTo(128 << 10);
        assertThat(limitAfter(200, 100_000)).isEqualTo(256 << 10);
        assertThat(limitAfter(2000, 100_000)).isEqualTo(SendAhead.BYTES_MAX);
    }

    @Test
    void followsTheRateDownToTheMinimum() {
        assertThat(limitAfter(2000, 10_000)).isEqualTo(1_000_000);
        assertThat(limitAfter(200, 300)).isEqualTo(30_000);
        assertThat(limitAfter(200, 18)).isEqualTo(SendAhead.BYTES_MIN);
    }

    @Test
    void keepsItsSizeOverAPause() {
        limitAfter(2000, 10_000);
        nowNanos += 5000 * MILLI;
        assertThat(limitAfter(1, 1)).isEqualTo(1_000_000);
    }
}
