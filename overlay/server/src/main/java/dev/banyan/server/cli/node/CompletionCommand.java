package dev.banyan.server.cli.node;

import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.help.CompletionScript;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code banyan completion}: prints a shell completion script. */
@Command(
        name = "completion",
        description = {
            "Print a completion script for bash or zsh.",
            "To enable completion in every new shell, save the script and source it from ~/.bashrc or"
                    + " ~/.zshrc. In ~/.zshrc, source it after 'autoload -U compinit; compinit'."
        },
        footer = {
            "# Enable completion in the current shell",
            "source <(banyan completion)",
            "# Save the script for a startup file",
            "banyan completion >~/.banyan-completion"
        })
public final class CompletionCommand implements Runnable {
    private final Console console;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    CompletionCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        console.printExact(CompletionScript.of(spec.root().commandLine()).stripTrailing());
    }
}
