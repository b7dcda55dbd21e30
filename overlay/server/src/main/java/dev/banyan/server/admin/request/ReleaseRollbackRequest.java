package dev.banyan.server.admin.request;

import dev.banyan.overlay.SendOptions;
import java.util.List;
import java.util.Optional;

/**
 * The body of {@code POST /v1/releases/NAME/rollback}.
 *
 * @param version a prefix of a version ID; empty for the previous version
 */
@RequestBody(
        usage =
                "send {} for the previous version; optional fields:"
                        + " \"version\": \"3f2a91c0\" (see GET /v1/releases), \"to\": [\"node-2\", \"role=web\"], \"allow\": [\"unreachable\"]")
public record ReleaseRollbackRequest(
        Optional<String> version, RecipientFields recipients, Optional<List<String>> allow) {
    /** Returns the validated options. */
    public SendOptions options() {
        return AllowField.apply(allow, recipients.options(getClass()));
    }
}
