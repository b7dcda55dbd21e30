package dev.banyan.overlay.engine.live.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicFilterTest {
    @ParameterizedTest
    @CsvSource({
        "prices.*, prices.eur, true",
        "prices.*, prices, false",
        "prices.*, prices.eur.spot, false",
        "prices.*, pricesx.eur, false",
        "prices.*, Prices.eur, false",
        "prices.>, prices.eur.spot, true",
        "prices.>, prices, false",
        "*.eur, prices.eur, true",
        "*.eur, prices.euro, false",
        "*.*.>, a.b, false",
        ">, news, true",
        "*, a.b, false",
        "news, news, true",
        "a.b, a.*, false",
        "a.b, a.>, false",
        "a.*, a.>, true",
        ">, .a..b., true",
        "a.*.b, a..b, true",
        "c++.*, c++.20, true"
    })
    void matchesWholeTokens(String pattern, String topic, boolean matches) {
        assertThat(new TopicFilter(pattern).matches(topic)).isEqualTo(matches);
    }

    @Test
    void agreesWithARegularExpressionOnAllShortNames() {
        List<String> topics = names(List.of("a", "ab", "", "*"));
        for (String pattern : names(List.of("a", "ab", "*", ">"))) {
            if (pattern.contains(">.")) {
                assertThatThrownBy(() -> new TopicFilter(pattern)).hasMessageContaining("must be the last token");
                continue;
            }
            TopicFilter filter = new TopicFilter(pattern);
            Predicate<String> expected = Pattern.compile(
                            pattern.replace(".", "\\.").replace("*", "[^.]*").replace(">", ".*"))
                    .asMatchPredicate();
            assertThat(topics.stream().filter(filter::matches).toList())
                    .as(pattern)
                    .isEqualTo(topics.stream().filter(expected).toList());
        }
    }

    /** All names of one to four tokens. */
    private static List<String> names(List<String> tokens) {
        List<String> all = new ArrayList<>(tokens);
        List<String> longest = tokens;
        for (int length = 2; length <= 4; length++) {
            longest = longest.stream()
                    .flatMap(name -> tokens.stream().map(token -> name + "." + token))
                    .toList();
            all.addAll(longest);
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({
        "'', must not be blank",
        "a..b, empty token",
        ".a, empty token",
        "a., empty token",
        "a.>.b, last token",
        "pri*, stand alone",
        "a.**, stand alone",
        "'a.> ', stand alone",
        "a/*, stand alone",
        "a.#, not a wildcard",
        "a/+/b, not a wildcard",
        "'a\tb', control characters"
    })
    void anInvalidPatternIsRejectedWithItsFault(String pattern, String fault) {
        assertThatThrownBy(() -> new TopicFilter(pattern))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(fault);
    }
}
