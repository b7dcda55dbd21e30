package dev.banyan.overlay.base.digest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Detects damage to small stored values. A value is followed by a separator and {@code crc32c:XXXXXXXX}, which covers the value and the
 * separator.
 *
 * <p>The suffix is optional, because earlier releases do not write it (they ignore it when reading). A malformed suffix
 * is accepted if it differs from the correct one in only one character, because its other characters show that the
 * value is intact.
 */
public final class Checksum {
    private static final String LABEL = "crc32c:";
    private static final Pattern SUFFIX = Pattern.compile(LABEL + "[0-9a-f]{8}");
    private static final int SUFFIX_BYTES = LABEL.length() + 8;

    /** A value does not match its checksum. */
    public static final class MismatchException extends IOException {
        private static final long serialVersionUID = 1;

        private MismatchException() {
            super("its content does not match its checksum");
        }
    }

    private Checksum() {}

    /** Returns the value with its checksum on a new line. */
    public static byte[] append(byte[] value) {
        return append(value, '\n');
    }

    /** Returns the value, an ASCII separator and the checksum. */
    public static byte[] append(byte[] value, char separator) {
        byte[] stored = Arrays.copyOf(value, value.length + 1 + SUFFIX_BYTES);
        stored[value.length] = (byte) separator;
        byte[] suffix = suffixOf(stored, value.length + 1).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(suffix, 0, stored, value.length + 1, SUFFIX_BYTES);
        return stored;
    }

    /** Returns the value that {@link #append} was given, or all bytes if they do not end with a checksum. */
    public static byte[] verifyAndStrip(byte[] stored) throws MismatchException {
        int covered = stored.length - SUFFIX_BYTES;
        String suffix = covered > 0 ? new String(stored, covered, SUFFIX_BYTES, StandardCharsets.US_ASCII) : "";
        if (!SUFFIX.matcher(suffix).matches()) {
            return covered > 0 && differInOneCharacter(suffix, suffixOf(stored, covered))
                    ? Arrays.copyOf(stored, covered - 1)
                    : stored;
        }
        if (!suffix.equals(suffixOf(stored, covered))) {
            throw new MismatchException();
        }
        return Arrays.copyOf(stored, covered - 1);
    }

    private static boolean differInOneCharacter(String suffix, String expected) {
        return IntStream.range(0, SUFFIX_BYTES)
                        .filter(index -> suffix.charAt(index) != expected.charAt(index))
                        .count()
                == 1;
    }

    private static String suffixOf(byte[] bytes, int length) {
        return LABEL + HexFormat.of().toHexDigits(crc32c(bytes, 0, length));
    }

    /** Returns the CRC-32C of a range of bytes. */
    public static int crc32c(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }
}
