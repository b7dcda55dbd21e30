package dev.banyan.tree.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 s",
        "PT0.0005S, 0.5 ms",
        "PT0.1S, 100 ms",
        "PT-0.1S, -100 ms",
        "PT1.5S, 1.5 s",
        "PT1M, 60 s",
        "PT90S, 90 s",
        "PT10M, 10 min",
        "PT24H, 24 h"
    })
    void areExactAndHaveAUnit(Duration duration, String text) {
        assertThat(Durations.text(duration)).isEqualTo(text);
    }
}
