package dev.banyan.server.cli.options;

import dev.banyan.server.cli.DurationConverter;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that start a long operation and wait for it. */
public final class WaitArguments {
    @Option(names = "--detach", description = "Return as soon as the operation has started.")
    private boolean detach;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "Fail if the operation has not ended after this time. Once started, it continues nevertheless (default: no limit).")
    private @Nullable Duration timeout;

    public boolean detaches() {
        return detach;
    }

    /** How long to wait; zero only with {@code --detach} (a timeout of 0 becomes 1 ms), empty for no limit. */
    public Optional<Duration> limit() {
        return detach
                ? Optional.of(Duration.ZERO)
                : Optional.ofNullable(timeout).map(time -> time.isZero() ? Duration.ofMillis(1) : time);
    }
}
