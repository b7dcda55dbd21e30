package dev.banyan.overlay.node.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopProgressTest {
    private static final long MS = 1_000_000;
    private static final long PERIOD = 125 * MS;

    private final LoopProgress progress = new LoopProgress(0, PERIOD);
    private long now;

    LoopProgressTest() {
        progress.tick(now, PERIOD);
    }

    private void tick(int times, long lagMillis) {
        for (int i = 0; i < times; i++) {
            now += PERIOD + lagMillis * MS;
            progress.tick(now, PERIOD);
        }
    }

    private long time() {
        return progress.time(() -> now);
    }

    @Test
    void theClockFollowsItsSourceWhileTicksAreNearlyOnTime() {
        tick(100, 20);

        assertThat(time()).isEqualTo(now);
        assertThat(progress.isStarved()).isFalse();
    }

    @Test
    void theClockStopsWhileATickIsOverdueAndContinuesFromThere() {
        now = 5_000 * MS;
        assertThat(time()).isEqualTo(2 * PERIOD);

        progress.tick(now, PERIOD);
        now += 10 * MS;

        assertThat(time()).isEqualTo(2 * PERIOD + 10 * MS);
        assertThat(progress.pauses()).isEqualTo(new RunningClock.Pauses(1, 4_750 * MS));
        assertThat(progress.isStarved()).as("after a single pause").isFalse();
    }

    @Test
    void starvationLastsLongerEachTimeThatItReturns() {
        assertThat(secondsOfStarvationAfterABurst()).isEqualTo(5);
        assertThat(secondsOfStarvationAfterABurst()).isEqualTo(10);
        assertThat(secondsOfStarvationAfterABurst()).isEqualTo(20);

        tick(1000, 0);

        assertThat(secondsOfStarvationAfterABurst()).isEqualTo(5);
    }

    private long secondsOfStarvationAfterABurst() {
        tick(3, 300);
        long since = now;
        while (progress.isStarved()) {
            tick(1, 0);
        }
        return (now - since) / (1000 * MS);
    }
}
