package dev.banyan.overlay.engine.live;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads and validates the fields of a control frame, as {@link FrameOut} writes them. The peer is untrusted. Not thread-safe. */
final class FrameIn {
    /** The maximum number of UTF-8 bytes per {@code char}. */
    private static final int CHAR_BYTES_MAX = 3;

    private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
    private ByteBuf in = Unpooled.EMPTY_BUFFER;

    void begin(ByteBuf payload) {
        in = payload.duplicate();
    }

    /** Ends the frame. Any unread bytes are fields that a later protocol version has added, and are skipped. */
    void end() {
        in = Unpooled.EMPTY_BUFFER;
    }

    private void requireBytes(int bytes, String fieldName) throws LiveFormatException {
        if (in.readableBytes() < bytes) {
            throw new LiveFormatException(
                    "a topic frame is truncated at byte " + in.writerIndex() + ", in the " + fieldName);
        }
    }

    int u8(String fieldName) throws LiveFormatException {
        requireBytes(1, fieldName);
        return in.readUnsignedByte();
    }

    long i64(String fieldName) throws LiveFormatException {
        requireBytes(Long.BYTES, fieldName);
        return in.readLong();
    }

    boolean flag(String fieldName) throws LiveFormatException {
        int value = u8(fieldName);
        if (value > 1) {
            throw new LiveFormatException("the " + fieldName + " flag is " + value + "; expected 0 or 1");
        }
        return value == 1;
    }

    <T> T enumValue(String fieldName, List<T> values) throws LiveFormatException {
        int code = u8(fieldName);
        if (code >= values.size()) {
            throw new LiveFormatException("the " + fieldName + " has the unknown value " + code);
        }
        return values.get(code);
    }

    long number(String fieldName, long min, long max) throws LiveFormatException {
        long value = number(fieldName);
        if (value < min || value > max) {
            throw new LiveFormatException("the " + fieldName + " is " + value + "; expected " + min + " to " + max);
        }
        return value;
    }

    /** Reads a variable-length integer, whose two highest bits encode its length (RFC 9000, section 16). */
    private long number(String fieldName) throws LiveFormatException {
        requireBytes(1, fieldName);
        int bytes = 1 << (in.getUnsignedByte(in.readerIndex()) >> 6);
        requireBytes(bytes, fieldName);
        return switch (bytes) {
            case 1 -> in.readByte();
            case 2 -> in.readShort() & 0x3FFF;
            case 4 -> in.readInt() & 0x3FFF_FFFF;
            default -> in.readLong() & FrameOut.NUMBER_MAX;
        };
    }

    /** Reads the length of a list, and rejects it if the rest of the payload cannot hold that many entries. */
    int listLength(String fieldName, int entryBytesMin) throws LiveFormatException {
        long count = number(fieldName);
        int countMax = in.readableBytes() / entryBytesMin;
        if (count > countMax) {
            throw new LiveFormatException(
                    "the " + fieldName + " is " + count + ", but the rest of the frame has room for " + countMax);
        }
        return (int) count;
    }

    String text(String fieldName, int charsMax) throws LiveFormatException {
        long bytes = number(fieldName, 0, (long) charsMax * CHAR_BYTES_MAX);
        requireBytes((int) bytes, fieldName);
        String text;
        try {
            text = utf8.decode(in.nioBuffer(in.readerIndex(), (int) bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new LiveFormatException("the " + fieldName + " (" + bytes + " bytes) is not valid UTF-8");
        }
        in.skipBytes((int) bytes);
        if (text.length() > charsMax) {
            throw new LiveFormatException(
                    "the " + fieldName + " has " + text.length() + " characters; at most " + charsMax + " are allowed");
        }
        // Names are logged, so a control character would let a peer forge log lines.
        int control = indexOfControl(text);
        if (control >= 0) {
            throw new LiveFormatException("the " + fieldName + " contains the control character "
                    + (int) text.charAt(control) + " at index " + control);
        }
        return text;
    }

    private static int indexOfControl(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return i;
            }
        }
        return -1;
    }
}
