package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopLoadTest {
    private static final long PERIOD_NANOS = 250_000_000;

    private long nowNanos;
    private long demandNanos;
    private final LoopLoad load = new LoopLoad(0, () -> demandNanos);

    private boolean isBoundAfter(int... percentages) {
        for (int percent : percentages) {
            nowNanos += PERIOD_NANOS;
            demandNanos += PERIOD_NANOS * percent / 100;
            load.isCpuBound(nowNanos);
        }
        return load.isCpuBound(nowNanos);
    }

    @Test
    void oneBusyPeriodDoesNotHideASlowNetwork() {
        assertThat(isBoundAfter()).isFalse();
        assertThat(isBoundAfter(30, 30, 100)).isFalse();
    }

    @Test
    void aLoopThatHardlySleepsIsBoundUntilItRecovers() {
        assertThat(isBoundAfter(90, 90, 40)).isTrue();
        assertThat(isBoundAfter(40, 40)).isFalse();
    }
}
