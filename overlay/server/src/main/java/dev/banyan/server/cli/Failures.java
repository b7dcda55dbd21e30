package dev.banyan.server.cli;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.server.cli.text.ShellWord;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says on stderr, in one line, why a command failed, and which exit code that is. */
public final class Failures {
    private Failures() {}

    /**
     * The arguments were wrong: says which, what may have been meant, and where help is.
     *
     * @param arguments all of them
     */
    public static int showUsageError(Console console, ParameterException error, String... arguments) {
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        String hint = fileLikeOption(arguments)
                .map(file -> " An argument that starts with a dash is an option; to name the file, write "
                        + ShellWord.of("./" + file) + ".")
                .or(() -> suggestion(error).map(s -> " Did you mean " + s + "?"))
                .orElse("");
        String message = String.valueOf(error.getMessage());
        for (String argument : arguments) {
            message = argument.contains("://") ? message.replace(argument, HttpUrl.redact(argument)) : message;
        }
        console.error(sentence(message) + hint + " See '" + command + " --help'.");
        return ExitCode.USAGE;
    }

    /**
     * The command failed: faults of users, files and peers with their message alone, all else by type as well. A wrong
     * setting counts as wrong usage.
     */
    public static int show(Console console, Throwable error, boolean withStackTrace) {
        int exitCode = ExitCode.FAILED;
        // First: the classes that are named below may be missing as well.
        if (error instanceof LinkageError) {
            console.error("a part of Banyan cannot be loaded (" + withCause(error)
                    + "): a jar is missing or corrupt, or the limit on open files is too low (ulimit -n)");
        } else if (error instanceof CommandFailedException failed) {
            console.error(oneLine(String.valueOf(error.getMessage())));
            exitCode = failed.exitCode();
        } else if (error instanceof ConfigException) {
            console.error(oneLine(String.valueOf(error.getMessage())));
            exitCode = ExitCode.USAGE;
        } else {
            console.error(withCause(error) + (withStackTrace ? "" : " (--verbose shows the stack trace)"));
        }
        if (withStackTrace) {
            error.printStackTrace(console.errWriter());
        }
        return exitCode;
    }

    /** What is on top often only says that something failed, and what is at the bottom why. */
    private static String withCause(Throwable error) {
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String top = oneLine(error.toString());
        String why = oneLine(root.toString());
        return top.contains(why) ? top : top + ": " + why;
    }

    private static Optional<String> fileLikeOption(String... arguments) {
        return Arrays.stream(arguments)
                .takeWhile(argument -> !argument.equals("--"))
                .filter(argument -> argument.matches("-.+") && new File(argument).exists())
                .findFirst();
    }

    private static Optional<String> suggestion(ParameterException error) {
        if (!(error instanceof UnmatchedArgumentException unmatched)) {
            return Optional.empty();
        }
        List<String> suggestions = unmatched.getSuggestions();
        return suggestions.isEmpty() ? similarOption(unmatched) : Optional.of("'" + suggestions.get(0) + "'");
    }

    /** Picocli compares a mistyped option only with words; the nearest name that shares its beginning helps more. */
    private static Optional<String> similarOption(UnmatchedArgumentException unmatched) {
        String typed = unmatched.getUnmatched().get(0);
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
