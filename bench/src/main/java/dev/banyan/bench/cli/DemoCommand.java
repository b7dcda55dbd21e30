package dev.banyan.bench.cli;

import dev.banyan.bench.demo.Demo;
import dev.banyan.bench.demo.DemoOptions;
import dev.banyan.bench.demo.DemoOutcome;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.options.RecordOptions;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.LogLevel;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** {@code banyan demo}; {@link DemoOptions} declares its help and options. */
@Command(name = "demo")
final class DemoCommand extends BaseCommand implements Runnable {
    private final Function<OverlaySettings, Overlay> starter;
    private final RecordOptions<DemoOptions> recordOptions = new RecordOptions<>(DemoOptions.class);

    @Mixin
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private final CommandSpec optionsMixin = recordOptions.mixin();

    DemoCommand() {
        this(Overlay::start);
    }

    /** @param starter starts a node, as {@link Overlay#start} does */
    DemoCommand(Function<OverlaySettings, Overlay> starter) {
        this.starter = starter;
    }

    @Override
    public void run() {
        DemoOptions options = options();
        // The demo kills nodes, which makes the ActorSystems of their peers log warnings.
        LogLevel.suppressWarningsOf("org.apache.pekko");
        DemoOutcome outcome = runDemo(options);
        if (options.json()) {
            console.printJson(outcome.report());
        }
        if (!outcome.problems().isEmpty()) {
            throw new CommandFailedException("the demo failed: " + String.join("; ", outcome.problems()));
        }
    }

    private DemoOptions options() {
        try {
            return recordOptions.parsed();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private DemoOutcome runDemo(DemoOptions options) {
        try {
            return new Demo(options, starter, OverlaySettings.load(), new ConsoleScreen(console, options.json())).run();
        } catch (BenchException | OverlayException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()), e);
        }
    }
}
