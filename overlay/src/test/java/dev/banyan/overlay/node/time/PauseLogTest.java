package dev.banyan.overlay.node.time;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.text.CapturedLog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PauseLogTest {
    @RegisterExtension
    final CapturedLog lines = new CapturedLog(PauseLog.class);

    private final PauseLog log = new PauseLog();

    private void paused(long nowMillis, long pauseMillis) {
        log.recordPause(TimeUnit.MILLISECONDS.toNanos(nowMillis), Duration.ofMillis(pauseMillis));
    }

    @Test
    void shortPausesAreNotLogged() {
        for (int second = 0; second < 3_600; second += 5) {
            paused(second * 1_000L, 300);
        }

        assertThat(lines.infos()).isEmpty();
        assertThat(lines.warnings()).isEmpty();
    }

    @Test
    void aPauseCountsOnceHoweverManyNodesFindIt() {
        for (int node = 0; node < 250; node++) {
            paused(-5_000 + node, 2_000);
        }
        paused(0, 2_000);

        assertThat(lines.infos()).hasSize(2);
        assertThat(lines.warnings()).isEmpty();
    }

    @Test
    void aLongPauseCausesAWarning() {
        paused(0, 300);
        paused(100_000, 90_000);

        assertThat(lines.warnings()).singleElement().asString().contains("check the host");
    }

    @Test
    void anHourOfStarvationCausesThreeWarnings() {
        for (int second = 0; second < 3_600; second++) {
            paused(second * 1_000L, 300);
        }

        assertThat(lines.warnings()).hasSize(3);
    }
}
