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
        writeRaw(".TH BANYAN 1 \"\" \"banyan " + version + "\" \"Banyan\"");
        writeRaw(".SH NAME");
        // By convention, the line that apropos shows starts in lower case and has no full stop.
        String summary = root.summary();
        writeText("banyan - " + summary.substring(0, 1).toLowerCase(Locale.ROOT)
                + summary.substring(1).replaceFirst("\\.$", ""));
        writeRaw(".SH SYNOPSIS");
        writeText(root.synopsis());
        writeRaw(".SH OPTIONS");
        writeText("These options apply to all commands.");
        root.globalOptions().forEach(this::writeItem);
        writeRaw(".SH COMMANDS");
        root.descendants().forEach(this::writeCommand);
        writeRaw(".SH EXIT STATUS");
        root.exitCodes().forEach(this::writeItem);
    }

    private void writeCommand(CommandHelp command) {
        writeRaw(".SS " + escaped(command.name()));
        writeText(command.synopsis());
        writeParagraph(command.summary());
        for (Block block : command.details()) {
            if (block.isPreformatted()) {
                writePreformatted(block.text().lines().toList());
            } else {
                writeParagraph(block.text());
            }
        }
        command.arguments().forEach(this::writeItem);
        command.options().forEach(this::writeItem);
        writeParagraph("Examples:");
        writePreformatted(
                command.examples().stream().map(example -> "  " + example).toList());
    }

    private void writeItem(Entry entry) {
        writeRaw(".TP");
        writeRaw("\\fB" + escaped(entry.term()) + "\\fR");
        writeText(entry.text());
    }

    private void writeParagraph(String text) {
        writeRaw(".PP");
        writeText(text);
    }

    private void writePreformatted(List<String> lines) {
        writeRaw(".PP");
        writeRaw(".nf");
        lines.forEach(this::writeText);
        writeRaw(".fi");
    }

    private void writeText(String text) {
        writeRaw(escaped(text));
    }

    private void writeRaw(String line) {
        page.append(line).append('\n');
    }

    /** Escapes roff syntax. Hyphens and apostrophes are kept as ASCII, so that examples can be pasted into a shell. */
    private static String escaped(String text) {
        String roff = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
        return roff.startsWith(".") ? "\\&" + roff : roff;
    }
}
