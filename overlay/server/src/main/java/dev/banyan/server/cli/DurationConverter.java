package dev.banyan.server.cli;

import com.typesafe.config.ConfigValueFactory;
import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration: a whole number followed by {@code ms}, {@code s}, {@code m}, {@code h} or {@code d}. */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern SYNTAX = Pattern.compile("\\d{1,9}(ms|s|m|h|d)");

    @Override
    public Duration convert(String text) {
        // The HOCON parser alone would take a bare number as milliseconds.
        if (!SYNTAX.matcher(text).matches()) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 90s, 20m or 500ms");
        }
        return ConfigValueFactory.fromAnyRef(text).atKey("duration").getDuration("duration");
    }
}
