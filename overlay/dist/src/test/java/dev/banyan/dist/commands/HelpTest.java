package dev.banyan.dist.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import dev.banyan.server.Main;
import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.help.CommandGroup;
import dev.banyan.server.cli.help.CommandGroup.Prominence;
import dev.banyan.server.cli.help.CommandHelp;
import dev.banyan.server.cli.help.ManualPage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/** Enforces the conventions of {@link CommandHelp} for the commands of all modules. */
class HelpTest {
    private static final int COLUMNS = 80;
    private static final int OVERVIEW_LINES_MAX = 40;
    private static final int SUMMARY_LENGTH_MAX = 60;
    private static final Pattern ISO_DURATION = Pattern.compile("\\bPT?-?[0-9.]+[DHMS]");
    private static final Pattern SHELL_TOKEN = Pattern.compile("'[^']*'|\"[^\"]*\"|[|;&<>()]|[^\\s|;&<>()]+");
    private static final CommandLine BANYAN =
            Main.commandLine(RecordedConsole.piped().console(), new Main());
    private static final CommandHelp ROOT = new CommandHelp(BANYAN.getCommandSpec());

    static Stream<Named<CommandHelp>> commands() {
        return ROOT.descendants().stream().map(command -> named(command.name(), command));
    }

    @Test
    void theOverviewFitsOneScreenWithOneLinePerCommand() {
        List<String> lines = help(ROOT, COLUMNS).lines().toList();

        assertThat(lines).hasSizeLessThanOrEqualTo(OVERVIEW_LINES_MAX).allMatch(line -> line.length() <= COLUMNS);
        assertThat(lines.get(0)).startsWith("Usage: banyan ").endsWith(" COMMAND");
        assertThat(lines.get(3)).startsWith("  deploy ");
        List<String> words = List.of(String.join(" ", lines).split("[ ,]+"));
        for (CommandGroup group : Main.groups()) {
            assertThat(lines.stream().map(line -> line.strip().replaceAll(" +", " ")))
                    .containsAll(summaries(group.names(Prominence.SUMMARY)));
            assertThat(words).containsAll(group.names(Prominence.NAME));
        }
        assertThat(words).contains("demo").doesNotContain("plan", "simulate");
    }

    @Test
    void theOverviewPointsToAListOfAllCommands() {
        RecordedConsole recorded = RecordedConsole.piped();

        assertThat(help(ROOT, COLUMNS)).contains("'banyan help --all'");
        assertThat(Main.run(recorded.console(), "help", "--all")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()
                        .lines()
                        .filter(line -> line.startsWith(" "))
                        .map(line -> line.strip().replaceAll(" +", " ")))
                .containsAll(summaries(List.of("plan", "simulate")))
                .hasSameSizeAs(ROOT.subcommands());
    }

    @Test
    void theHelpCommandShowsTheHelpOfASubcommand() {
        RecordedConsole recorded = RecordedConsole.piped();

        assertThat(Main.run(recorded.console(), "help", "deployment", "status")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).startsWith("Usage: banyan deployment status ");
        assertThat(Main.run(recorded.console(), "help", "deployment", "shop")).isEqualTo(ExitCode.USAGE);
    }

