package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.TreeProtocol;

/**
 * Detects that chunks may be waiting unread in this node's sockets. The event loop polls the sockets once before each
 * {@linkplain TransferCore#batch batch of inputs}. After a slow batch, for example on a machine that is short of CPU
 * time, a peer therefore appears silent although its chunks have arrived.
 */
final class ReadBacklog {
    /** A batch that takes at least this long is slow. Silence is also excused for this long after such a batch. */
    private static final long SLOW_BATCH_NANOS = 50_000_000;

    /**
     * Two slow batches within this time show a lasting shortage of CPU time, and excuse silence for as long. The loop is
     * then also slow between batches, while it decrypts the input of other links, and another upstream would not help.
     */
    private static final long SHORTAGE_NANOS = 2_000_000_000;

    private long batchBeganNanos = TreeProtocol.NEVER;
    private long slowBatchEndedNanos = Long.MIN_VALUE;
    private long silenceExcusedUntilNanos = Long.MIN_VALUE;

    void recordBatchInput(long nowNanos) {
        batchBeganNanos = Math.min(batchBeganNanos, nowNanos);
    }

    /** Ends the current batch, if there is one. */
    void batchEnded(long nowNanos) {
        if (batchBeganNanos <= nowNanos - SLOW_BATCH_NANOS) {
            boolean isShortage = slowBatchEndedNanos >= nowNanos - SHORTAGE_NANOS;
            silenceExcusedUntilNanos = nowNanos + (isShortage ? SHORTAGE_NANOS : SLOW_BATCH_NANOS);
            slowBatchEndedNanos = nowNanos;
        }
        batchBeganNanos = TreeProtocol.NEVER;
    }

    /**
     * Returns the time until which silence is no evidence against a peer; {@link Long#MIN_VALUE} before any slow batch.
     */
    long silenceExcusedUntilNanos() {
        return silenceExcusedUntilNanos;
    }
}
