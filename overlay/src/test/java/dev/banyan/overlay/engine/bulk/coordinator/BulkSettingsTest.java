package dev.banyan.overlay.engine.bulk.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.transfer.Fixtures;
import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.tree.config.Section;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkSettingsTest {
    @Test
    void readsTheDefaults() {
        assertThat(Fixtures.settings().windowBytes()).isEqualTo(16 << 20);
        assertThat(Fixtures.directorySettings().transfersMax()).isEqualTo(64);
    }

    @ParameterizedTest
    @CsvSource({
        "window,1 KiB",
        "upstream-idle,0s",
        "end-game-chunks,-1",
        "end-game-chunks,65",
        "pages-ahead,0",
        "compare-patience,-1s"
    })
    void namesTheKeyOfABadValueOfATransfer(String key, String value) {
        assertThatThrownBy(() -> TransferSettings.from(with(key, value))).hasMessageContaining("banyan.bulk." + key);
    }

    @ParameterizedTest
    @CsvSource({
        "max-transfers,0",
        "max-members,0",
        "max-ended,0",
        "keep,-1s",
        "orphan-keep,-1s",
        "result-interval,0s",
        "progress-interval,0s",
        "inline-limit,33 KiB",
        "inline-bytes-per-second,9 MiB",
        "leave-timeout,-1s"
    })
    void namesTheKeyOfABadValueOfTheDirectory(String key, String value) {
        assertThatThrownBy(() -> CoordinatorSettings.from(with(key, value))).hasMessageContaining("banyan.bulk." + key);
    }

    private static Section with(String key, String value) {
        Config config =
                ConfigFactory.parseString("banyan.bulk." + key + " = " + value).withFallback(ConfigFactory.load());
        return Section.at(config, "banyan.bulk");
    }
}
