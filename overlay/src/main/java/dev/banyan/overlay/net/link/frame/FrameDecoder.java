package dev.banyan.overlay.net.link.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Splits a socket's input into frames. A payload is a slice of the receive buffer, or is assembled by {@link
 * FramePieces} if it spans several reads. The decoder allocates no memory for a payload before bytes of that payload
 * have arrived, and never throws on invalid input.
 *
 * <p>After a protocol violation ({@link Sink#fault}) or {@link #stop}, all further input is discarded. Each connection
 * has one instance, which is confined to the connection's event loop.
 */
public final class FrameDecoder {
    /** Receives the decoder's output. May call {@link #rules} and {@link #stop}. */
    public interface Sink {
        /** A whole frame; the sink owns the payload. */
        void frame(Frame frame);

        /** The input violates the protocol; no further calls follow. */
        void fault(LinkReason reason, String detail);
    }

    private final Sink sink;
    private FrameRules rules;
    private boolean stopped;
    private int headerBytesRead;
    private int lengthField;
    private int type;
    private int payloadBytes;
    private @Nullable FramePieces pieces;

    /**
     * A file chunk up to this size is assembled in one buffer, which costs less than hashing, writing and encrypting it in
     * pieces. That buffer is allocated in full when the first bytes arrive. This limit therefore grows only to the size
     * of the largest frame received so far, so that a peer cannot make this node allocate much more than it has sent.
     */
    private int contiguousBytesMax = FramePieces.SMALL_CHUNK_BYTES;

    public FrameDecoder(Sink sink, FrameRules rules) {
        this.sink = sink;
        this.rules = rules;
    }

    /** Validates all later frames against these rules. */
    public void rules(FrameRules newRules) {
        rules = newRules;
    }

    /** Whether the input so far ends within a frame. */
    public boolean isMidFrame() {
        return headerBytesRead > 0;
    }

    /** Discards any incomplete frame and all later input. */
    public void stop() {
        stopped = true;
        headerBytesRead = 0;
        if (pieces != null) {
            pieces.release();
            pieces = null;
        }
    }

    /** Decodes the next received bytes, and releases the buffer. */
    public void decode(ByteBufAllocator allocator, ByteBuf in) {
        try {
            while (!stopped && in.isReadable()) {
                if (headerBytesRead < Frame.HEADER_BYTES) {
                    readHeader(in);
                }
                if (!stopped && headerBytesRead == Frame.HEADER_BYTES) {
                    readPayload(allocator, in);
                }
            }
        } finally {
            in.release();
        }
    }

    private void readHeader(ByteBuf in) {
        if (headerBytesRead == 0 && in.readableBytes() >= Frame.HEADER_BYTES) {
            lengthField = in.readInt();
            type = in.readUnsignedByte();
            headerBytesRead = Frame.HEADER_BYTES;
        } else {
            while (headerBytesRead < Frame.HEADER_BYTES && in.isReadable()) {
                int next = in.readUnsignedByte();
                if (headerBytesRead < 4) {
                    lengthField = lengthField << 8 | next;
                } else {
                    type = next;
                }
                headerBytesRead++;
            }
        }
        if (headerBytesRead >= 4 && lengthField == 0) {
            fault(LinkReason.EMPTY_FRAME, "invalid frame of length 0");
        } else if (headerBytesRead == Frame.HEADER_BYTES) {
            checkHeader();
        }
    }

    private void checkHeader() {
        long announcedBytes = Integer.toUnsignedLong(lengthField) - 1;
        int limit = rules.receiveLimit(type);
        if (limit == FrameRules.NOT_ALLOWED || announcedBytes > limit) {
            LinkReason reason = rules.rejectionReason(lengthField, type);
            fault(
                    reason,
                    reason == LinkReason.TLS_REQUEST
                            ? "the peer uses TLS and this node does not; " + FrameRules.TLS_ADVICE
                            : "invalid frame of type " + type + " with " + announcedBytes + " bytes; "
                                    + (limit < 0
                                            ? "the type is not allowed here"
                                            : "at most " + limit + " are allowed"));
        } else {
            payloadBytes = (int) announcedBytes;
        }
    }

    private void readPayload(ByteBufAllocator allocator, ByteBuf in) {
        FramePieces parts = pieces;
        if (parts == null) {
            if (in.readableBytes() >= payloadBytes) {
                emit(in.readRetainedSlice(payloadBytes));
                return;
            }
            if (!in.isReadable()) {
                return;
            }
            parts = new FramePieces(
                    allocator, payloadBytes, type == FrameTypes.BULK_CHUNK_FIRST && payloadBytes <= contiguousBytesMax);
            pieces = parts;
        }
        parts.readFrom(in);
        if (parts.isComplete()) {
            pieces = null;
            emit(parts.takePayload());
        }
    }

    private void emit(ByteBuf payload) {
        headerBytesRead = 0;
        lengthField = 0;
        contiguousBytesMax = Math.max(contiguousBytesMax, payloadBytes);
        rules = rules.after(type);
        sink.frame(new Frame(type, payload));
    }

    private void fault(LinkReason reason, String detail) {
        stop();
        sink.fault(reason, detail);
    }
}
