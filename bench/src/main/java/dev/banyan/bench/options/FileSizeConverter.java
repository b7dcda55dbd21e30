package dev.banyan.bench.options;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a positive number of bytes, or a size such as 100B, 1KiB, 64MiB or 2GiB. */
public final class FileSizeConverter implements ITypeConverter<Long> {
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,12}) ?(?:B?|(KiB|MiB|GiB))");
    private static final List<String> UNITS = List.of("", "KiB", "MiB", "GiB");
    private static final int UNIT_BITS = 10;

    @Override
    public Long convert(String text) {
        Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException("must be a number of bytes or a size such as 64MiB, was " + text);
        }
        try {
            return Math.multiplyExact(
                    Long.parseLong(matcher.group(1)),
                    1L << (UNIT_BITS * UNITS.indexOf(Objects.requireNonNullElse(matcher.group(2), ""))));
        } catch (ArithmeticException e) {
            throw new TypeConversionException("is too large: " + text);
        }
    }
}
