package dev.banyan.overlay.mirror;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.origin.OriginSettings;
import dev.banyan.overlay.origin.Origins;
import dev.banyan.tree.config.Section;
import java.util.Optional;

/** A node's access to origins, without a node. */
final class TestOrigins {
    private TestOrigins() {}

    /** @param settings of {@code banyan.origin}, over the defaults */
    static Origins create(String settings) {
        Config config = ConfigFactory.parseString("banyan.origin {" + settings + "}")
                .withFallback(ConfigFactory.defaultReference());
        return new Origins(
                OriginSettings.from(Section.at(config, "banyan").section("origin"), Optional.empty()), "test");
    }
}
