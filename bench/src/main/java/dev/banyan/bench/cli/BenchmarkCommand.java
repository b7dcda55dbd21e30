package dev.banyan.bench.cli;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.RecordOptions;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Format;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The command of one benchmark. It validates the options, measures while it shows the progress, and then reports.
 *
 * @param <O> the record that declares the command's name, help and options
 * @param <R> the result
 */
final class BenchmarkCommand<O extends BenchOptions, R> implements Runnable {
    /** Runs a benchmark. It throws {@link BenchException} if the measurement cannot be completed. */
    interface Measurement<O, R> {
        R run(O options, Watcher watcher, String commandLine);
    }

    /** Prints the result of a benchmark. It throws {@link CommandFailedException} if the result is a failure. */
    interface Reporter<O, R> {
        void report(O options, R result, ReportOutput output);
    }

    private final Console console;
    private final RecordOptions<O> options;
    private final Measurement<O, R> measurement;
    private final Reporter<O, R> reporter;

    @Mixin
    private final ReportOutput output;

    @Mixin
    private final CommandSpec optionsSpec;

    BenchmarkCommand(Console console, Class<O> type, Measurement<O, R> measurement, Reporter<O, R> reporter) {
        this.console = console;
        this.options = new RecordOptions<>(type);
        this.measurement = measurement;
        this.reporter = reporter;
        this.output = new ReportOutput(console);
        this.optionsSpec = options.mixin();
    }

    /** Adds this command below {@code parent}, and returns this command's picocli model. */
    CommandSpec addTo(CommandSpec parent) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(this);
        parent.addSubcommand(optionsSpec.name(), spec);
        return spec;
    }

    O validatedOptions() {
        return output.validated(options::parsed);
    }

    @Override
    public void run() {
        CommandSpec spec = output.spec();
        // Reject options given to the parent command, because this subcommand would silently ignore them.
        if (spec.parent().commandLine().getParseResult().matchedOptions().stream()
                .anyMatch(option -> !option.inherited())) {
            throw output.usageError("options must follow '" + spec.name() + "'");
        }
        O validOptions = validatedOptions();
        reporter.report(validOptions, measure(validOptions, spec.qualifiedName().replaceFirst("^banyan ", "")), output);
    }

    private R measure(O validOptions, String name) {
        long minutes = Math.max(1, Math.round(validOptions.expectedTime().toSeconds() / 60.0));
        try (ProgressWatcher watcher = new ProgressWatcher(console, name)) {
            watcher.note(name + " takes about " + Format.count(minutes, "minute", "minutes")
                    + " on an otherwise idle machine");
            return measurement.run(validOptions, watcher, output.commandLine());
        } catch (BenchException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
    }
}
