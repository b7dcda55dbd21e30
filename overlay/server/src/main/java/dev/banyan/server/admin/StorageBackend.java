package dev.banyan.server.admin;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.storage.PruneReport;
import dev.banyan.overlay.storage.StorageKind;
import dev.banyan.server.admin.json.StorageReport;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The disk space of a node and its group. Thread-safe; no method blocks. */
public interface StorageBackend {
    /** Measures this node. */
    CompletionStage<StorageReport> own();

    /** Asks the members that match a selector, or all. */
    CompletionStage<StorageReport> ofMembers(Optional<Selector> selector);

    /** Removes this node's unprotected items of some kinds. */
    CompletionStage<PruneReport> prune(Set<StorageKind> kinds, boolean dryRun);
}
