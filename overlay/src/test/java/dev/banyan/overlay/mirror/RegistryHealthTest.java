package dev.banyan.overlay.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.origin.OriginException;
import dev.banyan.overlay.origin.Origins;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RegistryHealthTest {
    private final OriginException noResponse = askAClosedPort();

    private long nowNanos;
    private int probeCount;
    private boolean isUp;
    private final RegistryHealth health = new RegistryHealth(() -> nowNanos, this::probe);

    private static OriginException askAClosedPort() {
        try (Origins origins = TestOrigins.create("")) {
            URI closed = URI.create("http://127.0.0.1:" + FreePorts.next());
            return catchThrowableOfType(
                    OriginException.class, () -> origins.origin().ask(closed, FetchOptions.defaults(), "GET"));
        }
    }

    /** A probe of a registry that is down uses up the time that requests wait for it. */
    private CompletableFuture<?> probe() {
        probeCount++;
        if (isUp) {
            health.responded();
            return CompletableFuture.completedFuture(null);
        }
        nowNanos += RegistryHealth.SLOW.toNanos();
        return new CompletableFuture<>();
    }

    private void failSlowly() {
        health.failed(noResponse, nowNanos - RegistryHealth.SLOW.toNanos());
    }

    @Test
    void aQuickFailureAffectsNoOtherRequest() {
        health.failed(noResponse, nowNanos);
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
        assertThat(health.failure()).contains(noResponse);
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
        assertThat(health.failure()).isEmpty();
    }

    @Test
    void aRegistryThatIsMerelySlowHasNotFailed() {
        health.stalled();
        assertThat(health.isResponsive()).isFalse();
        assertThat(health.failure()).isEmpty();
    }
}
