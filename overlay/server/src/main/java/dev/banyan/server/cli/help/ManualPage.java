package dev.banyan.server.cli.help;

import dev.banyan.server.cli.help.CommandHelp.Block;
import dev.banyan.server.cli.help.CommandHelp.Entry;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/** Renders the help of all commands as the manual page {@code banyan(1)}, in roff. */
public final class ManualPage {
    private final StringBuilder page = new StringBuilder();

    private ManualPage() {}

    /** Returns the page, with the given version of Banyan in its footer. */
    public static String of(CommandLine commandLine, String version) {
        ManualPage manual = new ManualPage();
        manual.write(new CommandHelp(commandLine.getCommandSpec()), version);
        return manual.page.toString();
    }

    private void write(CommandHelp root, String version) {
        line(".TH BANYAN 1 \"\" \"banyan " + version + "\" \"Banyan\"");
        line(".SH NAME");
        // By convention, the line that apropos shows starts in lower case and has no full stop.
        String summary = root.summary();
        text("banyan - " + summary.substring(0, 1).toLowerCase(Locale.ROOT)
                + summary.substring(1).replaceFirst("\\.$", ""));
        line(".SH SYNOPSIS");
        text(root.synopsis());
        line(".SH OPTIONS");
        text("These options apply to all commands.");
        root.globalOptions().forEach(this::item);
        line(".SH COMMANDS");
        root.descendants().forEach(this::command);
        line(".SH EXIT STATUS");
        root.exitCodes().forEach(this::item);
    }

    private void command(CommandHelp command) {
        line(".SS " + escaped(command.name()));
        text(command.synopsis());
        paragraph(command.summary());
        for (Block block : command.details()) {
            if (block.isPreformatted()) {
                preformatted(block.text().lines().toList());
            } else {
                paragraph(block.text());
            }
        }
        command.arguments().forEach(this::item);
        command.options().forEach(this::item);
        paragraph("Examples:");
        preformatted(command.examples().stream().map(example -> "  " + example).toList());
    }

    private void item(Entry entry) {
        line(".TP");
        line("\\fB" + escaped(entry.term()) + "\\fR");
        text(entry.text());
    }

    private void paragraph(String text) {
        line(".PP");
        text(text);
    }

    private void preformatted(List<String> lines) {
        line(".PP");
        line(".nf");
        lines.forEach(this::text);
        line(".fi");
    }

    private void text(String text) {
        line(escaped(text));
    }

    private void line(String line) {
        page.append(line).append('\n');
    }

    /** Escapes text for roff, where a leading dot starts a request, and hyphens and quotes may become characters that a shell rejects. */
    private static String escaped(String text) {
        String plain = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
        return plain.startsWith(".") ? "\\&" + plain : plain;
    }
}
