package dev.banyan.server;

import dev.banyan.overlay.base.platform.WindowsArguments;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.CustomLogLevels;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.Failures;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.access.AccessCommand;
import dev.banyan.server.cli.deploy.DeployCommand;
import dev.banyan.server.cli.deploy.DeploymentCommand;
import dev.banyan.server.cli.download.GetCommand;
import dev.banyan.server.cli.download.MirrorCommand;
import dev.banyan.server.cli.download.PinCommand;
import dev.banyan.server.cli.download.PreloadCommand;
import dev.banyan.server.cli.download.StoreCommand;
import dev.banyan.server.cli.help.CommandGroup;
import dev.banyan.server.cli.help.CommandGroup.Prominence;
import dev.banyan.server.cli.help.HelpCommand;
import dev.banyan.server.cli.help.HelpText;
import dev.banyan.server.cli.identity.InitCommand;
import dev.banyan.server.cli.identity.JoinCommand;
import dev.banyan.server.cli.identity.RevocationCommand;
import dev.banyan.server.cli.identity.RevokeCommand;
import dev.banyan.server.cli.identity.TokenCommand;
import dev.banyan.server.cli.image.ImageCommand;
import dev.banyan.server.cli.inspect.ConsoleCommand;
import dev.banyan.server.cli.inspect.DoctorCommand;
import dev.banyan.server.cli.inspect.JournalCommand;
import dev.banyan.server.cli.inspect.MemberCommand;
import dev.banyan.server.cli.inspect.StatusCommand;
import dev.banyan.server.cli.inspect.SubscriberCommand;
import dev.banyan.server.cli.inspect.TopicCommand;
import dev.banyan.server.cli.inspect.TreeCommand;
import dev.banyan.server.cli.inspect.WhyCommand;
import dev.banyan.server.cli.login.LoginCommand;
import dev.banyan.server.cli.login.LogoutCommand;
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
import dev.banyan.server.cli.node.VersionCommand;
import dev.banyan.server.cli.transfer.ReceiveCommand;
import dev.banyan.server.cli.transfer.ReleaseCommand;
import dev.banyan.server.cli.transfer.RollbackCommand;
import dev.banyan.server.cli.transfer.SendCommand;
import dev.banyan.server.cli.transfer.TransferCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code banyan} command: its options apply to every subcommand. */
@Command(
        name = "banyan",
        description = "Distribute files, messages and state to many machines.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = VersionCommand.class,
        exitCodeList = {"0:success", "1:failure", "2:invalid usage or settings", "130:interrupted"})
