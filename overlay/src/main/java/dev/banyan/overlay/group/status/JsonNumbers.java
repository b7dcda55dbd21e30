package dev.banyan.overlay.group.status;

import java.time.Duration;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Converts measurements to the numbers that status records carry. */
public final class JsonNumbers {
    private JsonNumbers() {}

    /** Returns the duration in milliseconds, with its fraction. */
    public static double millis(Duration duration) {
        return duration.toNanos() / 1e6;
    }

    public static @Nullable Double orNull(OptionalDouble value) {
        return value.isPresent() ? value.getAsDouble() : null;
    }
}
