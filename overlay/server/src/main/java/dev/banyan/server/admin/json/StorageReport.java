package dev.banyan.server.admin.json;

import dev.banyan.overlay.base.storage.StorageUsage;
import java.util.List;
import java.util.SortedMap;

/**
 * The response of {@code GET /v1/storage}.
 *
 * @param members the disk usage of each member, by name
 * @param unreported the members that have not responded, or have recently failed or stopped
 */
public record StorageReport(SortedMap<String, StorageUsage> members, List<String> unreported) {}
