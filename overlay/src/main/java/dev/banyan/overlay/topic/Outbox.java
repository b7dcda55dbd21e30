package dev.banyan.overlay.topic;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a publisher's messages until they are in the stream's log. As in Nagle's algorithm, a single message is sent
 * at once, and those that arrive while a batch is in flight (taken, but not yet in the log) form the next batch. If the
 * log is also slow to accept batches, the outbox <em>gathers</em>: it delays the next batch briefly, because waking a
 * node and its subtree costs more than handling the messages. Not thread-safe.
 */
final class Outbox {

    /**
     * If the log takes longer than this to accept a batch, the CPUs are busy, and gathering saves more time in wake-ups
     * than its delay costs. Accepting takes 15 to 70 us with idle CPUs, and 110 to 500 us with busy ones.
     */
    private static final long BUSY_THRESHOLD_NANOS = 100_000;
    /** The smoothing divisor of {@link #averageWriteNanos}: roughly the number of batches that it covers. */
    private static final int AVERAGED_BATCHES = 8;

    private final int limitBytes;
    private final int batchBytes;
    private @Nullable ByteBuf batch;
    private int batchMessages;
    private boolean lastBatchHadSeveral;
    /** Whether the batch is delayed even if no batch is in flight. */
    private boolean gathering;

    private long lastNumber;
    private long endOffset;
    private long takenOffset;
    private long writtenOffset;
    /** The exponential moving average of the time that the log takes to accept a batch. */
    private long averageWriteNanos;
    /** The end offset of the batch that is being timed, and the time at which it was taken. */
    private long timedEndOffset;

    private long timedSinceNanos;

    /**
     * @param limitBytes the capacity, which a single longer message may exceed
     * @param batchBytes the maximum size of a batch of several messages
     */
    Outbox(int limitBytes, int batchBytes) {
        this.limitBytes = limitBytes;
        this.batchBytes = batchBytes;
    }

    /** Number of the last message; 0 before the first. */
    long number() {
        return lastNumber;
    }

    /** The stream offset after the last message. */
    long end() {
        return endOffset;
    }

    long bufferedBytes() {
        return endOffset - writtenOffset;
    }

    /** Whether all messages are in the log. */
    boolean isWritten() {
        return writtenOffset >= endOffset;
    }

    boolean hasRoomFor(int messageBytes) {
        return bufferedBytes() == 0 || bufferedBytes() + messageBytes <= limitBytes;
    }

    /** Whether at least half of the capacity is free. Callers that wait for room are woken only then. */
    boolean isHalfEmpty() {
        return bufferedBytes() <= limitBytes / 2;
    }

    boolean needsNewBatch(int messageBytes) {
        return batch != null && batch.readableBytes() + messageBytes > batchBytes;
    }

    void add(OutgoingMessage message, long publishedAtMicros) {
        ByteBuf into = batch;
        if (into == null) {
            // A message that is sent at once needs no room for further messages.
            int capacity = hasNoBatchInFlight() ? message.bytes() : Math.max(batchBytes, message.bytes());
            into = BufferPools.forMessage(capacity).directBuffer(capacity);
            batch = into;
        }
        message.write(into, publishedAtMicros);
        batchMessages++;
        lastNumber++;
        endOffset += message.bytes();
    }

    private boolean hasNoBatchInFlight() {
        return writtenOffset >= takenOffset;
    }

    /**
     * Takes the batch if it is full, or if no batch is in flight. While gathering, a partial batch also requires that
     * the outbox is over half full.
     */
    Optional<ByteBuf> takeIfDue() {
        boolean mayWait = gathering && isHalfEmpty();
        boolean due = batch != null && ((hasNoBatchInFlight() && !mayWait) || batch.readableBytes() >= batchBytes);
        return due ? take() : Optional.empty();
    }

    /**
     * Starts gathering if the last batch had several messages, none is in flight, and the CPUs are busy. If it returns
     * true, the caller must call {@link #endGathering} later.
     */
    boolean tryBeginGathering() {
        boolean begins =
                lastBatchHadSeveral && hasNoBatchInFlight() && !gathering && averageWriteNanos > BUSY_THRESHOLD_NANOS;
        gathering |= begins;
        return begins;
    }

    void endGathering() {
        gathering = false;
    }

    /** Takes the batch, whether or not it is due. */
    Optional<ByteBuf> take() {
        ByteBuf taken = batch;
        if (taken != null) {
            lastBatchHadSeveral = batchMessages > 1;
        }
        batch = null;
        batchMessages = 0;
        takenOffset = endOffset;
        return Optional.ofNullable(taken);
    }

    /** Starts timing the batch that was taken last, unless another is being timed. */
    void startTiming(long nowNanos) {
        if (timedEndOffset <= writtenOffset) {
            timedEndOffset = takenOffset;
            timedSinceNanos = nowNanos;
        }
    }

    /** Records that the log has all bytes below an offset. */
    void recordWritten(long offset, long nowNanos) {
        if (writtenOffset < timedEndOffset && offset >= timedEndOffset) {
            averageWriteNanos += (nowNanos - timedSinceNanos - averageWriteNanos) / AVERAGED_BATCHES;
        }
        writtenOffset = Math.max(writtenOffset, offset);
    }

    /** Discards the messages that are not in the log. */
    void clear() {
        take().ifPresent(ByteBuf::release);
        writtenOffset = endOffset;
    }
}
