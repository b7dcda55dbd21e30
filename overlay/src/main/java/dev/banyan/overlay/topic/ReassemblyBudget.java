package dev.banyan.overlay.topic;

/** Limits the memory that a subscription uses to reassemble fragmented messages of all its streams. Not thread-safe. */
final class ReassemblyBudget {
    private long limitBytes;
    private long heldBytes;

    ReassemblyBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    void removeLimit() {
        limitBytes = Long.MAX_VALUE;
    }

    boolean tryReserve(long bytes) {
        if (heldBytes + bytes > limitBytes) {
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
