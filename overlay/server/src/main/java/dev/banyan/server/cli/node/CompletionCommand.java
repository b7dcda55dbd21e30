package dev.banyan.server.cli.node;

import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.help.CompletionScript;
import picocli.CommandLine.Command;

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
public final class CompletionCommand extends BaseCommand implements Runnable {

    @Override
    public void run() {
        console.printExact(CompletionScript.of(spec.root().commandLine()).stripTrailing());
    }
}
