package dev.banyan.overlay.base.storage;

import java.util.List;

/**
 * The items that a pruning has removed, or would remove. The admin API returns this record as JSON.
 *
 * @param removed in the order of removal
 */
public record PruneReport(boolean dryRun, int count, long freedBytes, List<Item> removed, List<String> failures) {

    /** A removed item, whose kind is a {@link StorageKind#text}. */
    public record Item(String kind, String name, String path, long freedBytes) {}

    public PruneReport {
        removed = List.copyOf(removed);
        failures = List.copyOf(failures);
    }
}
