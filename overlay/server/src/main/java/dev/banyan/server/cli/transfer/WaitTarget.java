package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --wait}.
 *
 * @param members the number of recipients that must succeed: 0 for none, {@value #ALL} for all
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

    /** Returns whether the transfer is over, or enough recipients have verified the file and run their hooks. */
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
