package dev.banyan.server;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The manual page {@code banyan(1)}: what {@code --help} says of all commands, in the language of man. */
final class ManualPage {
    private final StringBuilder page = new StringBuilder();

    private ManualPage() {}

    /** @param version of Banyan, for the foot of the page */
    static String of(CommandLine commandLine, String version) {
        ManualPage manual = new ManualPage();
        manual.write(commandLine, version);
        return manual.page.toString();
    }

    private void write(CommandLine root, String version) {
        CommandSpec spec = root.getCommandSpec();
        line(".TH BANYAN 1 \"\" \"banyan " + version + "\" \"Banyan\"");
        line(".SH NAME");
        // What apropos shows begins with a small letter and has no full stop.
        String summary = String.join(" ", spec.usageMessage().description());
        text("banyan - " + summary.substring(0, 1).toLowerCase(java.util.Locale.ROOT)
                + summary.substring(1).replaceFirst("\\.$", ""));
        line(".SH SYNOPSIS");
        synopsis(root);
        line(".SH OPTIONS");
        line("They hold for all commands.");
        spec.options().forEach(this::option);
        line(".SH COMMANDS");
        root.getSubcommands().values().forEach(this::command);
        line(".SH EXIT STATUS");
        for (Map.Entry<String, String> code : spec.usageMessage().exitCodeList().entrySet()) {
            item(code.getKey(), new String[] {code.getValue()});
        }
    }

    private void command(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.usageMessage().hidden()) {
            return;
        }
        line(".SS " + escaped(spec.qualifiedName()));
        synopsis(command);
        for (String paragraph : spec.usageMessage().description()) {
            line(".PP");
            text(paragraph);
        }
        spec.positionalParameters().forEach(this::parameter);
        spec.options().stream().filter(option -> !option.inherited()).forEach(this::option);
        command.getSubcommands().values().forEach(this::command);
    }

    private void synopsis(CommandLine command) {
        text(command.getHelp().synopsis(0).replaceAll("\\s+", " ").strip());
    }

    private void option(OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        item(String.join(", ", option.names()) + value, option);
    }

    private void parameter(PositionalParamSpec parameter) {
        item(parameter.paramLabel(), parameter);
    }

    private void item(String term, ArgSpec argument) {
        if (!argument.hidden()) {
            item(term, argument.description());
        }
    }

    private void item(String term, String[] paragraphs) {
        line(".TP");
        line("\\fB" + escaped(term) + "\\fR");
        List.of(paragraphs).forEach(this::text);
    }

    private void text(String text) {
        String plain = Ansi.OFF.string(text.replace("%n", "\n").replace("%%", "%"));
        plain.lines().filter(line -> !line.isBlank()).forEach(line -> line(escaped(line)));
    }

    private void line(String line) {
        page.append(line).append('\n');
    }

    /** A dot or quote at the head of a line would begin a request; a bare hyphen may be shown as another character. */
    private static String escaped(String text) {
        String plain = text.replace("\\", "\\e").replace("-", "\\-");
        return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
    }
}
