package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.SendOptions;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** The body of {@code POST /v1/preload}. */
@RequestBody(
        usage = "send {\"url\": \"https://host/file\"}; optional fields: \"digest\": \"sha256:...\","
                + " \"headers\": {\"Authorization\": \"...\"}, \"limit\": \"40mbit\","
                + " \"to\": [\"node-2\", \"node-3\"] or \"to\": 5 for five random members")
public record PreloadRequest(DownloadFields download, RecipientFields recipients) {
    /** Addresses {@code count} random members if that is positive, and otherwise those in {@code to}. */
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

    /** Returns the validated recipients and limit of the transfer. */
    public SendOptions sendOptions() {
        RecipientFields named =
                memberCount() > 0 ? new RecipientFields(Optional.empty(), recipients.where()) : recipients;
        return named.options(getClass()).withLimit(options().limitBitsPerSecond());
    }

    /** Returns the number of recipients to choose at random; 0 for all that are selected. */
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
