package dev.banyan.server.cli.help;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The documentation of one command, independent of the output format. It is read from the {@code @Command} annotation:
 *
 * <ul>
 *   <li>The first element of {@code description} is the summary: one imperative sentence of at most 60 characters.
 *   <li>Each further element is a paragraph. Consecutive elements that start with a space form one preformatted block.
 *   <li>Each element of {@code footer} is an example shell command, or a {@code # comment} on the next example.
 * </ul>
 */
public record CommandHelp(CommandSpec spec) {
    private static final List<String> LISTED_FIRST = List.of("list", "status", "limit");

    /** A row of a two-column list, such as an option and its description. */
    public record Entry(String term, String text) {}

    /** A paragraph, or lines separated by {@code \n} that must not be wrapped. */
    public record Block(String text) {
        public boolean isPreformatted() {
            return text.startsWith(" ");
        }
    }

    /** Returns the full name, such as {@code banyan state put}. */
    public String name() {
        return spec.qualifiedName();
    }

    /** Returns the name, the required options and the arguments, such as {@code banyan node [OPTIONS] --config FILE}. */
    public String synopsis() {
        List<String> words = new ArrayList<>(List.of(name(), "[OPTIONS]"));
        spec.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> words.add(option.longestName() + valueSuffix(option)));
        visibleParameters().forEach(parameter -> words.add(synopsisOf(parameter)));
        if (!spec.subcommands().isEmpty()) {
            words.add(runsWithoutSubcommand() ? "[COMMAND]" : "COMMAND");
        }
        return String.join(" ", words);
    }

    private Stream<PositionalParamSpec> visibleParameters() {
        return spec.positionalParameters().stream().filter(parameter -> !parameter.hidden());
    }

    private boolean runsWithoutSubcommand() {
        return spec.parent() != null
                && (spec.userObject() instanceof Runnable || spec.userObject() instanceof Callable);
    }

    private static String synopsisOf(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.arity().min() == 0 ? "[" + label + "]" : label;
    }

    public String summary() {
        return lines(spec.usageMessage().description()).findFirst().orElse("");
    }

    /** Returns the description without the summary. */
    public List<Block> details() {
        List<Block> blocks = new ArrayList<>();
        for (String line : lines(spec.usageMessage().description()).skip(1).toList()) {
            Block block = new Block(line);
            int last = blocks.size() - 1;
            if (last >= 0 && block.isPreformatted() && blocks.get(last).isPreformatted()) {
                blocks.set(last, new Block(blocks.get(last).text() + "\n" + line));
            } else {
                blocks.add(block);
            }
        }
        return blocks;
    }

    public List<Entry> arguments() {
        return visibleParameters()
                .map(parameter -> entry(parameter.paramLabel(), parameter))
                .toList();
    }

    /** Returns the visible options that are not global: first the command's own, then the inherited ones. */
    public List<Entry> options() {
        return options(option -> !isGlobal(option));
    }

    /** Returns the options that every command accepts. */
    public List<Entry> globalOptions() {
        return options(this::isGlobal);
    }

    private List<Entry> options(Predicate<OptionSpec> filter) {
        return spec.options().stream()
                .filter(option -> !option.hidden() && filter.test(option))
                .sorted(Comparator.comparing(OptionSpec::inherited).thenComparingInt(OptionSpec::order))
                .map(option -> entry(String.join(", ", option.names()) + valueSuffix(option), option))
                .toList();
    }

    private boolean isGlobal(OptionSpec option) {
        return spec.root().findOption(option.longestName()) != null;
    }

    private static String valueSuffix(OptionSpec option) {
        return option.arity().max() == 0 ? "" : " " + option.paramLabel();
    }

    private static Entry entry(String term, ArgSpec argument) {
        return new Entry(term, lines(argument.description()).collect(Collectors.joining(" ")));
    }

    /** Returns the visible subcommands. Below the top level, {@code list}, {@code status} and {@code limit} are sorted first. */
    public List<CommandHelp> subcommands() {
        return spec.subcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .map(command -> new CommandHelp(command.getCommandSpec()))
                .sorted(Comparator.comparingInt(CommandHelp::sortRank))
                .toList();
    }

    private int sortRank() {
        int index = spec.root().equals(spec.parent()) ? -1 : LISTED_FIRST.indexOf(spec.name());
        return index < 0 ? LISTED_FIRST.size() : index;
    }

    /** Returns all commands below this one, each followed by its own subcommands. */
    public List<CommandHelp> descendants() {
        return subcommands().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), command.descendants().stream()))
                .toList();
    }

    /** Returns the direct subcommand with this name, which must exist. */
    public CommandHelp subcommand(String name) {
        return new CommandHelp(
                Objects.requireNonNull(spec.subcommands().get(name), name).getCommandSpec());
    }

    /** Returns this command's row in a list of commands: the last word of its name, and its summary. */
    Entry indexEntry() {
        return new Entry(spec.name(), summary());
    }

    public List<String> examples() {
        return lines(spec.usageMessage().footer()).toList();
    }

    public List<Entry> exitCodes() {
        return spec.root().usageMessage().exitCodeList().entrySet().stream()
                .map(code -> new Entry(code.getKey(), code.getValue()))
                .toList();
    }

    /** Returns the non-blank texts with {@code %%} unescaped. Picocli's texts, including default values, are format strings. */
    private static Stream<String> lines(String[] texts) {
        return Arrays.stream(texts).filter(text -> !text.isBlank()).map(text -> text.replace("%%", "%"));
    }
}
