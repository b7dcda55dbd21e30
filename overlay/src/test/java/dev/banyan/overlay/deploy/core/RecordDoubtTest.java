package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordDoubtTest {
    private static final long SECOND = 1_000_000_000;
    private static final long GRACE = RecordDoubt.GRACE.toNanos();
    private static final long LATER = 10 * GRACE;

    private final RecordDoubt doubt = new RecordDoubt(0, 0, 0);

    @Test
    void aNodeThatStartsAloneReliesOnItsRecordsOnlyAfterTheGracePeriod() {
        doubt.checked(GRACE / 2, false);

        assertThat(doubt.isSettled(GRACE - 1)).isFalse();
        assertThat(doubt.isSettled(GRACE)).isTrue();
    }

    @Test
    void aConfirmationEndsTheDoubtAndALaterFailureBeginsAnother() {
        doubt.checked(1, true);
        assertThat(doubt.isSettled(1)).isTrue();

        doubt.checked(LATER, false);
        assertThat(doubt.isSettled(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void aLongPauseRestartsTheGracePeriodAndAShortOneDoesNot() {
        assertThat(doubt.observe(LATER, SECOND, 0)).isFalse();
        assertThat(doubt.isSettled(LATER)).isTrue();

        assertThat(doubt.observe(LATER, 4 * SECOND, 0)).isTrue();
        assertThat(doubt.isSettled(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void theGracePeriodOfANewRootCountsFromTheLossOfItsParent() {
        doubt.checked(1, true);

        assertThat(doubt.observe(LATER + GRACE - 1, 0, LATER)).isTrue();
        assertThat(doubt.isSettled(LATER + GRACE - 1)).isFalse();
        assertThat(doubt.isSettled(LATER + GRACE)).isTrue();
    }
}
