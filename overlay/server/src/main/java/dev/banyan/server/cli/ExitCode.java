package dev.banyan.server.cli;

import java.util.Map;

/** The exit codes of commands. */
public final class ExitCode {
    public static final int OK = 0;

    public static final int FAILED = 1;

    /** The arguments or the configuration are invalid. */
    public static final int USAGE = 2;

    private static final int SIGNAL_BASE = 128;
    private static final Map<String, Integer> SIGNALS = Map.of("SIGHUP", 1, "SIGINT", 2, "SIGTERM", 15);

    private ExitCode() {}

    /** Returns the exit code of a command that was interrupted by the signal with this number. */
    public static int ofSignal(int number) {
        return SIGNAL_BASE + number;
    }

    /** Like {@link #ofSignal(int)}, for the name {@code SIGHUP}, {@code SIGINT} or {@code SIGTERM}; otherwise 128. */
    public static int ofSignal(String name) {
        return ofSignal(SIGNALS.getOrDefault(name, 0));
    }
}
