package dev.banyan.overlay.engine.live;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one stream that this node holds, by offset. Use it only on the group's event loop.
 *
 * <p>A large appended chunk is <em>retained</em>, which means referenced instead of copied, if its underlying buffer is
 * nearly full and at most {@value #RETAINED_OVERHEAD_MAX} times as large as the chunk. All other chunks are copied into slabs of up to
 * 64 KiB. A log therefore usually occupies little more memory than its size, and at worst {@value #RETAINED_OVERHEAD_MAX} times as much.
 */
final class StreamLog {
    private static final int RETAINED_OVERHEAD_MAX = 4;

    /** The minimum fill of a buffer that is retained. Socket reads fill their buffers this far only at high rates. */
    private static final double RETAINED_FILL_MIN = 0.875;

    private static final int SLAB_BYTES_MIN = 1024;
    private static final int SLAB_BYTES_MAX = 65_536;
    private static final int SEGMENTS_MIN = 8;

    /**
     * The minimum size of a retained chunk. Smaller chunks are always copied, because their buffers come in many sizes,
     * and retaining them would make the buffer pool keep spare buffers of each size.
     */
    private static final int RETAINED_BYTES_MIN = 32_768;

    /** Consecutive bytes in one buffer. */
    private static final class Segment {
        final long offset;
        final ByteBuf bytes;
        final int bufferIndex;
        int length;
        private @Nullable ByteBuffer nioView;

        Segment(long offset, ByteBuf bytes, int bufferIndex, int length) {
            this.offset = offset;
            this.bytes = bytes;
            this.bufferIndex = bufferIndex;
            this.length = length;
        }

        long end() {
            return offset + length;
        }

        boolean holds(long from, int count) {
            return from >= offset && from + count <= end();
        }

        /** Reads through a cached NIO view, which is faster than the {@code ByteBuf} for many small messages. */
        int intAt(long at) {
            ByteBuffer view = nioView;
            if (view == null) {
                view = bytes.nioBuffer(bufferIndex, bytes.capacity() - bufferIndex);
                nioView = view;
            }
            return view.getInt((int) (at - offset));
        }
    }

    private final ByteBufAllocator allocator;
    private final SortedMap<Long, SharedMessages.Assembly> assemblies = new TreeMap<>();
    /** The segments in order of offset. A ring buffer makes both removal at the front and binary search cheap. */
    private @Nullable Segment[] ring = new @Nullable Segment[SEGMENTS_MIN];

    private int firstRingIndex;
    private int count;
    private long end;

    /** The latest segment that is stored in a slab. That slab may have room for more bytes. */
    private @Nullable Segment lastSlabSegment;

    /** The segment that {@link #intAt} last read. The next read is usually in the same segment. */
    private @Nullable Segment lastReadSegment;

    private int slabBytes = SLAB_BYTES_MIN;

    StreamLog(ByteBufAllocator allocator, long begin) {
        this.allocator = allocator;
        this.end = begin;
    }

    /** Returns the offset of the next byte to be appended. */
    long end() {
        return end;
    }

    /** Appends the readable bytes, and takes ownership of the buffer. */
    void append(ByteBuf bytes) {
        if (bytes instanceof CompositeByteBuf composite) {
            for (ByteBuf part : composite.decompose(composite.readerIndex(), composite.readableBytes())) {
                appendPart(part.retain());
            }
            composite.release();
        } else {
            appendPart(bytes);
        }
    }

    private void appendPart(ByteBuf bytes) {
        int length = bytes.readableBytes();
        if (length >= RETAINED_BYTES_MIN && isWorthRetaining(bytes)) {
            add(new Segment(end, bytes, bytes.readerIndex(), length));
            end += length;
        } else {
            appendToSlabs(bytes);
            bytes.release();
        }
    }

    private static boolean isWorthRetaining(ByteBuf bytes) {
        ByteBuf root = bytes;
        for (ByteBuf inner = root.unwrap(); inner != null; inner = root.unwrap()) {
            root = inner;
        }
        return (long) bytes.readableBytes() * RETAINED_OVERHEAD_MAX >= root.capacity()
                && root.writerIndex() >= RETAINED_FILL_MIN * root.capacity();
    }

    private void appendToSlabs(ByteBuf bytes) {
        while (bytes.isReadable()) {
            Segment target = lastSlabSegment;
            if (target == null || !target.bytes.isWritable()) {
                int grownBytes = target == null ? slabBytes : 2 * slabBytes;
                slabBytes = Math.min(SLAB_BYTES_MAX, Math.max(grownBytes, bytes.readableBytes()));
                target = addSlabSegment(allocator.directBuffer(slabBytes, slabBytes));
            } else if (target.end() != end) {
                // A retained chunk follows the slab's last bytes, so the rest of the slab needs a new segment.
                target = addSlabSegment(target.bytes.retain());
            }
            int part = Math.min(bytes.readableBytes(), target.bytes.writableBytes());
            target.bytes.writeBytes(bytes, part);
            target.length += part;
            end += part;
        }
    }

    private Segment addSlabSegment(ByteBuf buffer) {
        Segment segment = new Segment(end, buffer, buffer.writerIndex(), 0);
        lastSlabSegment = segment;
        add(segment);
        return segment;
    }

    private void add(Segment segment) {
        if (count == ring.length) {
            @Nullable Segment[] larger = new @Nullable Segment[2 * count];
            for (int i = 0; i < count; i++) {
                larger[i] = segment(i);
            }
            ring = larger;
            firstRingIndex = 0;
        }
        ring[(firstRingIndex + count) % ring.length] = segment;
        count++;
    }

    private Segment segment(int index) {
        return Objects.requireNonNull(ring[(firstRingIndex + index) % ring.length]);
    }

    /** Releases the segments that lie entirely below the offset. */
    void release(long below) {
        while (count > 0 && segment(0).end() <= below) {
            Segment gone = segment(0);
            ring[firstRingIndex] = null;
            firstRingIndex = (firstRingIndex + 1) % ring.length;
            count--;
            gone.bytes.release();
            lastSlabSegment = gone == lastSlabSegment ? null : lastSlabSegment;
            lastReadSegment = gone == lastReadSegment ? null : lastReadSegment;
        }
    }

    /** Releases all segments. The log must not be used afterwards. */
    void discard() {
        release(Long.MAX_VALUE);
    }

    private int segmentIndexOf(long offset) {
        int high = count - 1;
        // Most readers are near the end.
        for (int near = high; near >= 0 && near > high - 2; near--) {
            if (segment(near).offset <= offset) {
                return near;
            }
        }
        int low = 0;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segment(middle).offset <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void requireHeld(long from, int bytes) {
        if (count == 0 || from < segment(0).offset || from + bytes > end) {
            throw new IllegalStateException("the log does not contain " + bytes + " bytes at offset " + from
                    + "; it contains " + (count == 0 ? "nothing before " : segment(0).offset + " to ") + end);
        }
    }

    /** Returns a range as slices of the log's buffers, without copying. The caller must release the slices. */
    List<ByteBuf> slices(long from, int bytes) {
        requireHeld(from, bytes);
        List<ByteBuf> parts = new ArrayList<>(2);
        int left = bytes;
        long at = from;
        for (int i = segmentIndexOf(from); left > 0; i++) {
            Segment segment = segment(i);
            int skip = (int) (at - segment.offset);
            int part = Math.min(left, segment.length - skip);
            parts.add(segment.bytes.retainedSlice(segment.bufferIndex + skip, part));
            at += part;
            left -= part;
        }
        return parts;
    }

    /** Copies a range into an empty buffer, and returns that buffer. */
    ByteBuf copy(long from, int bytes, ByteBuf copy) {
        requireHeld(from, bytes);
        for (int i = segmentIndexOf(from); copy.readableBytes() < bytes; i++) {
            Segment segment = segment(i);
            int skip = (int) (from + copy.readableBytes() - segment.offset);
            int part = Math.min(bytes - copy.readableBytes(), segment.length - skip);
            copy.writeBytes(segment.bytes, segment.bufferIndex + skip, part);
        }
        return copy;
    }

    /** Returns the shared messages that begin in this log, by offset. The log must not be empty. */
    SortedMap<Long, SharedMessages.Assembly> assemblies() {
        // The start of a length word may have been released before a subscriber has read its end.
        assemblies.headMap(segment(0).offset - Integer.BYTES).clear();
        return assemblies;
    }

    /** Returns the big-endian int at the offset. */
    int intAt(long offset) {
        Segment segment = lastReadSegment;
        if (segment == null || !segment.holds(offset, Integer.BYTES)) {
            requireHeld(offset, Integer.BYTES);
            segment = segment(segmentIndexOf(offset));
            lastReadSegment = segment;
        }
        if (segment.holds(offset, Integer.BYTES)) {
            return segment.intAt(offset);
        }
        return copy(
                        offset,
                        Integer.BYTES,
                        Unpooled.wrappedBuffer(new byte[Integer.BYTES]).clear())
                .readInt();
    }
}
