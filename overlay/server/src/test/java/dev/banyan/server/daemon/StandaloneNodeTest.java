package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.Nodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class StandaloneNodeTest {
    @Test
    void startsAlthoughBindingTheAdminPortTakesLongerThanARequestMay(@TempDir Path directory) {
        OverlaySettings settings = Nodes.settings("a")
                .with("banyan.state-directory", directory)
                .with("banyan.admin.request-timeout", "1 microsecond");

        try (StandaloneNode node = StandaloneNode.start(settings)) {
            assertThat(node.summary()).contains("admin http://");
        }
    }
}
