package dev.banyan.bench.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitsTest {
    private static final Duration STANDSTILL = Duration.ofSeconds(60);
    private static final List<String> LIMA = List.of("Lima");

    private final RecordingScreen screen = new RecordingScreen();
    private long nanos;
    private double others;
    private final Waits waits =
            new Waits(Deadline.after(Duration.ofHours(1)), STANDSTILL, screen, () -> nanos, () -> others);
    private final Waits.Wait wait = waits.begin();

    private boolean overAfter(int seconds, Object moving) {
        boolean over = false;
        for (int i = 0; i < seconds && !over; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            over = wait.timedOut(moving, "without a place", LIMA);
        }
        return over;
    }

    @Test
    void goesOnForAsLongAsSomethingMoves() {
        for (int step = 0; step < 100; step++) {
            assertThat(overAfter(50, step)).isFalse();
        }
    }

    @Test
    void endsAfterAStandstillAndSaysWhoLacksWhat() {
        assertThat(overAfter(10, "a")).isFalse();
        assertThat(overAfter(100, "b")).isTrue();

        assertThat(wait.timeoutMessage("without a place", LIMA))
                .isEqualTo("without a place after 71 s: Lima; no progress for 60 s; use fewer --nodes, or check the"
                        + " log with --log-level info");
    }

    @Test
    void aProcessThatWasStoppedIsNotAtAStandstill() {
        overAfter(1, "a");
        nanos += Duration.ofHours(2).toNanos();

        assertThat(overAfter(1, "a")).isFalse();
    }

    @Test
    void endsWithTheTimeOfTheDemoAlsoIfSomethingMoves() {
        Waits.Wait late =
                new Waits(Deadline.after(Duration.ZERO), STANDSTILL, screen, () -> nanos, () -> others).begin();

        assertThat(late.timedOut("a")).isTrue();
        assertThat(late.timedOut("b")).isTrue();
        assertThat(late.reason())
                .startsWith("the demo timed out after 0 s (--timeout); use a longer --timeout, or fewer --nodes");
    }

    @Test
    void saysNowAndThenWhatItWaitsForAndThatTheMachineIsBusy() {
        others = 0.7;
        overAfter(41, "a");

        assertThat(screen.notes().lines())
                .containsExactly(
                        "still without a place: Lima; other programs use 70 % of this machine's CPU, which slows the demo down",
                        "still without a place: Lima; other programs use 70 % of this machine's CPU, which slows the demo down");
    }

    @Test
    void aNoteNamesSomeOfManyNodes() {
        overAfter(1, "a");
        nanos += Duration.ofSeconds(30).toNanos();
        wait.timedOut("b", "without a place", List.of("Lima", "Oslo", "Rome", "Bern", "Kyiv"));

        assertThat(screen.notes().strip()).isEqualTo("still without a place: Lima, Oslo, Rome and 2 more");
    }

    @Test
    void onABusyMachineTheAdviceIsToWaitUntilItIsFree() {
        others = 0.7;
        overAfter(100, "a");

        assertThat(wait.timeoutMessage("without a place", LIMA))
                .endsWith("other programs use 70 % of this machine's CPU; run the demo again when the machine is idle,"
                        + " or use fewer --nodes");
    }
}
