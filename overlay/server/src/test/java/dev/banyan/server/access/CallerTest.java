package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.Selector;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerTest {
    private static Caller caller(String pattern, Verb verb) {
        return Caller.of(new Grant(
                "ci",
                "id",
                new Permissions(List.of(pattern), List.of("*"), "role=web", List.of(verb)),
                0,
                0,
                "hash",
                null));
    }

    @ParameterizedTest
    @CsvSource({
        "shop, shop, true",
        "shop, shop2, false",
        "shop*, shop/api, true",
        "shop*, my-shop, false",
        "shop*, Shop, false",
        "a.b, axb, false",
        "ab*ba, aba, false",
        "*-*.jar, app-1.jar, true"
    })
    void aPatternMatchesTheWholeName(String pattern, String name, boolean matches) {
        assertThat(caller(pattern, Verb.PUSH).can(Verb.PUSH, name)).isEqualTo(matches);
    }

    @Test
    void aVerbIncludesOnlyReadingAndDeployAlsoRollback() {
        for (Verb granted : Verb.values()) {
            assertThat(List.of(Verb.values()))
                    .filteredOn(caller("*", granted)::can)
                    .containsOnly(granted, Verb.READ, granted == Verb.DEPLOY ? Verb.ROLLBACK : granted);
        }
    }

    @Test
    void theGrantsSelectorIsTheDefaultAndTheLimit() {
        Caller caller = caller("*", Verb.DEPLOY);

        assertThat(caller.restrict(Optional.empty())).contains(Selector.parse("role=web"));
        assertThat(caller.restrict(Optional.of(Selector.parse("site=a")))).contains(Selector.parse("role=web,site=a"));
        assertThatThrownBy(() -> caller.restrict(Optional.of(Selector.parse("role!=web"))))
                .isInstanceOf(ForbiddenException.class);
    }
}
