package dev.banyan.bench.options;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a positive number of bytes, or a size such as 100B, 1KiB, 64MiB or 2GiB. */
public final class FileSizeConverter implements ITypeConverter<Long> {
    private static final Pattern SIZE = Pattern.compile("[1-9][0-9]{0,12} ?(B?|KiB|MiB|GiB)");

    @Override
    public Long convert(String text) {
        if (!SIZE.matcher(text).matches()) {
            throw new TypeConversionException("must be a number of bytes or a size such as 64MiB, was " + text);
        }
        try {
            return ConfigValueFactory.fromAnyRef(text).atKey("size").getBytes("size");
        } catch (ConfigException.BadValue e) {
            throw new TypeConversionException("is too large: " + text);
        }
    }
}
