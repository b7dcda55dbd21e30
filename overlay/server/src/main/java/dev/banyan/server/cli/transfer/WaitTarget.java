package dev.banyan.server.cli.transfer;

import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.WaitArguments;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * The value of {@code --wait}: how many recipients of a transfer a command waits for.
 *
 * @param members the number of recipients that must succeed: 0 for none, {@value #ALL} for all
 */
public record WaitTarget(int members) {
    private static final int ALL = Integer.MAX_VALUE;
    public static final WaitTarget FOR_ALL = new WaitTarget(ALL);
    public static final WaitTarget NONE = new WaitTarget(0);
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");

    /** Returns {@link #NONE} with {@code --detach}, otherwise this target. Throws if {@code --wait} is given with {@code --detach}. */
    WaitTarget unlessDetached(WaitArguments waitArguments, CommandSpec spec) {
        if (!waitArguments.detaches()) {
            return this;
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--wait")) {
            throw new UsageException("--detach cannot be combined with --wait");
        }
        return NONE;
    }

    boolean isAll() {
        return members == ALL;
    }

    boolean isNone() {
        return members == 0;
    }

    /** Returns whether the transfer is over, or enough recipients have the file and their hooks, if any, succeeded. */
    boolean isReached(SendReport report) {
        return report.done() || report.succeededCount() >= members;
    }

    /** Reads {@code all} or a number of members. */
    static final class Converter implements ITypeConverter<WaitTarget> {
        @Override
        public WaitTarget convert(String text) {
            if (text.equals("all")) {
                return FOR_ALL;
            }
            if (!NUMBER.matcher(text).matches()) {
                throw new TypeConversionException(
                        "'" + text + "' is not 'all' or a positive number of members; to return at once, use --detach");
            }
            return new WaitTarget(Integer.parseInt(text));
        }
    }
}
