package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.SendOptions;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The body of {@code POST /v1/send}.
 *
 * @param name the name under which recipients store the file; empty to use its own
 */
@RequestBody(
        usage = "send {\"file\": \"/absolute/path\"}; optional fields: \"limit\": \"40mbit\","
                + " \"to\": [\"node-2\", \"node-3\"], \"dryRun\": true, \"allow\": [\"empty\"], and for a directory \"exclude\": [\"*.log\"],"
                + " \"include\": [], \"executable\": [], \"owners\": false, \"keepVersions\": 1")
public record SendRequest(
        String file,
        Optional<String> name,
        Optional<String> limit,
        RecipientFields recipients,
        DirectoryFields directory,
        Optional<Boolean> dryRun,
        Optional<List<String>> allow) {
    /** Creates the request for these options. */
    public static SendRequest of(Path file, Optional<String> name, SendOptions options) {
        long limit = options.limitBitsPerSecond();
        return new SendRequest(
                file.toString(),
                name,
                limit > 0 ? Optional.of(new BitRate(limit).toString()) : Optional.empty(),
                RecipientFields.of(options.receivers()),
                DirectoryFields.of(options.directory()),
                onlyIf(options.rehearsal(), true),
                AllowField.of(options));
    }

    /** Returns the validated path on the node. */
    public Path path() {
        return RequestValues.path(file);
    }

    /** Returns the validated options. */
    public SendOptions options() {
        SendOptions options = recipients
                .options(getClass())
                .withLimit(RequestValues.rate("limit", limit.orElse("0")))
                .withDirectory(directory.options());
        return AllowField.apply(allow, dryRun.orElse(false) ? options.asRehearsal() : options);
    }
}
