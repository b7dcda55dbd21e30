package dev.banyan.dist.commands;

import dev.banyan.overlay.GeneratedPage;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.help.CommandGroup;
import dev.banyan.server.cli.help.CommandHelp;
import dev.banyan.server.cli.help.CommandHelp.Block;
import dev.banyan.server.cli.help.CommandHelp.Entry;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the command reference of the manual from the same model as {@code --help}. */
class CommandReferenceTest {
    private static final String INTRODUCTION = """
            # Commands

            This page has the same content as `banyan COMMAND --help` and `man banyan`.

            Most commands call the [admin API](admin-api.md) of a running node. `--node CONFIG` selects the node: the command reads
            the API's address and the location of its token from that configuration file. The default is `conf/node-1.conf` in a
            checkout. In an installed package it is the package's `conf/node.conf` if that file exists, which for the Debian
            package is `/etc/banyan/node.conf`.

            Results go to stdout. Progress, warnings and errors go to stderr. Scripts should use `--json` and the
            [exit code](#exit-codes), because the wording of other output can change between releases. A duration is a whole
            number followed by `ms`, `s`, `m` or `h`. The [global options](#global-options) apply to every command.
            Control characters are printed as escapes, except in the values that `subscribe` and `state get TABLE MEMBER` write to a pipe or file.
            """;

    /** Quoted commands and values, JSON, options, settings and dot files. */
    private static final Pattern CODE = Pattern.compile("(?<!\\w)'(?<quoted>[^']+)'(?!\\w)|\\{\\S+}|https?://\\S*"
            + "|(?<![\\w-])--[a-z][\\w-]*|(?<!\\S)(~/)?\\.[a-z][\\w*-]*|\\bbanyan(\\.[a-z][\\w-]*)+(=\\w+| = \\w+)?");

    private final StringBuilder page = new StringBuilder(INTRODUCTION);

    @Test
    void theCommandReferenceIsUpToDate() throws IOException {
        CommandHelp root = new CommandHelp(
                Main.commandLine(RecordedConsole.piped().console(), new Main()).getCommandSpec());
        for (CommandGroup group : Main.groups()) {
            index(
                    group.heading(),
                    group.commands().keySet().stream().map(root::subcommand).toList());
        }
        block("## Global options");
        table("Option", root.globalOptions());
        block("## Exit codes");
        table("Code", root.exitCodes());
        block("""
                A command that fails prints the reason on stderr, in one line that starts with `banyan:`. A command that a signal
                interrupts exits with 128 plus the signal number: 130 for SIGINT (Ctrl-C), 143 for SIGTERM. `banyan node` exits
                with 0 if it leaves gracefully after a signal.""");
        root.descendants().forEach(this::command);

        GeneratedPage.verify("reference/commands.md", page.toString());
    }

    private void index(String heading, List<CommandHelp> commands) {
        block("| " + heading + " | |\n|---|---|");
        for (CommandHelp command : commands) {
            row("[`" + command.name() + "`](#" + command.name().replace(' ', '-') + ")", command.summary());
        }
    }

    private void command(CommandHelp command) {
        block("#".repeat(command.name().split(" ", -1).length) + " " + command.name());
        block(markdown(command.summary()));
        fenced("text", command.synopsis());
        for (Block block : command.details()) {
            if (block.isPreformatted()) {
                fenced("text", block.text().stripIndent());
            } else {
                block(markdown(block.text()));
            }
        }
        if (!command.subcommands().isEmpty()) {
            index("Command", command.subcommands());
        }
        table("Argument", command.arguments());
        table("Option", command.options());
        fenced("sh", String.join("\n", command.examples()));
    }

    private void table(String heading, List<Entry> entries) {
        if (!entries.isEmpty()) {
            block("| " + heading + " | Description |\n|---|---|");
            entries.forEach(entry -> row("`" + entry.term() + "`", entry.text()));
        }
    }

    private void row(String term, String text) {
        page.append("| %s | %s |\n"
                .formatted(term.replace("|", "\\|"), markdown(text).replace("|", "\\|")));
    }

    private void fenced(String language, String text) {
        block("```" + language + "\n" + text + "\n```");
    }

    private void block(String text) {
        page.append('\n').append(text).append('\n');
    }

    private static String markdown(String text) {
        Matcher code = CODE.matcher(text);
        return code.replaceAll(match -> Matcher.quoteReplacement(
                "`" + (code.group("quoted") == null ? match.group() : code.group("quoted")) + "`"));
    }
}
