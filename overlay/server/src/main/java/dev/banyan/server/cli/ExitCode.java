package dev.banyan.server.cli;

import java.util.Map;

/** How a command ends, as the shell sees it. */
public final class ExitCode {
    /** The command did what it was asked. */
    public static final int OK = 0;

    /** The command could not do what it was asked. */
    public static final int FAILED = 1;

    /** The arguments, or the configuration they name, make no sense. */
    public static final int USAGE = 2;

    private static final int SIGNAL = 128;
    private static final Map<String, Integer> SIGNALS = Map.of("SIGHUP", 1, "SIGINT", 2, "SIGTERM", 15);

    private ExitCode() {}

    /**
     * The command was ended by a signal before it was done.
     *
     * @param number of the signal, as in 15
     */
    public static int ofSignal(int number) {
        return SIGNAL + number;
    }

    /** The same for its name, as in {@code SIGTERM}; one of {@link Signals#redirect}. */
    public static int ofSignal(String name) {
        return ofSignal(SIGNALS.getOrDefault(name, 0));
    }
}
