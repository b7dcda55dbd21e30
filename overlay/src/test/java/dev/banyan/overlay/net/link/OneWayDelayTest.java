package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OneWayDelayTest {
    private static final long MS = 1_000_000;

    /** The time in the receipts wraps around after the first second. */
    private static final long PEER_AHEAD_MILLIS = (5L << 24) - 1000;

    private final OneWayDelay delay = new OneWayDelay(0);

    private long queueMillisAfter(long arrivedMillis, long totalBytes) {
        delay.onReceipt(OneWayDelay.encodeReceipt((arrivedMillis + PEER_AHEAD_MILLIS) * MS, totalBytes));
        return delay.queueNanos() / MS;
    }

    @BeforeEach
    void measureABaseOfThirtyMilliseconds() {
        delay.recordSent(0, 100);
        assertThat(queueMillisAfter(30, 100)).isZero();
    }

    @Test
    void measuresTheDelayAboveTheBaseWhileBothCountersWrap() {
        delay.recordSent(2000 * MS, 5L << 30);
        delay.recordSent(2020 * MS, 6L << 30);
        assertThat(queueMillisAfter(2230, 5L << 30)).isEqualTo(200);
        assertThat(delay.measuredNanos()).isEqualTo(2000 * MS);
    }

    @Test
    void aStalledSenderSeesNoQueue() {
        delay.recordSent(900 * MS, 90_000);
        assertThat(queueMillisAfter(430, 40_000)).isZero();
        delay.recordSent(920 * MS, 92_000);
        assertThat(queueMillisAfter(950, 92_000)).isZero();
    }

    @Test
    void clockDriftIsNoQueue() {
        delay.recordSent(3_600_000 * MS, 200);
        assertThat(queueMillisAfter(3_600_030 + 360, 200)).isZero();
    }

    @Test
    void ignoresAReceiptForBytesThatWereNotSent() {
        assertThat(queueMillisAfter(500, 101)).isZero();
    }
}
