package dev.banyan.bench.cli;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Watcher;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A benchmark as a command: measures with a line of progress where somebody watches, then prints a table or JSON.
 *
 * @param <O> what is measured
 * @param <R> what was found
 */
abstract class BenchmarkCommand<O, R> implements Runnable {
    static final double MILLIS = 1e3;
    private static final double SECONDS_OF_A_MINUTE = 60;

    private final Console console;

    @Option(names = "--json", description = "Print the results as one JSON object.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    BenchmarkCommand(Console console) {
        this.console = console;
    }

    @Override
    public final void run() {
        R report = measureWatched(checkedOptions());
        if (json) {
            console.printJson(report);
        } else {
            table(report).forEach(console::print);
        }
        judge(report);
    }

    private O checkedOptions() {
        try {
            return options();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private R measureWatched(O options) {
        String name = spec.qualifiedName().replaceFirst("^banyan ", "");
        try (ProgressWatcher watcher = new ProgressWatcher(console, name)) {
            watcher.note(name + " takes about " + minutes(expected(options)) + " on an otherwise idle machine");
            return measure(options, watcher);
        } catch (BenchException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * What the command line asks for.
     *
     * @throws IllegalArgumentException if that cannot be
     * @throws ArithmeticException if it is too much
     */
    abstract O options();

    private static String minutes(Duration time) {
        return Format.count(Math.max(1, Math.round(time.toSeconds() / SECONDS_OF_A_MINUTE)), "minute", "minutes");
    }

    /** About how long it takes with two processors that nobody else wants; from runs and what they waited for. */
    abstract Duration expected(O options);

    /** @throws BenchException if it cannot be done */
    abstract R measure(O options, Watcher watcher);

    /** What people read, in lines. */
    abstract List<String> table(R report);

    /** @throws CommandFailedException if what was found is a failure of the command */
    void judge(R report) {}

    /** Throws an {@link IllegalArgumentException} if the parent command was given options, which a subcommand would ignore. */
    final void rejectOptionsOfParent() {
        if (spec.parent().commandLine().getParseResult().matchedOptions().stream()
                .anyMatch(option -> !option.inherited())) {
            throw new IllegalArgumentException("options must follow '" + spec.name() + "'");
        }
    }

    /** Returns the command as the user typed it. */
    final String commandLine() {
        return "banyan " + String.join(" ", spec.commandLine().getParseResult().originalArgs());
    }

    static Duration seconds(double seconds) {
        return Duration.ofMillis(Math.round(seconds * MILLIS));
    }
}
