package dev.banyan.tree.narada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NaradaSettingsTest {
    @ParameterizedTest
    @CsvSource({"member-limit, 1", "refresh-interval, 0s", "query-timeout, -1s", "probe-interval, 0s"})
    void nameTheFullKeyOfABadValue(String key, String value) {
        assertThatThrownBy(() -> MeshWorld.with(key + " = " + value)).hasMessageContaining("banyan.tree.narada." + key);
    }

    @Test
    void letALongLinkCostMoreThanShortOnesOfTheSameLength() {
        NaradaSettings settings = MeshWorld.defaults();
        assertThat(settings.linkCost(10_000)).isEqualTo(10_000);
        assertThat(settings.linkCost(40_000)).isEqualTo(160_000);
        assertThat(settings.linkCost(10)).isEqualTo(1);
        assertThat(settings.linkCost(30_000_000)).isLessThan(MeshMessage.LEAVING_PENALTY / 4);
    }
}
