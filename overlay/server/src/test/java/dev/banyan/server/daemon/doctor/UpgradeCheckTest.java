package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.OverlaySettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UpgradeCheckTest {
    private static final String CERTIFICATES = "security { certificate = node.pem, key = node.key, trusted = ca.pem }";

    private static List<Finding> examine(String settings) {
        return UpgradeCheck.examine(OverlaySettings.of(
                ConfigFactory.parseString("banyan { name = a, state-directory = state, " + settings + " }")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        receive.require-signature = off                                   | banyan.receive.require-signature is ignored
        security.require-signatures = on                                  | banyan.security.require-signatures is ignored
        TLS, deploy.from = []                                             | set banyan.deploy.from
        TLS, deploy.from = [build]                                        | only the deployers (build)
        TLS, deploy.from = [b], receive.from = [b], STORE, LIMITS         | in banyan.topic.purge-from
        receive.hook = [run]                                              | --allow-skipped-hook
        TLS, receive { hook = [run], hook-from = [b], from = [b] }        | in banyan.deploy.application-hooks
        STORE                                                             | durable-max-age and banyan.topic.durable-max-bytes
        STORE, topic.durable-max-age = 7d                                 | set banyan.topic.durable-max-bytes,
        mirror.port = 5000                                                | in banyan.mirror.users
        """)
    void namesTheStepThatApplies(String settings, String step) {
        assertThat(examine(expand(settings))).singleElement().satisfies(finding -> {
            assertThat(finding.problem()).isFalse();
            assertThat(finding.text()).contains(step);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "light = on",
                "TLS",
                "STORE, LIMITS",
                "mirror { port = 5000, users = [ci] }",
                "TLS, deploy.application-hooks = [shop], receive { hook = [run], hook-from = [b], from = [b] }",
                "TLS, deploy.from = [b], receive.from = [b], topic.purge-from { orders = [b] }, STORE, LIMITS"
            })
    void namesNoStepThatIsTakenOrDoesNotApply(String settings) {
        assertThat(examine(expand(settings) + ", receive.require-signature = on"))
                .singleElement()
                .asString()
                .contains("require-signature is ignored");
    }

    @Test
    void leavesAnInvalidConfigurationToTheOtherChecks() {
        assertThat(examine("deploy.strict = off, mirror.port = 5000")).isEmpty();
    }

    private static String expand(String settings) {
        return settings.replace("TLS", CERTIFICATES)
                .replace("STORE", "topic.durable = [orders]")
                .replace("LIMITS", "topic { durable-max-age = unlimited, durable-max-bytes = 1GiB }");
    }
}
