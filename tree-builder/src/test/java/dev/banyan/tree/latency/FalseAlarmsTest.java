package dev.banyan.tree.latency;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FalseAlarmsTest {
    private final FalseAlarms alarms = new FalseAlarms();

    @Test
    void eachDoublesTheWaitUpToFourTimes() {
        assertThat(alarms.factor()).isEqualTo(1);
        alarms.add(0);
        assertThat(alarms.factor()).isEqualTo(2);
        alarms.add(1);
        alarms.add(2);
        assertThat(alarms.factor()).isEqualTo(4);
    }

    @Test
    void aMinuteWithoutOneEndsThat() {
        alarms.add(5);
        alarms.resetIfQuiet(5 + FalseAlarms.RESET_AFTER.toNanos() - 1);
        assertThat(alarms.factor()).isEqualTo(2);
        alarms.resetIfQuiet(5 + FalseAlarms.RESET_AFTER.toNanos());
        assertThat(alarms.factor()).isEqualTo(1);
    }
}
