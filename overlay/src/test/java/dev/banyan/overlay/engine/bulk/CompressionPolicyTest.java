package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompressionPolicyTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final CompressionPolicy policy = new CompressionPolicy(PatchMode.AUTO);
    private long nowNanos;

    private boolean paysAfterASecondAt(long bitsPerSecond, int chunkBytes) {
        for (long end = nowNanos + 1_000_000_000; nowNanos < end; ) {
            policy.recordSent(chunkBytes);
            policy.setLinkFull(nowNanos, 1, true);
            nowNanos += chunkBytes * 8_000_000_000L / bitsPerSecond;
            policy.setLinkFull(nowNanos, 1, false);
        }
        return policy.isWorthCompressing(false, NO_LIMIT);
    }

    @Test
    void aSiteBorderOrALowLimitNeedsNoMeasurement() {
        assertThat(policy.isWorthCompressing(true, NO_LIMIT)).isTrue();
        assertThat(policy.isWorthCompressing(false, 20_000_000)).isTrue();
        assertThat(policy.isWorthCompressing(false, 1_000_000_000)).isFalse();
    }

    @Test
    void theDecisionFollowsTheRateOfTheLinks() {
        for (int chunkBytes : new int[] {16 << 10, 4 << 20}) {
            assertThat(paysAfterASecondAt(100_000_000, chunkBytes)).isTrue();
            assertThat(paysAfterASecondAt(1_000_000_000, chunkBytes)).isFalse();
        }
    }

    @Test
    void anIdleLinkIsNotSlow() {
        policy.setLinkFull(0, 1, false);
        policy.setLinkFull(60_000_000_000L, 1, true);
        assertThat(policy.areLinksSlow()).isFalse();
    }

    @Test
    void incompressibleContentIsSampledUntilAChunkShrinks() {
        assertThat(attempts(10_000, 64 << 10, false)).isBetween(600, 700);
        assertThat(attempts(100, 64 << 10, true)).isGreaterThanOrEqualTo(85);
    }

    @Test
    void largeIncompressibleChunksAreSkippedSooner() {
        assertThat(attempts(256, 256 << 10, false)).isBetween(16, 25);
    }

    private int attempts(int chunks, int chunkBytes, boolean compressible) {
        int attempts = 0;
        for (int i = 0; i < chunks; i++) {
            if (policy.attemptOrSkipNextChunk()) {
                attempts++;
                policy.recordAttempt(chunkBytes, compressible);
            }
        }
        return attempts;
    }
}
