package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** References and patterns have the meaning that the hub's client gives them. */
class HubSyntaxTest {
    @ParameterizedTest
    @CsvSource({
        "hf://a/b, a/b, main, ''",
        "hf://models/a/b.1/, a/b.1, main, ''",
        "hf://datasets/a/b@v1/data/, datasets/a/b, v1, data",
        "hf://spaces/a/b@refs/pr/3/app.py, spaces/a/b, refs/pr/3, app.py",
        "hf://a/b@x%2Fy+z, a/b, x/y+z, ''",
        "hf://a/b/c@d, a/b, main, c@d"
    })
    void parsesAReference(String text, String repository, String revision, String path) {
        assertThat(HubReference.parse(text))
                .extracting(HubReference::repository, HubReference::revision, HubReference::path)
                .containsExactly(repository, revision, path);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"hf://a", "hf://datasets/a", "hf://a/b@", "hf://../b", "hf://buckets/a/b", "hf://u:secret@a/b"})
    void rejectsAMalformedReference(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HubReference.parse(text))
                .withMessageContaining("OWNER/NAME")
                .withMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "*.json, a/b.json, true",
        "*.json, a.JSON, false",
        "a/, a/b/c, true",
        "a, a/b, false",
        "?.b, axb, false",
        "m-[0-2], m-1, true",
        "m-[!0-2], m-1, false",
        "[^a], ^, true",
        "[]a], ], true",
        "a[$, a[$, true"
    })
    void matchesLikeFnmatch(String pattern, String path, boolean matches) {
        assertThat(FilePatterns.pathFilter(List.of(pattern), List.of()).test(path))
                .isEqualTo(matches);
        assertThat(FilePatterns.pathFilter(List.of(), List.of(pattern)).test(path))
                .isEqualTo(!matches);
    }
}
