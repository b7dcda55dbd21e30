package dev.banyan.overlay.topic;

/** What a subscription holds of messages that have come in part, over all its streams. Not thread-safe. */
final class PartialMessages {
    private long limitBytes;
    private long heldBytes;

    PartialMessages(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    void removeLimit() {
        limitBytes = Long.MAX_VALUE;
    }

    /** Takes room; false: there is not that much. */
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
