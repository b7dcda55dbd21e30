package dev.banyan.overlay.topic;

/** Limits the memory that a subscription uses to reassemble fragmented messages of all its streams. Not thread-safe. */
final class ReassemblyBudget {
    private final long messageBytesMax;
    private long limitBytes;
    private long heldBytes;

    /** @param messageBytesMax the longest single message, even after {@link #removeLimit} */
    ReassemblyBudget(long limitBytes, long messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
        this.limitBytes = limitBytes;
    }

    void removeLimit() {
        limitBytes = Long.MAX_VALUE;
    }

    /** Reserves more memory for a message whose whole body has {@code messageBytes}. */
    boolean tryReserve(long bytes, long messageBytes) {
        if (messageBytes > messageBytesMax || heldBytes + bytes > limitBytes) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    void release(long bytes) {
        heldBytes -= bytes;
    }

    long heldBytes() {
        return heldBytes;
    }
}
