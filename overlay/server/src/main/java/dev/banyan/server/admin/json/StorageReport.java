package dev.banyan.server.admin.json;

import dev.banyan.overlay.base.storage.StorageUsage;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/**
 * The response of {@code GET /v1/storage}.
 *
 * @param members the disk usage of each member, by name
 * @param unreported the members that have not responded
 * @param absent the members that have recently failed or stopped
 */
public record StorageReport(SortedMap<String, StorageUsage> members, List<String> unreported, List<String> absent) {
    public StorageReport {
        // A node of 0.3.0 omits the field.
        absent = Objects.requireNonNullElse(absent, List.of());
    }
}
