package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
import io.netty.buffer.ByteBuf;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of one stream into messages. A message that is contained in one buffer is not copied. A fragmented
 * one is reassembled in memory that grows with the bytes received, so a false length in a header cannot cause a large
 * allocation. Not thread-safe.
 */
final class MessageReader {
    enum Found {
        /** The input has no further complete message. */
        NOTHING,
        MESSAGE,
        /** A fragmented message was dropped, because it exceeded the limit of {@link ReassemblyBudget}. */
        LOST
    }

    private enum BodyHandling {
        KEEP,
        SKIP,
        /** The message exceeds the budget; it is skipped and reported as {@link Found#LOST}. */
        LOSE
    }

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] NO_BYTES = {};
    private static final ByteBuffer EMPTY = ByteBuffer.wrap(NO_BYTES);
    private static final int INITIAL_BODY_BYTES = 4096;

    private final ReassemblyBudget budget;
    private final byte[] partialHeader = new byte[MessageFormat.HEADER_BYTES];
    private int partialHeaderBytes;

    /** The current input; null once it is consumed. */
    private @Nullable ByteBuf inputBuffer;

    private byte[] input = NO_BYTES;
    private ByteBuffer inputView = EMPTY;
    private int inputStart;
    private int inputEnd;
    private int position;

    private boolean inBody;
    private BodyHandling handling = BodyHandling.KEEP;
    /** The first field of the message header: the body's length and a flag; see {@link MessageFormat}. */
    private int lengthWord;

    private int bodyBytes;
    private int bodyBytesRead;
    private byte[] reassemblyBuffer = NO_BYTES;

    private long number;
    private long wantedFrom;
    private long micros;
    private ByteBuffer bodyView = EMPTY;

    MessageReader(ReassemblyBudget budget) {
        this.budget = budget;
    }

    /**
     * Discards any partial message, and expects the next input to start after message {@code number}. Messages below
     * {@code wantedFrom} are skipped.
     */
    void restartAfter(long number, long wantedFrom) {
        this.number = number;
        this.wantedFrom = wantedFrom;
        releaseReassemblyBuffer();
        releaseInput();
        partialHeaderBytes = 0;
        inBody = false;
    }

    /** Drops the reassembly buffer, and returns its memory to the budget. */
    void releaseReassemblyBuffer() {
        budget.release(reassemblyBuffer.length);
        reassemblyBuffer = NO_BYTES;
    }

    /**
     * Sets the next input. Call only after {@link #next} has returned {@link Found#NOTHING}.
     *
     * @param bytes a heap buffer, of which the reader takes ownership
     */
    void setInput(ByteBuf bytes) {
        if (position < inputEnd) {
            throw new IllegalStateException((inputEnd - position) + " bytes have not been read yet");
        }
        releaseInput();
        inputBuffer = bytes;
        input = bytes.array();
        inputView = ByteBuffer.wrap(input);
        inputStart = bytes.arrayOffset() + bytes.readerIndex();
        inputEnd = inputStart + bytes.readableBytes();
        position = inputStart;
    }

    /** Releases the current input, including its unread bytes. */
    void releaseInput() {
        if (inputBuffer != null) {
            inputBuffer.release();
            inputBuffer = null;
            input = NO_BYTES;
            inputView = EMPTY;
        }
        inputEnd = position;
    }

    /** The number of bytes that have been read from the current input. */
    int consumedBytes() {
        return position - inputStart;
    }

    /** Number of the last message that was found, skipped or lost. */
    long number() {
        return number;
    }

    /** The highest message number that has been read, or is to be skipped because it is below {@code wantedFrom}. */
    long lastReadOrSkipped() {
        return Math.max(number, wantedFrom - 1);
    }

    /** The publication time of the current message, in microseconds since 1970. */
    long micros() {
        return micros;
    }

    /** Whether the current message's body begins with named headers, as distinct from the fixed header before it. */
    boolean hasHeaders() {
        return MessageFormat.hasHeaders(lengthWord);
    }

    /** The body of the current message; valid until the next call of {@link #next}. */
    ByteBuffer body() {
        return bodyView;
    }

    /** Reads the next message from the input. Throws if the stream is malformed. */
    Found next() throws BadMessageException {
        if (inputBuffer == null) {
            return Found.NOTHING;
        }
        while (inBody || readHeader()) {
            boolean isComplete = handling == BodyHandling.KEEP ? readBody() : skipBody();
            if (!isComplete) {
                releaseInput();
                return Found.NOTHING;
            }
            inBody = false;
            number++;
            if (handling != BodyHandling.SKIP) {
                return handling == BodyHandling.KEEP ? Found.MESSAGE : Found.LOST;
            }
        }
        releaseInput();
        return Found.NOTHING;
    }

    private boolean readHeader() throws BadMessageException {
        int remaining = inputEnd - position;
        if (partialHeaderBytes == 0 && remaining >= MessageFormat.HEADER_BYTES) {
            beginBody(input, position);
            position += MessageFormat.HEADER_BYTES;
            return true;
        }
        int count = Math.min(remaining, MessageFormat.HEADER_BYTES - partialHeaderBytes);
        System.arraycopy(input, position, partialHeader, partialHeaderBytes, count);
        position += count;
        partialHeaderBytes += count;
        if (partialHeaderBytes < MessageFormat.HEADER_BYTES) {
            return false;
        }
        partialHeaderBytes = 0;
        beginBody(partialHeader, 0);
        return true;
    }

    private void beginBody(byte[] header, int at) throws BadMessageException {
        lengthWord = (int) INT.get(header, at);
        micros = (long) LONG.get(header, at + Integer.BYTES);
        bodyBytes = MessageFormat.bodyBytes(lengthWord);
        if (bodyBytes > MessageFormat.BODY_BYTES_MAX) {
            throw new BadMessageException("the message body has " + bodyBytes + " bytes; at most "
                    + MessageFormat.BODY_BYTES_MAX + " are allowed");
        }
        inBody = true;
        bodyBytesRead = 0;
        handling = number + 1 < wantedFrom ? BodyHandling.SKIP : BodyHandling.KEEP;
    }

    /** Reads as much of the body as the input has, and returns whether the body is complete. */
    private boolean readBody() {
        int remaining = inputEnd - position;
        if (bodyBytesRead == 0 && remaining >= bodyBytes) {
            // The codec that decoded the previous message may have changed the view's byte order, position or limit.
            bodyView = inputView
                    .clear()
                    .order(ByteOrder.BIG_ENDIAN)
                    .position(position)
                    .limit(position + bodyBytes);
            position += bodyBytes;
            return true;
        }
        int count = Math.min(remaining, bodyBytes - bodyBytesRead);
        if (!ensureCapacity(bodyBytesRead + count)) {
            releaseReassemblyBuffer();
            handling = BodyHandling.LOSE;
            return skipBody();
        }
        System.arraycopy(input, position, reassemblyBuffer, bodyBytesRead, count);
        position += count;
        bodyBytesRead += count;
        if (bodyBytesRead < bodyBytes) {
            return false;
        }
        bodyView = ByteBuffer.wrap(reassemblyBuffer, 0, bodyBytes);
        releaseReassemblyBuffer();
        return true;
    }

    private boolean ensureCapacity(int bytes) {
        if (bytes <= reassemblyBuffer.length) {
            return true;
        }
        int capacity =
                (int) Math.min(bodyBytes, Math.max(INITIAL_BODY_BYTES, Math.max(bytes, 2L * reassemblyBuffer.length)));
        if (!budget.tryReserve(capacity - reassemblyBuffer.length, bodyBytes)) {
            return false;
        }
        reassemblyBuffer = Arrays.copyOf(reassemblyBuffer, capacity);
        return true;
    }

    /** Returns whether the whole body has been skipped. */
    private boolean skipBody() {
        int count = Math.min(inputEnd - position, bodyBytes - bodyBytesRead);
        position += count;
        bodyBytesRead += count;
        return bodyBytesRead == bodyBytes;
    }
}
