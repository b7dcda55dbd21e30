package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.Selector;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBodyTest {
    private static byte[] json(String fields) {
        return ("{" + fields.replace('\'', '"') + "}").getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void everyRequestWithRecipientsTakesASelector() {
        String targets = "'to': ['a', 'role=web'], 'where': 'stage!=live'";
        assertThat(List.of(
                        RequestBody.send(json("'file': '/app', " + targets))
                                .options()
                                .receivers(),
                        RequestBody.rollback(json(targets)).options().receivers(),
                        RequestBody.preload(json("'url': 'http://127.0.0.1/f', " + targets))
                                .to()
                                .receivers(),
                        RequestBody.question(json("'question': '', " + targets)).to()))
                .containsOnly(Selector.parse("stage!=live").restrict(List.of("a", "role=web")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "null", "[]", "'stage'"})
    void aSelectorThatIsEmptyOrMalformedDoesNotMeanAll(String where) {
        assertThatThrownBy(() -> RequestBody.rollback(json("'where': " + where)))
                .isInstanceOf(BadRequestException.class)
                .hasMessageContaining("'where'");
    }
}
