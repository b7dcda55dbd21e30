package dev.banyan.overlay.net.url;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Percent-encoding of the parts of a URL. Existing escapes are preserved, so encoding is idempotent. */
public final class PercentEncoding {
    private static final String FORBIDDEN = "\"<>\\^`{|}";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int ASCII_DEL = 0x7f;

    private PercentEncoding() {}

    /** Percent-encodes, as UTF-8, the characters that no part of a URL allows, and those in {@code alsoForbidden}. */
    static String encode(String text, String alsoForbidden) {
        return encode(text.getBytes(StandardCharsets.UTF_8), FORBIDDEN + alsoForbidden);
    }

    /** Percent-encodes spaces, control characters, stray percent signs and non-ASCII bytes in a header value decoded as ISO-8859-1. */
    static String encodeHeaderValue(String header) {
        return encode(header.getBytes(StandardCharsets.ISO_8859_1), "");
    }

    private static String encode(byte[] bytes, String forbidden) {
        StringBuilder encoded = new StringBuilder();
        for (int i = 0; i < bytes.length; i++) {
            int value = bytes[i] & 0xff;
            boolean isStrayPercent = value == '%' && !isEscape(bytes, i);
            if (value <= ' ' || value >= ASCII_DEL || isStrayPercent || forbidden.indexOf(value) >= 0) {
                encoded.append('%').append(HEX.toHexDigits(bytes[i]));
            } else {
                encoded.append((char) value);
            }
        }
        return encoded.toString();
    }

    private static boolean isEscape(byte[] bytes, int at) {
        return at + 2 < bytes.length && HexFormat.isHexDigit(bytes[at + 1]) && HexFormat.isHexDigit(bytes[at + 2]);
    }

    /** Decodes escapes as UTF-8. With {@code keepAscii}, escaped ASCII characters stay escaped, because they may be delimiters. */
    public static String decode(String text, boolean keepAscii) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        int i = 0;
        while (i < bytes.length) {
            int value = bytes[i] == '%' && isEscape(bytes, i)
                    ? HexFormat.fromHexDigit(bytes[i + 1]) * 16 + HexFormat.fromHexDigit(bytes[i + 2])
                    : -1;
            boolean decodes = value > (keepAscii ? ASCII_DEL : -1);
            decoded.write(decodes ? value : bytes[i]);
            i += decodes ? 3 : 1;
        }
        return decoded.toString(StandardCharsets.UTF_8);
    }
}
