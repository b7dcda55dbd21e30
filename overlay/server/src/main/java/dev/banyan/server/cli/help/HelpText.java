package dev.banyan.server.cli.help;

import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.help.CommandGroup.Prominence;
import dev.banyan.server.cli.help.CommandHelp.Block;
import dev.banyan.server.cli.help.CommandHelp.Entry;
import dev.banyan.server.cli.text.Wrapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/** Renders {@code --help} for a terminal. Unlike picocli's layout, it groups commands and never breaks a line inside a setting's name. */
public final class HelpText implements IHelpSectionRenderer {
    private static final String SECTION_KEY = "banyan";
    private static final String INDENT = "  ";

    /** Longer lines are hard to read, however wide the terminal is. */
    private static final int WIDTH_MAX = 100;

    private final Console console;
    private final List<CommandGroup> groups;
    private final int width;

    private HelpText(Console console, List<CommandGroup> groups) {
        this.console = console;
        this.groups = groups;
        this.width = Math.min(console.columns(), WIDTH_MAX);
    }

    /** Replaces the help of {@code root} and its subcommands, which must be those of {@code groups}. */
    public static void install(CommandLine root, Console console, List<CommandGroup> groups) {
        root.setHelpSectionKeys(List.of(SECTION_KEY))
                .setHelpSectionMap(Map.of(SECTION_KEY, new HelpText(console, groups)));
    }

    @Override
    public String render(Help help) {
        CommandHelp command = new CommandHelp(help.commandSpec());
        List<String> lines = help.commandSpec().parent() == null ? overview(command) : commandPage(command);
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }

    /** Renders the top-level help. It must fit one screen, so it has no blank lines and does not describe the global options. */
    private List<String> overview(CommandHelp root) {
        List<String> lines = new ArrayList<>();
        String options = root.globalOptions().stream()
                .map(option -> "[" + option.term().replaceFirst("^-\\w, ", "") + "]")
                .collect(Collectors.joining(" "));
        lines.addAll(usage(root.synopsis().replace("[OPTIONS]", options)));
        lines.addAll(Wrapping.paragraph(root.summary(), width));
        int termWidth = termWidth(indexEntries(root.subcommands()));
        for (CommandGroup group : groups) {
            List<String> summarized = group.names(Prominence.SUMMARY);
            String namesOnly = String.join(", ", group.names(Prominence.NAME));
            if (summarized.isEmpty()) {
                lines.addAll(Wrapping.paragraph(group.heading() + ": " + namesOnly, width));
                continue;
            }
            lines.add(heading(group.heading()));
            lines.addAll(
                    table(indexEntries(summarized.stream().map(root::subcommand).toList()), termWidth));
            if (!namesOnly.isEmpty()) {
                Wrapping.paragraph("More: " + namesOnly, width - INDENT.length())
                        .forEach(line -> lines.add(INDENT + line));
            }
        }
        lines.addAll(exitCodes(root));
        lines.addAll(Wrapping.paragraph("Run '" + root.name() + " COMMAND --help' for options and examples.", width));
        lines.addAll(Wrapping.paragraph("Run '" + root.name() + " help --all' for a summary of every command.", width));
        return lines;
    }

    /** Returns the renderer that {@link #install} has set on {@code root}. */
    static HelpText of(CommandLine root) {
        return (HelpText) Objects.requireNonNull(root.getHelpSectionMap().get(SECTION_KEY));
    }

    /** Returns the summary of every command, including those that the overview omits. */
    List<String> allCommands(CommandHelp root) {
        List<String> lines = new ArrayList<>(usage(root.synopsis()));
        int termWidth = termWidth(indexEntries(root.subcommands()));
        for (CommandGroup group : groups) {
            List<CommandHelp> commands =
                    group.commands().keySet().stream().map(root::subcommand).toList();
            lines.addAll(section(group.heading(), table(indexEntries(commands), termWidth)));
        }
        return lines;
    }

    private List<String> commandPage(CommandHelp command) {
        List<String> lines = new ArrayList<>(usage(command.synopsis()));
        lines.addAll(Wrapping.paragraph(command.summary(), width));
        for (Block block : command.details()) {
            lines.add("");
            lines.addAll(
                    block.isPreformatted() ? block.text().lines().toList() : Wrapping.paragraph(block.text(), width));
        }
        lines.addAll(section("Commands", table(indexEntries(command.subcommands()))));
        lines.addAll(section("Arguments", table(command.arguments())));
        lines.addAll(section("Options", table(command.options())));
        lines.addAll(section("Global options", table(command.globalOptions())));
        lines.addAll(section(
                "Examples",
                command.examples().stream().map(line -> INDENT + line).toList()));
        lines.add("");
        lines.addAll(exitCodes(command));
        return lines;
    }

    private List<String> usage(String synopsis) {
        return Wrapping.paragraph("Usage: " + synopsis, width);
    }

    private List<String> exitCodes(CommandHelp command) {
        return Wrapping.paragraph(
                command.exitCodes().stream()
                        .map(code -> code.term() + " " + code.text())
                        .collect(Collectors.joining(", ", "Exit codes: ", ".")),
                width);
    }

    private static List<Entry> indexEntries(List<CommandHelp> commands) {
        return commands.stream().map(CommandHelp::indexEntry).toList();
    }

    private List<String> section(String title, List<String> body) {
        if (body.isEmpty()) {
            return body;
        }
        List<String> lines = new ArrayList<>(List.of("", heading(title)));
        lines.addAll(body);
        return lines;
    }

    private String heading(String title) {
        return console.styled("bold", title + ":");
    }

    private List<String> table(List<Entry> entries) {
        return table(entries, termWidth(entries));
    }

    /** Returns the width of the left column, at most a third of the line. A longer term gets a line of its own. */
    private int termWidth(List<Entry> entries) {
        return entries.stream()
                .mapToInt(entry -> entry.term().length())
                .filter(length -> length <= width / 3)
                .max()
                .orElse(0);
    }

    private List<String> table(List<Entry> entries, int termWidth) {
        String margin = INDENT + " ".repeat(termWidth) + INDENT;
        List<String> lines = new ArrayList<>();
        for (Entry entry : entries) {
            String term = INDENT + console.styled("fg(yellow)", entry.term());
            int padding = termWidth - entry.term().length();
            if (padding < 0) {
                lines.add(term);
            }
            String prefix = padding < 0 ? margin : term + " ".repeat(padding) + INDENT;
            for (String line : Wrapping.paragraph(entry.text(), width - margin.length())) {
                lines.add(prefix + line);
                prefix = margin;
            }
        }
        return lines;
    }
}
