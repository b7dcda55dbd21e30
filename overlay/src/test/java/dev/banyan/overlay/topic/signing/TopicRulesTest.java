package dev.banyan.overlay.topic.signing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Section;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicRulesTest {
    static TopicRules rules(String text) {
        return TopicRules.from(Section.at(ConfigFactory.parseString("topic.from { " + text + " }"), "topic"), "from");
    }

    @ParameterizedTest
    @CsvSource({
        "config.db, build-1, true",
        "config.db, BUILD-1, true",
        "config.db, build-10, false",
        "config.db, dev-1, false",
        "config.dev.db, dev-1, true",
        "config.dev.db, build-1, false",
        "config.dev.audit, dev-1, false",
        "config.dev.audit, dev-auditor, true",
        "frozen, build-1, false",
        "news, anybody, true"
    })
    void theMostSpecificPatternsDecide(String topic, String node, boolean permitted) {
        TopicRules rules = rules("""
                ">" = ["*"], "config.>" = [build-1], "config.dev.>" = ["dev-*"], "*.*.audit" = ["*-auditor"], frozen = []
                """);

        assertThat(rules.permits(topic, node)).isEqualTo(permitted);
    }

    @Test
    void aPatternNeedsThePermissionForAllOfItsTopics() {
        TopicRules rules = rules("\"config.>\" = [a, b], \"config.db\" = [a]");

        assertThat(rules.permits(new TopicFilter(">").key(), "a")).isTrue();
        assertThat(rules.permits(new TopicFilter(">").key(), "b")).isFalse();
        assertThat(rules.restricts(new TopicFilter("*.db").key())).isTrue();
        assertThat(rules.restricts(new TopicFilter("news.>").key())).isFalse();
    }

    @Test
    void acceptsAnUnquotedPatternAndASingleName() {
        assertThat(rules("config.> = build-1")).isEqualTo(rules("\"config.>\" = [build-1]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"\"config.#\" = [a] | config.#", "config = [\"a b\"] | 'a b'", "config = 3 | 3"})
    void namesAnInvalidEntry(String text, String value) {
        assertThatThrownBy(() -> rules(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("topic.from", value);
    }

    @ParameterizedTest
    @CsvSource({"a*a, a, false", "a*a, aa, true", "*b*b, abb, true", "*b*b, ab, false", "web-*, xweb-1, false"})
    void aStarMatchesAnyCharacters(String pattern, String node, boolean matches) {
        assertThat(new NodeNames(List.of(pattern)).contains(node)).isEqualTo(matches);
    }
}
