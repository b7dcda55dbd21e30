package dev.banyan.server.admin.request;

import java.nio.file.Path;

/**
 * The body of {@code POST /v1/durable/backup}.
 *
 * @param file an absolute path on the node's host
 */
@RequestBody(usage = "send for example {\"file\": \"/var/backups/messages.db\"}")
public record BackupRequest(String file) {
    /** Returns the file, or throws a {@link BadRequestException}. */
    public Path path() {
        return RequestValues.path(file);
    }
}
