package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;
import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.SendOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Bodies of requests that download a URL: a fetch for the client, or a preload into the caches of members. */
public final class DownloadBodies {
    private DownloadBodies() {}

    /** The body of {@code POST /v1/fetch}. */
    @RequestBody(
            usage = "send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                    + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\", \"onlyFromGroup\": true,"
                    + " \"position\": 0")
    public record FetchRequest(DownloadFields download, Optional<Boolean> onlyFromGroup, Optional<Long> position) {
        /** Creates a request for the content from the byte offset {@code position} onwards. */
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

        /** Returns the validated {@code position}: the offset of the first byte to send. */
        public long offset() {
            long offset = position.orElse(0L);
            if (offset < 0) {
                throw invalid(getClass(), "the field 'position' must be a non-negative integer, was " + offset);
            }
            return offset;
        }
    }

    /** The body of {@code POST /v1/preload}. */
    @RequestBody(
            usage = "send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                    + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\","
                    + " \"to\": [\"node-2\", \"node-3\"] or \"to\": 5 for five random members")
    public record PreloadRequest(DownloadFields download, RecipientFields recipients) {
        /** Selects {@code count} random members if the count is positive, and otherwise the members in {@code to}. */
        public static PreloadRequest of(URI uri, FetchOptions options, List<String> to, int count) {
            return new PreloadRequest(
                    DownloadFields.of(uri, options),
                    count > 0 ? new RecipientFields(Optional.of(count), Optional.empty()) : RecipientFields.of(to));
        }

        /** Returns the validated URL. */
        public URI uri() {
            return download.uri(getClass());
        }

        /** Returns the validated options. */
        public FetchOptions options() {
            return download.options(getClass(), false);
        }

        /** Returns the validated recipients and rate limit of the transfer. */
        public SendOptions sendOptions() {
            RecipientFields selection =
                    memberCount() > 0 ? new RecipientFields(Optional.empty(), recipients.where()) : recipients;
            return selection.sendOptions(getClass()).withLimit(options().limitBitsPerSecond());
        }

        /** Returns the number of recipients to choose at random; 0 to use all selected members. */
        public int memberCount() {
            if (!(recipients.to().orElse(null) instanceof Number count)) {
                return 0;
            }
            if (!(count instanceof Integer) || count.intValue() < 1) {
                throw invalid(getClass(), "'to' must be a list of names or a positive integer, was " + count);
            }
            return count.intValue();
        }
    }
}
