package dev.banyan.bench.options;

import dev.banyan.server.cli.DurationConverter;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations as {@code 15s} or {@code 500ms}, or a bare number of seconds such as {@code 1.5}. */
public final class SecondsConverter implements ITypeConverter<Duration> {
    private static final Pattern SECONDS = Pattern.compile("\\d{1,9}(\\.\\d{1,9})?");

    private final DurationConverter withUnit = new DurationConverter();

    @Override
    public Duration convert(String text) {
        if (SECONDS.matcher(text).matches()) {
            return Duration.ofNanos(new BigDecimal(text).movePointRight(9).longValueExact());
        }
        try {
            return withUnit.convert(text);
        } catch (TypeConversionException e) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 15s, 500ms or 1m");
        }
    }
}
