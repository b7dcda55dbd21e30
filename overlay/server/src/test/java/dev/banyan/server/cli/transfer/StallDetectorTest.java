package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Savings;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.SendReport.Unfinished;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<Unfinished> TWO = List.of(new Unfinished("node-3", 0), new Unfinished("node-4", 129));

    private final StallDetector watch = new StallDetector();

    @Test
    void isSilentWhileSomethingMoves() {
        for (int second = 0; second < 20; second += 4) {
            assertThat(watch.check(second * SECOND, report(4, second, TWO))).isEmpty();
        }
    }

    @Test
    void namesTheLaggardsWhenNothingHasMovedForFiveSeconds() {
        assertThat(watch.check(7 * SECOND, report(4, 50, TWO))).isEmpty();
        assertThat(watch.check(12 * SECOND - 1, report(4, 50, TWO))).isEmpty();
        assertThat(watch.check(12 * SECOND, report(4, 50, TWO)))
                .hasValue("no progress for 5 s; waiting for node-3 (0 %), node-4 (12 %)");
    }

    @Test
    void tellsItAgainWhenTheTimeHasDoubled() {
        watch.check(0, report(4, 50, TWO));
        assertThat(watch.check(5 * SECOND, report(4, 50, TWO))).isPresent();
        assertThat(watch.check(9 * SECOND, report(4, 50, TWO))).isEmpty();
        assertThat(watch.check(10 * SECOND, report(4, 50, TWO)))
                .get()
                .asString()
                .contains("for 10 s");
        assertThat(watch.check(19 * SECOND, report(4, 50, TWO))).isEmpty();
    }

    @Test
    void countsAnewAfterAMove() {
        watch.check(0, report(4, 50, TWO));
        watch.check(5 * SECOND, report(4, 50, TWO));
        watch.check(6 * SECOND, report(4, 51, TWO));
        assertThat(watch.check(10 * SECOND, report(4, 51, TWO))).isEmpty();
        assertThat(watch.check(11 * SECOND, report(4, 51, TWO))).isPresent();
    }

    @Test
    void namesFiveAndCountsTheRest() {
        List<Unfinished> many = IntStream.range(0, 20)
                .mapToObj(i -> new Unfinished("node-" + i, 0))
                .toList();
        watch.check(0, report(40, 50, many));
        assertThat(watch.check(5 * SECOND, report(40, 50, many)))
                .get()
                .asString()
                .contains("node-4 (0 %)")
                .doesNotContain("node-5")
                .endsWith(" and 34 more");
    }

    @Test
    void saysThatNobodyIsKnownOrThatResultsAreAwaited() {
        watch.check(0, report(0, 0, List.of()));
        assertThat(watch.check(5 * SECOND, report(0, 0, List.of())))
                .get()
                .asString()
                .endsWith("no recipient is known yet");
        watch.check(6 * SECOND, report(4, 0, List.of()));
        assertThat(watch.check(11 * SECOND, report(4, 0, List.of())))
                .get()
                .asString()
                .endsWith("waiting for the recipients' results");
    }

    /** One receiver is done. */
    private static SendReport report(int members, long verifiedBytes, List<Unfinished> unfinished) {
        int verified = members == 0 ? 0 : 1;
        return new SendReport(
                "a/1/1",
                "f",
                1_000,
                members,
                verified,
                0,
                verifiedBytes,
                0,
                1,
                false,
                null,
                unfinished,
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                Savings.NONE);
    }
}
