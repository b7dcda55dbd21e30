package dev.banyan.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** How much is logged to stderr; the names are those of {@code --log-level}. */
public enum LogLevel {
    /** Nothing at all. */
    off(Level.OFF),
    /** What fails. */
    error(Level.ERROR),
    /** What may need somebody's attention. */
    warn(Level.WARN),
    /** What happens, by the event. */
    info(Level.INFO),
    /** Why it happens; commands that fail show their stack trace. */
    debug(Level.DEBUG),
    /** Everything. */
    trace(Level.TRACE);

    /** Whether a command of this process has set a level. Until then it is warn, by logback.xml. */
    private static volatile boolean set;

    @SuppressWarnings("ImmutableEnumChecker") // it is immutable, only not marked as such
    private final Level level;

    LogLevel(Level level) {
        this.level = level;
    }

    /** Makes this the level of all loggers of the process that have none of their own. */
    public void apply() {
        if (this == warn && !set) {
            return; // a short command has nothing to log, and the library takes longer to load than it runs
        }
        set = true;
        ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).setLevel(level);
    }

    /** The level of that name; empty if there is none. */
    public static Optional<LogLevel> named(String name) {
        return Arrays.stream(values())
                .filter(level -> level.name().equals(name))
                .findFirst();
    }

    /** For the life of a node: what happens at it is told, and of Pekko only what needs attention, unless somebody looks for causes. */
    public void applyToNode() {
        set = true;
        apply();
        applyAtMost("org.apache.pekko", warn);
        // Each connection that a node elsewhere does not take; whom it concerns is told by membership and journal.
        applyAtMost("org.apache.pekko.remote.artery", error);
        // A port in use is told in one line by whoever wanted it.
        applyAtMost("org.apache.pekko.io.TcpListener", off);
    }

    private void applyAtMost(String logger, LogLevel most) {
        Level quieter = most.level.isGreaterOrEqual(level) ? most.level : level;
        ((Logger) LoggerFactory.getLogger(logger)).setLevel(showsStackTraces() ? null : quieter);
    }

    /**
     * Of loggers below this name only errors are shown where warnings are shown by now: for commands that provoke what a library
     * warns about. Whoever asks for more than warnings sees all.
     */
    public static void expectWarningsOf(String logger) {
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        @Nullable Level shown = Level.WARN.equals(root.getLevel()) ? Level.ERROR : null;
        ((Logger) LoggerFactory.getLogger(logger)).setLevel(shown);
    }

    public boolean showsStackTraces() {
        return Level.DEBUG.isGreaterOrEqual(level);
    }
}
