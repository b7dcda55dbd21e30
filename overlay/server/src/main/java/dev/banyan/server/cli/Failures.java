package dev.banyan.server.cli;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.text.ShellWord;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports a failure in one line on stderr, and returns its exit code. */
public final class Failures {
    /** Maps wrong commands that users often guess to the right ones, where matching by spelling would mislead. */
    private static final Map<String, String> CORRECTIONS = Map.ofEntries(
            Map.entry("banyan deployment rollback", "'banyan rollback'"),
            Map.entry("banyan deployment cancel", "'banyan rollback' or 'banyan deployment pause'"),
            Map.entry("banyan deployment create", "'banyan deploy'"),
            Map.entry("banyan release rollback", "'banyan rollback'"),
            Map.entry("banyan image pull", "'docker pull localhost:PORT/IMAGE', with a member's banyan.mirror.port"),
            Map.entry("banyan member remove", "'banyan leave' or 'banyan revoke'"),
            Map.entry("banyan transfer remove", "'banyan transfer cancel'"),
            Map.entry("banyan topic remove", "'banyan topic purge'"),
            Map.entry("banyan deployments", "'banyan deployment list' or 'banyan deployment status'"),
            Map.entry("banyan transfers show", "'banyan transfer status'"),
            Map.entry("banyan topics --delete", "'banyan subscriber remove'"),
            Map.entry("banyan token delete", "'banyan token remove'"),
            Map.entry("banyan revoke --list", "'banyan revocation list'"),
            Map.entry("banyan ask --within", "'--timeout'"));

    private Failures() {}

    /** Makes a command line and its subcommands report their failures on the console. */
    public static CommandLine install(CommandLine root, Console console, BooleanSupplier withStackTrace) {
        return root.setParameterExceptionHandler((error, arguments) -> showUsageError(console, error, arguments))
                .setExecutionExceptionHandler((error, command, parsed) -> error instanceof UsageException
                        ? showUsageError(
                                console,
                                new ParameterException(command, error.getMessage()),
                                parsed.originalArgs().toArray(String[]::new))
                        : show(console, error, withStackTrace.getAsBoolean()));
    }

    /**
     * Reports invalid arguments, with a suggestion if there is one and a pointer to the help.
     *
     * @param arguments the whole command line
     */
    static int showUsageError(Console console, ParameterException error, String... arguments) {
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        String hint = fileNamedLikeOption(arguments)
                .map(file -> " An argument that starts with a dash is an option; to name the file, write "
                        + ShellWord.of("./" + file) + ".")
                .or(() -> missingCommasHint(error, arguments))
                .or(() -> singularSuggestion(error).or(() -> suggestion(error)).map(s -> " Did you mean " + s + "?"))
                .or(() -> subcommandHint(error))
                .orElse("");
        String message = withDocumentedValues(error);
        for (String argument : arguments) {
            message = argument.contains("://") ? message.replace(argument, HttpUrl.redact(argument)) : message;
        }
        message = message.replaceAll("banyan1[.][\\w-]+", "(join token)");
        console.notice(sentence(message) + hint + " See '" + command + " --help'.");
        return ExitCode.USAGE;
    }

    /**
     * Reports a failed command. Expected failures show only their message; bugs also show their type. An invalid
     * setting is a usage error.
     */
    @SuppressWarnings("IfChainToSwitch") // a switch would first load the classes of all its cases
    public static int show(Console console, Throwable error, boolean withStackTrace) {
        int exitCode = ExitCode.FAILED;
        // Checked first, because the classes named below may be missing as well.
        if (error instanceof LinkageError) {
            console.notice("a part of Banyan cannot be loaded (" + withCause(error)
                    + "): a jar is missing or corrupt, or the limit on open files is too low (ulimit -n)");
        } else if (error instanceof CommandFailedException failed) {
            console.notice(oneLine(String.valueOf(error.getMessage())));
            exitCode = failed.exitCode();
        } else if (error instanceof ConfigException) {
            console.notice(oneLine(String.valueOf(error.getMessage())));
            exitCode = ExitCode.USAGE;
        } else {
            console.notice(withCause(error) + (withStackTrace ? "" : " (--verbose shows the stack trace)"));
        }
        if (withStackTrace) {
            StringWriter trace = new StringWriter();
            error.printStackTrace(new PrintWriter(trace));
            trace.toString().lines().forEach(console::note);
        }
        return exitCode;
    }

    /** Formats an error with its root cause, because the outer exception often lacks the reason. */
    private static String withCause(Throwable error) {
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String outerText = oneLine(error.toString());
        String rootText = oneLine(root.toString());
        return outerText.contains(rootText) ? outerText : outerText + ": " + rootText;
    }

