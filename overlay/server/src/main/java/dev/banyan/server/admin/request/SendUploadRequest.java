package dev.banyan.server.admin.request;

import dev.banyan.overlay.SendOptions;
import dev.banyan.tree.config.BitRate;
import java.util.List;
import java.util.Optional;

/** The body of {@code POST /v1/send} on the remote port. Recipients store the content under the name of the upload. */
@RequestBody(
        usage =
                "send {\"upload\": ID}; optional fields: \"limit\": \"40mbit\", \"to\": [\"node-2\", \"node-3\"],"
                        + " \"dryRun\": true, \"allow\": [\"empty\"], and for a directory \"owners\": false, \"keepVersions\": 1")
public record SendUploadRequest(
        String upload,
        Optional<String> limit,
        RecipientFields recipients,
        DirectoryFields directory,
        boolean dryRun,
        Optional<List<String>> allow) {
    /** Creates the request for these options. */
    public static SendUploadRequest of(String upload, SendOptions options) {
        long limit = options.limitBitsPerSecond();
        return new SendUploadRequest(
                upload,
                RequestValues.onlyIf(limit > 0, new BitRate(limit).toString()),
                RecipientFields.of(options.receivers()),
                DirectoryFields.ofUpload(options.directory()),
                options.rehearsal(),
                AllowField.of(options));
    }

    /** Returns the validated options. */
    public SendOptions options() {
        SendOptions options = recipients
                .options(getClass())
                .withLimit(RequestValues.rate("limit", limit.orElse("0")))
                .withDirectory(directory.uploadOptions());
        return AllowField.apply(allow, dryRun ? options.asRehearsal() : options);
    }
}
