package dev.banyan.overlay.deploy.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.tree.config.Section;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeploySettingsTest {
    private static DeploySettings settings(String... overrides) {
        return DeploySettings.from(
                Section.at(NodeConfig.load(List.of(overrides)).config(), "banyan"));
    }

    @Test
    void aConfigurationThatChoseStrictModeIsTheDefault() {
        assertThat(settings("banyan.deploy.strict=on")).isEqualTo(settings());
    }

    @Test
    void turningStrictModeOffIsAnErrorThatNamesTheStep() {
        assertThatThrownBy(() -> settings("banyan.deploy.strict=off"))
                .hasMessageContainingAll("banyan.deploy.strict", "remove it", "--all-members");
    }
}
