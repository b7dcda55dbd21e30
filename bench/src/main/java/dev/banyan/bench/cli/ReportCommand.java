package dev.banyan.bench.cli;

import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A command that prints a report. It declares {@code --json}, prints the report, and creates usage errors. */
abstract class ReportCommand extends BaseCommand {

    @Option(names = "--json", order = INHERITED_OPTION_ORDER, description = "Print the results as one JSON object.")
    boolean json;

    /** Prints the report: as JSON with {@code --json}, and otherwise as text. */
    <R> void print(R report, Function<R, List<String>> formatter) {
        if (json) {
            console.printJson(report);
        } else {
            formatter.apply(report).forEach(console::print);
        }
    }

    /** Returns the command as the user typed it. */
    String commandLine() {
        return "banyan "
                + String.join(" ", spec.root().commandLine().getParseResult().originalArgs());
    }

    ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /**
     * Runs a step that validates options, and turns a rejection into a usage error. A message such as
     * {@code members must be ...} becomes {@code --members must be ...}.
     */
    <T> T validated(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | ArithmeticException e) {
            String message = String.valueOf(e.getMessage()).replaceFirst("^(?=\\w[\\w-]* must )", "--");
            throw new ParameterException(spec.commandLine(), message, e);
        }
    }

    /**
     * Writes the report file that an option names. Call it after {@link #print}, so that a failure loses no result.
     *
     * @param file null if the option is absent; nothing is written then
     * @throws CommandFailedException if the file cannot be written
     */
    static void writeFile(String option, @Nullable Path file, Supplier<String> content) {
        try {
            if (file != null) {
                Files.writeString(file, content.get());
            }
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot write the report to " + file + ": " + reason(e) + "; specify another file with " + option,
                    e);
        }
    }

    static String reason(Exception e) {
        return e instanceof NoSuchFileException ? "no such file or directory" : String.valueOf(e.getMessage());
    }
}
