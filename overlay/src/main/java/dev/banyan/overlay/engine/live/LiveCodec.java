package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the control frames and the data of publish/subscribe streams as frame payloads, for the link between a parent
 * and a child in the tree.
 *
 * <p>A frame of type {@link #LIVE_CONTROL} is {@code u8 kind}, followed by the fields of that {@link LiveFrame}. A
 * numeric field is a QUIC variable-length integer of 1 to 8 bytes (RFC 9000, section 16). A string is its length in
 * bytes, followed by UTF-8. A list is its length, followed by its entries. A node is its name, its incarnation (an i64
 * that changes with every restart) and its address.
 *
 * <p>A frame of type {@link #LIVE_DATA} is {@code u32 alias, i64 offset}, followed by at least one byte of the stream.
 * The alias is the number under which the sender announced the stream. Integers are big-endian in both types of frame.
 *
 * <p>A later protocol version may append fields to a control frame and add kinds. Readers skip the fields and kinds
 * that they do not know.
 *
 * <p>A control frame that exceeds the size limit is split into several frames, each with some of its list entries. The
 * parts of a {@link LiveFrame.Report} must be applied together, so all except the last have a continuation flag, and
 * {@link LiveDecoder} reassembles them.
 *
 * <p>Immutable and thread-safe.
 */
public final class LiveCodec {
    /** Type of frames that hold a {@link LiveFrame}. */
    public static final int LIVE_CONTROL = FrameTypes.TREE_FIRST + 2;
    /** Type of frames that hold bytes of a stream. */
    public static final int LIVE_DATA = FrameTypes.STREAM_FIRST;

    /** The length of the header that precedes the stream's bytes in a frame of type {@link #LIVE_DATA}. */
    public static final int DATA_HEADER_BYTES = 12;

    /** The maximum offset and message number; far beyond what any stream can reach. */
    public static final long OFFSET_MAX = 1L << 60;

    /** The maximum length of a node's name and of its address, in characters. The link handshake has the same limit. */
    static final int NODE_CHARS_MAX = 200;

    /** The maximum total size of a frame that is split: enough for a report of 100,000 members with long names. */
    static final int SPLIT_FRAME_BYTES_MAX = 32 << 20;

    /** The lowest allowed payload limit, which fits a frame with the longest possible list entry. */
    private static final int PAYLOAD_LIMIT_MIN = 4096;

    private final ByteBufAllocator allocator;
    private final int payloadLimitBytes;

    /**
     * Creates a codec for links with the given payload limit.
     *
     * @param payloadLimitBytes the maximum payload of a control frame, {@code banyan.link.control-frame-limit}; 4096 or
     *     more
     */
    public LiveCodec(ByteBufAllocator allocator, int payloadLimitBytes) {
        if (payloadLimitBytes < PAYLOAD_LIMIT_MIN) {
            throw new IllegalArgumentException(
                    "control frames must have room for " + PAYLOAD_LIMIT_MIN + " bytes, had " + payloadLimitBytes);
        }
        this.allocator = allocator;
        this.payloadLimitBytes = payloadLimitBytes;
    }

    /**
     * Encodes a frame as payloads of type {@link #LIVE_CONTROL}, in order; usually there is only one. The payloads are
     * allocated by {@link Frame#allocateHead}, and the caller releases them.
     *
     * @param version the protocol version negotiated for the link; a frame that it lacks yields no payload
     * @throws IllegalArgumentException if a number is out of range or the frame is too large; no buffer needs to be
     *     released in that case
     */
    public List<ByteBuf> encode(LiveFrame frame, int version) {
        if (frame instanceof LiveFrame.LogStart && WireVersions.isPreviousRelease(version)) {
            return List.of();
        }
        int bytes = LiveFrameSize.of(frame);
        if (bytes <= payloadLimitBytes) {
            return List.of(encode(frame, bytes, false));
        }
        if (bytes > SPLIT_FRAME_BYTES_MAX) {
            throw new IllegalArgumentException("a topic frame has " + bytes + " bytes; at most " + SPLIT_FRAME_BYTES_MAX
                    + " are allowed: lower banyan.live.roster-limit or use shorter node names");
        }
        List<LiveFrame> parts = new FrameSplitter(payloadLimitBytes).split(frame);
        List<ByteBuf> payloads = new ArrayList<>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            boolean hasContinuation = frame instanceof LiveFrame.Report && i < parts.size() - 1;
            payloads.add(encode(parts.get(i), LiveFrameSize.of(parts.get(i)), hasContinuation));
        }
        return List.copyOf(payloads);
    }

    private ByteBuf encode(LiveFrame frame, int bytes, boolean hasContinuation) {
        // Measuring the frame has already validated its numbers, so writing it cannot throw and leak the buffer.
        ByteBuf payload = Frame.allocateHead(allocator, bytes);
        new FrameWriter(new FrameBuffer(payload), hasContinuation).write(frame);
        return payload;
    }

    /**
     * Encodes the header of a frame of type {@link #LIVE_DATA} into a new buffer from {@link Frame#allocateHead}, which the
     * caller releases.
     *
     * @param alias the alias under which this node announced the stream; positive
     * @param offset the stream offset of the first byte after the header
     */
    public static ByteBuf dataHeader(ByteBufAllocator allocator, int alias, long offset) {
        return Frame.allocateHead(allocator, DATA_HEADER_BYTES).writeInt(alias).writeLong(offset);
    }

    /**
     * Reads the header of a frame of type {@link #LIVE_DATA}. The remaining readable bytes belong to the stream.
     *
     * @throws LiveFormatException if the header is invalid, or no bytes follow it
     */
    public static DataHeader readDataHeader(ByteBuf payload) throws LiveFormatException {
        int bytes = payload.readableBytes() - DATA_HEADER_BYTES;
        if (bytes < 1) {
            throw new LiveFormatException("a data frame has " + payload.readableBytes() + " bytes; at least "
                    + (DATA_HEADER_BYTES + 1) + " are required");
        }
        int alias = payload.readInt();
        long offset = payload.readLong();
        if (alias < 1) {
            throw new LiveFormatException("data for stream alias " + Integer.toUnsignedString(alias)
                    + "; aliases must be 1 to " + Integer.MAX_VALUE);
        }
        if (offset < 0 || offset > OFFSET_MAX - bytes) {
            throw new LiveFormatException("data for stream " + alias + ": " + bytes + " bytes at offset "
                    + Long.toUnsignedString(offset) + " exceed the maximum offset " + OFFSET_MAX);
        }
        return new DataHeader(alias, offset);
    }

    /**
     * The header of a data frame.
     *
     * @param alias the peer's alias for the stream; positive, but not yet checked against the peer's announcements
     * @param offset the stream offset of the first byte; not negative, and the last byte is below {@link #OFFSET_MAX}
     */
    public record DataHeader(int alias, long offset) {}
}
