package dev.banyan.server.cli;

import dev.banyan.server.cli.Console.TerminalFeatures;
import dev.banyan.server.cli.download.GetCommand;
import dev.banyan.server.cli.download.MirrorCommand;
import dev.banyan.server.cli.download.PinCommand;
import dev.banyan.server.cli.download.PreloadCommand;
import dev.banyan.server.cli.download.StoreCommand;
import dev.banyan.server.cli.inspect.ConsoleCommand;
import dev.banyan.server.cli.inspect.DoctorCommand;
import dev.banyan.server.cli.inspect.JournalCommand;
import dev.banyan.server.cli.inspect.MemberCommand;
import dev.banyan.server.cli.inspect.StatusCommand;
import dev.banyan.server.cli.inspect.SubscriberCommand;
import dev.banyan.server.cli.inspect.TopicCommand;
import dev.banyan.server.cli.inspect.TreeCommand;
import dev.banyan.server.cli.inspect.WhyCommand;
import dev.banyan.server.cli.messaging.AnswerCommand;
import dev.banyan.server.cli.messaging.AskCommand;
import dev.banyan.server.cli.messaging.PublishCommand;
import dev.banyan.server.cli.messaging.StateCommand;
import dev.banyan.server.cli.messaging.SubscribeCommand;
import dev.banyan.server.cli.node.CaCommand;
import dev.banyan.server.cli.node.CompletionCommand;
import dev.banyan.server.cli.node.LeaveCommand;
import dev.banyan.server.cli.node.LimitsCommand;
import dev.banyan.server.cli.node.NodeCommand;
import dev.banyan.server.cli.node.ReloadCommand;
import dev.banyan.server.cli.transfer.ReceiveCommand;
import dev.banyan.server.cli.transfer.ReleaseCommand;
import dev.banyan.server.cli.transfer.RollbackCommand;
import dev.banyan.server.cli.transfer.SendCommand;
import dev.banyan.server.cli.transfer.TransferCommand;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/** Runs commands and keeps what they write. */
public final class TestConsole {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final TerminalFeatures features;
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
                PinCommand.class,
                RollbackCommand.class,
                AskCommand.class,
                AnswerCommand.class,
                StateCommand.class,
                StoreCommand.class,
                MirrorCommand.class,
                PublishCommand.class,
                SubscribeCommand.class,
                TopicCommand.class,
                SubscriberCommand.class,
                ConsoleCommand.class,
                WhyCommand.class,
                StatusCommand.class,
                TreeCommand.class,
                TransferCommand.class,
                MemberCommand.class,
                ReleaseCommand.class,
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
    public TestConsole() {
        this(new TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8));
    }

    public TestConsole(TerminalFeatures features) {
        this.features = features;
        this.console = new Console(out, err, features);
    }

    /** Somebody watches both streams. */
    public static TestConsole watched(boolean colour) {
        return new TestConsole(new TerminalFeatures(true, true, 60, colour, StandardCharsets.UTF_8));
    }

    public Console console() {
        return console;
    }

    public String out() {
        return out.toString(features.charset());
    }

    public String err() {
        return err.toString(features.charset());
    }

    /** Runs the command that the first argument names. @return the exit code */
    public int run(String... arguments) {
        CommandLine commands = new CommandLine(new Commands());
        return run(commands, console, arguments);
    }

    /** Runs one command by itself. @return the exit code */
    public int run(Runnable command, String... arguments) {
        return run(console, command, arguments);
    }

    /** Runs one command that writes to another console; only its failure is kept here. @return the exit code */
    public int run(Console commandConsole, Runnable command, String... arguments) {
        return run(new CommandLine(command), commandConsole, arguments);
    }

    /** Ends as the real command line does. */
    private int run(CommandLine commandLine, Console commandConsole, String... arguments) {
        return Failures.install(commandLine, console, () -> false)
                .setExecutionStrategy(parsed -> BaseCommand.execute(parsed, commandConsole))
                .setExpandAtFiles(false)
                .setOut(console.outWriter())
                .setErr(console.errWriter())
                .execute(arguments);
    }
}
