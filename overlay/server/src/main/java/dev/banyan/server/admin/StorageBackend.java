package dev.banyan.server.admin;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.base.storage.StorageKind;
import dev.banyan.overlay.files.fetch.Preloads;
import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.admin.json.StorageReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The admin API's operations on disk space: reporting usage, pruning, and pinning files against eviction. Thread-safe; no method blocks. */
public interface StorageBackend {
    /** Measures this node's disk usage. */
    CompletionStage<StorageReport> localUsage();

    /** Collects the disk usage of the members that match the selector, or of all members if it is empty. */
    CompletionStage<StorageReport> memberUsage(Optional<Selector> selector);

    /** Removes this node's unprotected items of the given kinds. */
    CompletionStage<PruneReport> prune(Set<StorageKind> kinds, boolean dryRun);

    /**
     * Pins files under the name and version of {@code pin} on the members that {@code to} selects, or on all members if
     * it is empty. This node is always skipped.
     */
    CompletionStage<PinReport.Added> pin(Pins.Pin pin, List<Preloads.Item> files, List<String> to);

    /** Removes a pin from the members that {@code to} selects, or from all members if it is empty. */
    CompletionStage<PinReport.Removed> unpin(String name, List<String> to);

    /** Asks all members for the pins whose names start with {@code prefix}. */
    CompletionStage<PinReport.Listed> pins(String prefix);
}
