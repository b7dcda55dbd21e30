package dev.banyan.overlay.topic;

import dev.banyan.overlay.base.BufferPools;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a publisher has said and the log does not have yet. Messages that come while others are on their way to the log are gathered, so
 * that a single one leaves at once and many go together. Once they do, and the log is slow to take them, those that follow are gathered for
 * a while, too: whatever wakes a node costs it, and each of those below it, more than the messages. Not thread-safe.
 */
final class Outbox {

    /**
     * Where the log takes a batch later than this after it was handed over, processors are busy, and fewer wake-ups save more delay than
     * gathering costs. With free ones it takes 15 to 70 us, with busy ones 110 to 500.
     */
    private static final long BUSY_NANOS = 100_000;
    /** So many batches are looked at, about. */
    private static final int AVERAGED_BATCHES = 8;

    private final int limitBytes;
    private final int batchBytes;
    private @Nullable ByteBuf batch;
    private int batchMessages;
    /** More than one message left together last. */
    private boolean lastBatchHadSeveral;
    /** What comes is gathered, also when nothing is on its way. */
    private boolean gathering;

    private long number;
    private long end;
    private long handedOver;
    private long written;
    /** How long the log took for the last batches, on average. */
    private long averageWriteNanos;
    /** Where the batch ends that is timed, and when it was handed over. */
    private long timedEnd;

    private long timedNanos;

    /**
     * @param limitBytes most that waits, but for a single longer message
     * @param batchBytes most that is gathered
     */
    Outbox(int limitBytes, int batchBytes) {
        this.limitBytes = limitBytes;
        this.batchBytes = batchBytes;
    }

    /** Number of the last message; 0 before the first. */
    long number() {
        return number;
    }

    /** Where the last message ends in the stream. */
    long end() {
        return end;
    }

    long waitingBytes() {
        return end - written;
    }

    /** Whether all that was said is in the log. */
    boolean isWritten() {
        return written >= end;
    }

    /** Whether a message of that length may be added. */
    boolean hasRoomFor(int messageBytes) {
        return waitingBytes() == 0 || waitingBytes() + messageBytes <= limitBytes;
    }

    /** Whether it is worth while to wake who waits for room. */
    boolean isHalfEmpty() {
        return waitingBytes() <= limitBytes / 2;
    }

    /** Whether the next message has to go into a batch of its own. */
    boolean isFullFor(int messageBytes) {
        return batch != null && batch.readableBytes() + messageBytes > batchBytes;
    }

    void add(OutgoingMessage message, long micros) {
        ByteBuf into = batch;
        if (into == null) {
            // What is alone needs no room for others.
            int capacity = isIdle() ? message.bytes() : Math.max(batchBytes, message.bytes());
            into = BufferPools.forMessage(capacity).directBuffer(capacity);
            batch = into;
        }
        message.write(into, micros);
        batchMessages++;
        number++;
        end += message.bytes();
    }

    private boolean isIdle() {
        return written >= handedOver;
    }

    /** What is to go to the log now: a batch that is full, or any if nothing is on its way and none is gathered, or room is short. */
    Optional<ByteBuf> takeDue() {
        boolean mayWait = gathering && isHalfEmpty();
        boolean due = batch != null && ((isIdle() && !mayWait) || batch.readableBytes() >= batchBytes);
        return due ? take() : Optional.empty();
    }

    /**
     * Messages come so fast that they leave together, nothing is on its way, and processors are busy: gathers them until {@link #endGathering}.
     *
     * @return whether it begins to
     */
    boolean tryBeginGathering() {
        boolean begins = lastBatchHadSeveral && isIdle() && !gathering && averageWriteNanos > BUSY_NANOS;
        gathering |= begins;
        return begins;
    }

    /** The time to gather is over. */
    void endGathering() {
        gathering = false;
    }

    /** All that has not gone to the log yet. */
    Optional<ByteBuf> take() {
        ByteBuf taken = batch;
        if (taken != null) {
            lastBatchHadSeveral = batchMessages > 1;
        }
        batch = null;
        batchMessages = 0;
        handedOver = end;
        return Optional.ofNullable(taken);
    }

    /** What was taken last is on its way to the log. */
    void startTiming(long nowNanos) {
        if (timedEnd <= written) {
            timedEnd = handedOver;
            timedNanos = nowNanos;
        }
    }

    /** The log has all up to there. */
    void written(long offset, long nowNanos) {
        if (written < timedEnd && offset >= timedEnd) {
            averageWriteNanos += (nowNanos - timedNanos - averageWriteNanos) / AVERAGED_BATCHES;
        }
        written = Math.max(written, offset);
    }

    /** Forgets what has not gone to the log. */
    void clear() {
        take().ifPresent(ByteBuf::release);
        written = end;
    }
}
