package dev.banyan.server.cli.deploy;

import dev.banyan.server.cli.DurationConverter;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that follow a rollout. */
final class WaitArguments {
    @Option(names = "--detach", description = "Return as soon as the rollout is running.")
    private boolean detach;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Fail if the rollout has not ended after this time. It continues nevertheless (default: no limit).")
    private @Nullable Duration timeout;

    /** How long to wait; zero for not at all. */
    Optional<Duration> limit() {
        return detach
                ? Optional.of(Duration.ZERO)
                : Optional.ofNullable(timeout).map(time -> time.isZero() ? Duration.ofMillis(1) : time);
    }
}
