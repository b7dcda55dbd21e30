package dev.banyan.server.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The superclass of commands. Like their options, its fields are set after construction and before the command runs. */
@SuppressWarnings("NullAway.Init")
public abstract class BaseCommand {
    /** The position of the options that a superclass declares. The help lists them after those of the command itself. */
    public static final int INHERITED_OPTION_ORDER = 1;

    @Spec
    protected CommandSpec spec;

    protected Console console;

    /** Gives the console to the invoked command and its parents, and runs it. Returns the exit code. */
    public static int execute(ParseResult parsed, Console console) {
        for (CommandLine level : parsed.asCommandLineList()) {
            if (level.getCommand() instanceof BaseCommand command) {
                command.setConsole(console);
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /** Sets the console of a command that does not run through {@link #execute}. */
    public final void setConsole(Console console) {
        this.console = console;
    }
}
