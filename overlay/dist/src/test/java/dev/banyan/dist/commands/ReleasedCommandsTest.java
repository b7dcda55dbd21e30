package dev.banyan.dist.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Recording;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** Scripts that were written for the last release keep working. */
class ReleasedCommandsTest {
    private static final Pattern WORD = Pattern.compile("'[^']*'|\\S+");
    private static final CommandLine BANYAN =
            Main.commandLine(RecordedConsole.piped().console(), new Main());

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

    @Test
    void everyCommandLineInTheManualOfTheLastReleaseKeepsItsMeaning() throws IOException {
        assertThat(Recording.of("manual-0.3.0").lines()).hasSizeGreaterThan(300).allSatisfy(recorded -> {
            String[] sides = recorded.split(" => ", 2);
            assertThat(meaning(sides[0])).as(sides[0]).isEqualTo(sides[1]);
        });
    }

    /** Returns the command that would run, and the converted value of each argument. */
    private static String meaning(String line) {
        String[] arguments = WORD.matcher(line)
                .results()
                .skip(1)
                .map(word -> word.group().replaceAll("^'|'$", ""))
                .toArray(String[]::new);
        List<String> parts = new ArrayList<>();
        for (ParseResult level = BANYAN.parseArgs(arguments); level != null; level = level.subcommand()) {
            parts.add(level.commandSpec().name());
            for (ArgSpec argument : new LinkedHashSet<>(level.matchedArgs())) {
                String label = argument instanceof OptionSpec option
                        ? option.longestName()
                        : "#" + ((PositionalParamSpec) argument).index().min();
                Object value = argument.getValue();
                parts.add(label + "=" + (value instanceof Optional<?> present ? present.orElseThrow() : value));
            }
        }
        return String.join(" ", parts);
    }

    private static boolean isRepeatedHelp(OptionSpec option, CommandSpec command) {
        return (option.usageHelp() || option.versionHelp()) && command.parent() != null;
    }

    private void describe(String name, CommandSpec command) {
        facts.add(name);
        for (ArgSpec argument : command.args()) {
            if (argument instanceof OptionSpec option && !option.inherited() && !isRepeatedHelp(option, command)) {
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
