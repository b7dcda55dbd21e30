package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.tree.config.Section;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignatureCheckTest {
    private static NodeStatus.Signatures status(long rejected, String... unsigned) {
        return new NodeStatus.Signatures(
                true,
                new TreeMap<>(Map.of("state", rejected, "topic", 0L)),
                List.of(unsigned),
                List.of(),
                List.of(),
                List.of());
    }

    @Test
    void reportsMembersThatCannotSignAndRejectedMessages() {
        assertThat(SignatureCheck.run(status(2, "old"), true))
                .extracting(Finding::text)
                .satisfiesExactly(
                        text -> assertThat(text).contains("no signed state of old"),
                        text -> assertThat(text).contains("(state 2)"));
    }

    @Test
    void reportsAMistypedNameAndAForgottenSetting() {
        NodeStatus.Signatures status = new NodeStatus.Signatures(
                true, new TreeMap<>(), List.of(), List.of(), List.of("biuld-1"), List.of("config.>"));

        assertThat(SignatureCheck.run(status, true))
                .extracting(Finding::text)
                .satisfiesExactly(
                        text -> assertThat(text).contains("not members now: biuld-1"),
                        text -> assertThat(text).contains("other members restrict config.>"));
    }

    @ParameterizedTest
    @CsvSource({
        "config.>, config.>, other, config.>",
        "config.>, >, config.a, config.>",
        "config.>, config.a.*, other, config.a.*",
        "config.>, orders.>, other,",
        "config.>, >, config.>,",
        "a.*, *.b, a.b,"
    })
    void reportsRestrictedDurableTopicsWithoutListedStores(String from, String durable, String stores, String open) {
        String text =
                "banyan.topic { from { \"%s\" = [build-1] }, stores { \"%s\" = [store-1] } }".formatted(from, stores);
        TopicPermissions permissions = TopicPermissions.from(
                Section.at(OverlaySettings.of(ConfigFactory.parseString(text)).config(), "banyan")
                        .section("topic"));

        List<Finding> findings = SignatureCheck.checkStores(permissions, List.of(durable));

        assertThat(findings)
                .hasSize(open == null ? 0 : 1)
                .allMatch(one -> one.text().contains("topics " + open + ", but"));
    }
}
