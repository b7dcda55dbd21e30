package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigValueFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigReloaderTest {
    @ParameterizedTest
    @CsvSource({
        "link.proxy, http://ann:hunter@2@proxy:3128, http://***@proxy:3128",
        "origin.proxy, ann:hunter2@proxy:3128, ***@proxy:3128",
        "link.proxy, none, none",
        "labels.owner, ann@example.com, ann@example.com"
    })
    void reportsAProxyWithoutItsCredentials(String key, String value, String shown) {
        assertThat(ConfigReloader.formatValue(key, ConfigValueFactory.fromAnyRef(value)))
                .isEqualTo(shown);
    }
}
