package dev.banyan.dist.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Recording;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Scripts that were written for a release keep working. */
class ReleasedCommandsTest {
    private final Set<String> facts = new TreeSet<>();
    private final Set<String> required = new TreeSet<>();

    @Test
    void everyReleasedCommandOptionAndExitCodeRemainsAndNoMoreIsRequired() throws IOException {
        CommandLine banyan = Main.commandLine(RecordedConsole.piped().console(), new Main());
        describe("banyan", banyan.getCommandSpec());
        banyan.getCommandSpec().usageMessage().exitCodeList().keySet().forEach(code -> facts.add("exit code " + code));
        Recording recording = Recording.of("commands");
        Set<String> all = new TreeSet<>(facts);
        all.addAll(required);
        recording.propose(all);

        Set<String> released = Set.copyOf(recording.lines());
        assertThat(facts)
                .containsAll(released.stream()
                        .filter(line -> !line.contains(": requires "))
                        .toList());
        assertThat(required)
                .filteredOn(line -> released.contains(line.substring(0, line.indexOf(':'))))
                .isSubsetOf(released);
    }

    private void describe(String name, CommandSpec command) {
        facts.add(name);
        for (ArgSpec argument : command.args()) {
            if (argument instanceof OptionSpec option && !option.inherited()) {
                for (String flag : option.names()) {
                    facts.add(name + ": " + flag + (option.arity().max() > 0 ? " VALUE" : ""));
                }
                if (option.required()) {
                    required.add(name + ": requires " + option.longestName());
                }
            }
        }
        command.positionalParameters().forEach(parameter -> {
            facts.add(name + ": argument " + parameter.index().min());
            if (parameter.arity().min() > 0) {
                required.add(name + ": requires argument " + parameter.index().min());
            }
        });
        command.subcommands().forEach((word, below) -> describe(name + " " + word, below.getCommandSpec()));
    }
}
