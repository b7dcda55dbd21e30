package dev.banyan.bench.options;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a message size, in bytes or with a unit such as 1KiB. The benchmark checks its range. */
public final class MessageSizeConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        try {
            return Integer.valueOf(text);
        } catch (NumberFormatException e) {
            return parseWithUnit(text);
        }
    }

    private static int parseWithUnit(String text) {
        try {
            return Math.toIntExact(new FileSizeConverter().convert(text));
        } catch (TypeConversionException | ArithmeticException e) {
            throw new TypeConversionException(
                    "must be a number of bytes or a size such as 1KiB, at most 1MiB, was " + text);
        }
    }
}
