package dev.banyan.overlay.files.fetch.origin.core;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The byte range of the whole content that the body of a response carries.
 *
 * @param end the offset after the last byte
 */
public record BodyExtent(long start, long end) {
    /** Returns empty if the response has no content, does not state its length or range, or is longer than its {@code Content-Range}. */
    public static Optional<BodyExtent> of(ResponseHead response) {
        OptionalLong length = response.contentLength();
        if (response.isWhole() && length.isPresent()) {
            return Optional.of(new BodyExtent(0, length.getAsLong()));
        }
        if (response.status() != ResponseHead.PARTIAL_CONTENT
                || response.firstByteOffset().isEmpty()) {
            return Optional.empty();
        }
        long start = response.firstByteOffset().getAsLong();
        long contentRangeBytes = response.lastByteOffset().orElseThrow() + 1 - start;
        long bytes = length.orElse(contentRangeBytes);
        return bytes > 0 && bytes <= contentRangeBytes
                ? Optional.of(new BodyExtent(start, start + bytes))
                : Optional.empty();
    }

    public boolean contains(long offset) {
        return start <= offset && offset < end;
    }
}
