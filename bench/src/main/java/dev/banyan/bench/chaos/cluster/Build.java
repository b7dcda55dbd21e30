package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.live.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A build of Banyan, of version 0.3.0 or later.
 *
 * @param launcher the command that runs it
 * @param nodeOptions further options of its {@code node} command
 */
public record Build(List<String> launcher, List<String> nodeOptions) {
    /** The first use of a build can create its class archive. */
    private static final Duration FIRST_USE_TIMEOUT = Duration.ofMinutes(15);

    /**
     * Runs the build once, so that its first use does not count against the timeouts of a run.
     *
     * @throws dev.banyan.bench.live.BenchException if it does not run
     */
    public Build prepared() {
        Shell.run(FIRST_USE_TIMEOUT, command(List.of("--help")).toArray(String[]::new));
        return this;
    }

    /** Returns the command line that starts a node. */
    List<String> node(Path config) {
        return command(Stream.concat(Stream.of("node", "--config", config.toString()), nodeOptions.stream())
                .toList());
    }

    /** Returns the command line of one of its commands. */
    List<String> command(List<String> arguments) {
        return Stream.concat(launcher.stream(), arguments.stream()).toList();
    }
}
