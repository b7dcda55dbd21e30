package dev.banyan.overlay.engine.live;

/**
 * The layout of the consecutive messages in a stream. Each message is a u32 body length, whose highest bit is set if
 * the body begins with headers (named values attached to the message); an i64 publication time, in microseconds since
 * 1970 by the publisher's clock; and the body. All numbers are big-endian.
 */
public final class MessageFormat {
    /** The combined length of the two fields that precede the body; unrelated to the message's named headers. */
    public static final int HEADER_BYTES = 12;
    /** The maximum length of a message body, whatever the settings. */
    public static final int BODY_BYTES_MAX = 256 << 20;

    private static final int HEADERS_BIT = 0x8000_0000;

    private MessageFormat() {}

    /** Returns a message's first field, which combines the body length and the headers flag. */
    public static int lengthWord(int bodyBytes, boolean withHeaders) {
        return withHeaders ? bodyBytes | HEADERS_BIT : bodyBytes;
    }

    /** Returns the length of the body. A result above {@link #BODY_BYTES_MAX} means that the length word is invalid. */
    public static int bodyBytes(int lengthWord) {
        return lengthWord & ~HEADERS_BIT;
    }

    /** Whether the body begins with headers. */
    public static boolean hasHeaders(int lengthWord) {
        return (lengthWord & HEADERS_BIT) != 0;
    }
}
