package dev.banyan.overlay.net.admission;

import java.nio.ByteOrder;
import org.apache.pekko.util.ByteString;

/**
 * The state of the first frame of an Artery connection without TLS. The connection begins with four printable magic
 * bytes, a stream ID of one byte, and the length of the frame in four bytes, little-endian.
 */
enum FirstFrame {
    INCOMPLETE,
    COMPLETE,
    INVALID;

    private static final int LENGTH_OFFSET = 5;
    private static final int HEADER_BYTES = 9;

    /**
     * Classifies the received bytes.
     *
     * @param received all bytes so far; at least one
     * @param frameBytesMax longest valid frame; Artery itself would buffer one of any length
     */
    static FirstFrame of(ByteString received, long frameBytesMax) {
        if (received.head() < ' ') {
            return INVALID;
        }
        if (received.size() < HEADER_BYTES) {
            return INCOMPLETE;
        }
        int frameBytes = received.drop(LENGTH_OFFSET).iterator().getInt(ByteOrder.LITTLE_ENDIAN);
        if (frameBytes <= 0 || frameBytes > frameBytesMax) {
            return INVALID;
        }
        return received.size() - HEADER_BYTES < frameBytes ? INCOMPLETE : COMPLETE;
    }
}
