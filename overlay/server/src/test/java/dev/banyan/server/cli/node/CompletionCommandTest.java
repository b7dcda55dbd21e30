package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import org.junit.jupiter.api.Test;

class CompletionCommandTest {
    private final TestConsole recorded = new TestConsole();

    @Test
    void printsAScriptThatKnowsTheCommandsAndTheirOptions() {
        assertThat(recorded.run("completion")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .startsWith("#!")
                .contains("complete -F _complete_banyan", "bashcompinit", "receive", "--seed", "--into")
                .endsWith("\n");
    }

    @Test
    void helpSaysHowToLoadIt() {
        assertThat(recorded.run("completion", "--help")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).contains("source <(banyan completion)", "zsh");
    }
}