    private static Optional<String> fileNamedLikeOption(String... arguments) {
        return Arrays.stream(arguments)
                .takeWhile(argument -> !argument.equals("--"))
                .filter(argument -> argument.matches("-.+") && new File(argument).exists())
                .findFirst();
    }

    /** Returns the error's message, listing only the documented values of an enum. Picocli would add the Java names of the constants. */
    private static String withDocumentedValues(ParameterException error) {
        String message = String.valueOf(error.getMessage());
        ArgSpec argument = error.getArgSpec();
        if (argument == null || argument.completionCandidates() == null) {
            return message;
        }
        return message.replaceFirst(
                "expected one of \\[.*?] \\(case-insensitive\\)",
                Matcher.quoteReplacement(
                        "expected one of [" + String.join(", ", argument.completionCandidates()) + "]"));
    }

    /** Returns a hint if the values of a list option are separated by spaces, as in {@code --faults kill pause}. */
    private static Optional<String> missingCommasHint(ParameterException error, String... arguments) {
        if (!(error instanceof UnmatchedArgumentException unmatched) || unmatched.isUnknownOption()) {
            return Optional.empty();
        }
        int index =
                Arrays.asList(arguments).lastIndexOf(unmatched.getUnmatched().getFirst());
        return index < 2
                ? Optional.empty()
                : Optional.ofNullable(error.getCommandLine()
                                .getCommandSpec()
                                .optionsMap()
                                .get(arguments[index - 2]))
                        .filter(option -> option.splitRegex().equals(","))
                        .map(option -> " Separate the values of " + option.longestName() + " with commas.");
    }

    /** Suggests the right command if a command group was typed in the plural, as in {@code members} or {@code transfers cancel}. */
    private static Optional<String> singularSuggestion(ParameterException error) {
        CommandLine root = error.getCommandLine();
        if (!(error instanceof UnmatchedArgumentException unmatched) || root.getParent() != null) {
            return Optional.empty();
        }
        List<String> words = unmatched.getUnmatched();
        CommandLine commandGroup = root.getSubcommands().get(words.getFirst().replaceFirst("s$", ""));
        if (commandGroup == null) {
            return Optional.empty();
        }
        Function<String, Optional<String>> findSubcommand =
                word -> Optional.ofNullable(commandGroup.getSubcommands().get(word))
                        .map(command -> "'" + command.getCommandSpec().qualifiedName() + "'");
        String plural = root.getCommandName() + " " + words.getFirst();
        return words.stream()
                .flatMap(word -> correction(plural, word).or(() -> findSubcommand.apply(word)).stream())
                .findFirst()
                .or(() -> correction(root.getCommandName(), words.getFirst()))
                .or(() -> findSubcommand.apply("list"));
    }

    private static Optional<String> correction(String command, String word) {
        return Optional.ofNullable(CORRECTIONS.get(command + " " + word.replaceFirst("=.*", "")));
    }

    /** Lists the subcommands of a command group that was typed without a subcommand. */
    private static Optional<String> subcommandHint(ParameterException error) {
        CommandSpec commandGroup = error.getCommandLine().getCommandSpec();
        if (commandGroup.parent() == null
                || !String.valueOf(error.getMessage()).startsWith("Missing required subcommand")) {
            return Optional.empty();
        }
        return Optional.of(commandGroup.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .map(CommandSpec::name)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ", " Add one of: ", ".")));
    }

    private static Optional<String> suggestion(ParameterException error) {
        if (!(error instanceof UnmatchedArgumentException unmatched)) {
            return Optional.empty();
        }
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        return correction(command, unmatched.getUnmatched().getFirst())
                .or(() -> unmatched.getSuggestions().stream().findFirst().map(name -> "'" + name + "'"))
                .or(() -> similarOption(unmatched));
    }

    /** Suggests a long option whose first two letters match those typed. Used if picocli has no suggestion. */
    private static Optional<String> similarOption(UnmatchedArgumentException unmatched) {
        String typed = unmatched.getUnmatched().getFirst();
        CommandLine command = unmatched.getCommandLine();
        return command.getCommandSpec().optionsMap().keySet().stream()
                .filter(name -> name.startsWith("--") && typed.length() > 3 && name.startsWith(typed.substring(0, 4)))
                .sorted()
                .findFirst()
                .map(name -> "'" + name + "'");
    }

    private static String sentence(String text) {
        String line = oneLine(text);
        return line.endsWith(".") ? line : line + ".";
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s*\\R\\s*", " ");
    }
}
