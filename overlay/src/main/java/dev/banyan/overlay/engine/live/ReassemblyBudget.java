package dev.banyan.overlay.engine.live;

/** Limits the memory in which one or more subscriptions reassemble the fragmented messages of all their streams. Thread-safe. */
public final class ReassemblyBudget {
    private final long messageBytesMax;
    private final long limitBytes;
    private long heldBytes;

    /** @param messageBytesMax the longest single message */
    public ReassemblyBudget(long limitBytes, long messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
        this.limitBytes = limitBytes;
    }

    /** Reserves more memory for a message whose whole body has {@code messageBytes}. */
    public synchronized boolean tryReserve(long bytes, long messageBytes) {
        if (messageBytes > messageBytesMax || heldBytes + bytes > limitBytes) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    public synchronized void release(long bytes) {
        heldBytes -= bytes;
    }

    public synchronized long heldBytes() {
        return heldBytes;
    }
}
