package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.enrol.JoinSettings;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of all released builds remain valid, whether or not the settings reference lists them. */
class ReleasedSettingsTest {
    private static final String LATEST = "d13fc4ef";
    private static final Path RELEASED = Path.of("src/test/resources/released-settings");

    private static void check(String setting) {
        NodeConfig.check(OverlaySettings.of(ConfigFactory.parseString(setting)).withName("a"));
    }

    private static OverlaySettings defaultsOf(String build) {
        return NodeConfig.load(RELEASED.resolve(build + ".conf"), List.of("banyan.name=a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9fd39a4", "00ab4d57", "6bb74226", LATEST})
    void everySettingIsStillAccepted(String build) {
        assertThatCode(() -> NodeConfig.check(defaultsOf(build))).doesNotThrowAnyException();
    }

    @Test
    void theDefaultsAreThoseOfTheLatestRelease() {
        assertThat(NodeSettings.of(NodeConfig.load(List.of("banyan.name=a")).config()))
                .usingRecursiveComparison()
                .isEqualTo(NodeSettings.of(defaultsOf(LATEST).config()));
    }

    /** The latest build's file includes the earlier ones. Only a setting that is read can reject a value. */
    @Test
    @Tag("long")
    void everyConstantIsStillRead() {
        Config released = defaultsOf(LATEST).config().withOnlyPath("banyan");
        List<String> constants = released.withoutPath("banyan.pekko").entrySet().stream()
                .map(Map.Entry::getKey)
                .filter(key -> !key.matches("banyan\\.tree\\.(sim|forest)\\..*"))
                // Only the server reads these sections.
                .filter(key -> !key.matches("banyan\\.(admin|mirror)\\..*"))
                .filter(key -> !ConfigFactory.defaultReference().hasPathOrNull(key))
                .toList();
        assertThat(constants).isNotEmpty().allSatisfy(key -> {
            Config invalid = ConfigFactory.parseString(key + " = [[]]").withFallback(released);
            Section banyan = Section.at(invalid, "banyan");
            assertThatThrownBy(() -> {
                        NodeSettings.from(banyan);
                        new JoinSettings(banyan.section("join"), Map.of());
                    })
                    .hasMessageContaining(key + ": must be");
        });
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
