package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordStalenessTest {
    private static final long SECOND = 1_000_000_000;
    private static final long GRACE = RecordStaleness.GRACE.toNanos();
    private static final long LATER = 10 * GRACE;

    private final RecordStaleness staleness = new RecordStaleness(0, 0, 0);

    @Test
    void aNodeThatStartsAloneReliesOnItsRecordsOnlyAfterTheGracePeriod() {
        staleness.checked(GRACE / 2, false);

        assertThat(staleness.isSettled(GRACE - 1)).isFalse();
        assertThat(staleness.isSettled(GRACE)).isTrue();
    }

    @Test
    void aConfirmationEndsTheDoubtAndALaterFailureBeginsAnother() {
        staleness.checked(1, true);
        assertThat(staleness.isSettled(1)).isTrue();

        staleness.checked(LATER, false);
        assertThat(staleness.isSettled(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void aLongPauseRestartsTheGracePeriodAndAShortOneDoesNot() {
        assertThat(staleness.observe(LATER, SECOND, 0)).isFalse();
        assertThat(staleness.isSettled(LATER)).isTrue();

        assertThat(staleness.observe(LATER, 4 * SECOND, 0)).isTrue();
        assertThat(staleness.isSettled(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void theGracePeriodOfANewRootCountsFromTheLossOfItsParent() {
        staleness.checked(1, true);

        assertThat(staleness.observe(LATER + GRACE - 1, 0, LATER)).isTrue();
        assertThat(staleness.isSettled(LATER + GRACE - 1)).isFalse();
        assertThat(staleness.isSettled(LATER + GRACE)).isTrue();
    }
}
