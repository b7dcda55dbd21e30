package dev.banyan.server.cli.options;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import java.time.Duration;
import picocli.CommandLine.TypeConversionException;

/** Parses the option {@code --ttl} of join tokens and access grants. */
public final class Ttl {
    private static final Duration MAX = Duration.ofDays(3650);

    private Ttl() {}

    /** Parses a lifetime, and returns zero for {@code none}. The error for an invalid value includes {@code examples}. */
    public static Duration parse(String text, String examples) {
        try {
            Duration lifetime = text.equals("none") ? Duration.ZERO : new DurationConverter().convert(text);
            if (text.equals("none") || (!lifetime.isZero() && lifetime.compareTo(MAX) <= 0)) {
                return lifetime;
            }
        } catch (TypeConversionException e) {
            // Reported below.
        }
        throw CommandFailedException.usage(
                "--ttl must be a duration of up to 3650d, such as " + examples + ", or 'none', was '" + text + "'");
    }
}