public final class Main implements Runnable {
    /** The commands of this module, in the order of the help. */
    private static final List<CommandGroup> OWN_GROUPS = ownGroups();

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            scope = ScopeType.INHERIT,
            description = "Log to stderr: ${COMPLETION-CANDIDATES} (default: warn; info for 'node').")
    private @Nullable LogLevel logLevel;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Show the stack trace when a command fails.")
    private boolean verbose;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    public Main() {}

    private static List<CommandGroup> ownGroups() {
        return List.of(
                new CommandGroup("Deploy and distribute files")
                        .with("deploy", DeployCommand.class)
                        .with("deployment", DeploymentCommand.class)
                        .with("rollback", RollbackCommand.class)
                        .with("send", SendCommand.class)
                        .with("transfer", TransferCommand.class)
                        .with("image", ImageCommand.class)
                        .with("get", GetCommand.class)
                        .with("preload", PreloadCommand.class)
                        .with("release", ReleaseCommand.class, Prominence.NAME)
                        .with("receive", ReceiveCommand.class, Prominence.NAME)
                        .with("pin", PinCommand.class, Prominence.NAME)
                        .with("store", StoreCommand.class, Prominence.NAME)
                        .with("mirror", MirrorCommand.class, Prominence.NAME),
                new CommandGroup("Monitor and troubleshoot")
                        .with("status", StatusCommand.class)
                        .with("member", MemberCommand.class)
                        .with("doctor", DoctorCommand.class)
                        .with("console", ConsoleCommand.class)
                        .with("tree", TreeCommand.class, Prominence.NAME)
                        .with("why", WhyCommand.class, Prominence.NAME)
                        .with("journal", JournalCommand.class, Prominence.NAME),
                new CommandGroup("Exchange messages and state")
                        .with("publish", PublishCommand.class)
                        .with("subscribe", SubscribeCommand.class)
                        .with("topic", TopicCommand.class)
                        .with("state", StateCommand.class)
                        .with("subscriber", SubscriberCommand.class, Prominence.NAME)
                        .with("ask", AskCommand.class, Prominence.NAME)
                        .with("answer", AnswerCommand.class, Prominence.NAME),
                new CommandGroup("Set up and run nodes")
                        .with("init", InitCommand.class)
                        .with("token", TokenCommand.class)
                        .with("join", JoinCommand.class)
                        .with("node", NodeCommand.class)
                        .with("access", AccessCommand.class)
                        .with("login", LoginCommand.class)
                        .with("logout", LogoutCommand.class, Prominence.NAME)
                        .with("revoke", RevokeCommand.class, Prominence.NAME)
                        .with("revocation", RevocationCommand.class, Prominence.NAME)
                        .with("reload", ReloadCommand.class, Prominence.NAME)
                        .with("limits", LimitsCommand.class, Prominence.NAME)
                        .with("leave", LeaveCommand.class, Prominence.NAME)
                        .with("ca", CaCommand.class, Prominence.NAME),
                new CommandGroup("Other commands")
                        .with("help", HelpCommand.class, Prominence.NAME)
                        .with("completion", CompletionCommand.class, Prominence.NAME)
                        .with("version", VersionCommand.class, Prominence.NAME));
    }

    public static void main(String[] args) {
        DnsCache.shortenTtl();
        System.exit(run(Console.ofProcess(), restoreHiddenArguments(WindowsArguments.asTyped(args))));
    }

    /** Restores the arguments that the launcher has moved into the environment, where other users cannot read them. */
    private static String[] restoreHiddenArguments(String[] args) {
        String[] all = args.clone();
        for (int i = 0; i < all.length; i++) {
            if (all[i].startsWith("BANYAN_ARGUMENT_")) {
                all[i] = System.getenv().getOrDefault(all[i], all[i]);
            }
        }
        return all;
    }

    /**
     * Runs the command.
     *
     * @return one of the codes of {@link ExitCode}
     */
    public static int run(Console console, String... args) {
        Main main = new Main();
        CommandLine commandLine = groupOfNamedCommand(args)
                .map(group -> commandLine(console, main, List.of(group), _ -> true))
                .orElseGet(() -> commandLine(console, main, groups(), name -> needsOptionsOf(name, args)));
        return main.run(console, commandLine, args);
    }

    public int run(Console console, CommandLine commandLine, String... args) {
        int code;
        try {
            code = commandLine.execute(args);
        } catch (Error e) {
            // Picocli does not catch an Error. Return an exit code, so that main exits even if other threads still run.
            code = Failures.show(console, e, showsStackTraces());
        }
        if (code == ExitCode.OK && console.outFailed() && !console.readerHasGone()) {
            console.notice("cannot write the result to stdout");
            return ExitCode.FAILED;
        }
        return code;
    }

    /** Returns the commands of this module and of every {@link CommandProvider}, in the order of the help. */
    public static List<CommandGroup> groups() {
        List<CommandGroup> all = new ArrayList<>(OWN_GROUPS);
        for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
            // Insert before "Other commands", which stays the last group.
            all.add(all.size() - 1, provider.commands());
        }
        return all;
    }

    /**
     * Returns a group that holds only the command named by the first argument, because registering all commands is
     * slow. Empty if the command is unknown, or is 'help' or 'completion', which describe all commands.
     */
    private static Optional<CommandGroup> groupOfNamedCommand(String... args) {
        if (args.length == 0 || args[0].equals("completion") || args[0].equals("help")) {
            return Optional.empty();
        }
        return groupWithOnly(args[0], OWN_GROUPS).or(() -> groupWithOnly(args[0], groups()));
    }

    private static Optional<CommandGroup> groupWithOnly(String name, List<CommandGroup> groups) {
        for (CommandGroup group : groups) {
            Class<?> type = group.commands().get(name);
            if (type != null) {
                return Optional.of(new CommandGroup(group.heading()).with(name, type));
            }
        }
        return Optional.empty();
    }

    /** Whether the arguments need more of a command than its summary. The help does so only for the command that it names. */
    private static boolean needsOptionsOf(String name, String... args) {
        return (args.length > 0 && !List.of("help", "--help", "-h").contains(args[0]))
                || List.of(args).contains(name);
    }

    /** Returns the command line with all commands, which write to {@code console}. */
    public static CommandLine commandLine(Console console, Main main) {
        return commandLine(console, main, groups(), _ -> true);
    }

    private static CommandLine commandLine(
            Console console, Main main, List<CommandGroup> groups, Predicate<String> needsOptions) {
        CommandLine commandLine = new CommandLine(main);
        for (CommandGroup group : groups) {
            group.commands()
                    .forEach((name, type) ->
                            commandLine.addSubcommand(name, needsOptions.test(name) ? type : summaryOf(type)));
        }
        // After an unknown command, a later word could otherwise be parsed as the command, and its errors would hide
        // the real one.
        commandLine.getCommandSpec().parser().stopAtUnmatched(true);
        HelpText.install(commandLine, console, groups);
        commandLine
                // Names of topics and files can begin with @, which picocli would take for an argument file.
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOut(console.outWriter())
                .setErr(console.errWriter())
                .setExecutionStrategy(parsed -> {
                    main.applyLogging(parsed);
                    return BaseCommand.execute(parsed, console);
                });
        return Failures.install(commandLine, console, main::showsStackTraces);
    }

    /** Returns a command that has only the summary of a class; the class itself if a mixin supplies its summary. */
    private static Object summaryOf(Class<?> type) {
        Command command = Objects.requireNonNull(type.getAnnotation(Command.class));
        CommandSpec summary = CommandSpec.create().name(command.name());
        summary.usageMessage().description(command.description()).hidden(command.hidden());
        return command.description().length == 0 ? type : summary;
    }

    private void applyLogging(ParseResult parsed) {
        if (logLevel != null) {
            logLevel.apply();
        } else if (invokedCommand(parsed) instanceof CustomLogLevels command) {
            command.applyLogging();
        } else {
            LogLevel.warn.apply();
        }
    }

    private static Object invokedCommand(ParseResult parsed) {
        return parsed.hasSubcommand()
                ? invokedCommand(parsed.subcommand())
                : parsed.commandSpec().userObject();
    }

    private boolean showsStackTraces() {
        return verbose || (logLevel != null && logLevel.showsStackTraces());
    }

    /** Runs only if no subcommand was given. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "no command given");
    }
}