    private static List<String> summaries(List<String> names) {
        return names.stream()
                .map(name -> name + " " + ROOT.subcommand(name).summary())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theSummaryIsOneShortImperativeSentence(CommandHelp command) {
        assertThat(command.summary())
                .hasSizeLessThanOrEqualTo(SUMMARY_LENGTH_MAX)
                .as("starts with a verb that is not in the third person")
                .matches("[A-Z][a-z]*(ss|[a-rt-z]),? [^.]+\\.");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void theHelpHasADescriptionAndExamplesAndFitsTheTerminal(CommandHelp command) {
        String help = help(command, COLUMNS);

        assertThat(command.details()).isNotEmpty();
        assertThat(help)
                .startsWith("Usage: " + command.name() + " ")
                .contains(command.summary(), "\nExamples:\n", "--log-level LEVEL", "Exit codes:")
                .contains(command.examples())
                .doesNotContain("${", "%n")
                .doesNotContainPattern(ISO_DURATION);
        assertThat(help.lines()).allMatch(line -> line.length() <= COLUMNS);
        assertThat(Stream.concat(command.arguments().stream(), command.options().stream()))
                .allSatisfy(entry -> assertThat(entry.text()).as(entry.term()).endsWith("."));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyExampleParsesAndRunsItsCommand(CommandHelp command) {
        assertThat(command.examples())
                .filteredOn(line -> !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(example -> {
                    List<CommandLine> parsed =
                            BANYAN.parseArgs(banyanArguments(example)).asCommandLineList();
                    assertThat(parsed.stream().map(line -> line.getCommandSpec().qualifiedName()))
                            .contains(command.name());
                });
    }

    /** Picocli's own converter expects ISO 8601, and says so in its errors. */
    @Test
    void everyDurationHasAConverter() {
        assertThat(arguments(BANYAN).filter(argument -> argument.type() == Duration.class))
                .isNotEmpty()
                .allSatisfy(argument ->
                        assertThat(argument.converters()).as("%s", argument).isNotEmpty());
    }

    private static Stream<ArgSpec> arguments(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().args().stream(),
                command.getSubcommands().values().stream().flatMap(HelpTest::arguments));
    }

    @Test
    void theSynopsisShowsRequiredOptionsAndOptionalArguments() {
        assertThat(ROOT.descendants().stream().map(CommandHelp::synopsis))
                .contains(
                        "banyan node [OPTIONS] [COMMAND]",
                        "banyan node reset [OPTIONS]",
                        "banyan ask [OPTIONS] TOPIC [TEXT]",
                        "banyan store remove [OPTIONS] ENTRY...",
                        "banyan transfer [OPTIONS] COMMAND",
                        "banyan state [OPTIONS] COMMAND");
    }

    @Test
    void aNarrowTerminalWrapsEverythingButTheExamples() {
        String help = help(ROOT.subcommand("send"), 50);

        assertThat(help.substring(0, help.indexOf("Examples:")).lines()).allMatch(line -> line.length() <= 50);
        assertThat(help).contains("--keep-versions N\n", "banyan.bulk.receive-owners");
    }

    @Test
    void theManualPageHasEveryCommandWithItsExamples() {
        String page = ManualPage.of(BANYAN, "1.0");

        assertThat(ROOT.descendants())
                .allSatisfy(command ->
                        assertThat(page).contains("\n.SS " + command.name().replace("-", "\\-") + "\n"));
        assertThat(page)
                .contains("\n.nf\n  banyan publish alerts \\(aqdisk full\\(aq\n", "\\fB\\-\\-wait COUNT\\fR")
                .containsOnlyOnce("\\-\\-help\\fR");
    }

    private static String help(CommandHelp command, int columns) {
        RecordedConsole recorded =
                RecordedConsole.of(new TerminalFeatures(true, true, columns, false, StandardCharsets.UTF_8));
        String[] arguments =
                Stream.of((command.name() + " --help").split(" ")).skip(1).toArray(String[]::new);
        assertThat(Main.run(recorded.console(), arguments)).as(recorded.err()).isEqualTo(ExitCode.OK);
        return recorded.out();
    }

    /** Returns the arguments that a shell would pass to {@code banyan}, which may follow a pipe or {@code sudo -u USER}. */
    private static String[] banyanArguments(String example) {
        return SHELL_TOKEN
                .matcher(example.replaceFirst("^sudo -u \\S+", ""))
                .results()
                .map(MatchResult::group)
                .dropWhile(token -> !token.equals("banyan"))
                .skip(1)
                .takeWhile(token -> !token.matches("[|;&<>()]"))
                .map(token -> token.replaceAll("^['\"]|['\"]$", ""))
                .toArray(String[]::new);
    }
}
