package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecordStalenessTest {
    private static final long SECOND = 1_000_000_000;
    private static final long GRACE = RecordStaleness.CONFIRMATION_TIMEOUT.toNanos();
    private static final long LATER = 10 * GRACE;

    private final RecordStaleness staleness = new RecordStaleness(0, 0, 0);

    @Test
    void aNodeThatStartsAloneReliesOnItsRecordsOnlyAfterTheGracePeriod() {
        staleness.recordConfirmation(GRACE / 2, false);

        assertThat(staleness.mayRelyOnRecords(GRACE - 1)).isFalse();
        assertThat(staleness.mayRelyOnRecords(GRACE)).isTrue();
    }

    @Test
    void aConfirmationEndsTheDoubtAndALaterFailureBeginsAnother() {
        staleness.recordConfirmation(1, true);
        assertThat(staleness.mayRelyOnRecords(1)).isTrue();

        staleness.recordConfirmation(LATER, false);
        assertThat(staleness.mayRelyOnRecords(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void aLongPauseRestartsTheGracePeriodAndAShortOneDoesNot() {
        assertThat(staleness.observe(LATER, SECOND, 0)).isFalse();
        assertThat(staleness.mayRelyOnRecords(LATER)).isTrue();

        assertThat(staleness.observe(LATER, 4 * SECOND, 0)).isTrue();
        assertThat(staleness.mayRelyOnRecords(LATER + GRACE - 1)).isFalse();
    }

    @Test
    void theGracePeriodOfANewRootCountsFromTheLossOfItsParent() {
        staleness.recordConfirmation(1, true);

        assertThat(staleness.observe(LATER + GRACE - 1, 0, LATER)).isTrue();
        assertThat(staleness.mayRelyOnRecords(LATER + GRACE - 1)).isFalse();
        assertThat(staleness.mayRelyOnRecords(LATER + GRACE)).isTrue();
    }
}
