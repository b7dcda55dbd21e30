package dev.banyan.bench.options;

import java.util.List;
import picocli.CommandLine;

/** Creates options for tests from a command line. */
public final class Parsed {
    private Parsed() {}

    /** Parses arguments that are separated by spaces. */
    public static <O> O options(Class<O> type, String arguments) {
        return options(type, arguments.isEmpty() ? List.of() : List.of(arguments.split(" ", -1)));
    }

    public static <O> O options(Class<O> type, List<String> arguments) {
        RecordOptions<O> options = new RecordOptions<>(type);
        new CommandLine(options.mixin())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(arguments.toArray(String[]::new));
        return options.parsed();
    }
}
