package dev.banyan.bench.cli;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.RecordOptions;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.text.Format;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command of one benchmark. It validates the options, measures while it shows the progress, and then reports.
 *
 * @param <O> the record that declares the command's name, help and options
 * @param <R> the result
 */
final class BenchmarkCommand<O extends BenchOptions, R> extends ReportCommand implements Runnable {
    /** Runs a benchmark. It throws {@link BenchException} if the measurement cannot be completed. */
    interface Measurement<O, R> {
        R run(O options, Watcher watcher, String commandLine);
    }

    /** Prints the result of a benchmark. It throws {@link CommandFailedException} if the result is a failure. */
    interface Reporter<O, R> {
        void report(O options, R result, ReportCommand output);
    }

    private final RecordOptions<O> options;
    private final Measurement<O, R> measurement;
    private final Reporter<O, R> reporter;

    @Mixin
    private final CommandSpec optionsSpec;

    BenchmarkCommand(Class<O> type, Measurement<O, R> measurement, Reporter<O, R> reporter) {
        this.options = new RecordOptions<>(type);
        this.measurement = measurement;
        this.reporter = reporter;

        this.optionsSpec = options.mixin();
    }

    /** Adds this command below {@code parent}, and returns this command's picocli model. */
    CommandSpec addTo(CommandSpec parent) {
        CommandSpec added = CommandSpec.forAnnotatedObject(this);
        parent.addSubcommand(optionsSpec.name(), added);
        return added;
    }

    O validatedOptions() {
        return validated(options::parsed);
    }

    @Override
    public void run() {

        // Reject options given to the parent command, because this subcommand would silently ignore them.
        if (spec.parent().commandLine().getParseResult().matchedOptions().stream()
                .anyMatch(option -> !option.inherited())) {
            throw usageError("options must follow '" + spec.name() + "'");
        }
        O validOptions = validatedOptions();
        reporter.report(validOptions, measure(validOptions, spec.qualifiedName().replaceFirst("^banyan ", "")), this);
    }

    private R measure(O validOptions, String name) {
        long minutes = Math.max(1, Math.round(validOptions.expectedTime().toSeconds() / 60.0));
        try (ProgressWatcher watcher = new ProgressWatcher(console, name)) {
            watcher.note(name + " takes about " + Format.count(minutes, "minute", "minutes")
                    + " on an otherwise idle machine");
            return measurement.run(validOptions, watcher, commandLine());
        } catch (BenchException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
    }
}
