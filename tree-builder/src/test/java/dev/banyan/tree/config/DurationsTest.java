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
        assertThat(Durations.format(duration)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S, 0 ms",
        "PT0.00001S, 0 ms",
        "PT0.000432S, 0.4 ms",
        "PT0.041987S, 41 ms",
        "PT0.999999S, 999 ms",
        "PT11.345S, 11.3 s",
        "PT59.99S, 59.9 s",
        "PT2M0.5S, 2 min",
        "PT5M7.2S, 5 min 7 s",
        "PT2H3M4S, 2 h 3 min",
        "PT48H, 48 h",
        "PT-1.55S, -1.5 s"
    })
    void roundsAMeasuredTimeToSuitItsSize(Duration duration, String text) {
        assertThat(Durations.formatRounded(duration)).isEqualTo(text);
    }
}
