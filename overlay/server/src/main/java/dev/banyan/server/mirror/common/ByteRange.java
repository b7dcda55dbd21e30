package dev.banyan.server.mirror.common;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of bytes in a file or blob, as an HTTP {@code Range} header requests it.
 *
 * @param from offset of the first byte
 * @param to offset after the last byte; at most {@code from} if the range cannot be satisfied
 */
public record ByteRange(long from, long to) {
    private static final Pattern SINGLE = Pattern.compile("(?i)bytes=\\s*(?:(\\d+)-(\\d*)|-(\\d+))\\s*");
    /** A number with more digits might overflow a long, and is treated as an offset beyond the end of any blob. */
    private static final int DIGITS_MAX = 18;

    /**
     * Applies a {@code Range} header (RFC 9110, section 14.1.2) to a blob.
     *
     * @return empty if the header is to be ignored: it is not a single byte range, or the blob is empty
     */
    public static Optional<ByteRange> parse(String header, long blobBytes) {
        Matcher range = SINGLE.matcher(header);
        if (!range.matches() || blobBytes == 0) {
            return Optional.empty();
        }
        if (range.group(3) != null) {
            return Optional.of(new ByteRange(Math.max(0, blobBytes - parseOffset(range.group(3))), blobBytes));
        }
        long to = range.group(2).isEmpty() ? blobBytes : Math.min(blobBytes, parseOffset(range.group(2)) + 1);
        return Optional.of(new ByteRange(parseOffset(range.group(1)), to));
    }

    private static long parseOffset(String digits) {
        return digits.length() > DIGITS_MAX ? Long.MAX_VALUE - 1 : Long.parseLong(digits);
    }

    public long bytes() {
        return to - from;
    }

    public boolean isSatisfiable() {
        return from < to;
    }

    public String rangeHeader() {
        return "bytes=" + from + "-" + (to - 1);
    }

    public String contentRangeHeader(long blobBytes) {
        return "bytes " + (isSatisfiable() ? from + "-" + (to - 1) : "*") + "/" + blobBytes;
    }
}
