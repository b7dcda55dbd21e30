package dev.banyan.server.cli.deploy;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import java.util.Objects;
import picocli.CommandLine.Option;

/** Asks the operator before a change that is often a mistake. Scripts are never asked. */
final class Confirmation {
    @Option(
            names = "--yes",
            description =
                    "Do not ask for confirmation. There is no question without a terminal, or if CI is set in the environment.")
    private boolean yes;

    /** Whether to ask the operator. False if {@code CI} is set, because some CI systems give their jobs a terminal that nobody reads. */
    @SuppressWarnings("SystemConsoleNull") // The other conditions test for a terminal.
    boolean isNeeded(Console console) {
        return !yes
                && console.outIsTerminal()
                && console.errIsTerminal()
                && System.console() != null
                && System.getenv().getOrDefault("CI", "").isEmpty();
    }

    /** Prints the warning and asks. Throws {@link CommandFailedException} unless the operator agrees. */
    void require(Console console, String warning) {
        console.notice(warning);
        String answer = Objects.requireNonNull(System.console()).readLine("Continue? [y/N] ");
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw new CommandFailedException("nothing was changed; --yes skips the question");
        }
    }
}
