package dev.banyan.server.cli.help;

import dev.banyan.server.cli.BaseCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code banyan help}: shows the overview, all commands, or the help of one command. */
@Command(
        name = "help",
        description = {
            "Show the help of a command, or list all commands.",
            "Without arguments, shows the same overview as 'banyan --help'."
        },
        footer = {"banyan help --all", "banyan help deployment status"})
public final class HelpCommand extends BaseCommand implements Runnable {

    @Parameters(paramLabel = "COMMAND", description = "The command, and optionally its subcommand.")
    private List<String> words = List.of();

    @Option(names = "--all", description = "List all commands, including those that the overview omits.")
    private boolean all;

    @Override
    public void run() {
        CommandLine command = spec.root().commandLine();
        if (all) {
            if (!words.isEmpty()) {
                throw new ParameterException(spec.commandLine(), "pass either COMMAND or --all");
            }
            HelpText.of(command).allCommands(new CommandHelp(spec.root())).forEach(console.outWriter()::println);
            return;
        }
        for (String word : words) {
            CommandLine subcommand = command.getSubcommands().get(word);
            if (subcommand == null) {
                throw new ParameterException(command, "there is no command '" + word + "'");
            }
            command = subcommand;
        }
        command.usage(command.getOut());
    }
}
