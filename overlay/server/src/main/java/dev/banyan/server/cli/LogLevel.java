package dev.banyan.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The values of {@code --log-level}. Logs go to stderr. */
public enum LogLevel {
    off(Level.OFF),
    error(Level.ERROR),
    /** Conditions that may need attention. */
    warn(Level.WARN),
    /** Significant events. */
    info(Level.INFO),
    /** Details and causes. Commands that fail show their stack trace. */
    debug(Level.DEBUG),
    trace(Level.TRACE);

    /** Whether a level has been set in this process. Until then, the level is {@code warn}, the default of {@link LogSetup}. */
    private static volatile boolean isLevelSet;

    @SuppressWarnings("ImmutableEnumChecker") // Level is immutable, but not annotated
    private final Level level;

    LogLevel(Level level) {
        this.level = level;
    }

    /** Sets the level of the root logger. */
    public void apply() {
        if (this == warn && !isLevelSet) {
            return; // already the default; initialising Logback takes longer than a short command runs
        }
        isLevelSet = true;
        ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).setLevel(level);
    }

    public static Optional<LogLevel> named(String name) {
        return Arrays.stream(values())
                .filter(level -> level.name().equals(name))
                .findFirst();
    }

    /** Applies this level in a process that runs a node. Pekko logs at most warnings and errors unless the level is debug or trace. */
    public void applyToNode() {
        isLevelSet = true;
        apply();
        limitVerbosity("org.apache.pekko", warn);
        // Pekko's transport warns of every refused connection. The membership and event logs already name the peer.
        limitVerbosity("org.apache.pekko.remote.artery", error);
        // Late heartbeats need no action. A node that lacks CPU time reports its own pauses, and an unreachable node
        // still causes a warning.
        limitVerbosity("org.apache.pekko.remote.PhiAccrualFailureDetector", error);
        limitVerbosity("org.apache.pekko.cluster.ClusterHeartbeat", error);
        // The caller that binds a port reports a conflict itself.
        limitVerbosity("org.apache.pekko.io.TcpListener", off);
    }

    /** Gives a logger the quieter of this level and {@code limit}. At debug and trace, the limit is ignored. */
    private void limitVerbosity(String logger, LogLevel limit) {
        Level quieter = limit.level.isGreaterOrEqual(level) ? limit.level : level;
        ((Logger) LoggerFactory.getLogger(logger)).setLevel(showsStackTraces() ? null : quieter);
    }

    /**
     * Suppresses the warnings of a logger and its descendants, for commands that provoke them. Has no effect unless the
     * level is warn.
     */
    public static void suppressWarningsOf(String logger) {
        Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        @Nullable Level levelOverride = Level.WARN.equals(root.getLevel()) ? Level.ERROR : null;
        ((Logger) LoggerFactory.getLogger(logger)).setLevel(levelOverride);
    }

    public boolean showsStackTraces() {
        return Level.DEBUG.isGreaterOrEqual(level);
    }
}
