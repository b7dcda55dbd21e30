package dev.banyan.overlay.node.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseLogTest {
    private final PauseLog log = new PauseLog();

    private boolean isNew(long nowMillis, long stoodMillis) {
        return log.isNew(TimeUnit.MILLISECONDS.toNanos(nowMillis), Duration.ofMillis(stoodMillis));
    }

    @Test
    void tellsOfAPauseOnceHoweverManyNodesFindIt() {
        assertThat(isNew(-5_000, 300)).isTrue();

        assertThat(isNew(-4_998, 290)).isFalse();
        assertThat(isNew(-4_960, 310)).isFalse();
    }

    @Test
    void tellsOfTheNextPause() {
        isNew(5_000, 300);

        assertThat(isNew(5_400, 300)).isTrue();
        assertThat(isNew(5_401, 300)).isFalse();
    }
}
