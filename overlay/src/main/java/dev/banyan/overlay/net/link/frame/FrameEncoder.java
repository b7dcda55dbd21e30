package dev.banyan.overlay.net.link.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;

/** Encodes frames, and the payloads of the frames that the link layer itself sends: PING, PONG and BYE. */
public final class FrameEncoder {
    private FrameEncoder() {}

    /** Encodes a frame's header: the length of the type byte plus the payload, and then the type. */
    public static ByteBuf header(ByteBufAllocator allocator, int type, int payloadBytes) {
        return allocator.ioBuffer(Frame.HEADER_BYTES).writeInt(payloadBytes + 1).writeByte(type);
    }

    /** Writes the frame header into the space reserved before the reader index of the payload's first buffer. */
    public static ByteBuf prependHeader(ByteBuf head, int type, int payloadBytes) {
        int begin = head.readerIndex() - Frame.HEADER_BYTES;
        return head.setInt(begin, payloadBytes + 1)
                .setByte(begin + Integer.BYTES, type)
                .readerIndex(begin);
    }

    /** Encodes a small frame into one buffer by copying the payload, which is neither changed nor released. */
    public static ByteBuf copyOf(ByteBufAllocator allocator, int type, ByteBuf payload) {
        int bytes = payload.readableBytes();
        return allocator
                .ioBuffer(Frame.HEADER_BYTES + bytes)
                .writeInt(bytes + 1)
                .writeByte(type)
                .writeBytes(payload, payload.readerIndex(), bytes);
    }

    /** Encodes a frame, header and payload, into one buffer by copying the payload from an array. */
    public static ByteBuf encode(ByteBufAllocator allocator, int type, byte[] payload) {
        return allocator
                .ioBuffer(Frame.HEADER_BYTES + payload.length)
                .writeInt(payload.length + 1)
                .writeByte(type)
                .writeBytes(payload);
    }

    /**
     * Encodes a PING or a PONG.
     *
     * @param token the payload: in a PING, the time of sending; in a PONG, the token of the PING that it answers. A
     *     PONG that answers no PING carries a keep-alive marker, a notice of whether the sender is short of CPU time,
     *     or a count of received bytes with their arrival time
     */
    public static ByteBuf pingOrPong(ByteBufAllocator allocator, int type, long token) {
        return header(allocator, type, FrameRules.PING_BYTES)
                .ensureWritable(FrameRules.PING_BYTES)
                .writeLong(token);
    }

    /** Encodes a BYE. Its payload is the u8 code of the reason, then the text in UTF-8. */
    public static ByteBuf bye(ByteBufAllocator allocator, LinkReason reason, String text) {
        byte[] bytes = Texts.truncate(text).getBytes(StandardCharsets.UTF_8);
        byte[] payload = new byte[1 + bytes.length];
        payload[0] = (byte) reason.code();
        System.arraycopy(bytes, 0, payload, 1, bytes.length);
        return encode(allocator, FrameTypes.BYE, payload);
    }

    /** Returns the reason and text of a BYE in human-readable form. */
    public static String decodeBye(ByteBuf payload) {
        if (!payload.isReadable()) {
            return "no reason given";
        }
        LinkReason reason = LinkReason.ofCode(payload.getUnsignedByte(payload.readerIndex()));
        byte[] text = ByteBufUtil.getBytes(payload, payload.readerIndex() + 1, payload.readableBytes() - 1);
        return reason + ": " + Texts.printable(new String(text, StandardCharsets.UTF_8));
    }
}
