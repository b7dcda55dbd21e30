package dev.banyan.overlay.state.core;

import dev.banyan.tree.protocol.TreeProtocol;

/** Entries for which this member had no room. Its neighbours still have them: once there is room again, it is time to compare with them. */
final class Refusals {
    /** An owner whose value grows and shrinks all the time makes room and takes it again. */
    private static final long COMPARE_EVERY_NANOS = 10_000_000_000L;

    private static final int NONE = Integer.MAX_VALUE;

    /** Of the shortest one since the last comparison. */
    private int leastBytes = NONE;

    private long nextNanos;

    void add(Entry entry) {
        leastBytes = Math.min(leastBytes, entry.bytes());
    }

    /**
     * Checks whether memory has become free for rejected entries.
     *
     * @return whether to compare now; asked once for that
     */
    boolean takeRoomAgain(long nowNanos, long freeBytes) {
        if (nextWakeNanos(freeBytes) > nowNanos) {
            return false;
        }
        leastBytes = NONE;
        nextNanos = nowNanos + COMPARE_EVERY_NANOS;
        return true;
    }

    long nextWakeNanos(long freeBytes) {
        return leastBytes <= freeBytes ? nextNanos : TreeProtocol.NEVER;
    }
}
