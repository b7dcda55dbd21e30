package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.SendOptions;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The admin API's request bodies for starting a transfer, limiting its rate, and rolling back a sent directory. */
public final class TransferBodies {
    private TransferBodies() {}

    /**
     * The body of {@code POST /v1/send}.
     *
     * @param name the name under which recipients store the file; empty to use the file's own name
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

        /** Returns {@code file}, validated as an absolute path. It refers to the node's file system. */
        public Path path() {
            return RequestValues.absolutePath(file);
        }

        /** Returns the validated options. */
        public SendOptions options() {
            SendOptions options = recipients
                    .sendOptions(getClass())
                    .withLimit(RequestValues.parseRate("limit", limit.orElse("0")))
                    .withDirectory(directory.options());
            return AllowField.apply(allow, dryRun.orElse(false) ? options.asRehearsal() : options);
        }
    }

    /** The body of {@code POST /v1/send} on the remote port. The upload determines the file's name. */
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
                    .sendOptions(getClass())
                    .withLimit(RequestValues.parseRate("limit", limit.orElse("0")))
                    .withDirectory(directory.uploadOptions());
            return AllowField.apply(allow, dryRun ? options.asRehearsal() : options);
        }
    }

    /** The body of {@code POST /v1/transfers/ID/limit}. */
    @RequestBody(usage = "send {\"limit\": \"40mbit\"}, or \"0\" for no limit")
    public record TransferLimitRequest(String limit) {
        /** Returns the validated limit; 0 for none. */
        public long bitsPerSecond() {
            return RequestValues.parseRate("limit", limit);
        }
    }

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
            return AllowField.apply(allow, recipients.sendOptions(getClass()));
        }
    }
}
