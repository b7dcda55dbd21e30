package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A configuration of the released version works as it did, whether reference.conf still shows its settings or not. */
class ReleasedSettingsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-settings.conf");

    private static void check(String setting) {
        NodeConfig.check(OverlaySettings.of(ConfigFactory.parseString(setting)).withName("a"));
    }

    @Test
    void everySettingIsStillTaken() {
        assertThatCode(() -> NodeConfig.check(NodeConfig.load(RELEASED, List.of("banyan.name=a"))))
                .doesNotThrowAnyException();
    }

    @Test
    void aSettingThatIsNotShownKeepsItsEffect() {
        Config config = ConfigFactory.parseString("banyan { name = a, tree.attach.beacon-interval = 50ms }")
                .withFallback(ConfigFactory.load());
        assertThat(NodeSettings.from(Section.at(config, "banyan"))
                        .group()
                        .attach()
                        .beaconInterval())
                .hasMillis(50);
        assertThatThrownBy(() -> check("banyan.tree.attach.beacon-interval = soon"))
                .hasMessageContaining("banyan.tree.attach.beacon-interval: must be a positive duration");
    }

    @Test
    void aSlipOfThePenInOneThatIsNotShownIsNamed() {
        assertThatThrownBy(() -> check("banyan.bulk.request-timeot = 2s"))
                .hasMessageContaining(
                        "banyan.bulk.request-timeot: unknown setting; did you mean banyan.bulk.request-timeout?");
    }

    @Test
    void aLargerWindowForTopicsNeedsNoOtherSetting() {
        assertThatCode(() -> check("banyan.live.window = 1 GiB")).doesNotThrowAnyException();
    }

    @Test
    void everySettingThatIsShownIsExplained() {
        Config shown = ConfigFactory.parseResources("reference.conf").withOnlyPath("banyan");
        assertThat(shown.entrySet())
                .hasSizeBetween(50, 100)
                .allSatisfy(entry -> assertThat(entry.getValue().origin().comments())
                        .as(ConfigUtil.splitPath(entry.getKey()).toString())
                        .isNotEmpty());
    }
}
