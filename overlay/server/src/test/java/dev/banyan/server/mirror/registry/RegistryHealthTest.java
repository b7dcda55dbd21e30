package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RegistryHealthTest {

    private long nowNanos;
    private int probeCount;
    private boolean isUp;
    private final RegistryHealth health = new RegistryHealth(() -> nowNanos, this::probe);

    /** A probe of a registry that is down uses up the time that requests wait for it. */
    private CompletableFuture<?> probe() {
        probeCount++;
        if (isUp) {
            health.recordResponse();
            return CompletableFuture.completedFuture(null);
        }
        nowNanos += RegistryHealth.SLOW_THRESHOLD.toNanos();
        return new CompletableFuture<>();
    }

    private void failSlowly() {
        health.recordFailure(nowNanos - RegistryHealth.SLOW_THRESHOLD.toNanos());
    }

    @Test
    void aQuickFailureAffectsNoOtherRequest() {
        health.recordFailure(nowNanos);
        assertThat(health.isResponsive()).isTrue();
        assertThat(probeCount).isZero();
    }

    @Test
    void afterASlowFailureRequestsShareOneProbeAndDoNotWait() {
        failSlowly();
        for (int i = 0; i < 100; i++) {
            assertThat(health.isResponsive()).isFalse();
        }
        assertThat(probeCount).isEqualTo(1);
        assertThat(health.isDown()).isTrue();
    }

    @Test
    void aSingleSlowFailureRefusesNothingIfTheRegistryIsUp() {
        failSlowly();
        isUp = true;
        assertThat(health.isResponsive()).isTrue();
    }

    @Test
    void aProbeThatHangsDoesNotHideARecovery() {
        failSlowly();
        assertThat(health.isResponsive()).isFalse();
        isUp = true;
        nowNanos += RegistryHealth.PROBE_INTERVAL.toNanos();
        assertThat(health.isResponsive()).isTrue();
        assertThat(health.isDown()).isFalse();
    }

    @Test
    void aRegistryThatIsMerelySlowHasNotFailed() {
        health.recordStall();
        assertThat(health.isResponsive()).isFalse();
        assertThat(health.isDown()).isFalse();
    }
}
