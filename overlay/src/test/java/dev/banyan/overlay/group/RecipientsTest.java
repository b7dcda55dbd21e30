package dev.banyan.overlay.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecipientsTest {
    private static final SortedMap<String, Map<String, String>> LABELS = new TreeMap<>(Map.of(
            "bare", Map.of(),
            "live-web", Map.of("stage", "live", "role", "web", "os", "8.10"),
            "test-db", Map.of("stage", "test", "role", "db", "os", "8.1", "where", "rack 1"),
            "test-web", Map.of("stage", "test", "role", "web")));

    private static List<String> resolve(String selector, String... listed) {
        return Recipients.resolve(Selector.parse(selector).restrict(List.of(listed)), LABELS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "stage=test,role=web | test-web",
                "stage == test , role != web | test-db",
                "stage!=live | bare test-db test-web",
                "role!=web,role!=db | bare",
                "os=8.10 | live-web",
                "where=rack 1 | test-db"
            })
    void everyConditionOfASelectorMustHold(String selector, String members) {
        assertThat(resolve(selector)).containsExactly(members.split(" "));
    }

    @Test
    void anyEntryOfAListSuffices() {
        assertThat(Recipients.resolve(List.of("stage=test", "role=web"), LABELS))
                .containsExactlyInAnyOrder("live-web", "test-db", "test-web");
        assertThat(Recipients.resolve(List.of("where=rack 1"), LABELS)).containsExactly("test-db");
    }

    @Test
    void aSelectorRestrictsAListAndSkipsMembersWithUnknownLabels() {
        assertThat(resolve("stage!=live", "role=web", "bare", "just-joined")).containsExactly("bare", "test-web");
    }

    @Test
    void aSelectorWithoutMatchIsRefusedInsteadOfMeaningAll() {
        assertThatThrownBy(() -> resolve("stage=live,role=db"))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("no member matches stage=live,role=db");
        assertThatThrownBy(() -> resolve("stage=test", "live-web")).hasMessageContaining("stage=test among live-web");
    }

    @Test
    void aNegationInAListPointsToTheSelector() {
        assertThatThrownBy(() -> Recipients.resolve(List.of("stage!=live"), LABELS))
                .hasMessageContaining("--where stage!=live");
    }

    @Test
    void optionsKeepTheSelectorInEitherOrder() {
        Selector test = Selector.parse("stage=test");
        List<String> web = List.of("role=web");
        assertThat(List.of(
                        SendOptions.defaults()
                                .withSelector(test)
                                .withReceivers(web)
                                .receivers(),
                        SendOptions.defaults()
                                .withReceivers(web)
                                .withSelector(test)
                                .receivers(),
                        PublisherOptions.defaults()
                                .withSelector(test)
                                .withReceivers(web)
                                .receivers()))
                .allSatisfy(receivers ->
                        assertThat(Recipients.resolve(receivers, LABELS)).containsExactly("test-web"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", ",", "a", "a=", "a!=", "=1", "!=1", "a=1,", "a=1 b=2", "a! =1", "a!==1", "a=1,a=2"})
    void aMalformedOrContradictorySelectorIsRefused(String text) {
        assertThatThrownBy(() -> Selector.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
