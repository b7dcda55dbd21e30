package dev.banyan.server;

import dev.banyan.server.cli.AnswerCommand;
import dev.banyan.server.cli.AskCommand;
import dev.banyan.server.cli.CaCommand;
import dev.banyan.server.cli.CompletionCommand;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ConsoleCommand;
import dev.banyan.server.cli.ConsoleFactory;
import dev.banyan.server.cli.DoctorCommand;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Failures;
import dev.banyan.server.cli.GetCommand;
import dev.banyan.server.cli.JournalCommand;
import dev.banyan.server.cli.LeaveCommand;
import dev.banyan.server.cli.LimitsCommand;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.MembersCommand;
import dev.banyan.server.cli.MirrorCommand;
import dev.banyan.server.cli.NodeCommand;
import dev.banyan.server.cli.OwnLogging;
import dev.banyan.server.cli.PreloadCommand;
import dev.banyan.server.cli.PublishCommand;
import dev.banyan.server.cli.ReceiveCommand;
import dev.banyan.server.cli.ReleasesCommand;
import dev.banyan.server.cli.ReloadCommand;
import dev.banyan.server.cli.RollbackCommand;
import dev.banyan.server.cli.SendCommand;
import dev.banyan.server.cli.StateCommand;
import dev.banyan.server.cli.StatusCommand;
import dev.banyan.server.cli.StoreCommand;
import dev.banyan.server.cli.SubscribeCommand;
import dev.banyan.server.cli.TransfersCommand;
import dev.banyan.server.cli.TreeCommand;
import dev.banyan.server.cli.VersionCommand;
import dev.banyan.server.cli.WhyCommand;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code banyan} command: its options hold for every command below it. */
@Command(
        name = "banyan",
        description = "Distributes files from one machine to many through a tree of the receivers themselves.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = VersionCommand.class,
        sortOptions = false,
        usageHelpAutoWidth = true,
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed; one line on stderr says why",
            "2:wrong usage or configuration",
            "130:interrupted (Ctrl-C) before it was done"
        })
public final class Main implements Runnable {
    /** In the order of the help. */
    private static final Map<String, Class<?>> COMMANDS = commands();

    /** Picocli refuses less. */
    private static final int USAGE_WIDTH_MIN = 55;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            scope = ScopeType.INHERIT,
            description = "Log to stderr: ${COMPLETION-CANDIDATES} (default: warn; of node: info).")
    private @Nullable LogLevel logLevel;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Show the stack trace when a command fails.")
    private boolean verbose;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    public Main() {}

    private static Map<String, Class<?>> commands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("node", NodeCommand.class);
        commands.put("send", SendCommand.class);
        commands.put("receive", ReceiveCommand.class);
        commands.put("releases", ReleasesCommand.class);
        commands.put("rollback", RollbackCommand.class);
        commands.put("get", GetCommand.class);
        commands.put("preload", PreloadCommand.class);
        commands.put("store", StoreCommand.class);
        commands.put("mirror", MirrorCommand.class);
        commands.put("publish", PublishCommand.class);
        commands.put("subscribe", SubscribeCommand.class);
        commands.put("members", MembersCommand.class);
        commands.put("state", StateCommand.class);
        commands.put("ask", AskCommand.class);
        commands.put("answer", AnswerCommand.class);
        commands.put("console", ConsoleCommand.class);
        commands.put("status", StatusCommand.class);
        commands.put("doctor", DoctorCommand.class);
        commands.put("tree", TreeCommand.class);
        commands.put("why", WhyCommand.class);
        commands.put("transfers", TransfersCommand.class);
        commands.put("limits", LimitsCommand.class);
        commands.put("reload", ReloadCommand.class);
        commands.put("journal", JournalCommand.class);
        commands.put("leave", LeaveCommand.class);
        commands.put("ca", CaCommand.class);
        commands.put("completion", CompletionCommand.class);
        commands.put("version", VersionCommand.class);
        return Collections.unmodifiableMap(commands);
    }

    /** Runs the command and ends the JVM with its exit code. */
    public static void main(String[] args) {
        System.exit(run(Console.ofProcess(), args));
    }

    /**
     * Runs the command.
     *
     * @return one of the codes of {@link ExitCode}
     */
    public static int run(Console console, String... args) {
        Main main = new Main();
        return main.run(console, commandLine(console, main, needed(args)), args);
    }

    public int run(Console console, CommandLine commandLine, String... args) {
        int code;
        try {
            code = commandLine.execute(args);
        } catch (Error e) {
            // Picocli handles exceptions only. Whatever the command has started ends with the process.
            code = Failures.show(console, e, showsStackTraces());
        }
        if (code == ExitCode.OK && console.outFailed() && !console.readerHasGone()) {
            console.error("the result could not be written to stdout");
            return ExitCode.FAILED;
        }
        return code;
    }

    /** Returns the commands of this module and of every {@link CommandProvider}, by name. */
    public static Map<String, Class<?>> allCommands() {
        Map<String, Class<?>> all = new LinkedHashMap<>(COMMANDS);
        ServiceLoader.load(CommandProvider.class).forEach(provider -> all.putAll(provider.commands()));
        return all;
    }

    /** Inspecting every command with picocli would take most of a short command's run time, so only the named one is registered. */
    private static Map<String, Class<?>> needed(String... args) {
        if (args.length == 0 || args[0].equals("completion")) {
            return allCommands();
        }
        Map<String, Class<?>> known = COMMANDS.containsKey(args[0]) ? COMMANDS : allCommands();
        Class<?> named = known.get(args[0]);
        return named == null ? known : Map.of(args[0], named);
    }

    /** Returns the command line with all commands, which write to {@code console}. */
    public static CommandLine commandLine(Console console, Main main) {
        return commandLine(console, main, allCommands());
    }

    private static CommandLine commandLine(Console console, Main main, Map<String, Class<?>> commands) {
        CommandLine commandLine = new CommandLine(main, new ConsoleFactory(console));
        commands.forEach(commandLine::addSubcommand);
        commandLine
                // Topics and files may begin with @.
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(Help.defaultColorScheme(console.colour() ? Help.Ansi.ON : Help.Ansi.OFF))
                .setUsageHelpWidth(Math.max(USAGE_WIDTH_MIN, console.columns()))
                .setOut(console.outWriter())
                .setErr(console.errWriter())
                .setExecutionStrategy(parsed -> {
                    main.applyLogging(parsed);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler((error, args) -> Failures.showUsageError(console, error, args))
                .setExecutionExceptionHandler(
                        (error, command, parsed) -> Failures.show(console, error, main.showsStackTraces()));
        return commandLine;
    }

    private void applyLogging(ParseResult parsed) {
        if (logLevel != null) {
            logLevel.apply();
        } else if (command(parsed) instanceof OwnLogging own) {
            own.applyLogging();
        } else {
            LogLevel.warn.apply();
        }
    }

    private static Object command(ParseResult parsed) {
        return parsed.hasSubcommand()
                ? command(parsed.subcommand())
                : parsed.commandSpec().userObject();
    }

    private boolean showsStackTraces() {
        return verbose || (logLevel != null && logLevel.showsStackTraces());
    }

    /** Without a command there is nothing to do. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no command given");
    }
}
