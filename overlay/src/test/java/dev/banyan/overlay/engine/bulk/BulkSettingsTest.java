package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BulkSettingsTest {
    @Test
    void defaultsAreValid() {
        BulkSettings settings = BulkSettings.from(Section.at(ConfigFactory.load(), "banyan.bulk"));
        assertThat(settings).isEqualTo(new BulkSettings(32 << 20, 0, 0, Duration.ofHours(24), false, PatchMode.AUTO));
    }

    @Test
    void theEventLoopVerifiesLargerChunksOnlyOfSmallFiles() {
        assertThat(BulkSettings.verifiesOnEventLoop(1L << 30, 64 << 10)).isTrue();
        assertThat(BulkSettings.verifiesOnEventLoop(64 << 20, 256 << 10)).isTrue();
        assertThat(BulkSettings.verifiesOnEventLoop(64 << 20, 512 << 10)).isFalse();
        assertThat(BulkSettings.verifiesOnEventLoop(80 << 20, 256 << 10)).isFalse();
    }

    @Test
    void errorsNameTheKey() {
        var wrong = ConfigFactory.parseString("banyan.bulk.hot-bytes = -1").withFallback(ConfigFactory.load());
        assertThatThrownBy(() -> BulkSettings.from(Section.at(wrong, "banyan.bulk")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("banyan.bulk.hot-bytes");
    }

    @Test
    void anUnknownPatchModeIsRejected() {
        var wrong = ConfigFactory.parseString("banyan.bulk.patch = on").withFallback(ConfigFactory.load());
        assertThatThrownBy(() -> BulkSettings.from(Section.at(wrong, "banyan.bulk")))
                .hasMessageContainingAll("banyan.bulk.patch", "auto, always or never");
    }
}
