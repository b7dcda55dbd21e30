package dev.banyan.server.cli;

/** A command whose default log level differs from that of the other commands. */
public interface CustomLogLevels {
    /** Sets the log levels. Called before the command runs, unless {@code --log-level} was given. */
    void applyLogging();
}
