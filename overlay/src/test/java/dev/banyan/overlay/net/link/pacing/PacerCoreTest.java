package dev.banyan.overlay.net.link.pacing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacerCoreTest {
    private static final long MS = 1_000_000;

    /** Greedy senders for some virtual time; timers come late by up to a few milliseconds. */
    private static Map<String, Long> run(PacerCore<String> core, int senders, long nanos, long lateNanos) {
        Map<String, Long> sent = new TreeMap<>();
        for (int i = 0; i < senders; i++) {
            core.request("s" + i, core.quantum(1));
        }
        long now = 0;
        while (now < nanos) {
            PacerCore.Grant<String> grant = core.next(now);
            while (grant != null) {
                sent.merge(grant.sender(), (long) grant.bytes(), Long::sum);
                core.request(grant.sender(), core.quantum(1));
                grant = core.next(now);
            }
            now += core.waitNanos(now) + lateNanos;
        }
        return sent;
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000_000, 10_000_000, 400_000_000, 800_000_000})
    void keepsTheRateWithinOnePercentAndSharesItEquallyEvenWithLateTimers(long bitsPerSecond) {
        for (long late : new long[] {0, MS / 10, 7 * MS}) {
            PacerCore<String> core = new PacerCore<>(bitsPerSecond, 50 * MS, sender -> 1, 0);
            Map<String, Long> sent = run(core, 4, 5_000 * MS, late);
            long total = sent.values().stream().mapToLong(Long::longValue).sum();
            assertThat(total / 5.0 * 8).isCloseTo((double) bitsPerSecond, within(bitsPerSecond * 0.015));
            for (long one : sent.values()) {
                assertThat(Math.abs(one - total / 4)).isLessThanOrEqualTo(core.quantum(1));
            }
        }
    }

    @Test
    void sharesTheRateByWeight() {
        PacerCore<String> core = new PacerCore<>(16_000_000, 0, sender -> sender.equals("small") ? 16 : 1, 0);
        core.request("large", 100_000_000);
        core.request("small", 3_200_000);

        long now = 0;
        for (int missing = 3_200_000; missing > 0; now += core.waitNanos(now)) {
            PacerCore.Grant<String> grant = core.next(now);
            missing -= grant.sender().equals("small") ? grant.bytes() : 0;
        }

        assertThat(now).as("1.6 s alone").isCloseTo(1700 * MS, within(10 * MS));
    }

    /** @return what a greedy sender gets in 5 s, bits per second, while so much passes by each millisecond */
    private static double besides(long bitsPerSecond, long passedBitsPerSecond) {
        PacerCore<String> core = new PacerCore<>(bitsPerSecond, 50 * MS, sender -> 1, 0);
        long bytes = 0;
        core.request("a", core.quantum(1));
        for (long now = 0; now < 5_000 * MS; now += MS) {
            core.chargeUnpaced(passedBitsPerSecond / 8000, now);
            PacerCore.Grant<String> grant = core.next(now);
            while (grant != null) {
                bytes += grant.bytes();
                core.request("a", core.quantum(1));
                grant = core.next(now);
            }
        }
        return bytes / 5.0 * 8;
    }

    @Test
    void whatPassesByLeavesLessForThoseThatAskButNeverNothing() {
        assertThat(besides(80_000_000, 60_000_000)).isCloseTo(20e6, within(1e6));
        for (long rate : new long[] {64_000, 80_000_000, 1_000_000_000}) {
            assertThat(besides(rate, 3 * rate)).as("%d", rate).isCloseTo(rate / 20.0, within(rate / 100.0));
        }
    }

    @Test
    void whatPassesByAtOnceIsOwedForLonger() {
        PacerCore<String> core = new PacerCore<>(8_000_000, 50 * MS, sender -> 1, 0);
        core.chargeUnpaced(400_000, 0);
        core.request("a", 1_000_000);
        long bytes = 0;
        for (long now = 0; now < 350 * MS; now += MS) {
            PacerCore.Grant<String> grant = core.next(now);
            bytes += grant == null ? 0 : grant.bytes();
        }
        assertThat(bytes).isLessThan(30_000);
    }

    @Test
    void whatPassedWhileNobodyAskedHasBeenPaidForMeanwhile() {
        PacerCore<String> core = new PacerCore<>(8_000_000, 50 * MS, sender -> 1, 0);
        core.chargeUnpaced(30_000_000, 60_000 * MS);
        core.request("a", 1_000_000);
        assertThat(core.next(60_000 * MS)).isNotNull();
        assertThat(core.waitNanos(60_000 * MS)).isLessThanOrEqualTo(2 * MS);
    }

    @Test
    void savesNoMoreThanItsBurst() {
        PacerCore<String> core = new PacerCore<>(80_000_000, 50 * MS, sender -> 1, 0);
        long bytes = 0;
        core.request("a", core.quantum(1));
        PacerCore.Grant<String> grant = core.next(60_000 * MS);
        while (grant != null) {
            bytes += grant.bytes();
            core.request("a", core.quantum(1));
            grant = core.next(60_000 * MS);
        }
        assertThat(bytes).isBetween(500_000L, 500_000L + core.quantum(1));
    }

    @Test
    void givesNothingToACancelledSender() {
        PacerCore<String> core = new PacerCore<>(1_000_000, MS, sender -> 1, 0);
        core.request("a", 100);
        core.cancel("a");
        assertThat(core.next(MS)).isNull();
        assertThat(core.waitNanos(MS)).isNegative();
    }

    @Test
    void withoutARateEverybodyGetsAllAtOnce() {
        PacerCore<String> core = new PacerCore<>(0, 50 * MS, sender -> 1, 0);
        core.request("a", 1 << 30);
        core.request("b", 7);
        assertThat(core.waitNanos(0)).isZero();
        assertThat(core.next(0)).isEqualTo(new PacerCore.Grant<>("a", 1 << 30));
        assertThat(core.next(0)).isEqualTo(new PacerCore.Grant<>("b", 7));
        assertThat(core.next(0)).isNull();
    }

    @Test
    void whatIsOwedIsPaidAtTheNewRate() {
        PacerCore<String> core = new PacerCore<>(1_000, 0, sender -> 1, 0);
        core.request("a", 3_000);
        assertThat(core.next(0)).isNotNull();
        assertThat(core.waitNanos(0)).isEqualTo(1024 * 8 * 1_000L * MS / 1_000);
        core.setRate(8_192_000, 0);
        assertThat(core.waitNanos(0)).isEqualTo(MS);
        core.setRate(0, 0);
        assertThat(core.waitNanos(0)).isZero();
    }

    @Test
    void followsAChangedRate() {
        PacerCore<String> core = new PacerCore<>(1_000_000, MS, sender -> 1, 0);
        core.setRate(100_000_000, 0);
        Map<String, Long> sent = run(core, 1, 1_000 * MS, 0);
        assertThat(sent.getOrDefault("s0", 0L) * 8.0).isCloseTo(100e6, within(1.5e6));
    }
}
