package dev.banyan.overlay.files.fetch.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class SegmentPacerTest {
    private static final long LATER = 10 * SegmentPacer.WAIT_MAX_NANOS;

    private final SegmentPacer pace = new SegmentPacer(0);

    @Test
    void aLoneReaderWaitsOnlyAtItsStart() {
        assertThat(pace.mustWait(1, OptionalInt.of(0))).isTrue();
        assertThat(pace.mustWait(SegmentPacer.WAIT_MAX_NANOS, OptionalInt.of(0)))
                .isFalse();
        assertThat(pace.mustWait(LATER, OptionalInt.of(0))).isFalse();
    }

    @Test
    void aSegmentIsKeptUntilAllFollowersHaveIt() {
        assertThat(pace.mustWait(LATER, OptionalInt.of(3))).isFalse();
        assertThat(pace.mustWait(LATER, OptionalInt.of(2))).isTrue();
        assertThat(pace.mustWait(LATER + 1, OptionalInt.of(3))).isFalse();
    }

    @Test
    void aFollowerThatHasStoppedCostsOneWait() {
        assertThat(pace.mustWait(LATER, OptionalInt.of(2))).isFalse();
        assertThat(pace.mustWait(LATER, OptionalInt.of(1))).isTrue();
        assertThat(pace.mustWait(LATER + SegmentPacer.WAIT_MAX_NANOS, OptionalInt.of(1)))
                .isFalse();
        assertThat(pace.mustWait(2 * LATER, OptionalInt.of(1))).isFalse();
    }

    @Test
    void onlyTheSourceOfASegmentWaits() {
        assertThat(pace.mustWait(0, OptionalInt.empty())).isFalse();
    }
}
