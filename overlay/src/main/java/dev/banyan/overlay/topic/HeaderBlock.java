package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.topic.signing.SignatureHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes the headers at the start of a message body: a u16 count, and for each header a u16 name length, the name in
 * UTF-8, a u32 value length and the value. All numbers are big-endian.
 */
final class HeaderBlock {
    private static final byte[] NO_BYTES = {};

    private HeaderBlock() {}

    /** Returns the encoded headers; an empty array if there are none. */
    static byte[] encode(Headers headers) {
        if (headers.isEmpty()) {
            return NO_BYTES;
        }
        List<byte[]> fields = new ArrayList<>();
        int size = Short.BYTES;
        for (String name : headers.names()) {
            // Drop a signature copied from another message: older releases show this header to applications, which
            // might republish it.
            if (name.equals(SignatureHeader.NAME)) {
                continue;
            }
            byte[] encodedName = name.getBytes(StandardCharsets.UTF_8);
            byte[] value = headers.bytes(name).orElse(NO_BYTES);
            fields.add(encodedName);
            fields.add(value);
            size += Short.BYTES + encodedName.length + Integer.BYTES + value.length;
        }
        ByteBuffer block = ByteBuffer.allocate(size);
        block.putShort((short) (fields.size() / 2));
        for (int i = 0; i < fields.size(); i += 2) {
            byte[] name = fields.get(i);
            byte[] value = fields.get(i + 1);
            block.putShort((short) name.length).put(name).putInt(value.length).put(value);
        }
        return block.array();
    }

    /** Consumes the headers at the start of a body, and returns them without the {@link SignatureHeader}. */
    static Headers decode(ByteBuffer body) throws BadMessageException {
        int count = Short.toUnsignedInt(
                take(body, Short.BYTES, "the number of headers").getShort());
        if (count > 0 && SignatureHeader.take(body) != null && --count == 0) {
            return Headers.NONE;
        }
        if (count > Headers.COUNT_MAX) {
            throw new BadMessageException(count + " headers, at most " + Headers.COUNT_MAX + " are allowed");
        }
        Map<String, byte[]> values = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            int nameBytes = Short.toUnsignedInt(
                    take(body, Short.BYTES, "the length of a header name").getShort());
            String name = StandardCharsets.UTF_8
                    .decode(take(body, nameBytes, "a header name"))
                    .toString();
            long valueBytes = Integer.toUnsignedLong(
                    take(body, Integer.BYTES, "the length of header " + name).getInt());
            ByteBuffer value = take(body, valueBytes, "header " + name);
            byte[] bytes = new byte[value.remaining()];
            value.get(bytes);
            if (values.put(name, bytes) != null) {
                throw new BadMessageException("duplicate header " + name);
            }
        }
        try {
            return Headers.of(values);
        } catch (IllegalArgumentException e) {
            throw new BadMessageException(String.valueOf(e.getMessage()));
        }
    }

    private static ByteBuffer take(ByteBuffer body, long bytes, String what) throws BadMessageException {
        if (bytes > Math.min(body.remaining(), Headers.BYTES_MAX)) {
            throw new BadMessageException(what + " needs " + bytes + " bytes, but the body has " + body.remaining()
                    + " left and headers are limited to " + Headers.BYTES_MAX);
        }
        ByteBuffer taken = body.slice(body.position(), (int) bytes);
        body.position(body.position() + (int) bytes);
        return taken;
    }
}
