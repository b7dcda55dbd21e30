package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * The settings in {@code banyan.state}, for the tables of values that all members replicate.
 *
 * @param grace how long the values of a departed member are retained; positive
 * @param valueBytesMax the maximum size of a value that this node writes
 * @param totalBytesMax the memory limit for the values of all members
 * @param messageBytesMax the maximum size of a message on a tree link
 */
public record StateSettings(Duration grace, int valueBytesMax, long totalBytesMax, int messageBytesMax) {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    /** Reads {@code banyan.state}; errors name the full key. */
    public static StateSettings from(Section state, int messageBytesMax) {
        int valueBytesUpperBound = messageBytesMax / 2;
        return new StateSettings(
                state.positiveDuration("grace", Duration.ofMinutes(1)),
                (int) state.bytesBetween(
                        1, valueBytesUpperBound, "value-limit", Math.min(valueBytesUpperBound, 16 * KIB)),
                state.bytesBetween(MIB, Long.MAX_VALUE / 2, "memory", 64L * MIB),
                messageBytesMax);
    }
}
