package dev.banyan.overlay.base.storage;

import java.util.List;

/**
 * The items that a pruning has removed, or would remove. The admin API returns this record as JSON.
 *
 * @param removed the first {@value #LISTED_MAX} items, in the order of removal
 * @param failures the first {@value #LISTED_MAX} errors
 */
public record PruneReport(boolean dryRun, int count, long freedBytes, List<Item> removed, List<String> failures) {
    /** Bounds the size of the report. */
    public static final int LISTED_MAX = 1000;

    /** A removed item, whose kind is a {@link StorageKind#text}. */
    public record Item(String kind, String name, String path, long freedBytes) {}

    public PruneReport {
        removed = List.copyOf(removed);
        failures = List.copyOf(failures);
    }
}
