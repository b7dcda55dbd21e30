package dev.banyan.dist.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Runs the output of {@code banyan completion} in bash. */
@Tag("long")
class ShellCompletionTest {
    /** Prints the candidates for the word after each input line. compopt works only in an interactive completion. */
    private static final String DRIVER = """
            compopt() { :; }
            while read -r line; do
              COMP_LINE="$line "
              COMP_WORDS=($line "")
              COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
              COMPREPLY=()
              _complete_banyan
              echo "$line:" ${COMPREPLY[*]}
            done
            """;

    @Test
    void everyOptionAndParameterOffersItsOwnCandidates(@TempDir Path directory) throws Exception {
        RecordedConsole recorded = RecordedConsole.piped();
        CommandLine banyan = Main.commandLine(recorded.console(), new Main());
        assertThat(banyan.execute("completion")).isZero();
        Map<String, String> expected = new LinkedHashMap<>();
        collect("banyan", banyan, expected);
        assertThat(expected).containsEntry("banyan publish --ack", "sent all stored");

        Path script = Files.writeString(directory.resolve("script"), recorded.out() + DRIVER);
        Path lines = Files.write(directory.resolve("lines"), expected.keySet());
        Process bash = new ProcessBuilder("bash", script.toString())
                .redirectInput(lines.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> offered = bash.inputReader().lines().toList();

        assertThat(bash.waitFor()).isZero();
        assertThat(offered)
                .containsExactlyElementsOf(expected.entrySet().stream()
                        .map(entry -> entry.getKey() + ": " + entry.getValue())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"q$(touch ran).txt", "q`touch ran`", "bob's.txt", "p$x.class", "two words"})
    void aFileNameIsOfferedLiterallyAlsoAfterAnOptionValue(String name, @TempDir Path directory) throws Exception {
        RecordedConsole recorded = RecordedConsole.piped();
        assertThat(Main.run(recorded.console(), "completion")).isZero();
        Path script = Files.writeString(directory.resolve("script"), recorded.out() + DRIVER);
        Path lines = Files.write(directory.resolve("lines"), List.of("banyan send", "banyan send --json --name x"));
        Path files = Files.createDirectory(directory.resolve("files"));
        Files.createFile(files.resolve(name));

        Process bash = new ProcessBuilder("bash", script.toString())
                .directory(files.toFile())
                .redirectInput(lines.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(bash.inputReader().lines())
                .containsExactly("banyan send: " + name, "banyan send --json --name x: " + name);
        assertThat(files.resolve("ran")).doesNotExist();
    }

    private static void collect(String line, CommandLine command, Map<String, String> candidates) {
        if (command.getCommandSpec().usageMessage().hidden()) {
            return;
        }
        for (OptionSpec option : command.getCommandSpec().options()) {
            for (String name : option.names()) {
                add(line + " " + name, option, candidates);
            }
        }
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            add(line + " ARGUMENT".repeat(parameter.index().min()), parameter, candidates);
        }
        command.getSubcommands().forEach((name, subcommand) -> collect(line + " " + name, subcommand, candidates));
    }

    private static void add(String line, ArgSpec argument, Map<String, String> candidates) {
        if (!argument.hidden() && argument.completionCandidates() != null) {
            candidates.put(line, String.join(" ", argument.completionCandidates()));
        }
    }
}
