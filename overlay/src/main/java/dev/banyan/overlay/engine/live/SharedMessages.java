package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Delivers each large message to a subscription in one piece, in an array that all such subscriptions share. The message is
 * thus reassembled once, however many subscribers it has. Use it only on the group's event loop.
 */
public final class SharedMessages {
    private static final int SHARED_BYTES_MIN = 8 << 10;

    /** The array of a message, which lives only as long as a subscriber has it. */
    static final class Assembly extends WeakReference<byte[]> {
        private int filledBytes;

        /** Charged to the budget until the message is complete, or no subscription reads it any more. */
        private int chargedBytes;

        private int readerCount;

        private Assembly(byte[] array, int filledBytes) {
            super(array);
            this.filledBytes = filledBytes;
        }
    }

    /** A large message, or the length word of a message, that is withheld until it is complete. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(long start, byte[] array, Assembly assembly) {
        long end() {
            return start + array.length;
        }
    }

    private static final class Reading {
        @Nullable
        Part part;

        /** The bytes below this offset belong to messages that are not shared. */
        long copyUntil;

        long offset;
    }

    private final SubscriberListener listener;
    private final ReassemblyBudget budget;
    private final Map<StreamId, Reading> readings = new HashMap<>();
    private long receivedBytes;
    private long passedBytes;

    /** @param budget for the incomplete shared messages; one that does not fit is passed on in fragments */
    SharedMessages(SubscriberListener listener, ReassemblyBudget budget) {
        this.listener = listener;
        this.budget = budget;
    }

    /** Whether the owner of a delivered buffer may keep its array instead of a copy. It must not modify the array. */
    public static boolean canKeepArray(ByteBuf bytes) {
        return bytes instanceof UnpooledHeapByteBuf && bytes.refCnt() == 1 && bytes.readableBytes() == bytes.capacity();
    }

    /** Drops the incomplete message of a stream. Its next bytes must begin a message. */
    void restart(StreamId stream) {
        Reading reading = readings.remove(stream);
        if (reading != null && reading.part != null) {
            leave(reading.part);
        }
    }

    /** Drops the incomplete messages of all streams. */
    void close() {
        List.copyOf(readings.keySet()).forEach(this::restart);
    }

    private void leave(Part part) {
        Assembly assembly = part.assembly;
        boolean isComplete = assembly.filledBytes == part.array.length;
        if (assembly.chargedBytes > 0 && (isComplete || --assembly.readerCount == 0)) {
            budget.release(assembly.chargedBytes);
            assembly.chargedBytes = 0;
            if (!isComplete) {
                assembly.clear();
            }
        }
    }

    /** Returns the credit for the core: the listener's, plus the withheld bytes. While any is left, it also covers the begun messages. */
    long credit(long grantedBytes) {
        long credit = grantedBytes + receivedBytes - passedBytes;
        for (Reading reading : readings.values()) {
            credit += reading.part == null || passedBytes >= grantedBytes ? 0 : reading.part.end() - reading.offset;
        }
        return credit;
    }

    /** Processes the next bytes of a stream, and returns whether some are withheld, so that the credit must be raised. */
    boolean deliver(StreamId stream, LiveLogs logs, long from, int bytes) {
        StreamLog log = logs.bytes(stream);
        receivedBytes += bytes;
        Reading reading = readings.computeIfAbsent(stream, _ -> new Reading());
        long end = from + bytes;
        for (reading.offset = from; reading.offset < end; ) {
            if (reading.part == null && reading.offset >= reading.copyUntil) {
                beginMessages(reading, log, end);
            }
            Part part = reading.part;
            long at = reading.offset;
            reading.offset = Math.min(end, part == null ? reading.copyUntil : part.end());
            if (part == null) {
                pass(stream, logs.copy(stream, at, (int) (reading.offset - at)));
            } else {
                fill(stream, log, reading, part);
            }
        }
        return reading.part != null;
    }

    /** Finds the end of the unshared messages at a boundary. If there are none, begins to read a length word. */
    private void beginMessages(Reading reading, StreamLog log, long end) {
        long next = reading.offset;
        while (next + Integer.BYTES <= end && !isShared(log.intAt(next))) {
            next += length(log.intAt(next));
        }
        reading.copyUntil = next;
        if (next == reading.offset) {
            byte[] word = new byte[Integer.BYTES];
            reading.part = new Part(next, word, new Assembly(word, 0));
        }
    }

    private void fill(StreamId stream, StreamLog log, Reading reading, Part part) {
        int filled = part.assembly.filledBytes;
        int missing = (int) (reading.offset - part.start) - filled;
        if (missing > 0) {
            log.copy(
                    part.start + filled,
                    missing,
                    Unpooled.wrappedBuffer(part.array).setIndex(filled, filled));
            part.assembly.filledBytes += missing;
        }
        if (reading.offset == part.end()) {
            int word = ByteBuffer.wrap(part.array).getInt();
            leave(part);
            reading.part = part.array.length == Integer.BYTES && isShared(word)
                    ? sharedPart(log.assemblies(), part.start, word)
                    : null;
            if (reading.part == null) {
                reading.copyUntil = part.start + length(word);
                pass(stream, Unpooled.wrappedBuffer(part.array));
            }
        }
    }

    /** Joins or begins the assembly of a message. Returns null if the budget has no room for it. */
    private @Nullable Part sharedPart(SortedMap<Long, Assembly> assemblies, long start, int word) {
        Assembly assembly = assemblies.get(start);
        byte[] array = assembly == null ? null : assembly.get();
        if (assembly == null || array == null) {
            if (!budget.tryReserve(length(word), MessageFormat.bodyBytes(word))) {
                return null;
            }
            array = ByteBuffer.allocate((int) length(word)).putInt(word).array();
            assembly = new Assembly(array, Integer.BYTES);
            assembly.chargedBytes = array.length;
            assemblies.put(start, assembly);
        }
        assembly.readerCount++;
        return new Part(start, array, assembly);
    }

    private static boolean isShared(int lengthWord) {
        return length(lengthWord) >= SHARED_BYTES_MIN
                && MessageFormat.bodyBytes(lengthWord) <= MessageFormat.BODY_BYTES_MAX;
    }

    private static long length(int lengthWord) {
        return (long) MessageFormat.HEADER_BYTES + MessageFormat.bodyBytes(lengthWord);
    }

    private void pass(StreamId stream, ByteBuf bytes) {
        passedBytes += bytes.readableBytes();
        listener.delivered(stream, bytes);
    }
}
