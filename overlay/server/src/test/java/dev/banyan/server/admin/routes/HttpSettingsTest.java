package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.TestAdminSettings;
import java.time.Duration;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.Test;

class HttpSettingsTest {
    @Test
    void holdWhateverTheApplicationSaysOfItsOwnServers() {
        AdminSettings admin = TestAdminSettings.of("127.0.0.1", 0, 4096, Duration.ofMinutes(5), 32);
        ServerSettings settings =
                HttpSettings.of(admin, ConfigFactory.parseString("""
                                pekko.http {
                                  server { max-connections = 5000, request-timeout = infinite, idle-timeout = 1s }
                                  parsing.max-content-length = infinite
                                  server.parsing.max-content-length = infinite
                                }
                                """).withFallback(ConfigFactory.load()));
        assertThat(HttpSettings.connectionsMax(admin)).isEqualTo(2448);
        assertThat(settings.getTimeouts().requestTimeout().toSeconds()).isEqualTo(300);
        assertThat(settings.getTimeouts().idleTimeout().isFinite())
                .as("left to the gate")
                .isFalse();
        assertThat(HttpSettings.idleTimeout(admin).toSeconds())
                .as("longer than a request takes")
                .isEqualTo(302);
        assertThat(settings.getParserSettings().getMaxContentLength()).isEqualTo(4096);
    }
}
