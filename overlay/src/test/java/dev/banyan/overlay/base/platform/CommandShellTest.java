package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandShellTest {
    @ParameterizedTest
    @ValueSource(strings = {"plain", "a b", "it's", "$HOME", "a\\b", "\"x\"", "", "*"})
    void aPosixWordReachesTheProgramUnchanged(String text) throws IOException {
        Process shell = new ProcessBuilder(
                        CommandShell.POSIX.command("printf %s " + CommandShell.POSIX.quoteIfNeeded(text)))
                .start();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"POSIX, 127, true", "POSIX, 1, false", "CMD, 9009, true", "CMD, 1, false"})
    void tellsAMissingProgramFromAFailure(CommandShell shell, int exitCode, boolean isMissing) {
        assertThat(shell.isStartFailure(exitCode)).isEqualTo(isMissing);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "C:\\banyan\\node.conf | C:\\banyan\\node.conf",
                "C:\\Program Files\\a  | \"C:\\Program Files\\a\"",
                "C:\\a b\\             | \"C:\\a b\\\\\"",
                "role=web&more         | \"role=web&more\"",
                "say \"no\"            | \"say \"\"no\"\"\""
            })
    void windowsWordsUseDoubleQuotes(String text, String word) {
        assertThat(CommandShell.CMD.quoteIfNeeded(text)).isEqualTo(word);
    }
}
