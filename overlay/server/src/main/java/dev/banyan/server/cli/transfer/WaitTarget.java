package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * What a command that sends waits for.
 *
 * @param members that must have the file: 0 for none, {@value #ALL} for all
 */
public record WaitTarget(int members) {
    private static final int ALL = Integer.MAX_VALUE;
    public static final WaitTarget FOR_ALL = new WaitTarget(ALL);
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");

    boolean isAll() {
        return members == ALL;
    }

    boolean isNone() {
        return members == 0;
    }

    /** Whether so many have it, and have done what their hook has to do, that nothing more is waited for. */
    boolean isReached(SendReport report) {
        return report.done() || report.succeeded() >= members;
    }

    /** Reads {@code all}, {@code none} or a number of members. */
    static final class Converter implements ITypeConverter<WaitTarget> {
        @Override
        public WaitTarget convert(String text) {
            if (text.equals("all")) {
                return FOR_ALL;
            }
            if (text.equals("none")) {
                return new WaitTarget(0);
            }
            if (!NUMBER.matcher(text).matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not 'all', 'none' or a positive number of members");
            }
            return new WaitTarget(Integer.parseInt(text));
        }
    }
}
