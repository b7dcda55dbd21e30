package dev.banyan.tree.planned;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannedSettingsTest {
    @Test
    void haveDefaults() {
        assertThat(Samples.DEFAULTS.hereInterval()).isEqualTo(Duration.ofSeconds(5));
        assertThat(Samples.DEFAULTS.memberLimit()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"here-interval, 0s", "member-limit, 1"})
    void nameTheFullKeyOfABadValue(String key, String value) {
        assertThatThrownBy(() -> Samples.with(key + " = " + value)).hasMessageContaining("banyan.tree.planned." + key);
    }
}
