package dev.banyan.server.cli;

import java.time.Duration;

/** Displays the progress of a task. Not thread-safe. */
@FunctionalInterface
public interface Progress extends AutoCloseable {
    /** Reports the completed amount, which must not decrease. */
    void advanceTo(long amount);

    /** States how long the task had run before this display began. The displayed rate includes that time. */
    default void setPriorElapsed(Duration elapsed) {}

    /** Corrects the total. */
    default void setTotal(long amount) {}

    /** Replaces the short text next to the progress. */
    default void setRemark(String text) {}

    @Override
    default void close() {}
}
