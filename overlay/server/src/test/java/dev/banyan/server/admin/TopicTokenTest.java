package dev.banyan.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicTokenTest {
    private static final String SECRET = "secret0123456789";

    @TempDir
    Path directory;

    private List<TopicToken> read(String content) throws IOException {
        Path file = Files.writeString(directory.resolve("tokens"), content.replace("SECRET", SECRET));
        return TopicTokensFile.read(
                Section.at(ConfigFactory.parseMap(Map.of("admin.file", file.toString())), "admin"), "file");
    }

    @ParameterizedTest
    @CsvSource({
        "a.>, a.>, true",
        "a.>, a.*.b, true",
        "a.*, a.*, true",
        "*.>, a.b.>, true",
        "a.*, a.>, false",
        "a.>, >, false",
        "*.>, >, false",
        "a.*.>, a.>, false",
        "a.>, *.b, false",
        "a.b, a.*, false",
        "a.>, a, false"
    })
    void aPatternMustLieWithinThatOfTheToken(String allowed, String requested, boolean expected) throws IOException {
        TopicToken token = read("shop { token = SECRET, subscribe = [\"" + allowed + "\"] }")
                .get(0);

        assertThat(token.maySubscribe(new TopicFilter(requested))).isEqualTo(expected);
        assertThat(token.mayPublish(requested)).isFalse();
        assertThat(token.toString()).doesNotContain(SECRET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SECRET",
                "a = SECRET",
                "a { token = short }",
                "a { token = SECRET, read = [b] }",
                "a.token = SECRET, b.token = SECRET",
                "\"a.b\".token = SECRET",
                "a { token = SECRET, publish = [\"b*\"] }"
            })
    void anInvalidFileIsRefusedWithoutQuotingTheToken(String content) {
        assertThatThrownBy(() -> read(content))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("admin.file")
                .hasMessageNotContaining(SECRET);
    }
}
