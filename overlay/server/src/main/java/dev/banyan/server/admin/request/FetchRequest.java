package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;
import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.FetchOptions;
import java.net.URI;
import java.util.Optional;

/** The body of {@code POST /v1/fetch}. */
@RequestBody(
        usage = "send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\", \"onlyFromGroup\": true,"
                + " \"position\": 0")
public record FetchRequest(DownloadFields download, Optional<Boolean> onlyFromGroup, Optional<Long> position) {
    /** Requests the content from a byte offset. */
    public static FetchRequest of(URI uri, FetchOptions options, long position) {
        return new FetchRequest(
                DownloadFields.of(uri, options), onlyIf(options.onlyFromGroup(), true), Optional.of(position));
    }

    /** Returns the validated URL. */
    public URI uri() {
        return download.uri(getClass());
    }

    /** Returns the validated options. */
    public FetchOptions options() {
        return download.options(getClass(), onlyFromGroup.orElse(false));
    }

    /** Returns the validated offset of the first byte. */
    public long offset() {
        long offset = position.orElse(0L);
        if (offset < 0) {
            throw invalid(getClass(), "the field 'position' must be a non-negative integer, was " + offset);
        }
        return offset;
    }
}
