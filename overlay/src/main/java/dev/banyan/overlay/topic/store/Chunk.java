package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.MessageFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Consecutive whole messages of one stream, in the {@link MessageFormat}.
 *
 * @param first the number of the first message
 * @param last the number of the last message
 * @param micros the latest publication time of these messages, in microseconds since 1970
 * @param storedMillis when a store first received the chunk, from which its expiry is computed; 0 if not yet stored
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
record Chunk(long first, long last, long micros, long storedMillis, byte[] bytes) {
    /** Whether the bytes consist of whole messages, exactly as many as {@code first} and {@code last} imply. */
    boolean isWellFormed() {
        if (bytes == null) {
            return false;
        }
        ByteBuffer view = ByteBuffer.wrap(bytes);
        long count = 0;
        for (int at = 0; at < bytes.length; at = nextOffset(view, at)) {
            int room = bytes.length - at - MessageFormat.HEADER_BYTES;
            if (room < 0 || MessageFormat.bodyBytes(view.getInt(at)) > room) {
                return false;
            }
            count++;
        }
        return first >= 1 && last >= first && count == last - first + 1;
    }

    /** The bytes that count against the size limit of a store. */
    long accountedBytes() {
        return (long) bytes.length + MessageDatabase.CHUNK_OVERHEAD_BYTES;
    }

    /** Returns the messages numbered {@code from} to {@code to}, inclusive. That range must overlap this chunk. */
    Chunk slice(long from, long to) {
        if (from <= first && to >= last) {
            return this;
        }
        long begin = Math.max(from, first);
        long end = Math.min(to, last);
        ByteBuffer view = ByteBuffer.wrap(bytes);
        int start = 0;
        for (long number = first; number < begin; number++) {
            start = nextOffset(view, start);
        }
        int at = start;
        long latest = Long.MIN_VALUE;
        for (long number = begin; number <= end; number++) {
            latest = Math.max(latest, view.getLong(at + Integer.BYTES));
            at = nextOffset(view, at);
        }
        return new Chunk(begin, end, latest, storedMillis, Arrays.copyOfRange(bytes, start, at));
    }

    /** Returns the number of the first message that was published at or after a time; {@code last + 1} if there is none. */
    long firstSince(long sinceMicros) {
        ByteBuffer view = ByteBuffer.wrap(bytes);
        long number = first;
        for (int at = 0; number <= last && view.getLong(at + Integer.BYTES) < sinceMicros; at = nextOffset(view, at)) {
            number++;
        }
        return number;
    }

    private static int nextOffset(ByteBuffer view, int at) {
        return at + MessageFormat.HEADER_BYTES + MessageFormat.bodyBytes(view.getInt(at));
    }
}
