package dev.banyan.server.cli;

import dev.banyan.server.cli.Console.Features;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/** Runs commands and keeps what they write. */
final class TestConsole {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Features features;
    private final Console console;

    /** The commands of an operator, as the command line has them. */
    @Command(
            name = "banyan",
            mixinStandardHelpOptions = true,
            scope = ScopeType.INHERIT,
            subcommands = {
                NodeCommand.class,
                SendCommand.class,
                ReceiveCommand.class,
                GetCommand.class,
                PreloadCommand.class,
                MembersCommand.class,
                ReleasesCommand.class,
                RollbackCommand.class,
                AskCommand.class,
                AnswerCommand.class,
                StateCommand.class,
                StoreCommand.class,
                MirrorCommand.class,
                PublishCommand.class,
                SubscribeCommand.class,
                ConsoleCommand.class,
                WhyCommand.class,
                StatusCommand.class,
                TreeCommand.class,
                TransfersCommand.class,
                LimitsCommand.class,
                JournalCommand.class,
                LeaveCommand.class,
                ReloadCommand.class,
                CaCommand.class,
                DoctorCommand.class,
                CompletionCommand.class
            })
    private static final class Commands {}

    /** Nobody watches. */
    TestConsole() {
        this(new Features(false, false, 80, false, StandardCharsets.UTF_8));
    }

    TestConsole(Features features) {
        this.features = features;
        this.console = new Console(out, err, features);
    }

    /** Somebody watches both streams. */
    static TestConsole watched(boolean colour) {
        return new TestConsole(new Features(true, true, 60, colour, StandardCharsets.UTF_8));
    }

    Console console() {
        return console;
    }

    String out() {
        return out.toString(features.charset());
    }

    String err() {
        return err.toString(features.charset());
    }

    /** Runs the command that the first argument names. @return the exit code */
    int run(String... arguments) {
        return run(new CommandLine(new Commands(), new ConsoleFactory(console)), arguments);
    }

    /** Runs one command by itself. @return the exit code */
    int run(Runnable command, String... arguments) {
        return run(new CommandLine(command), arguments);
    }

    /** Ends as the real command line does. */
    private int run(CommandLine commandLine, String... arguments) {
        return commandLine
                .setExpandAtFiles(false)
                .setOut(console.outWriter())
                .setErr(console.errWriter())
                .setParameterExceptionHandler((error, args) -> Failures.showUsageError(console, error, args))
                .setExecutionExceptionHandler((error, line, parsed) -> Failures.show(console, error, false))
                .execute(arguments);
    }
}
