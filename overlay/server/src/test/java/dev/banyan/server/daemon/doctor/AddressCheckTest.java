package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.tree.config.Section;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddressCheckTest {
    private static final ListenSettings NEXT = ListenSettings.from(Section.at(
            OverlaySettings.load()
                    .with("banyan.link.host", "192.0.2.2")
                    .with("banyan.link.port", 7360)
                    .config(),
            "banyan.link"));

    private static Optional<Finding> examine(String advertised, boolean isFree) {
        return AddressCheck.run(advertised, NEXT, Set.of("192.0.2.1", "fd00::1")::contains, listen -> isFree);
    }

    @Test
    void aNodeOnALostAddressIsToldToRestart() {
        assertThat(examine("192.0.2.1:7360", true)).hasValueSatisfying(finding -> {
            assertThat(finding.problem()).isTrue();
            assertThat(finding.text()).contains("listens on 192.0.2.1,", "restart the node", "192.0.2.2");
        });
        assertThat(examine("[fd00::1]:7360", true)).isPresent();
    }

    @Test
    void aNodeThatAdvertisesAForwardedPortHasNoFinding() {
        assertThat(examine("192.0.2.1:7360", false)).isEmpty();
        assertThat(examine("192.0.2.1:17360", true)).isEmpty();
    }

    @Test
    void aNodeOnAnAddressOfTheMachineHasNoFinding() {
        assertThat(examine("192.0.2.2:7360", false)).isEmpty();
        assertThat(examine("192.0.2.3:7360", true)).isEmpty();
    }
}
