package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SmallFilePolicyTest {
    private long nowNanos = -5;
    private final SmallFilePolicy files = new SmallFilePolicy(() -> nowNanos);

    @Test
    void theLimitFallsAsTheFanOutRisesAboveFour() {
        assertThat(SmallFilePolicy.isSmall(5_000_000, 4)).isTrue();
        assertThat(SmallFilePolicy.isSmall(5_000_001, 1)).isFalse();
        assertThat(SmallFilePolicy.isSmall(5_000_000, 8)).isFalse();
    }

    @Test
    void aSaturatedSlowUplinkExcludesAllFilesForAnHour() {
        files.recordRate(new AccessRate(0, 90_000_000, false), false);
        assertThat(files.isNotKnownToBeSlow()).isTrue();

        files.recordRate(new AccessRate(0, 90_000_000, true), false);
        nowNanos += Duration.ofMinutes(59).toNanos();
        assertThat(files.isNotKnownToBeSlow()).isFalse();

        nowNanos += Duration.ofMinutes(1).toNanos();
        assertThat(files.isNotKnownToBeSlow()).isTrue();
    }

    @Test
    void aFastMeasurementOverridesASlowOne() {
        files.recordRate(new AccessRate(0, 90_000_000, true), false);
        files.recordRate(new AccessRate(0, 900_000_000, true), false);

        assertThat(files.isNotKnownToBeSlow()).isTrue();
    }

    @Test
    void anUplinkCountsAsFastOnlyFromAFastMeasurementToTheNextSlowOne() {
        files.recordRate(new AccessRate(0, 90_000_000, false), false);
        assertThat(files.isUplinkFast()).isFalse();

        files.recordRate(new AccessRate(0, 900_000_000, false), true);
        files.recordRate(new AccessRate(0, 90_000_000, true), true);
        assertThat(files.isUplinkFast()).isTrue();

        files.recordRate(new AccessRate(0, 90_000_000, true), false);
        nowNanos += Duration.ofHours(2).toNanos();
        assertThat(files.isUplinkFast()).isFalse();
    }

    @Test
    void aFileHasAtLeastTwoChunksOf16To256KiB() {
        assertThat(Stream.of(0L, 200_000L, 1_000_000L, 5_000_000L).map(SmallFilePolicy::chunkBytes))
                .containsExactly(16 << 10, 64 << 10, 256 << 10, 256 << 10);
    }
}
