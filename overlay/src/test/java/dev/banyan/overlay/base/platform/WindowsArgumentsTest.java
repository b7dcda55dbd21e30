package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WindowsArgumentsTest {
    private static Optional<List<String>> recover(String line) {
        return WindowsArguments.recover(line, Charset.forName("windows-1252"));
    }

    @Test
    void leavesUndamagedArgumentsAndTheirWildcardsToJava() {
        assertThat(recover("send Bäume*.txt --name \"a b\"")).isEmpty();
        assertThat(recover("publish t \"say \\\"hi\\\" twice\"")).isEmpty();
    }

    @Test
    void recoversCharactersOutsideTheCodePage() {
        assertThat(recover(" send\t日本語.md  --name \"Łódź 2\" \"\""))
                .contains(List.of("send", "日本語.md", "--name", "Łódź 2", ""));
    }

    @Test
    void followsTheQuotingRulesOfTheCRuntime() {
        assertThat(recover("Ł \"{\\\"a\\\": \\\"b\\\" }\" \\\\host\\share\\ \"c:\\d e\\\\\" a\"b c\"d"))
                .contains(List.of("Ł", "{\"a\": \"b\" }", "\\\\host\\share\\", "c:\\d e\\", "ab cd"));
    }

    @Test
    void readsTheWordsThatCommandsPrint() {
        for (String word : List.of("a \"b\" c", "a b\\", "\\\"", "\"\"")) {
            assertThat(recover("Ł " + CommandShell.CMD.quoteIfNeeded(word))).contains(List.of("Ł", word));
        }
    }

    @Test
    void aQuotedDirectoryMayEndInABackslash() {
        assertThat(recover("deploy \".\\my dist\\\" --message \"a b\" --dry-run"))
                .contains(List.of("deploy", ".\\my dist\\", "--message", "a b", "--dry-run"));
        assertThat(recover("send \"my dist\\\"")).contains(List.of("send", "my dist\\"));
    }

    @Test
    void theEndOfTheLineClosesAQuote() {
        assertThat(recover("publish t \"Łódź 2")).contains(List.of("publish", "t", "Łódź 2"));
    }
}
